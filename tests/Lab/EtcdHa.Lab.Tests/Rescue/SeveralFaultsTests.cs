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
