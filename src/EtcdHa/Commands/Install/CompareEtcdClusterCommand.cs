using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Detects configuration drift by comparing the hosts and the running cluster with the topology.</summary>
/// <remarks>
/// <para>The cmdlet returns one row for each difference, and nothing if there is none. It changes nothing.</para>
/// <para>It compares the files in the kubeadm guide, with their owners and modes; the certificates (names, CA and expiration date) and
/// their keys; the kubelet drop-in, configuration and unit; each flag and the image in the manifest; other files in the manifest folder;
/// the flags of the running etcd process; and the member names, peer URLs and cluster ID. It also compares image digests between hosts, if
/// crictl, ctr, podman or docker reports them.</para>
/// <para>Files in the staging folder are also compared. Without a staging folder, certificates are checked against the CA on the
/// hosts.</para>
/// <para>During a CA rotation (Update-EtcdCertificateAuthority), a warning shows the current phase. Files that match that phase are not
/// reported as differences.</para>
/// <para>The members are queried with the healthcheck-client certificate in the staging folder, unless you use -SkipMembership. A host that
/// cannot be inspected causes an error, and -Quiet returns $false.</para>
/// <para>In a CI pipeline, use exit ([int](-not ($topology | Compare-EtcdCluster -Quiet))). Get-EtcdPlan shows the steps that would fix the
/// files.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
/// </remarks>
/// <example>
/// <summary>Find configuration drift</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Compare-EtcdCluster</code>
/// <para>Returns one row for each difference.</para>
/// </example>
/// <example>
/// <summary>Fail a job on drift</summary>
/// <code>if (-not (Import-EtcdTopology ./etcd.yaml | Compare-EtcdCluster -Quiet)) { exit 1 }</code>
/// <para>Returns one Boolean for all clusters: $true if nothing differs. A warning also counts as a difference.</para>
/// </example>
[Cmdlet(VerbsData.Compare, "EtcdCluster", DefaultParameterSetName = Rows)]
[OutputType(typeof(EtcdDifference), ParameterSetName = [Rows])]
[OutputType(typeof(bool), ParameterSetName = [OneBoolean])]
public sealed class CompareEtcdClusterCommand : PlanCommand
{
    private const string Rows = "Rows";
    private const string OneBoolean = "Quiet";

    private bool _isSame = true;

    /// <summary>Returns one Boolean instead of rows. It is $true if every host was inspected and nothing differs.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OneBoolean)]
    public SwitchParameter Quiet { get; set; }

    /// <summary>Skips the comparison with the member list of the running cluster.</summary>
    [Parameter]
    public SwitchParameter SkipMembership { get; set; }

    private protected override string Activity => "Comparing the hosts with the topology";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology) => StagedTopology.RequireToken(topology);

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        bool hasFailed = false;
        RunEvents events = cluster.Events with
        {
            HostFailed = (member, error) =>
            {
                hasFailed = true;
                cluster.Events.HostFailed(member, error);
            },
        };
        if (new StagedRotation(new(cluster.StagingPath)).CurrentPhase is { } pass)
        {
            cluster.Pipeline.WriteWarning($"A CA rotation is in progress in {cluster.Topology}, in phase {pass}. "
                + "Run Update-EtcdCertificateAuthority to finish it, or add -Undo to roll it back.");
        }

        var comparer = new ClusterComparer(cluster.Context.With(events)) { SkipsMembers = SkipMembership };
        IReadOnlyList<EtcdDifference> differences = await comparer.CompareAsync(cluster.Request(Settings), cancellationToken);
        _isSame &= differences.Count == 0 && !hasFailed;
        cluster.Pipeline.WriteObjects(Quiet ? [] : differences);
    }

    private protected override object? FinalResult(int failedClusters) => Quiet ? _isSame && failedClusters == 0 : null;
}
