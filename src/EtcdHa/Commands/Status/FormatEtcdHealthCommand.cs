using EtcdHa.Async;
using EtcdHa.Core.Cluster.Etcd;

namespace EtcdHa.Commands;

/// <summary>Converts health check results into the text and exit code of etcdctl. Use it in scripts that expect etcdctl.</summary>
/// <remarks>
/// <para>With -Style V3, the text matches the output of "etcdctl endpoint health". Each healthy endpoint gets a line such as "… is healthy:
/// successfully committed proposal: took = 12.1ms". If any endpoint is unhealthy, the last line is "Error: unhealthy cluster". The exit
/// code is 0 on success and 1 on failure. The -Output parameter corresponds to etcdctl's -w option.</para>
/// <para>With -Style V2, the text matches the output of "etcdctl cluster-health", the command that older versions of the kubeadm HA etcd
/// guide used. The text has one line for each member, sorted by member ID. The last line is "cluster is healthy", "cluster is degraded" or
/// "cluster is unavailable". The exit code is 0 on success and 5 on failure.</para>
/// <para>The cmdlet combines all input into one output object. The object's Lines property contains the full text. The ExitCode property
/// contains the exit code. A cmdlet cannot set $LASTEXITCODE, so your script must read ExitCode instead.</para>
/// <para>The ErrorLines property contains the lines that etcdctl writes to standard error. With -Style V3, these are the lines for
/// unhealthy endpoints and the final error line. The OutputLines property contains the lines that etcdctl writes to standard output.</para>
/// <para>For an unhealthy endpoint, the cmdlet can give a more detailed reason than etcdctl does. With -Style V3, the endpoints are listed
/// in the same order as the members in the topology. If the cmdlet receives no input, it reports the cluster as unhealthy.</para>
/// </remarks>
/// <example>
/// <summary>Print the health in the format of etcdctl cluster-health</summary>
/// <code>Test-EtcdClusterHealth ./etcd.yaml -ErrorAction Ignore | Format-EtcdHealth -Style V2</code>
/// <para>Prints one line for each member. If all members are healthy, the last line is "cluster is healthy".</para>
/// </example>
/// <example>
/// <summary>Exit a script with the exit code of etcdctl</summary>
/// <code>$health = Test-EtcdClusterHealth ./etcd.yaml -ErrorAction Ignore | Format-EtcdHealth;
/// $health.Lines; exit $health.ExitCode</code>
/// <para>Prints the same text as "etcdctl endpoint health". The script exits with 0 if all endpoints are healthy, and with 1
/// otherwise.</para>
/// </example>
/// <example>
/// <summary>Produce JSON in the format of etcdctl</summary>
/// <code>(Test-EtcdClusterHealth ./etcd.yaml -ErrorAction Ignore | Format-EtcdHealth -Output Json).OutputLines |
/// ConvertFrom-Json</code>
/// <para>Parses JSON that matches the output of "etcdctl endpoint health -w json".</para>
/// </example>
[Cmdlet(VerbsCommon.Format, "EtcdHealth")]
[OutputType(typeof(EtcdHealthReport))]
public sealed class FormatEtcdHealthCommand : PSCmdlet
{
    private readonly List<EtcdEndpointHealth> _rows = [];

    /// <summary>The results of Test-EtcdClusterHealth.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true), ValidateNotNull]
    public EtcdEndpointHealth[] InputObject { get; set; } = [];

    /// <summary>The command to imitate: V3 is etcdctl endpoint health, and V2 is etcdctl cluster-health.</summary>
    [Parameter(Position = 0)]
    public EtcdHealthStyle Style { get; set; } = EtcdHealthStyle.V3;

    /// <summary>
    /// The output format, like the -w option of etcdctl: Simple, Json or Table. With -Style V2, only Simple is supported.
    /// </summary>
    [Parameter]
    public EtcdHealthOutput Output { get; set; } = EtcdHealthOutput.Simple;

    /// <inheritdoc/>
    protected override void ProcessRecord() => _rows.AddRange(InputObject);

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        if (Style == EtcdHealthStyle.V2 && Output != EtcdHealthOutput.Simple)
        {
            this.Warn($"The V2 style (etcdctl cluster-health) does not support -Output {Output}. The Simple format is used instead.");
        }

        WriteObject(Style == EtcdHealthStyle.V2 ? EtcdctlReport.V2(_rows) : EtcdctlReport.V3(_rows, Output));
    }
}
