using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Database maintenance of a running cluster under continuous writes.</summary>
public sealed class DataTests(LabCluster cluster) : LabTest(cluster)
{
    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromMinutes(4);

    [LabFact]
    public void An_idle_cluster_is_defragmented_directly_after_a_compaction()
    {
        string endpoint = $"https://{Hosts[0].Address}:2379";
        string Control(string command) => Etcdctl.Run(Hosts[0], Cluster.Topology, endpoint, command);
        string revision = "";
        for (int i = 0; i < 30; i++)
        {
            revision = Control("put /large $(head -c 100000 /dev/zero | tr '\\0' x) --write-out fields | sed -n 's/.*Revision\" : //p'");
        }

        Control($"compact {revision.Trim()} --physical");

        IReadOnlyList<EtcdDefragmentation> rows = Run<EtcdDefragmentation>(
            "$topology | Optimize-EtcdDatabase -MinimumFree 1MB -Pause 0 -StagingPath $staging -Confirm:$false", ScriptTimeout);

        Control("del /large");
        Assert.Equal(3, rows.Count);
        Assert.All(rows, row => Assert.True(row is { Status: EtcdChange.Updated, FreePercent: > 45 }, $"{row.Member}: {row.FreePercent}"));
    }

    [LabFact]
    public void A_failed_offline_defragmentation_stops_its_container_and_starts_etcd_again()
    {
        using IDisposable podman = Faults.OrphanedContainer(Hosts[1], "*'defrag --data-dir'*");

        ScriptResult result = Session.Run(
            $"$topology | Optimize-EtcdDatabase -Offline -Member {Hosts[1].Name} -MinimumFree 0 -MinimumFreePercent 0 "
            + "-StagingPath $staging -Confirm:$false",
            ScriptTimeout);

        Assert.NotEmpty(result.Errors);
        Hosts[1].Settle();
        Assert.Equal("false", Hosts[1].Root("podman inspect --format '{{.State.Running}}' orphan"));
    }

    [LabFact]
    [Integration]
    public async Task Online_and_offline_defragmentation_fail_no_write()
    {
        const string Optimize =
            "$topology | Optimize-EtcdDatabase -MinimumFree 0 -MinimumFreePercent 0 -Pause 0 -StagingPath $staging -Confirm:$false";
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        EtcdDefragmentation online = Assert.Single(Run<EtcdDefragmentation>($"{Optimize} -Member {Hosts[0].Name}", ScriptTimeout));
        string before = Hosts[1].Processes();
        using IDisposable noexec = Faults.MountNoExec(Hosts[1], "/var/lib/etcdha");
        EtcdDefragmentation offline =
            Assert.Single(Run<EtcdDefragmentation>($"{Optimize} -Offline -Member {Hosts[1].Name}", ScriptTimeout));

        Assert.True(observer.Seen() is { FailedWrites: 0, MaxOnOneHost: 1 }, observer.Seen().ToString());
        Assert.Equal((EtcdChange.Updated, EtcdChange.Updated), (online.Status, offline.Status));
        Assert.NotEqual(before, Hosts[1].Processes());
        Assert.All(
            Run<EtcdMemberStatus>("$topology | Get-EtcdMember -StagingPath $staging"),
            row => Assert.Equal((0, EtcdDataState.Consistent), (row.Alarms?.Count, row.Consistency)));

        // The member that has just restarted measures its first round trips only after several seconds.
        ILookup<EtcdMetric, EtcdMeasurement> measured = LabClock.Poll(
            60, () => Run<EtcdMeasurement>("$topology | Measure-EtcdCluster -StagingPath $staging").ToLookup(m => m.Metric),
            rows => rows[EtcdMetric.PeerRoundTrip].Count() == 6);
        Assert.Equal(Enum.GetValues<EtcdMetric>(), measured.Select(m => m.Key).Order());
        Assert.Equal(6, measured[EtcdMetric.PeerRoundTrip].Count());
        Assert.All(measured[EtcdMetric.PeerRoundTrip], m => Assert.Contains(m.Peer, Hosts.Select(h => h.Name)));
        Assert.Equal(
            Hosts.Skip(1).Select(h => h.Name),
            Run<EtcdMeasurement>($"$topology | Measure-EtcdCluster -StagingPath $staging -Member {Hosts[0].Name}")
                .Where(m => m.Metric == EtcdMetric.PeerRoundTrip).Select(m => m.Peer).Order());
    }
}
