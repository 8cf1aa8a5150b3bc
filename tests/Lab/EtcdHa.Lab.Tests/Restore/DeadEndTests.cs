using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Failures from public reports. The tests run the advised command exactly as it is printed.</summary>
[Collection<OwnCluster>]
public sealed class DeadEndTests(OwnClusters clusters)
{
    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts();

    // https://github.com/kubernetes/kubeadm/issues/2641
    [LabFact]
    public void Members_that_were_each_restored_by_hand_become_one_cluster_again()
    {
        using OperatorFolder folder = BuildWithBackup();
        string snapshot = Convert.ToBase64String(File.ReadAllBytes(Directory.GetFiles(folder.Path + "/backups", "*.db").Single()));
        Parallel.ForEach(Hosts, host => host.Root($"""
            echo {snapshot} | base64 -d > /var/lib/etcd/s.db
            podman exec etcd-etcd etcdutl snapshot restore /var/lib/etcd/s.db --data-dir /var/lib/etcd/new
            """));
        MemberData.WhileStopped(Hosts, "cd /var/lib/etcd; rm -r member; mv new/member .; rm -r new s.db");

        FollowAdvice(folder, status => status.Findings.Any(f => f.Id == EtcdFindingId.SeparateClusters));
    }

    // https://github.com/kubernetes/kubernetes/issues/88574
    [LabFact]
    public void Members_that_all_panic_on_their_data_are_restored_from_the_backup()
    {
        using OperatorFolder folder = BuildWithBackup();
        MemberData.WhileStopped(Hosts, MemberData.DamageDatabase());

        FollowAdvice(
            folder, status => status.Findings.Where(f => f.Id == EtcdFindingId.MemberDataLost).Sum(f => f.Members.Count) == Hosts.Count);
    }

    [LabFact]
    public void Wiped_hosts_that_a_restore_leaves_out_do_not_start_a_second_cluster()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        using var folder = OperatorFolder.BuildByGuide(clusters.Reset());
        hosts[0].Ctl("ctl put kept yes");
        MemberData.LoseData(hosts[1], hosts[2]);

        folder.Succeed(
            $"T | Restore-EtcdCluster -FromMember infra0 -Address infra1={hosts[3].Address}, "
            + $"infra2={hosts[4].Address} -ClusterName \"$(T)\"");

        Assert.Equal("yes", hosts[3].Kept());
        Assert.All([hosts[1], hosts[2]], host => host.Root($"if pgrep -x etcd; then exit 1; fi; test ! -e {MemberData.Manifest}"));
    }

    [LabFact]
    public void A_member_that_has_only_the_old_CA_is_repaired_during_a_CA_rotation()
    {
        using OperatorFolder folder = BuildWithBackup();
        string oldCa = Hosts[2].Root("cat /etc/kubernetes/pki/etcd/ca.crt");
        folder.Succeed("T | Update-EtcdCertificateAuthority -Phase TrustBoth");
        Hosts[2].Write("/etc/kubernetes/pki/etcd/ca.crt", oldCa + "\n");
        // A leader whose data was deleted would rejoin by itself before the repair.
        MemberData.WhileStopped([Hosts[2]], MemberData.DamageDatabase());

        folder.Succeed("T | Repair-EtcdMember -Member infra2");

        Assert.Equal("yes", Hosts[2].Kept());
    }

    private static void FollowAdvice(OperatorFolder folder, Func<EtcdClusterStatus, bool> isDiagnosed)
    {
        EtcdClusterStatus status = LabClock.Poll(90, Status, isDiagnosed);
        Assert.True(isDiagnosed(status), status.Reason);

        folder.Succeed(status.NextSteps.First(step => step.Command.Length > 0).Command);

        Assert.All(Hosts, host => Assert.Equal("yes", host.Kept()));
        folder.RequireNoDrift();

        EtcdClusterStatus Status()
            => folder.Succeed("T | Get-EtcdCluster -BackupPath ./backups -Timeout 40").As<EtcdClusterStatus>().Single();
    }

    private OperatorFolder BuildWithBackup()
    {
        var folder = OperatorFolder.Build(clusters.Reset());
        Hosts[0].Ctl("ctl put kept yes");
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        return folder;
    }
}
