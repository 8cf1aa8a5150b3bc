using EtcdHa.Lab.Tests.Lab;
using static EtcdHa.Lab.Tests.Lab.MemberData;

namespace EtcdHa.Lab.Tests;

/// <summary>The data on a host decides which cluster and which member the host belongs to.</summary>
[Collection<OwnCluster>]
public sealed class HostIdentityTests(OwnClusters clusters)
{
    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts(5);

    [LabFact]
    public void No_command_changes_a_host_that_now_belongs_to_another_cluster()
    {
        using OperatorFolder folder = OperatorFolder.Build(clusters.Reset());
        HostChangingCommands.Prepare(folder);
        LoseHost(Hosts[1]);
        using OperatorFolder other = OperatorFolder.Build(folder.Path + "-b", $"infra1={Hosts[1].Address}");
        string journal = Hosts[1].Root("cat /run/etcdha/changes; ls /var/lib/etcdha/runs");

        HostChangingCommands.Run(folder, "infra1", [.. Hosts.Take(3)], "HostBelongsToOtherCluster", new()
        {
            ["Copy-EtcdClientFiles"] = "",
            ["Remove-EtcdMember"] = "-WhatIf",
        });

        // Replacing the member does not change that host either.
        using OperatorFolder old = folder.Copy("-old");
        folder.Succeed($"T | Repair-EtcdMember -Member infra1 -Address {Hosts[3].Address} -SkipSnapshot");
        folder.RequireNoDrift();
        Assert.Equal("HostBelongsToOtherCluster", old.ErrorOf("T | Stop-EtcdMember -Member infra1"));
        Assert.Equal("HostBelongsToOtherCluster", old.ErrorOf("T | Clear-EtcdHost -Member infra1"));
        Assert.Equal(journal, Hosts[1].Root("cat /run/etcdha/changes; ls /var/lib/etcdha/runs"));
        other.RequireNoDrift();

        // An SSH target that leads to another member of the same cluster.
        Assert.Equal("HostIdentityMismatch", folder.ErrorOf(
            $"$t = T; $t.Members[0].Ssh = '[{LabEnvironment.Hosts6()[2].Address}]'; $t | Stop-EtcdMember -Member infra0"));
    }

    [LabFact]
    public void No_command_restarts_or_removes_a_member_whose_data_directory_differs_from_the_topology()
    {
        using OperatorFolder folder = OperatorFolder.Build(clusters.Reset());
        HostChangingCommands.Prepare(folder);
        Hosts[1].Root($$"""
            mv {{Manifest}} /var/tmp/etcd.yaml
            while pgrep -x etcd >/dev/null; do sleep 0.1; done
            cp -a /var/lib/etcd /var/lib/etcd.moved
            sed -i 's,^      path: /var/lib/etcd$,&.moved,' /var/tmp/etcd.yaml
            mv /var/tmp/etcd.yaml {{Manifest}}
            """);
        Hosts[1].Settle();

        HostChangingCommands.Run(folder, "infra1", [.. Hosts.Take(3)], "DataDirectoryMismatch", new()
        {
            ["Add-EtcdMember"] = "-WhatIf",
            ["Clear-EtcdAlarm"] = "",
            ["Confirm-EtcdClusterData"] = "DataLossNotFound",
            ["Copy-EtcdClientFiles"] = "",
            ["Copy-EtcdMemberFiles"] = "",
            ["Install-EtcdImage"] = "",
            ["Install-EtcdKubeletService"] = "",
            ["Move-EtcdLeader"] = "-WhatIf",
            ["Repair-EtcdMember"] = "MemberAlreadyHealthy",
            ["Start-EtcdMember"] = "",
            ["Test-EtcdSnapshot"] = "-WhatIf",
            ["Unlock-EtcdHost"] = "",
            ["Unregister-EtcdBackupSchedule"] = "",
            ["Update-EtcdCertificate"] = "-WhatIf",
            ["Update-EtcdExternalConfig"] = "ApiServerNotFound",
        });
    }

    [LabFact]
    public void After_a_repair_all_members_can_be_reinstalled_on_their_own_data()
    {
        using OperatorFolder folder = OperatorFolder.Build(clusters.Reset());
        Hosts[0].Ctl("ctl put kept always");
        LoseHost(Hosts[1]);
        string refusal = folder.ErrorOf("T | Install-EtcdCluster -SkipPreflight -HealthTimeout 5");
        folder.Succeed("T | Repair-EtcdMember -Member infra1 -SkipSnapshot");
        LoseSystemDisk([.. Hosts.Take(3)]);

        folder.Succeed("T | Install-EtcdCluster");

        Assert.All(Hosts.Take(3), host => Assert.Equal("always", host.Kept()));
        Assert.Equal("MemberDataMissing", refusal);
        folder.RequireNoDrift();
    }
}
