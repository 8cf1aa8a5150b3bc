using EtcdHa.Lab.Tests.Lab;
using static EtcdHa.Lab.Tests.Lab.MemberData;

namespace EtcdHa.Lab.Tests;

/// <summary>Every command detects an unfinished restore, upgrade, CA rotation or join.</summary>
[Collection<OwnCluster>]
public sealed class UnfinishedOperationTests(OwnClusters clusters)
{
    private const string Unfinished = "OperationUnfinished";
    private const string Restore = "T | Restore-EtcdCluster -BackupPath ./snapshot.db -ClusterName \"$(T)\"";

    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts();

    // These work with every unfinished operation of a cluster that has a quorum.
    private static Dictionary<string, string> Unaffected => new()
    {
        ["Clear-EtcdAlarm"] = "",
        ["Confirm-EtcdClusterData"] = "DataLossNotFound",
        ["Install-EtcdImage"] = "",
        ["Install-EtcdKubeletService"] = "",
        ["Move-EtcdLeader"] = "-WhatIf",
        ["Optimize-EtcdDatabase"] = "-WhatIf",
        ["Register-EtcdBackupSchedule"] = "-WhatIf",
        ["Restart-EtcdMember"] = "-WhatIf",
        ["Restore-EtcdCluster"] = "ClusterHasQuorum",
        ["Start-EtcdMember"] = "",
        ["Stop-EtcdMember"] = "-WhatIf",
        ["Test-EtcdSnapshot"] = "-WhatIf",
        ["Uninstall-EtcdCluster"] = "-WhatIf",
        ["Clear-EtcdHost"] = "-WhatIf",
        ["Unlock-EtcdHost"] = "",
        ["Unregister-EtcdBackupSchedule"] = "",
    };

    [LabFact]
    public void An_interrupted_restore_blocks_other_commands_and_a_finished_restore_is_never_resumed()
    {
        using OperatorFolder folder = OperatorFolder.Build(clusters.Reset());
        Hosts[0].Ctl("ctl put kept snapshot");
        HostChangingCommands.Prepare(folder);
        LoseHost([.. Hosts]);

        // One slow host keeps the restore from recording its new token before the kill arrives.
        using (Hosts[1].Inject(
            """printf '#!/bin/sh\n[ ! -e /var/lib/etcd/restore/started ] || sleep 4\nexec /usr/bin/sync "$@"\n' """
            + """| install /dev/stdin /usr/local/bin/sync""",
            "rm -f /usr/local/bin/sync"))
        {
            folder.RunAndKill(Restore, Hosts[1], "[ -e /var/lib/etcd/restore/started ]");
        }

        folder.Succeed("T | Unlock-EtcdHost");

        Assert.Equal("RestoreUnfinished", folder.ErrorOf("T | Install-EtcdCluster"));
        HostChangingCommands.Run(folder, "infra1", Hosts, "RestoreUnfinished", new()
        {
            ["Install-EtcdImage"] = "",
            ["Restore-EtcdCluster"] = "-WhatIf",
            ["Test-EtcdSnapshot"] = "-WhatIf",
            ["Uninstall-EtcdCluster"] = "-WhatIf",
            ["Unlock-EtcdHost"] = "",
            ["Unregister-EtcdBackupSchedule"] = "",
            ["Update-EtcdExternalConfig"] = "ControlPlaneNotListed",
        });

        // The restore is killed again, this time just before it cleans up.
        Parallel.ForEach(Hosts, host => host.Root("cp -a /var/lib/etcd/restore /var/tmp/; : > /var/tmp/restore/started"));
        folder.Succeed(Restore);
        Parallel.ForEach(Hosts, host => host.Root("cp -a /var/tmp/restore /var/lib/etcd/"));
        Hosts[0].Ctl("ctl del kept");
        Assert.Equal("RestoreAlreadyFinished", folder.ErrorOf(Restore));
        Assert.Equal("ClusterHasQuorum", folder.ErrorOf(Restore));

        Parallel.ForEach(Hosts, host => host.Root("cp -a /var/tmp/restore /var/lib/etcd/"));
        folder.Succeed("T | Install-EtcdCluster");
        Assert.All(Hosts, host => Assert.Equal("member", host.Root("ls -A /var/lib/etcd")));
    }

