using System.Diagnostics;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>An operator imports a cluster after several faults, and runs the advice as it is printed.</summary>
[Collection<OwnCluster>]
public sealed class SeveralFaultsTests(OwnClusters clusters)
{
    private const string StopKubeletAndEtcd = "systemctl stop kubelet; pkill -KILL -x etcd; while pgrep -x etcd; do sleep 0.1; done";

    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts();

    [LabFact]
    public void A_wiped_member_does_not_give_the_quorum_to_a_member_that_missed_writes()
    {
        string root = clusters.Reset();
        OperatorFolder.BuildByGuide(root).Dispose();
        Hosts[0].Ctl("ctl put earlier yes; sleep 1");
        Hosts[1].Root(StopKubeletAndEtcd);
        Hosts[0].Ctl("for try in $(seq 30); do ctl put kept yes && break; done; sleep 1");
        Hosts[2].Root(StopKubeletAndEtcd);
        MemberData.LoseData(Hosts[0]);
        Hosts[0].Root("for try in $(seq 300); do [ -d /var/lib/etcd/member/wal ] && exit; sleep 0.2; done; exit 1");
        using var folder = OperatorFolder.Import(root + "-operator", "");

        EtcdAction stop = Status(folder).NextSteps[0];
        Assert.Equal(["infra0"], stop.Members);
        Perform(folder, stop);
        for (int count = 0; count < 5 && Status(folder).NextSteps is [var step, ..]; count++)
        {
            Perform(folder, step);
        }

        Assert.Equal(EtcdClusterState.Ok, Status(folder).State);
        Assert.All(Hosts, host => Assert.Equal("yes", host.Kept()));
    }

    [LabFact]
    public void The_newest_database_is_restored_although_its_write_ahead_log_is_invalid()
    {
        string root = clusters.Reset();
        OperatorFolder.Build(root).Dispose();
        Hosts[0].Ctl("ctl put earlier yes; sleep 1");
        Hosts[0].Root(StopKubeletAndEtcd);
        Hosts[1].Ctl("for try in $(seq 30); do ctl put kept yes && break; done; sleep 1");
        MemberData.WhileStopped(Hosts.Skip(1), "dd if=/dev/zero of=$(ls /var/lib/etcd/member/wal/*.wal) bs=4096 count=1 conv=notrunc");
        Hosts[0].Root("systemctl start kubelet");
        using var folder = OperatorFolder.Import(root + "-operator", "");

        FollowAdvice(folder);

        Assert.All(Hosts, host => Assert.Equal("yes", host.Kept()));
    }

    [LabFact]
    public void Members_that_have_all_lost_their_write_ahead_logs_accept_writes_again_with_their_data()
    {
        string root = clusters.Reset();
        OperatorFolder.BuildByGuide(root).Dispose();
        Hosts[0].Ctl("for key in $(seq 60) kept; do ctl put $key yes; done; sleep 1");
        MemberData.WhileStopped(Hosts, "rm -r /var/lib/etcd/member/wal");
        Hosts[0].Ctl("for try in $(seq 200); do ctl get kept && exit; sleep 0.3; done; exit 1");
        using var folder = OperatorFolder.Import(root + "-operator", "");

        Assert.Equal(EtcdClusterState.AtRisk, Status(folder).State);
        FollowAdvice(folder);

        Hosts[0].Ctl("ctl put written yes");
        Assert.All(Hosts, host => Assert.Equal("yes", host.Kept()));
    }

    [LabFact]
    public void The_blank_database_of_a_wiped_member_that_cannot_join_is_not_reported_as_damaged()
    {
        using var folder = OperatorFolder.BuildByGuide(clusters.Reset());
        MemberData.LoseData(Hosts[2]);
        Hosts[2].Root("for try in $(seq 300); do [ -s /var/lib/etcd/member/snap/db ] && exit; sleep 0.2; done; exit 1");
        Hosts[1].Root(StopKubeletAndEtcd);

        EtcdClusterStatus status = Status(folder);

        Assert.Contains(status.Findings, finding => finding.Id == EtcdFindingId.MemberDataLost);
        Assert.DoesNotContain(status.Findings, finding => finding.Id == EtcdFindingId.DataDamaged);
        Assert.DoesNotContain(status.Copies, copy => copy.Member == "infra2");
    }

