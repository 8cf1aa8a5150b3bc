using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Other tests rely on ClusterWatch, so it must report real outages and no false ones.</summary>
public sealed class ClusterWatchTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";

    [LabFact]
    public async Task A_healthy_cluster_shows_no_outage_and_no_failed_write()
    {
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        await observer.UntilAsync(now => now.Writes > 20);

        WatchReport seen = observer.Seen();
        Assert.True(seen is { MinHealthy: 3, MinProcesses: 3, MaxOnOneHost: 1, FailedWrites: 0 }, seen.ToString());
    }

    [LabFact]
    public async Task A_stopped_member_is_detected_and_writes_still_succeed()
    {
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        using (Hosts[1].Inject($"mv {Manifest} /root/; while pgrep -x etcd; do sleep 0.1; done", $"mv /root/etcd.yaml {Manifest}"))
        {
            await observer.UntilAsync(now => now is { MinHealthy: 2, MinProcesses: 2 });
        }

        RequireHealthy();
        WatchReport seen = observer.Seen();
        Assert.True(seen is { MinHealthy: 2, MinProcesses: 2, MaxOnOneHost: 1, FailedWrites: 0 }, seen.ToString());
        Assert.Contains(seen.Timeline, line => line.Contains("2 healthy; infra1: ", StringComparison.Ordinal));
    }

    [LabFact]
    public async Task Without_a_quorum_writes_fail()
    {
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        using (Hosts[0].Inject("pkill -STOP -x etcd", "pkill -CONT -x etcd"))
        using (Hosts[1].Inject("pkill -STOP -x etcd", "pkill -CONT -x etcd"))
        {
            await observer.UntilAsync(now => now is { MinHealthy: 0, FailedWrites: > 0 });
        }

        RequireHealthy();
        WatchReport seen = observer.Seen();
        Assert.True(seen is { MinHealthy: 0, MinProcesses: 3, FailedWrites: > 0 }, seen.ToString());
    }
}
