using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Features.Maintenance;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

public sealed class MetricsPageTests
{
    private const string Start = "process_start_time_seconds 1.7e+09\n";

    private static readonly DateTimeOffset Started = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);

    [Fact]
    public void The_99th_percentile_is_interpolated_and_counts_from_an_earlier_page_of_the_same_process()
    {
        var earlier = new MetricsPage(Start + Buckets(100, 100, 100), Started.AddSeconds(10));
        string later = Start + Buckets(190, 198, 200);

        Assert.Equal(0.003, new MetricsPage(later, Started.AddSeconds(20), earlier).Percentile99("sync")!.Value, 6);
        Assert.Equal(TimeSpan.FromSeconds(10), new MetricsPage(later, Started.AddSeconds(20), earlier).CountedPeriod);
        Assert.Equal(0.002, new MetricsPage(later, Started.AddSeconds(20)).Percentile99("sync")!.Value, 6);
        Assert.Null(new MetricsPage(later, Started.AddSeconds(20), new MetricsPage(later, Started.AddSeconds(15))).Percentile99("sync"));

        // etcd restarted between the two pages.
        Assert.Equal(TimeSpan.FromSeconds(20), new MetricsPage(later, Started.AddSeconds(20), new MetricsPage("", Started)).CountedPeriod);
    }

    [Fact]
    public void Metrics_above_their_limits_fail_and_metrics_that_etcd_lacks_are_omitted()
    {
        string text = Start + """
            # HELP etcd_server_leader_changes_seen_total The number of leader changes seen.
            etcd_server_leader_changes_seen_total 40
            etcd_server_proposals_failed_total 3
            etcd_mvcc_db_total_size_in_bytes 2.06e+09
            etcd_server_quota_backend_bytes 2.147483648e+09
            etcd_network_peer_round_trip_time_seconds_bucket{To="1f",le="0.2"} 1
            etcd_network_peer_round_trip_time_seconds_bucket{To="1f",le="+Inf"} 10
            """;
        EtcdTopology topology = Make.Topology();

        EtcdMeasurement[] rows = [.. ClusterMeasurement.Rows(
            topology, topology.Members[0], new MetricsPage(text, Started.AddHours(1)),
            new Dictionary<string, string> { ["1f"] = "infra1" })];

        Assert.Equal(
            [
                (EtcdMetric.PeerRoundTrip, 0.2, false),
                (EtcdMetric.LeaderChanges, 10, false),
                (EtcdMetric.ProposalsFailed, 0.75, true),
                (EtcdMetric.DatabaseSize, 95.93, false),
            ],
            rows.Select(r => (r.Metric, Math.Round(r.Value, 2), r.Passed)));
        Assert.Equal("infra1", rows[0].Peer);
    }

    private static string Buckets(int one, int two, int all) => $$"""
        sync_bucket{le="0.001"} {{one}}
        sync_bucket{le="0.002"} {{two}}
        sync_bucket{le="0.004"} {{all}}
        sync_bucket{le="+Inf"} {{all}}

        """;
}
