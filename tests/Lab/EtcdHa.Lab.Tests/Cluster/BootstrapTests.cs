using System.Management.Automation;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;
using static EtcdHa.Lab.Tests.Lab.MemberData;

namespace EtcdHa.Lab.Tests;

/// <summary>A cluster is bootstrapped once. After that, members without data never form a quorum.</summary>
[Collection<OwnCluster>]
public sealed class BootstrapTests(OwnClusters clusters)
{
    private const string RestoreFromSurvivor = "T | Restore-EtcdCluster -FromMember infra0 -ClusterName \"$(T)\"";

    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts();

    [LabTheory]
    [InlineData("fast")]
    [InlineData("real")]
    public void A_restore_killed_after_the_last_member_stops_leaves_no_empty_cluster_and_can_be_finished(string pace)
    {
        using OperatorFolder folder = OperatorFolder.BuildByGuide(clusters.Reset());
        Hosts[0].Ctl("""
            ctl put kept survivor
            for key in $(seq 40); do head -c 750000 /dev/urandom | base64 -w0 | ctl put "large/$key"; done
            """);
        Parallel.ForEach(Hosts, host => host.Root($"echo KUBELET_PACE={pace} > /etc/default/kubelet-standin"));
        LoseData(Hosts[1], Hosts[2]);

        folder.RunAndKill(RestoreFromSurvivor, Hosts[0], "! pgrep -x etcd > /dev/null");

        Assert.All(Hosts.Skip(1), host => Assert.Equal("", host.Root($"ls {Manifest} 2>/dev/null || :; pgrep -x etcd || :")));
        folder.Succeed("T | Unlock-EtcdHost");
        Assert.Equal("RestoreUnfinished", folder.ErrorOf("T | Install-EtcdCluster"));
        folder.Succeed(RestoreFromSurvivor);
        Assert.All(Hosts, host => Assert.Equal("survivor", host.Kept()));
        Assert.Equal("40", Hosts[2].Ctl("ctl get large/ --prefix --keys-only | grep -c large"));
        Assert.All(Hosts, host => Assert.Equal("existing", StateOf(host)));
        folder.RequireNoDrift();
    }

    [LabFact]
    public void No_command_bootstraps_a_cluster_again_while_most_members_have_no_data()
    {
        using OperatorFolder folder = OperatorFolder.BuildByGuide(clusters.Reset());
        Hosts[0].Ctl("ctl put kept survivor");
        HostChangingCommands.Prepare(folder);
        folder.Succeed("T | Stop-EtcdMember -Member infra0");
        LoseHost(Hosts[1], Hosts[2]);

        Assert.Equal("BootstrapRefused", folder.ErrorOf("T | Install-EtcdCluster -Member infra1, infra2"));

        // A cluster of an earlier version has no clusterId on the workstation. The survivor's data shows that it was in use.
        using (OperatorFolder legacy = folder.Copy("-legacy"))
        {
            foreach (string file in new[] { legacy.TopologyFile, legacy.Staging + "/topology.yaml" })
            {
                File.WriteAllLines(file, File.ReadAllLines(file).Where(line => line.Split(':')[0] is not ("clusterId" or "clusterUid")));
            }

            Assert.Equal("BootstrapRefused", legacy.ErrorOf("T | Install-EtcdCluster -Member infra1, infra2"));
        }

        HostChangingCommands.Run(folder, "infra0", Hosts, "BootstrapRefused", new()
        {
            ["Copy-EtcdClientFiles"] = "",
            ["Copy-EtcdMemberFiles"] = "",
            ["Install-EtcdImage"] = "",
            ["Install-EtcdKubeletService"] = "",
            ["Register-EtcdBackupSchedule"] = "-WhatIf",
            ["Restore-EtcdCluster"] = "-WhatIf",
            ["Test-EtcdSnapshot"] = "-WhatIf",
            ["Uninstall-EtcdCluster"] = "-WhatIf",
            ["Unlock-EtcdHost"] = "",
            ["Unregister-EtcdBackupSchedule"] = "",
            ["Update-EtcdCertificate"] = "RenewalCaMismatch",
            ["Update-EtcdExternalConfig"] = "ApiServerNotFound",
        });

        LoseHost(Hosts[0]);
        Assert.Equal("BootstrapRefused", folder.ErrorOf("T | Install-EtcdCluster"));
    }