    [LabFact]
    public void Only_an_upgrade_changes_the_minor_version_and_a_held_upgrade_can_be_rolled_back()
    {
        using OperatorFolder folder =
            OperatorFolder.Build(clusters.Reset(), imageTag: "3.4.23-0", kubernetesVersion: "v1.30.14", keyAlgorithm: "RSA-2048");
        HostChangingCommands.Prepare(folder);
        Assert.Equal("MinorVersionChange", folder.ErrorOf("$t = T; $t.ImageTag = '3.5.16-0'; $t | Install-EtcdCluster -WhatIf"));

        folder.Succeed("T | Update-EtcdCluster -EtcdVersion 3.5.16 -HoldLast");

        folder.RequireNoDrift();
        LabHost held = Hosts.Single(host => host.Root($"grep -c etcd:3.4 {Manifest} || :") == "1");
        HostChangingCommands.Run(folder, held.Name, Hosts, Unfinished, new(Unaffected)
        {
            ["Copy-EtcdClientFiles"] = "",
            ["Restore-EtcdCluster"] = Unfinished,
            ["Update-EtcdCluster -Undo"] = "-WhatIf",
            ["Update-EtcdExternalConfig"] = "ApiServerNotFound",
            ["Update-EtcdCertificate"] = "-WhatIf",
            ["Update-EtcdCluster"] = "-WhatIf",
        });
        folder.Succeed("T | Update-EtcdCluster -Undo");
        folder.RequireNoDrift();
        Assert.Equal(EtcdRunOutcome.Unchanged, folder.Succeed("T | Install-EtcdCluster").As<EtcdOperation>().Single().Outcome);
    }

    [LabFact]
    public void An_unfinished_join_or_CA_rotation_is_detected_from_every_workstation()
    {
        LabHost spare = LabEnvironment.Hosts(4)[3];
        string add = $"T | Add-EtcdMember infra3={spare.Address}";
        using OperatorFolder folder = OperatorFolder.Build(clusters.Reset());
        using OperatorFolder colleague = folder.Copy("-colleague");
        HostChangingCommands.Prepare(colleague);

        // The learner is in the member list before the new host gets its certificates.
        folder.RunAndKill(add, spare, "[ -e /etc/kubernetes/pki/etcd/ca.crt ]");
        folder.Succeed("T | Unlock-EtcdHost");
        spare.Root("rm -f /run/etcdha/lock");
        Assert.Contains(
            $"-NewMember 'infra3={spare.Address}'",
            colleague.Run("T | Install-EtcdCluster").Errors[0].ErrorDetails.RecommendedAction,
            StringComparison.Ordinal);
        HostChangingCommands.Run(colleague, "infra1", Hosts, Unfinished, new(Unaffected)
        {
            ["Add-EtcdMember"] = "MemberListMismatch",
            ["Register-EtcdBackupSchedule"] = Unfinished,
            ["Remove-EtcdMember"] = "MemberListMismatch",
            ["Repair-EtcdMember"] = "MemberListMismatch",
            ["Uninstall-EtcdCluster"] = "RemovalBreaksQuorum",
            ["Update-EtcdExternalConfig"] = "ControlPlaneNotListed",
        });
        folder.Succeed(add);
        folder.RequireNoDrift();
        Assert.Equal("LocalStateStale", colleague.ErrorOf("T | Install-EtcdCluster"));
        folder.Succeed("T | Remove-EtcdMember -Member infra3");

        folder.Succeed("T | Update-EtcdCertificateAuthority -Phase TrustBoth -SkipSnapshot");
        folder.RequireNoDrift();
        HostChangingCommands.Run(colleague, "infra1", Hosts, Unfinished, new(Unaffected)
        {
            ["Restore-EtcdCluster"] = Unfinished,
            ["Update-EtcdExternalConfig"] = "ControlPlaneNotListed",
        });
        Assert.Equal(Unfinished, folder.ErrorOf(add));
        Assert.Equal(EtcdRunOutcome.Unchanged, folder.Succeed("T | Install-EtcdCluster").As<EtcdOperation>().Single().Outcome);
    }
}
