using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>A stale topology or staging folder never replaces something newer on the hosts.</summary>
[Collection<OwnCluster>]
public sealed class StaleStateTests(OwnClusters clusters)
{
    private const string Stale = "LocalStateStale";

    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts();

    [LabFact]
    public void No_command_undoes_the_renewal_of_a_colleague()
    {
        using OperatorFolder stale = OperatorFolder.Build(clusters.Reset());
        HostChangingCommands.Prepare(stale);
        using OperatorFolder colleague = stale.Copy("-colleague");

        RequireRenewalKept(stale, colleague);
    }

    [LabFact]
    public void The_pipeline_creates_no_CA_with_a_topology_from_before_the_installation()
    {
        using OperatorFolder colleague = OperatorFolder.Create(clusters.Reset());
        using OperatorFolder stale = colleague.Copy("-stale");
        colleague.Succeed("T | Install-EtcdCluster -SkipPreflight");

        Assert.Equal("CaOfExistingCluster", stale.ErrorOf(OperatorFolder.GuideSteps));
        Assert.Empty(Directory.GetFiles(stale.Path, "*.key", SearchOption.AllDirectories));

        stale.Succeed("Import-EtcdCluster ./etcd.yaml");
        stale.RefreshAsAdvisedBy("T | Update-EtcdCertificate");
        Assert.True(File.Exists(stale.Staging + "/pki/etcd/ca.key"));
    }

    [LabFact]
    public void No_command_undoes_the_restore_of_a_colleague()
    {
        using OperatorFolder stale = OperatorFolder.Build(clusters.Reset());
        HostChangingCommands.Prepare(stale);
        using OperatorFolder colleague = stale.Copy("-colleague");
        RequireRenewalKept(stale, colleague);

        colleague.Succeed("T | Uninstall-EtcdCluster; T | Restore-EtcdCluster -BackupPath ./snapshot.db -ClusterName \"$(T)\"");
        HostChangingCommands.Run(stale, "infra1", Hosts, Stale, []);
        stale.RefreshAsAdvisedBy("T | Install-EtcdCluster");
        stale.RequireNoDrift();
    }

    [LabFact]
    public void A_stale_topology_cannot_bring_back_the_CA_key_or_an_old_schedule_or_restore_a_second_cluster()
    {
        using OperatorFolder colleague = OperatorFolder.Build(clusters.Reset());
        colleague.Succeed("T | Register-EtcdBackupSchedule -KeepLast 1");
        using OperatorFolder stale = colleague.Copy("-stale");

        colleague.Succeed("T | Register-EtcdBackupSchedule -KeepLast 48");
        Assert.Equal(Stale, stale.ErrorOf("T | Install-EtcdCluster"));
        stale.RefreshAsAdvisedBy("T | Install-EtcdCluster");
        Assert.Equal(48, stale.Succeed("T").As<EtcdTopology>().Single().BackupSchedule!.KeepLast);

        Hosts[0].Root("mv /etc/kubernetes/pki/etcd/ca.key /var/tmp/");
        Assert.Equal(Stale, stale.ErrorOf("T | Install-EtcdCluster"));
        stale.RefreshAsAdvisedBy("T | Install-EtcdCluster");
        Assert.Equal(EtcdRunOutcome.Unchanged, stale.Succeed("T | Install-EtcdCluster").As<EtcdOperation>().Single().Outcome);
        Hosts[0].Root("mv /var/tmp/ca.key /etc/kubernetes/pki/etcd/");

        // The stale topology sees one stopped member with data and two empty hosts. The member that it does not know has data, too.
        MemberData.LoseHost(Hosts[1]);
        colleague.Succeed($"T | Repair-EtcdMember -Member infra1 -Address {LabEnvironment.Hosts(4)[3].Address} -SkipSnapshot");
        colleague.Succeed("T | Stop-EtcdMember -Member infra0");
        MemberData.LoseHost(Hosts[2]);
        Assert.Equal(Stale, stale.ErrorOf("T | Restore-EtcdCluster -FromMember infra0 -ClusterName \"$(T)\""));
    }

    private static void RequireRenewalKept(OperatorFolder stale, OperatorFolder colleague)
    {
        colleague.Succeed("T | Update-EtcdCertificate -AddSan etcd.example.org");

        Assert.Equal(Stale, stale.ErrorOf("T | Install-EtcdCluster"));
        colleague.RequireNoDrift();
        HostChangingCommands.Run(stale, "infra1", Hosts, Stale, new()
        {
            ["Clear-EtcdAlarm"] = "",
            ["Confirm-EtcdClusterData"] = "DataLossNotFound",
            ["Copy-EtcdClientFiles"] = "",
            ["Install-EtcdImage"] = "",
            ["Install-EtcdKubeletService"] = "",
            ["Move-EtcdLeader"] = "-WhatIf",
            ["Optimize-EtcdDatabase"] = "-WhatIf",
            ["Register-EtcdBackupSchedule"] = "-WhatIf",
            ["Remove-EtcdMember"] = "-WhatIf",
            ["Restart-EtcdMember"] = "-WhatIf",
            ["Start-EtcdMember"] = "",
            ["Stop-EtcdMember"] = "-WhatIf",
            ["Test-EtcdSnapshot"] = "-WhatIf",
            ["Uninstall-EtcdCluster"] = "-WhatIf",
            ["Clear-EtcdHost"] = "-WhatIf",
            ["Unlock-EtcdHost"] = "",
            ["Unregister-EtcdBackupSchedule"] = "",
            ["Update-EtcdExternalConfig"] = "ApiServerNotFound",
        });

        // The API servers' certificate is not replaced by an older one either.
        colleague.Succeed("T | Copy-EtcdClientFiles ubuntu@10.0.0.9");
        Assert.Equal(Stale, stale.ErrorOf("T | Copy-EtcdClientFiles ubuntu@10.0.0.9"));

        using (OperatorFolder refreshed = stale.Copy("-refreshed"))
        {
            refreshed.RefreshAsAdvisedBy("T | Install-EtcdCluster");
            Assert.Equal(EtcdRunOutcome.Unchanged, refreshed.Succeed("T | Install-EtcdCluster").As<EtcdOperation>().Single().Outcome);
        }
    }
}
