using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Test-EtcdSnapshot against a running cluster.</summary>
public sealed class SnapshotTests(LabCluster cluster) : LabTest(cluster)
{
    [LabFact]
    public void The_hash_check_distinguishes_a_snapshot_of_this_cluster_from_that_of_another()
    {
        using var folder = new TemporaryFolder();
        string saved = $"{Cluster.Topology.DataDir}/saved.db";
        RunEtcdctl("put snapshot 1");
        RunEtcdctl($"snapshot save {saved}");
        File.WriteAllBytes(folder["own.db"], Convert.FromBase64String(Hosts[0].Root($"base64 -w0 {saved}; rm {saved}")));
        File.Copy(Path.Combine(BuiltModule.Root, "tests/EtcdHa.Core.Tests/golden/snapshots/3.5.30/snapshot.db"), folder["other.db"]);
        Session.Set("folder", folder.Path);

        IReadOnlyList<EtcdSnapshot> rows = Run<EtcdSnapshot>("Test-EtcdSnapshot $folder/*.db -Topology $topology -StagingPath $staging");

        Assert.All(rows, row => Assert.Equal(EtcdSnapshotIntegrity.Verified, row.Integrity));
        Assert.Equal(
            [("other.db", EtcdSnapshotHashCheck.Mismatch), ("own.db", EtcdSnapshotHashCheck.Match)],
            rows.Select(row => (Path.GetFileName(row.Path), row.HashCheck)));
        Assert.Equal([false], Run<bool>("Test-EtcdSnapshot $folder/*.db -Topology $topology -StagingPath $staging -Quiet"));
    }

    [LabFact]
    public async Task A_boot_test_of_a_snapshot_does_not_disrupt_the_member_on_the_same_host()
    {
        using var folder = new TemporaryFolder();
        Session.Set("folder", folder.Path);
        RunEtcdctl("put boot 1");
        Run<EtcdBackup>("$topology | Backup-EtcdCluster $folder -StagingPath $staging");
        string before = Hosts[1].Root("pgrep -x etcd; cat /proc/net/tcp | grep -c ' 0A '");
        using IDisposable noexec = Faults.MountNoExec(Hosts[1], "/var/lib/etcdha");

        EtcdSnapshot snapshot;
        await using (ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging))
        {
            snapshot =
                Run<EtcdSnapshot>("Test-EtcdSnapshot $folder/*.db -Topology $topology -BootMember infra1 -StagingPath $staging").Single();
            WatchReport seen = observer.Seen();
            Assert.True(seen is { MinProcesses: 3, MaxOnOneHost: 1, FailedWrites: 0 }, seen.ToString());
        }

        Assert.Equal(("infra1", true, snapshot.Keys), (snapshot.Boot?.Member, snapshot.Boot?.HasSameData, snapshot.Boot?.Keys));
        Assert.Equal(before, Hosts[1].Root("pgrep -x etcd; cat /proc/net/tcp | grep -c ' 0A '"));
        Assert.Equal("", BootLeftovers(Hosts[1]));
    }

    // podman sometimes exits on a signal without stopping its container. With --sig-proxy=false, it always does.
    [LabFact]
    public void A_boot_test_stops_its_etcd_even_if_the_container_tool_does_not_forward_the_signal()
    {
        using var folder = new TemporaryFolder();
        Session.Set("folder", folder.Path);
        Run<EtcdBackup>("$topology | Backup-EtcdCluster $folder -StagingPath $staging");
        using IDisposable podman = Faults.WrappedProgram(Hosts[1], "podman", """
            [ "$1" != run ] || { shift; set -- run --sig-proxy=false "$@"; }
            """, "pkill -f unix://clients || :");

        Run<EtcdSnapshot>("Test-EtcdSnapshot $folder/*.db -Topology $topology -BootMember infra1 -StagingPath $staging");

        Assert.Equal("", BootLeftovers(Hosts[1]));
    }

    private static string BootLeftovers(LabHost host)
        => host.Root("ls -d /var/lib/etcdha/boot.* 2>/dev/null || :; pgrep -af unix://clients || :");

    private void RunEtcdctl(string command) => Etcdctl.Run(Hosts[0], Cluster.Topology, $"https://{Hosts[0].Address}:2379", command);
}
