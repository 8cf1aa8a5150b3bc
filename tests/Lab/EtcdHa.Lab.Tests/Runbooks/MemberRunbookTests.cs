using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Runbooks;

public sealed class MemberRunbookTests(OwnClusters clusters) : RunbookTest(clusters)
{
    [LabFact]
    [Soak]
    public void Replace_a_failed_host()
    {
        Install();
        using IDisposable apiServer = StartApiServer();
        LabHost[] replaced = [Members[0], Members[1], Spare];
        LabEnvironment.Lab("cut", "infra2");
        AwaitLeader();
        using RunbookRun runbook = Open("replace-host.md");

        runbook.RunUntil("infra1 is reinstalled");
        RequireCluster(replaced);
        MemberData.LoseHost(Members[1]);

        runbook.RunToEnd();
        RequireCluster(replaced);
        RequireApiServerUses(replaced);
    }

    [LabFact]
    [Soak]
    public void Add_and_remove_a_member()
    {
        Install();
        using IDisposable apiServer = StartApiServer();
        using RunbookRun runbook = Open("add-remove-member.md");

        runbook.RunUntil("the cluster has four members");
        RequireCluster([.. Members, Spare]);
        RequireApiServerUses([.. Members, Spare]);

        runbook.RunToEnd();
        RequireCluster([Members[0], Members[2], Spare]);
        RequireApiServerUses([Members[0], Members[2], Spare]);
        Assert.Empty(Members[1].Root("pgrep -x etcd || :"));
    }

    [LabFact]
    public void Take_a_host_down_for_maintenance()
    {
        Install();
        using RunbookRun runbook = Open("host-maintenance.md");

        runbook.RunUntil("infra2 reboots");
        Assert.Empty(Members[2].Root("pgrep -x etcd || :"));
        LabEnvironment.Lab("off", "infra2");
        Members[0].Ctl("ctl put kept meanwhile --command-timeout=30s");
        LabEnvironment.Lab("on", "infra2");

        runbook.RunToEnd();
        RequireCluster(Members, kept: "meanwhile");
    }

    [LabFact]
    [Soak]
    public void Upgrade_and_roll_back()
    {
        Install("-ImageTag 3.5.16-0");
        using RunbookRun runbook = Open("upgrade.md");

        runbook.RunUntil("one member has the old version");
        Assert.Equal(["3.5.16", "3.5.30", "3.5.30"], Versions());

        runbook.RunUntil("all members have the old version");
        Assert.Equal(["3.5.16", "3.5.16", "3.5.16"], Versions());

        runbook.RunToEnd();
        Assert.Equal(["3.5.30", "3.5.30", "3.5.30"], Versions());
        RequireCluster(Members);

        IEnumerable<string> Versions() => Members.Select(host => host.Ctl("ctl endpoint status").Split(", ")[2]).Order();
    }
}
