using System.Globalization;
using EtcdHa.Lab.Tests.Lab;
using static EtcdHa.Lab.Tests.Lab.MemberData;

namespace EtcdHa.Lab.Tests;

/// <summary>Most members lose their data and start an empty cluster with the same ID. Then the others return with the old data.</summary>
[Collection<OwnCluster>]
public sealed class EmptiedMajorityTests(OwnClusters clusters)
{
    private const int OldKeys = 30;

    private IReadOnlyList<LabHost> _hosts = LabEnvironment.Hosts();

    public enum Fault
    {
        MajorityIsAhead,
        MajorityIsBehind,
        OldMemberLeads,
        OldMemberWasCompacted,
        OldMemberHasLaterTerm,
        OldMemberHangs,
        RevisionsAreEqual,
    }

    private LabHost[] Old => [.. _hosts.Take(_hosts.Count / 2)];

    private LabHost[] Emptied => [.. _hosts.Except(Old)];

    [LabTheory]
    [InlineData(3, Fault.MajorityIsAhead, "old")]
    [InlineData(3, Fault.MajorityIsBehind, "new")]
    [InlineData(3, Fault.OldMemberLeads, "new")]
    [InlineData(3, Fault.OldMemberWasCompacted, "old")]
    [InlineData(3, Fault.OldMemberHasLaterTerm, "new")]
    [InlineData(5, Fault.OldMemberLeads, "new")]
    [InlineData(5, Fault.MajorityIsBehind, "old")]
    public void On_a_cluster_that_was_built_by_hand_each_answer_has_a_command_that_keeps_its_data(int size, Fault fault, string wanted)
    {
        string root = BuildByHand(size, checksAtStart: false);
        EmptyMajority(fault);
        ReturnOldMembers(fault);
        using var folder = OperatorFolder.Import(root + "/operator");

        folder.Run("T | Backup-EtcdCluster ./backups");

        Assert.Equal("", UidKey());
        RequireQuestion(folder);
        Answer(folder, wanted);
    }

    // An old member that leads sends the end of its log to the others, and that can include the write of the UID key.
    [LabTheory]
    [InlineData(Fault.MajorityIsAhead)]
    [InlineData(Fault.RevisionsAreEqual)]
    public void A_UID_key_that_reached_the_majority_after_its_empty_start_does_not_speak_for_it(Fault fault)
    {
        string root = BuildByHand(3, checksAtStart: false);
        using var earlier = OperatorFolder.Import(root + "/earlier");
        EmptyMajority(fault, beforeFault: () => earlier.Succeed("T | Backup-EtcdCluster ./backups"));
        ReturnOldMembers(fault);
        Old[0].Ctl("ctl put /etcdha/cluster-uid $(ctl get /etcdha/cluster-uid --print-value-only)");
        using var folder = OperatorFolder.Import(root + "/operator");

        RequireQuestion(folder);
        Answer(folder, "old");
    }

    [LabFact]
    public void On_an_installed_cluster_that_can_bootstrap_the_old_data_can_be_kept()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        Restart(checksAtStart: false, "");
        EmptyMajority(Fault.MajorityIsAhead);
        ReturnOldMembers(Fault.MajorityIsAhead);

