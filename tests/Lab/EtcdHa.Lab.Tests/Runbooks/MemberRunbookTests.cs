using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Runbooks;

public sealed class MemberRunbookTests(OwnClusters clusters) : RunbookTest(clusters)
{
    [LabFact]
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
    public async Task Add_and_remove_a_member()
    {
        Install();
        using IDisposable apiServer = StartApiServer();
        using RunbookRun runbook = Open("add-remove-member.md");
        await using ClusterWatch observer = await ClusterWatch.StartAsync([Members[0], Members[2]], Workstation.Staging);

        runbook.RunUntil("the cluster has four members");
        RequireCluster([.. Members, Spare]);
        RequireApiServerUses([.. Members, Spare]);
        Members[1].Root(
            "pid=$(pgrep -x etcd); setsid -f tail -n +1 -f --pid=$pid $(ls -t /var/log/pods/*/etcd/*.log "
            + "| head -n 1) > /run/etcd.log 2>&1");

        runbook.RunToEnd();
        RequireCluster([Members[0], Members[2], Spare]);
        RequireApiServerUses([Members[0], Members[2], Spare]);
        Members[1].Root(
            "if pgrep -x etcd; then exit 1; fi; test ! -e /etc/kubernetes/manifests/etcd.yaml && test ! -e /var/lib/etcd/member");
        Assert.True(observer.Seen() is { FailedWrites: 0 }, observer.Seen().ToString());
        Assert.Empty(Succeed("Compare-EtcdCluster ./etcd.yaml").Output);

        // An etcd that is removed while it runs fails the requests that it has accepted. An etcd that is stopped first finishes them.
        string log = Members[1].Root("cat /run/etcd.log");
        Assert.DoesNotContain("permanently removed", log, StringComparison.Ordinal);
        Assert.Contains("received signal", log, StringComparison.Ordinal);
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
    public async Task Move_the_data_directory_under_a_writer()
    {
        Install();
        Succeed("Register-EtcdBackupSchedule ./etcd.yaml");
        string member = "";
        using RunbookRun runbook = new("change-setting.md", Workstation, code => code.Replace("infra0", member, StringComparison.Ordinal));
        string move = new RunbookPage("change-setting.md").FileText("move.sh");
        using var stop = new CancellationTokenSource();
        Task<List<string>> writer = Task.Run(() => WriteUntil(stop.Token));
        try
        {
            foreach ((int index, LabHost host) in Members.Index())
            {
                member = host.Name;
                runbook.SkipPast("the setting is changed").RunUntil("the topology has the new directory");
                EtcdFinding[] remaining = [.. Succeed("(Get-EtcdCluster ./etcd.yaml).Findings | Where-Object IsProblem").As<EtcdFinding>()];
                Assert.Equal(Members[index..].Select(h => h.Name), remaining.SelectMany(finding => finding.Members).Distinct().Order());
                Assert.Contains("DataDirectoryMismatch", Workstation.Session.Run("Install-EtcdCluster ./etcd.yaml -WhatIf").ErrorIds);
                Assert.NotEqual(0, host.TryRoot(move).ExitCode);

                runbook.RunUntil("the member has stopped");
                Assert.Contains(EtcdFindingId.MemberDataUnavailable, FindingsOf(member));
                host.Root(move);
                runbook.RunUntil("the data is copied");
                Assert.Contains(EtcdFindingId.MemberDown, FindingsOf(member));
                if (index == 0)
                {
                    string early = $"Stop-EtcdMember $before -Member {Members[1].Name} -HealthTimeout 1 -Confirm:$false";
                    string advice = Succeed($"try {{ {early} }} catch {{ $_.ErrorDetails.RecommendedAction }}").As<string>().Single();
                    TestContext.Current.TestOutputHelper?.WriteLine(advice);

                    // A repair may only follow, for the case that the member does not start.
                    Assert.Contains("Install-EtcdCluster", advice.Split("Repair-EtcdMember")[0], StringComparison.Ordinal);
                }

                runbook.RunToEnd();
                host.Root("test -d /var/lib/etcd.moved/member && ls -l /proc/$(pgrep -x etcd)/fd | grep /srv/etcd/member/snap/db");
            }
        }
        finally
        {
            await stop.CancelAsync();
        }

        List<string> acknowledged = await writer;
        Assert.True(acknowledged.Count > 10, $"{acknowledged.Count} writes");
        Assert.All(Members, host => Assert.Empty(acknowledged.Except(host.Ctl("ctl get written- --prefix --keys-only").Split('\n'))));
        RequireCluster(Members);
        RequireTrue("(Get-EtcdCluster ./etcd.yaml).IsOk -and (Compare-EtcdCluster ./etcd.yaml -Quiet)");
        Assert.All(Members, host => host.Root("systemctl start etcdha-backup"));

        IEnumerable<EtcdFindingId> FindingsOf(string name) => Succeed("(Get-EtcdCluster ./etcd.yaml).Findings").As<EtcdFinding>()
            .Where(finding => finding.Members.Contains(name)).Select(finding => finding.Id);

        List<string> WriteUntil(CancellationToken stopped)
        {
            List<string> keys = [];
            for (int i = 0; !stopped.IsCancellationRequested; i++)
            {
                if (Members[i % Members.Length].Ctl($"ctl put written-{i} x 2>/dev/null || :") == "OK")
                {
                    keys.Add($"written-{i}");
                }
            }

            return keys;
        }
    }

    [LabFact]
    public async Task Upgrade_and_roll_back()
    {
        Install("-ImageTag 3.5.16-0");
        using RunbookRun runbook = Open("upgrade.md");
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Members, Workstation.Staging);

        runbook.RunUntil("one member has the old version");
        Assert.Equal(["3.5.16", "3.5.30", "3.5.30"], Versions());

        runbook.RunUntil("all members have the old version");
        Assert.Equal(["3.5.16", "3.5.16", "3.5.16"], Versions());

        runbook.RunToEnd();
        Assert.Equal(["3.5.30", "3.5.30", "3.5.30"], Versions());
        RequireCluster(Members);
        Assert.True(observer.Seen() is { FailedWrites: 0, MinHealthy: >= 2, MaxOnOneHost: 1 }, observer.Seen().ToString());

        IEnumerable<string> Versions() => Members.Select(host => host.Ctl("ctl endpoint status").Split(", ")[2]).Order();
    }
}