    [LabFact]
    public void A_member_with_data_that_the_others_have_lost_is_not_started()
    {
        using OperatorFolder folder = OperatorFolder.BuildByGuide(clusters.Reset());
        Hosts[0].Ctl("ctl put kept survivor; ctl put second key");
        folder.Succeed("T | Stop-EtcdMember -Member infra0");

        // Without the survivor, the two bootstrap an empty cluster with the same ID, and its log soon outgrows the survivor's.
        LoseData(Hosts[1], Hosts[2]);
        Hosts[1].Settle();
        Hosts[1].Ctl("for lease in $(seq 12); do ctl lease grant 600; done");

        Assert.Equal("MemberDataDisputed", folder.ErrorOf("T | Start-EtcdMember -Member infra0"));
        Assert.Equal("", Hosts[0].Root($"ls {Manifest} 2>/dev/null || :; pgrep -x etcd || :"));
        Hosts[0].Root($"mv /etc/kubernetes/etcd.yaml.stopped {Manifest}");
        Hosts[0].Settle();
        Hosts[0].Ctl("for try in $(seq 30); do ctl get kept && exit; sleep 0.5; done; exit 1");
        Assert.DoesNotContain(
            folder.Succeed("T | Get-EtcdMember").As<EtcdMemberStatus>(), row => row.Consistency == EtcdDataState.Consistent);
    }

    [LabFact]
    public void DisableBootstrap_changes_the_flag_of_a_cluster_that_was_started_as_in_the_guide()
    {
        using OperatorFolder folder = OperatorFolder.BuildByGuide(clusters.Reset());
        Assert.All(Hosts, host => Assert.Equal("new", StateOf(host)));
        Assert.NotNull(folder.Succeed("T").As<EtcdTopology>().Single().ClusterId);
        folder.RequireNoDrift();
        Assert.True(folder.Succeed("T | Get-EtcdPlan").As<EtcdPlan>().Single().IsEmpty);

        folder.Succeed("T | Install-EtcdCluster -DisableBootstrap -SkipPreflight");
        Assert.All(Hosts, host => Assert.Equal("existing", StateOf(host)));
        folder.RequireNoDrift();
    }

    [LabFact]
    public void A_member_that_does_not_start_is_not_reported_as_restarted()
    {
        using OperatorFolder folder = OperatorFolder.Build(clusters.Reset());

        // infra1 is in a crash loop. infra2 stays down, because two members that crash at the same moment make the quorum unknown.
        // Without peer.key, etcd exits before it contacts its peers. Without server.key, it would first restore the quorum for a moment.
        Hosts[2].Root($"rm {Manifest}; while pgrep -x etcd; do sleep 0.1; done");
        Hosts[1].Root("rm /etc/kubernetes/pki/etcd/peer.key; kill -9 $(pgrep -x etcd)");

        // Without a quorum the restart is allowed after 30 seconds.
        ScriptResult restart = folder.Run("T | Restart-EtcdMember -Member infra1 -HealthTimeout 60");

        Assert.Empty(restart.As<EtcdMemberRestart>());
        ErrorRecord error = Assert.Single(restart.Errors);
        Assert.True(error.FullyQualifiedErrorId.StartsWith("MemberRestartTimeout,", StringComparison.Ordinal), error.ToString());
    }

    private static string StateOf(LabHost host) => host.Root($"sed -n 's/.*--initial-cluster-state=//p' {Manifest}");
}
