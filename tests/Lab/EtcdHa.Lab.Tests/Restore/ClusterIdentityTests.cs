using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Restore;

/// <summary>Clusters that share hosts, member names and a backup folder.</summary>
[Collection<OwnCluster>]
public sealed class ClusterIdentityTests(OwnClusters clusters)
{
    private const string Name = "-ClusterName \"$(T)\"";

    [LabFact]
    public void The_files_of_a_drill_never_reach_the_cluster_that_has_reused_its_host()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        using var folder = OperatorFolder.Build(clusters.Reset());
        hosts[0].Ctl("ctl put kept yes");
        folder.Succeed($"""
            T | Backup-EtcdCluster ./backups
            Restore-EtcdCluster -SnapshotPath ./backups {Name} -CopyName drill -Address infra0={hosts[3].Address}
            $drill = Backup-EtcdCluster ./drill/etcd.yaml ./backups
            Uninstall-EtcdCluster ./drill/etcd.yaml
            T | Stop-EtcdMember -Member infra0
            T | Repair-EtcdMember -Member infra0 -Address {hosts[3].Address}
            """);

        Assert.Equal("HostBelongsToOtherCluster", folder.ErrorOf("Uninstall-EtcdCluster ./drill/etcd.yaml"));
        Assert.Equal("RefreshClusterNotFound", folder.ErrorOf("Import-EtcdTopology ./drill/etcd.yaml | Import-EtcdCluster -Refresh"));
        Assert.Equal("RestoreSourceForeign", folder.ErrorOf($"T | Restore-EtcdCluster -SnapshotPath $drill.Path {Name} -Rollback"));
        Assert.Equal(EtcdClusterState.Ok, folder.Succeed("T | Get-EtcdCluster -BackupPath ./backups").As<EtcdClusterStatus>().Single().State);
    }

    [LabFact]
    public void Two_operators_get_the_same_UID_and_it_survives_a_restore_from_the_one_member_that_kept_its_data()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Build(clusters.Reset());
        using var colleague = OperatorFolder.Import(folder.Path + "-colleague", options: "");
        string uid = Uid(folder);
        Assert.All(hosts, host => host.Root($"grep -q state=existing {MemberData.Manifest}"));
        hosts[0].Ctl("ctl put kept yes");
        folder.Succeed("T | Stop-EtcdMember -Member infra0");

        // The other two start empty, and write more than infra0 has.
        MemberData.StartEmpty(hosts[1], hosts[2]);
        hosts[1].Ctl("for i in $(seq 30); do ctl put new $i; done");
        EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
        Assert.Contains(status.Findings, f => f.Id == EtcdFindingId.ClusterDataLost);

        folder.Succeed($"T | Restore-EtcdCluster -FromMember infra0 -Rollback {Name}");
        colleague.Succeed("T | Import-EtcdCluster -Refresh");

        Assert.All(hosts, host => Assert.Equal("yes", host.Kept()));
        Assert.Equal((uid, uid, uid), (Uid(folder), Uid(colleague), hosts[2].Ctl("ctl get /etcdha/cluster-uid --print-value-only")));
        Assert.Equal(EtcdClusterState.Ok, folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single().State);
    }

    private static string Uid(OperatorFolder folder) => folder.Succeed("(T).ClusterUid").As<string>().Single();
}
