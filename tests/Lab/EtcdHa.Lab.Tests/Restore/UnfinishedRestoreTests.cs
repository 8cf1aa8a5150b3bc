using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>An operator finds a failed rollback, or members that hang, and runs the advised commands exactly as they are printed.</summary>
[Collection<OwnCluster>]
public sealed class UnfinishedRestoreTests(OwnClusters clusters)
{
    private const string Rollback = "T | Restore-EtcdCluster -BackupPath ./backups -ClusterName \"$(T)\" -Rollback";

    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts();

    [LabFact]
    public void An_interrupted_rollback_of_stacked_etcd_is_abandoned_and_resumed_from_an_empty_folder()
    {
        string root = clusters.Reset();
        using var nodes = new StackedNodes(root);
        using var first = OperatorFolder.Import(root + "/first", "");

        AbandonAndResume(root, first, () => Assert.All(nodes.Hosts, nodes.RequireIntact));
    }

    [LabFact]
    public void An_interrupted_rollback_of_external_etcd_is_abandoned_and_resumed_from_an_empty_folder()
    {
        string root = clusters.Reset();
        using var first = OperatorFolder.Build(root + "/first");
        Hosts[0].Ctl("ctl put kept yes");

        AbandonAndResume(root, first, () => Assert.All(Hosts, host => Assert.Equal("yes", host.Kept())));
    }

    [LabFact]
    public void Members_that_wait_for_their_first_quorum_are_restored_from_the_newest_member()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        Hosts[0].Ctl("ctl put kept yes");

        // The members listen on another port than their peers expect. The restore does not keep such a manifest.
        MemberData.WhileStopped(Hosts, "sed -i '/--listen-peer-urls/s/:2380/:2390/' /var/tmp/etcd.yaml");
        Parallel.ForEach(Hosts, host => host.Root("until pgrep -x etcd; do sleep 0.1; done"));
        EtcdAction restore = Step(folder, step => step.Cmdlet == "Restore-EtcdCluster", "-ThroughSsh");
        Assert.True(restore.Condition.HasFlag(EtcdActionCondition.ProblemPersists), $"{restore.Condition}");
        folder.Succeed(restore.Command);

        Assert.All(Hosts, host => Assert.Equal("yes", host.Kept()));
    }

    [LabFact]
    public void The_plan_of_a_rollback_counts_more_keys_than_fit_in_one_answer()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        Hosts[0].Ctl("ctl put /registry/secrets/a/gone 1; ctl put /registry/configmaps/a/edited 1; ctl put same 1");
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        Hosts[0].Ctl("""
            ctl del /registry/secrets/a/gone; ctl put /registry/configmaps/a/edited 2
            for batch in $(seq 22); do
                { echo; for i in $(seq 120); do echo "put /registry/pods/a/$batch-$i 1"; done; printf '\n\n'; } | ctl txn > /dev/null
            done
            """);

        Assert.Contains(
            "Keys deleted: 2640 (pods 2640).\nKeys brought back: 1 (secrets 1).\nKeys changed: 1 (configmaps 1).", Plan(folder),
            StringComparison.Ordinal);
    }

    private static void AbandonAndResume(string root, OperatorFolder first, Action requireIntact)
    {
        string backups = $"-BackupPath '{first.Path}/backups'";
        first.Succeed("T | Backup-EtcdCluster ./backups");
        Hosts[0].Ctl("ctl put later yes");
        InterruptAfterStop(first, Rollback);
        using (var second = OperatorFolder.Import(root + "/second", ""))
        {
            EtcdAction abandon = Step(second, step => step.Condition.HasFlag(EtcdActionCondition.ChangeIsUnwanted), backups);
            Parallel.ForEach(Hosts, host => host.Root(string.Join('\n', ShellAdvice.CommandsIn(abandon.Description))));
            Parallel.ForEach(Hosts, host => host.Settle());
            Assert.Equal("yes", Hosts[0].Ctl("ctl get later --print-value-only"));
            RequireFinished(second, requireIntact);
        }

        // The snapshot of the abandoned rollback is newer than the backup, so the operator must name the file.
        Assert.Equal("RestoreSourceNotNewest", first.ErrorOf(Rollback));
        string file = Directory.GetFiles(first.Path + "/backups", "*.db").Single();
        InterruptAfterStop(first, Rollback.Replace("./backups", $"'{file}'", StringComparison.Ordinal));
        Assert.Contains("the interrupted run has saved", Plan(first), StringComparison.Ordinal);
        using var third = OperatorFolder.Import(root + "/third", "");
        EtcdAction resume = Step(third, _ => true, backups);
        Assert.True(resume.Condition.HasFlag(EtcdActionCondition.RestoreIsWanted), $"{resume.Condition}");
        third.Succeed(resume.Command);

        Assert.Equal("", Hosts[0].Ctl("ctl get later --print-value-only"));
        RequireFinished(third, requireIntact);
    }

    // The rollback fails just before it renames the old data, and leaves all members stopped.
    private static void InterruptAfterStop(OperatorFolder folder, string rollback)
    {
        const string Fail = """printf '#!/bin/sh\ncase $* in */restore/data) exit 1 ;; esac\nexec /usr/bin/chown "$@"\n' """
            + "| install /dev/stdin /usr/local/bin/chown";
        using (Hosts[0].Inject(Fail, "rm -f /usr/local/bin/chown"))
        using (Hosts[1].Inject(Fail, "rm -f /usr/local/bin/chown"))
        using (Hosts[2].Inject(Fail, "rm -f /usr/local/bin/chown"))
        {
            Assert.Contains("swap-data", string.Join('\n', folder.Run(rollback).Errors), StringComparison.Ordinal);
        }

        Assert.All(Hosts, host => host.Root($"test ! -e {MemberData.Manifest}"));
    }

    private static void RequireFinished(OperatorFolder folder, Action requireIntact)
    {
        EtcdClusterStatus status = LabClock.Poll(60, () => Status(folder, ""), now => now.State == EtcdClusterState.Ok);
        Assert.True(status.State == EtcdClusterState.Ok, status.Reason);
        requireIntact();
        Assert.All(Hosts, host => host.Root("test ! -e /var/lib/etcd/restore; test ! -e /etc/kubernetes/manifests.stopped"));
    }

    private static string Plan(OperatorFolder folder)
    {
        folder.Succeed($"{Rollback} -WhatIf");
        return string.Join('\n', folder.HostLines);
    }

    private static EtcdAction Step(OperatorFolder folder, Func<EtcdAction, bool> matches, string options)
    {
        EtcdClusterStatus status = LabClock.Poll(60, () => Status(folder, options), now => now.NextSteps.Any(matches));
        Assert.True(status.NextSteps.Any(matches), $"{status.Reason}\n{string.Join('\n', status.NextSteps)}");
        return status.NextSteps.First(matches);
    }

    private static EtcdClusterStatus Status(OperatorFolder folder, string options)
        => folder.Succeed($"T | Get-EtcdCluster {options} -Timeout 40").As<EtcdClusterStatus>().Single();
}