    [LabFact]
    public void The_first_status_after_force_new_cluster_on_a_stale_member_keeps_the_members_with_the_newer_data()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        Hosts[0].Root(StopKubeletAndEtcd);
        Hosts[1].Ctl("for try in $(seq 30); do ctl put kept yes && break; done; sleep 1");
        Parallel.ForEach(Hosts.Skip(1), host => host.Root(StopKubeletAndEtcd));
        Hosts[0].Root($"sed -i '/^    - etcd$/a\\    - --force-new-cluster' {MemberData.Manifest}; systemctl start kubelet");
        Hosts[0].Ctl("for try in $(seq 200); do ctl get kept && exit; sleep 0.3; done; exit 1");

        string[] first = [.. Status(folder).NextSteps.Select(step => step.Command)];

        Assert.DoesNotContain("-Refresh", first[0], StringComparison.Ordinal);
        Assert.Equal(first, Status(folder).NextSteps.Select(step => step.Command));
    }

    [LabTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_that_was_given_a_copy_of_the_data_of_another_member_is_imported_and_repaired(bool isOriginalRunning)
    {
        string root = clusters.Reset();
        OperatorFolder.Build(root).Dispose();
        Hosts[0].Ctl("ctl put kept yes; sleep 1");
        Parallel.ForEach(Hosts.Skip(1), host => host.Root(StopKubeletAndEtcd));
        Hosts[2].Write("/var/tmp/copy", Hosts[1].Root("tar -C /var/lib/etcd -cz member | base64"));
        Hosts[2].Root("rm -r /var/lib/etcd/member; base64 -d /var/tmp/copy | tar -C /var/lib/etcd -xz; rm /var/tmp/copy");
        foreach (LabHost host in Hosts.Skip(isOriginalRunning ? 1 : 2))
        {
            host.Root("systemctl start kubelet");
            host.Ctl("for try in $(seq 20); do ctl get kept && break; sleep 1; done");
        }

        using var folder = OperatorFolder.Import(root + "-operator", "");
        folder.Succeed("T | Import-EtcdCluster -Refresh");

        FollowAdvice(folder);

        Assert.All(Hosts, host => Assert.Equal("yes", host.Kept()));
    }

    [LabFact]
    public void A_colleague_without_the_snapshot_finishes_a_killed_restore_from_the_restored_data()
    {
        using var owner = OperatorFolder.Build(clusters.Reset(), $"infra0={Hosts[0].Address}");
        Hosts[0].Ctl("ctl put kept yes");
        owner.Succeed("T | Backup-EtcdCluster ./backups");
        MemberData.WhileStopped([Hosts[0]], "dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4096 count=2 conv=notrunc");
        Hosts[0].Root("for try in $(seq 300); do grep -rqs 'invalid database' /var/log/pods && exit; sleep 0.2; done; exit 1");
        using (Process killed = owner.Start("""
            T | Restore-EtcdCluster -BackupPath ./backups -ClusterName "$(T)" 6>&1 |
                ForEach-Object { if ("$_" -match 'swap-data') { Stop-Process -Id $PID -Force } }
            """))
        {
            Assert.True(killed.WaitForExit(TimeSpan.FromMinutes(4)));
        }

        using var folder = OperatorFolder.Import(owner.Path + "-colleague");
        folder.Succeed("T | Unlock-EtcdHost");
        EtcdClusterStatus status = Status(folder);
        Perform(folder, status.NextSteps.First(step => step.Command.Contains("-FromMember", StringComparison.Ordinal)));

        Assert.DoesNotContain(status.Findings, finding => finding.Id == EtcdFindingId.DataDamaged);
        Assert.Equal("yes", Hosts[0].Kept());
    }

    [LabFact]
    public void The_download_of_the_CA_key_keeps_the_addresses_of_new_hosts()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        string root = clusters.Reset();
        OperatorFolder.Build(root).Dispose();
        hosts[0].Ctl("ctl put kept yes; sleep 1");
        MemberData.LoseHost(hosts[1], hosts[2]);
        using var folder = OperatorFolder.Import(root + "-operator", "");
        string moved = File.ReadAllText(folder.TopologyFile)
            .Replace(hosts[1].Address, hosts[3].Address, StringComparison.Ordinal)
            .Replace(hosts[2].Address, hosts[4].Address, StringComparison.Ordinal);
        File.WriteAllText(folder.TopologyFile, moved);

        Perform(folder, Status(folder).NextSteps[0]);
        Assert.Equal(moved, File.ReadAllText(folder.TopologyFile));
        Perform(folder, Status(folder).NextSteps[0]);

        Assert.Equal("yes", hosts[4].Kept());
    }

    [LabFact]
    public void The_CA_key_is_downloaded_from_hosts_that_have_only_data_and_certificates()
    {
        string root = clusters.Reset();
        OperatorFolder.Build(root).Dispose();
        using var folder = OperatorFolder.Import(root + "-operator", "");
        Parallel.ForEach(Hosts, host => host.Root(
            $"rm {MemberData.Manifest}; find /etc /home /root -name kubeadmcfg.yaml -delete; pkill -KILL -x etcd || :"));

        folder.Succeed("T | Import-EtcdCluster -Refresh -IncludeCaKey");

        Assert.True(File.Exists(folder.Staging + "/pki/etcd/ca.key"));
    }

    [LabFact]
    public void A_restore_without_a_staging_folder_does_not_advise_replacing_the_CA_of_the_hosts()
    {
        using var owner = OperatorFolder.Build(clusters.Reset());
        owner.Succeed("T | Backup-EtcdCluster ./backups");
        MemberData.LoseData([.. Hosts]);
        using var folder = OperatorFolder.Empty(owner.Path + "-colleague");
        File.Copy(owner.TopologyFile, folder.TopologyFile);
        string snapshot = Directory.GetFiles(owner.Path + "/backups", "*.db").Single();

        Assert.Equal("HostCaNotStaged", folder.ErrorOf($"T | Restore-EtcdCluster -BackupPath '{snapshot}' -ClusterName \"$(T)\""));
    }

    // The commands of docs/runbooks/replace-host.md.
    [LabFact]
    public void A_member_is_replaced_although_the_CA_key_was_lost_with_its_host()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(4);
        string root = clusters.Reset();
        OperatorFolder.Build(root).Dispose();
        hosts[1].Ctl("ctl put kept yes");
        MemberData.LoseHost(hosts[0]);
        using var folder = OperatorFolder.Empty(root + "-operator");
        folder.Succeed($"Import-EtcdCluster {OperatorFolder.SshTarget(hosts[1])} -Name prod | Export-EtcdTopology ./etcd.yaml");

        folder.Succeed("Remove-EtcdMember ./etcd.yaml -Member infra0");
        folder.Succeed("Update-EtcdCertificateAuthority ./etcd.yaml -AllowQuorumLoss", TimeSpan.FromMinutes(8));
        folder.Succeed($"Add-EtcdMember ./etcd.yaml infra0={hosts[3].Address}");

        Assert.Equal("yes", hosts[3].Kept());
        Assert.Equal(EtcdClusterState.Ok, Status(folder).State);
    }

    private static EtcdClusterStatus Status(OperatorFolder folder)
        => folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();

    // The operator has read the logs, and no problem goes away by itself.
    private static void FollowAdvice(OperatorFolder folder)
    {
        Directory.CreateDirectory(folder.Path + "/backups");
        for (int count = 0; count < 6; count++)
        {
            EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster -BackupPath ./backups").As<EtcdClusterStatus>().Single();
            TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', status.Problems));
            if (status.Findings.Where(f => f.IsProblem).All(f => f.Id == EtcdFindingId.BackupMissing))
            {
                return;
            }

            Perform(folder, status.NextSteps.First(step => step.Kind != EtcdActionKind.Inspect));
        }

        Assert.Fail("The advice has not led to a healthy cluster.");
    }

    private static void Perform(OperatorFolder folder, EtcdAction step)
    {
        TestContext.Current.TestOutputHelper?.WriteLine(step.ToString());
        if (step.Command.Length > 0)
        {
            folder.Succeed(step.Command);
            return;
        }

        foreach (LabHost host in Hosts.Where(host => step.Members.Contains(host.Name)))
        {
            host.Root(string.Join('\n', ShellAdvice.CommandsIn(step.Description)), timeoutSec: 180);
        }
    }
}