        RequireQuestion(folder);
        Answer(folder, "old");
    }

    [LabTheory]
    [InlineData("old")]
    [InlineData("new")]
    public void An_old_member_that_refuses_to_start_on_different_data_is_not_repaired_by_default(string wanted)
    {
        string root = BuildByHand(3, checksAtStart: true);
        EmptyMajority(Fault.MajorityIsAhead);
        using var folder = OperatorFolder.Import(root + "/operator");
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        Old[0].Root($"""
            mv /var/tmp/etcd.yaml {Manifest}
            for try in $(seq 100); do grep -Rqs 'data inconsistency' /var/log/pods && exit; sleep 0.2; done
            exit 1
            """);

        Assert.Matches($@"infra0:\s+{OldKeys}\s+keys", Show(folder));
        Assert.Equal("", UidKey());
        Assert.Equal("MemberDataDisputed", folder.ErrorOf("T | Repair-EtcdMember -Member infra0"));
        Answer(folder, wanted);
    }

    [LabTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_old_member_that_hangs_is_not_restarted_and_the_first_step_stops_it(bool isInstalled)
    {
        string root = isInstalled ? clusters.Reset() : BuildByHand(3, checksAtStart: false);
        if (isInstalled)
        {
            OperatorFolder.Build(root + "/builder").Dispose();
            Restart(checksAtStart: false, "");
        }

        EmptyMajority(Fault.OldMemberHangs);
        Old[0].Root($"mv /var/tmp/etcd.yaml {Manifest}; until pgrep -x etcd; do sleep 0.1; done");
        using var folder = OperatorFolder.Import(root + "/operator");
        string processes = Old[0].Processes();

        foreach (string command in (string[])["Install-EtcdCluster -DisableBootstrap", "Restart-EtcdMember", "Repair-EtcdMember"])
        {
            Assert.Equal("MemberDataDisputed", folder.ErrorOf($"T | {command} -Member infra0 -HealthTimeout 10"));
        }

        Assert.Equal(processes, Old[0].Processes());
        Show(folder);
        EtcdAction first = Status(folder).NextSteps[0];
        Assert.Equal(("Stop-EtcdMember", EtcdActionCondition.None), (first.Cmdlet, first.Condition));
        folder.Succeed(first.Command);
        Assert.Equal("MemberDataDisputed", folder.ErrorOf("T | Start-EtcdMember -Member infra0"));
        Answer(folder, "old");
    }

    // The members start again without data and without the hosts' records, so nothing is left of EtcdHa's installation.
    private string BuildByHand(int size, bool checksAtStart)
    {
        _hosts = LabEnvironment.Hosts(size);
        string root = clusters.Reset();
        OperatorFolder.Build(root + "/builder", string.Join(", ", _hosts.Select(host => $"{host.Name}={host.Address}"))).Dispose();
        Restart(checksAtStart, "rm -rf /var/lib/etcd/member /var/lib/etcdha");
        return root;
    }

    private void Restart(bool checksAtStart, string script)
    {
        // etcd 3.5 knows its peers at the start only if it has saved a Raft snapshot.
        string edit = checksAtStart ? "s/snapshot-count=.*/snapshot-count=10/;" : "/corrupt-check/d;";
        WhileStopped(_hosts, $"sed -i '{edit} s/state=existing/state=new/' /var/tmp/etcd.yaml; {script}");
        Parallel.ForEach(_hosts, AwaitQuorum);
    }

    private void EmptyMajority(Fault fault, Action? beforeFault = null)
    {
        Put(Old[0], "old", OldKeys);
        beforeFault?.Invoke();
        if (fault == Fault.OldMemberWasCompacted)
        {
            Old[0].Ctl($"ctl compact {OldKeys}");
        }

        // A leader that stops hands over, and so ends with a later term. It then wins the next election, and nothing is committed.
        MoveLeader(fault == Fault.OldMemberHasLaterTerm ? Old[0] : Emptied[0]);
        Parallel.ForEach(Old, AwaitQuorum);
        (int term, int index) = RaftPosition(Old[0]);
        Parallel.ForEach(Old, host => host.Root($"mv {Manifest} /var/tmp; while pgrep -x etcd; do sleep 0.1; done"));
        StartEmpty(Emptied);

        // The old members follow the new leader only if its Raft log is longer, and has their last term at their last index.
        // With a shorter log of a later term, they neither follow it nor win an election.
        int newTerm = fault == Fault.OldMemberHangs ? term + 1 : term;
        while (RaftPosition(Emptied[0]).Term < newTerm)
        {
            MoveLeader(Emptied.First(host => !IsLeader(host)));
        }

        int newKeys = fault switch
        {
            Fault.MajorityIsBehind or Fault.OldMemberHangs => 5,
            Fault.RevisionsAreEqual => OldKeys,
            _ => OldKeys + 10,
        };
        Put(Emptied[0], "new", newKeys);
        if (fault != Fault.OldMemberHangs)
        {
            Emptied[0].Ctl($"for lease in $(seq {index + 10 - RaftPosition(Emptied[0]).Index}); do ctl lease grant 600; done");
        }
    }

    private void ReturnOldMembers(Fault fault)
    {
        Parallel.ForEach(Old, host => host.Root($"mv /var/tmp/etcd.yaml {Manifest}"));
        Parallel.ForEach(Old, AwaitQuorum);
        if (fault == Fault.OldMemberLeads)
        {
            MoveLeader(Old[0]);
        }
    }

    private void RequireQuestion(OperatorFolder folder)
    {
        string view = Show(folder);

        Assert.All(_hosts, host => Assert.Matches($@"\b{Count(host, "")}\s+keys", view));
        Assert.Equal([false], folder.Run("T | Test-EtcdClusterHealth -Quiet").As<bool>());
        Assert.Equal("MemberDataDisputed", folder.ErrorOf("T | Repair-EtcdMember -Member infra0"));
        Assert.Equal("MemberDataDisputed", folder.ErrorOf("T | Remove-EtcdMember -Member infra0"));
        Assert.Equal("MemberDataDisputed", folder.ErrorOf("T | Clear-EtcdHost -Member infra0"));
        Assert.NotEqual("", folder.ErrorOf("T | Restart-EtcdMember -Member infra0 -WhatIf"));

        string[] processes = [.. _hosts.Select(host => host.Processes())];
        Assert.NotEqual("", folder.ErrorOf("T | Install-EtcdCluster -DisableBootstrap -SkipPreflight -HealthTimeout 10"));
        Assert.Equal(processes, _hosts.Select(host => host.Processes()));
    }

    private void Answer(OperatorFolder folder, string wanted)
    {
        bool keepsOld = wanted == "old";
        int newKeys = Count(Emptied[0], "new");
        EtcdAction[] steps = [.. Status(folder).NextSteps.Where(step => step.Kind is EtcdActionKind.Repair or EtcdActionKind.Restore)];
        Assert.All(steps, step => Assert.NotEqual(EtcdActionCondition.None, step.Condition));

        folder.Succeed(steps.First(step => Old.Any(host => step.Command.Contains($"-FromMember {host.Name}")) == keepsOld).Command);

        // An old member that has run beside the others also has their last writes.
        Assert.All(_hosts, host => Assert.Equal((keepsOld ? OldKeys : 0, !keepsOld), (Count(host, "old"), Count(host, "new") == newKeys)));
        Assert.Equal([true], folder.Succeed("T | Test-EtcdClusterHealth -Quiet").As<bool>());
        Assert.DoesNotContain(Status(folder).Findings, finding => finding.Severity == EtcdFindingSeverity.Critical);
    }

    private static string Show(OperatorFolder folder)
    {
        string view = folder.Succeed("T | Get-EtcdCluster | Out-String -Width 200").As<string>().Single();
        TestContext.Current.TestOutputHelper!.WriteLine(view);
        return view;
    }

    private static EtcdClusterStatus Status(OperatorFolder folder)
        => folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();

    private string UidKey() => Emptied[0].Ctl("ctl get /etcdha/ --prefix --keys-only");

    private void MoveLeader(LabHost target)
    {
        string id = target.Ctl("ctl endpoint status | cut -d, -f2").Trim();
        _hosts.Reverse().First(IsLeader).Ctl($"ctl move-leader {id}");
    }

    private static bool IsLeader(LabHost host) => Field(host, "Leader") == Field(host, "MemberID");

    private static (int Term, int Index) RaftPosition(LabHost host) => ((int)Field(host, "RaftTerm"), (int)Field(host, "RaftIndex"));

    private static ulong Field(LabHost host, string name) => ulong.Parse(
        host.Ctl($"ctl endpoint status -w fields | sed -n 's/^\"{name}\" : //p' | tail -1"), CultureInfo.InvariantCulture);

    private static void Put(LabHost host, string prefix, int keys)
        => host.Ctl($"for key in $(seq {keys}); do ctl put {prefix}/$key value; done");

    private static int Count(LabHost host, string prefix) => int.Parse(
        host.Ctl($"ctl get '{prefix}' --prefix --keys-only | grep -c . || :"), CultureInfo.InvariantCulture);

    private static void AwaitQuorum(LabHost host) => host.Ctl("for try in $(seq 30); do ctl get kept && exit; sleep 0.5; done; exit 1");
}
