using EtcdHa.Completion;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Reads the members' metrics and tells which are above what etcd's documentation calls well.</summary>
/// <remarks>
/// <para>They are read through each host's SSH connection: etcd tells them on the host only (http://127.0.0.1:2381/metrics). Nothing is
/// changed.</para>
/// <para>Limits of etcd's FAQ, in 99 of 100 cases: an entry of the log is on the disk within 10 ms (LogSync), a batch in the database
/// within 25 ms (DatabaseCommit). What is slower makes leaders change; a faster disk of its own for etcd helps.</para>
/// <para>Limits of the alerts that etcd's project maintains (contrib/mixin): 150 ms to another member and back (PeerRoundTrip), 4 changes
/// of the leader and 5 failed writes in 15 minutes, 95 % of the quota (DatabaseSize; see Optimize-EtcdDatabase). For writes that wait, and
/// requests that took too long, there is none: they should not grow.</para>
/// <para>What is counted is counted since etcd's start, and shown as the average of 15 minutes. -Interval measures anew.</para>
/// </remarks>
/// <example>
/// <summary>Is anything above its limit?</summary>
/// <code>$topology | Measure-EtcdCluster | Where-Object { -not $_.Passed }</code>
/// <para>No row and no error: all is well.</para>
/// </example>
/// <example>
/// <summary>How fast are the disks now?</summary>
/// <code>$topology | Measure-EtcdCluster -Interval 10 | Where-Object Metric -eq LogSync</code>
/// <para>Of the next ten seconds, one row a member.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Measure, "EtcdCluster")]
[OutputType(typeof(EtcdMeasurement))]
public sealed class MeasureEtcdClusterCommand : ClusterCommand
{
    /// <summary>Seconds to measure. Default: what was counted since etcd's start.</summary>
    [Parameter, Duration(0, 86400)]
    public TimeSpan Interval { get; set; }

    private protected override string Activity => "Reading metrics";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdMeasurement> rows = await ClusterMeasurement.RunAsync(
            cluster.Topology, cluster.Members, cluster.Hosts, Interval, cluster.Events.HostFailed,
            TimeProvider.System, cancellationToken);
        cluster.Pipeline.WriteObjects(rows.Select(row => row with { StagingPath = cluster.StagingPath }));
    }
}
