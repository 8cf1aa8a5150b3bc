using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Compares disk and network latency and other metrics with etcd's limits.</summary>
/// <remarks>
/// <para>The cmdlet reads the metrics over SSH, from the metrics listener of the running etcd (usually
/// http://127.0.0.1:2381/metrics). If etcd has no such listener without TLS, the cmdlet reads the metrics from the client port, with the
/// client certificate. The cmdlet changes nothing.</para>
/// <para>The disk latency limits come from the etcd FAQ and apply to the 99th percentile. The limit for syncing a log entry (WalFsync) is
/// 10 ms. The limit for committing a database batch (BackendCommit) is 25 ms. A slower disk causes leader changes. If a member exceeds
/// these limits, give etcd a faster, dedicated disk.</para>
/// <para>The remaining limits come from etcd's Prometheus alert rules (contrib/mixin). The limit for a round trip to another member
/// (PeerRoundTrip) is 150 ms. In 15 minutes, at most 4 leader changes and 5 failed writes are acceptable. The limit for the database size
/// (DatabaseSize) is 95% of the database quota. To shrink the database, see Optimize-EtcdDatabase. Pending writes and slow requests have no
/// limit, but their counts should not grow over time.</para>
/// <para>By default, events such as leader changes are counted from the time when etcd started, and are shown as an average per 15 minutes.
/// To measure the current performance instead, specify a measuring period with -Duration.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
/// </remarks>
/// <parameter name="Member">The members to measure.</parameter>
/// <example>
/// <summary>Find metrics that exceed their limit</summary>
/// <code>Measure-EtcdCluster ./etcd.yaml | Where-Object { -not $_.Passed }</code>
/// <para>If there is no output and no error, all metrics are within their limits.</para>
/// </example>
/// <example>
/// <summary>Measure the current disk latency</summary>
/// <code>Measure-EtcdCluster ./etcd.yaml -Duration 10 | Where-Object Metric -eq WalFsync</code>
/// <para>Measures for ten seconds, and returns one row for each member that writes to its disk during that time.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Measure, "EtcdCluster")]
[OutputType(typeof(EtcdMeasurement))]
public sealed class MeasureEtcdClusterCommand : ClusterCommand
{
    /// <summary>
    /// How long to measure etcd's performance. Specify a duration such as 90s or 5m, or a number of seconds. By default, the reported
    /// metrics cover the whole time since etcd started.
    /// </summary>
    [Parameter, Duration(0, 86400)]
    public TimeSpan Duration { get; set; }

    /// <summary>Hides -ThrottleLimit, because all members must be measured during the same interval.</summary>
    public override int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    private protected override string Activity => "Reading metrics";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdMeasurement> rows = await ClusterMeasurement.RunAsync(
            cluster.Topology, cluster.Members, cluster.Hosts, cluster.Etcd, Duration, cluster.Events.HostFailed,
            TimeProvider.System, cancellationToken);
        cluster.Pipeline.WriteObjects(rows.Select(row => row with { StagingPath = cluster.StagingPath }));

        string idle = string.Join(", ", rows.GroupBy(row => row.Member.Name)
            .Where(member => member.All(row => row.Metric != EtcdMetric.WalFsync)).Select(member => member.Key));
        if (idle.Length > 0)
        {
            cluster.Pipeline.WriteWarning($"{idle}: the disk latency is unknown, because etcd wrote nothing during the measurement.");
        }
    }
}
