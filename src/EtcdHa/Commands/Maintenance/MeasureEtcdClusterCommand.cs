using EtcdHa.Completion;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>
/// Measures disk latency, network latency and other performance metrics, and compares them with etcd's recommended limits.
/// </summary>
/// <remarks>
/// <para>The cmdlet reads the metrics over SSH, because etcd exposes them only on the host (http://127.0.0.1:2381/metrics). It changes
/// nothing.</para>
/// <para>The disk limits come from the etcd FAQ and apply to the 99th percentile: 10 ms to sync a log entry (WalFsync) and 25 ms to commit a
/// database batch (BackendCommit). Slower disks cause leader changes. A faster, dedicated disk helps.</para>
/// <para>The other limits come from etcd's alert rules (contrib/mixin): a round trip of 150 ms to another member (PeerRoundTrip), 4 leader
/// changes and 5 failed writes in 15 minutes, and 95% of the quota (DatabaseSize; see Optimize-EtcdDatabase). Pending writes and slow
/// requests have no limit, but they should not increase.</para>
/// <para>By default, counters cover the time since etcd started and are shown as an average per 15 minutes. Use -Interval to measure
/// current values.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
/// </remarks>
/// <example>
/// <summary>Find metrics that exceed their limit</summary>
/// <code>$topology | Measure-EtcdCluster | Where-Object { -not $_.Passed }</code>
/// <para>If there is no output and no error, all metrics are within their limits.</para>
/// </example>
/// <example>
/// <summary>Measure the current disk latency</summary>
/// <code>$topology | Measure-EtcdCluster -Interval 10 | Where-Object Metric -eq WalFsync</code>
/// <para>Measures for ten seconds and returns one row for each member.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Measure, "EtcdCluster")]
[OutputType(typeof(EtcdMeasurement))]
public sealed class MeasureEtcdClusterCommand : ClusterCommand
{
    /// <summary>
    /// How long to measure. By default, the values cover the time since etcd started. Specify a duration such as 90s or 5m, or a number of
    /// seconds.
    /// </summary>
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
