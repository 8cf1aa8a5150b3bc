using EtcdHa.Core.Cluster.Etcd;

namespace EtcdHa.Commands;

/// <summary>Formats health results like etcdctl output, with its exit code, for scripts that were written for etcdctl.</summary>
/// <remarks>
/// <para>The style V3 matches etcdctl endpoint health: "… is healthy: successfully committed proposal: took = 12.1ms", followed by "Error:
/// unhealthy cluster" if an endpoint is unhealthy. The exit code is 0 or 1. -Output corresponds to the -w option.</para>
/// <para>The style V2 matches etcdctl cluster-health in the old kubeadm guide. It has one line for each member, sorted by ID, followed by
/// "cluster is healthy", "cluster is degraded" or "cluster is unavailable". The exit code is 0 or 5.</para>
/// <para>The cmdlet returns one object for all input. Lines contains the text. ExitCode contains the exit code for your script, because a
/// cmdlet cannot set $LASTEXITCODE.</para>
/// <para>ErrorLines contains what etcdctl writes to standard error: V3's unhealthy endpoints and its last line. OutputLines contains the
/// rest.</para>
/// <para>The text matches etcdctl, except that the reason for a failure can be more detailed. Endpoints are listed in topology order. Empty
/// input counts as unhealthy.</para>
/// </remarks>
/// <example>
/// <summary>Print the health as in the old kubeadm guide</summary>
/// <code>$topology | Test-EtcdClusterHealth | Format-EtcdHealth -Style V2</code>
/// <para>Prints one line for each member, followed by "cluster is healthy".</para>
/// </example>
/// <example>
/// <summary>Exit a script with the exit code of etcdctl</summary>
/// <code>$health = $topology | Test-EtcdClusterHealth | Format-EtcdHealth; $health.Lines; exit $health.ExitCode</code>
/// <para>Prints the same text as etcdctl endpoint health and exits with 0 or 1.</para>
/// </example>
/// <example>
/// <summary>Produce JSON in the format of etcdctl</summary>
/// <code>($topology | Test-EtcdClusterHealth | Format-EtcdHealth -Output Json).OutputLines | ConvertFrom-Json</code>
/// <para>The JSON matches etcdctl endpoint health -w json.</para>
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
            WriteWarning($"The V2 style (etcdctl cluster-health) does not support -Output {Output}. The Simple format is used instead.");
        }

        WriteObject(Style == EtcdHealthStyle.V2 ? EtcdctlReport.V2(_rows) : EtcdctlReport.V3(_rows, Output));
    }
}
