using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Finds the steps that regain the quorum.</summary>
internal static class QuorumAdvice
{
    public static List<Proposal> StepsToRegainQuorum(StatusFacts facts)
    {
        if (facts.AreHostsSkipped)
        {
            return [Proposals.InspectHosts];
        }

        // A voter can help to regain the quorum if it has usable data. A learner does not count toward the quorum.
        EtcdMember[] voters = [.. facts.Voters];
        ExaminedHost[] intact = [.. facts.Members.Where(host => voters.Contains(host.Member) && HasIntactData(facts, host))];
        bool hasIntactMajority = QuorumRule.IsMajority(intact.Length, voters.Length);
        if (hasIntactMajority && !facts.AwaitsUnlistedVoters)
        {
            return StepsWithIntactMajority(facts, intact);
        }

        List<Proposal> steps = [facts.Commands.ReconnectAll()];
        EtcdMember[] uninspected = [.. MembersWithUninspectedData(facts, intact)];
        if (!hasIntactMajority && uninspected.Length > 0)
        {
            steps.AddRange(InspectOrRestore(facts, uninspected));
            return steps;
        }

        steps.AddRange(StartToApplyLastWrites(facts, intact));
        steps.AddRange(RestoreIfMemberListIsCurrent(facts));
        return steps;
    }

    private static List<Proposal> StepsWithIntactMajority(StatusFacts facts, ExaminedHost[] intact)
    {
        Proposal reconnect = facts.Commands.ReconnectAll();
        Proposal[] starts = StartMembers(facts, intact);

        // The cluster may be healthy, and only this computer may be unable to reach it.
        EtcdMember[] blocked = [.. intact.Select(host => host.Member).Where(facts.IsRouteBlocked)];
        if (blocked.Length > 0 && !QuorumVerdict.IsLost(facts.Quorum))
        {
            return [Proposals.OpenRoute(facts.Topology, blocked), .. starts, reconnect];
        }

        Proposal[] restores = [.. RestoreAdvice.Propose(facts).Select(step => AsAlternativeToStart(facts, step))];
        bool canStartAny = starts.Any(start => start.Helps);
        if (!canStartAny)
        {
            return [.. starts, Investigate(facts, intact), .. KillHangingMembers(facts, intact), reconnect, .. restores];
        }

        // A start would overwrite what is left of the old data, whereas a restore renames its directory.
        if (facts.MayBeStoppedEmptied)
        {
            return [reconnect, .. restores, .. starts];
        }

        return [.. starts, reconnect, .. restores];
    }

    private static bool HasIntactData(StatusFacts facts, ExaminedHost host)
        => facts.StatusOf(host.Member).State is not (EtcdMemberState.DataLost or EtcdMemberState.DataUnavailable);

    private static IEnumerable<EtcdMember> MembersWithUninspectedData(StatusFacts facts, ExaminedHost[] intact)
        => facts.OwnHosts.Except(intact)
            .Where(host => MemberState.IsDataUninspected(facts.View, host.Member, host.Etcd))
            .Select(host => host.Member);

    // A restore is normally the last resort. But if other data may be newer than the members' own, the operator chooses the data.
    private static Proposal AsAlternativeToStart(StatusFacts facts, Proposal step)
    {
        bool mayOwnDataBeWrong = facts.DirectoryAhead is not null || facts.MayBeStoppedEmptied;
        bool restoresOwnData = step.Request is RestoreRequest { Survivor: not null };
        if (!mayOwnDataBeWrong || restoresOwnData)
        {
            return step.If(Questions.QuorumCannotReturn);
        }

        if (step.Kind == EtcdActionKind.FetchCopy)
        {
            return step;
        }

        return step.If(facts.OlderCluster is null ? Questions.StoredDataIsWrong : Questions.OlderClusterIsWanted);
    }

    // Data that was not inspected is lost only if the operator says so.
    private static Proposal[] InspectOrRestore(StatusFacts facts, EtcdMember[] uninspected)
    {
        string names = Proposals.Names(uninspected);
        Proposal inspect = HostKind.Of(facts.Topology).HasStaticPod
            ? facts.Commands.SupplySettings(uninspected[0])
            : Proposals.ReadLog(uninspected) with { Description = "Read why etcd does not work." };
        IEnumerable<Proposal> restores = RestoreAdvice.Propose(facts).Select(step => step.If(Questions.UninspectedDataIsLost.About(names)));
        return [inspect.Noting($"The data of {names} was not inspected, and may be intact."), .. restores];
    }

    // A restore reads only the database. Without a quorum, a start changes nothing but to apply the rest of the log to it.
    private static IEnumerable<Proposal> StartToApplyLastWrites(StatusFacts facts, ExaminedHost[] survivors)
    {
        if (facts.Hosts.Any(host => host.Restore is not null))
        {
            yield break;
        }

        foreach (ExaminedHost host in survivors)
        {
            bool hasReadableData = !host.IsDamaged && host.Position is not null;
            bool waitsForKubelet = !host.Etcd.IsKubeletRunning && host.Etcd.Manifest is not null;
            if (host.MayHaveUnsavedWrites && hasReadableData && waitsForKubelet)
            {
                Proposal start = Proposals.Shell(
                    Effect.MayStartPod, "Start etcd once, because its last writes may be only in its write-ahead log.", [host.Member],
                    "systemctl start kubelet");
                yield return start.As(EtcdActionKind.Start);
            }
        }
    }

    // A member that was down keeps an old member list. The cluster may still have a quorum on nodes that have joined since.
    private static IEnumerable<Proposal> RestoreIfMemberListIsCurrent(StatusFacts facts)
    {
        IEnumerable<Proposal> restores = RestoreAdvice.Propose(facts);
        EtcdMember[] left = [.. facts.Hosts.Where(host => host.HasLeftControlPlane).Select(host => host.Member)];
        if (left.Length == 0 || facts.Topology.MemberListGuessed || facts.HasLeftOldMembers)
        {
            return restores;
        }

        Proposal import = Proposals
            .Manual(Effect.Reads, "Import the cluster from one of them into a new folder, and run Get-EtcdCluster there.")
            .Noting($"The member list may be outdated, because it still has {Proposals.Names(left)}, which left the control plane.");
        return [facts.Commands.IfOtherMember(import), .. restores.Select(facts.Commands.IfNoOtherMember)];
    }

    // Returns the steps in the order in which they must run: Install-EtcdCluster waits for the quorum, so it follows the plain starts.
    // A step without members does not help, and the planner drops it.
    private static Proposal[] StartMembers(StatusFacts facts, ExaminedHost[] intact)
    {
        ExaminedHost[] waiting = HostsThatMustWait(facts, intact);
        ExaminedHost[] down = [.. intact.Where(host => !host.Etcd.IsRunning).Except(waiting)];
        ExaminedHost[] needManifest = [.. down.Where(host => !host.IsInstalled || MemberAdvice.CanResetManifest(facts, host))];
        ExaminedHost[] haveManifest = [.. down.Except(needManifest)];
        ExaminedHost[] needKubelet = [.. haveManifest.Where(host => !host.Etcd.IsKubeletRunning)];
        ExaminedHost[] crashLooping = [.. haveManifest.Where(host => DownMembers.IsCrashLooping(facts, host))];
        ExaminedHost[] needStart = [.. haveManifest.Except(needKubelet).Except(crashLooping)];
        return
        [
            Proposals.StartKubelet(MembersOf(needKubelet)).As(EtcdActionKind.Start),
            facts.Commands.Start(MembersOf(needStart)),
            Proposals.ReadLog(MembersOf(crashLooping)),
            facts.Commands.InstallManifest(MembersOf(needManifest)),
            facts.Commands.Start(MembersOf(waiting)).If(Questions.NewestMemberCannotRun),
        ];
    }

    // A majority whose disks went back in time could elect a leader without the newest data. So only a minority of the outdated members
    // may start, which then needs the vote of a member with that data. Only a member that was stopped on purpose can be kept waiting.
    private static ExaminedHost[] HostsThatMustWait(StatusFacts facts, ExaminedHost[] intact)
    {
        long? newest = intact.Max(host => host.Position?.Revision);
        ExaminedHost[] outdated = [.. intact.Where(host => host.Position?.Revision < newest)];
        ExaminedHost[] stopped = [.. outdated.Where(host => host.Etcd.Stopped is not null)];
        int largestMinority = facts.Majority - 1;
        int surplus = outdated.Length - largestMinority;
        return [.. stopped.TakeLast(surplus)];
    }

    // Returns what to check if enough members have their data, but no command can start any more of them.
    private static Proposal Investigate(StatusFacts facts, ExaminedHost[] intact)
    {
        EtcdMember[] members = MembersOf(intact);
        string task = $"The data of {Proposals.Names(members)} is enough for a quorum, unless a member was removed from the cluster. "
            + "Read their logs with Get-EtcdLog, and check that their hosts can reach each other on the peer port.";

        // A longer timeout does not help members that have had no quorum since their start.
        if (!facts.AreAllAwaitingFirstQuorum && facts.Health.Any(row => row.IsSlow))
        {
            task += $" If they are only slow, {Proposals.LongerTimeout}.";
        }

        return Proposals.Manual(Effect.Reads, task, members).As(EtcdActionKind.Inspect);
    }

    // Restart-EtcdMember is refused here, because the quorum guard cannot know whether a member that does not respond is serving clients.
    private static IEnumerable<Proposal> KillHangingMembers(StatusFacts facts, ExaminedHost[] intact)
    {
        foreach (ExaminedHost host in intact)
        {
            bool mayHang = host.IsAwaitingFirstQuorum && host.Etcd.Own.Count == 1;
            if (mayHang && WouldRestartSafely(facts, host))
            {
                Proposal kill = Proposals.Shell(
                    Effect.RestartsEtcd, "Kill etcd. The kubelet starts it again.", [host.Member], $"kill -KILL {host.Etcd.Own[0].Id}");
                yield return kill.As(EtcdActionKind.Start).If(Questions.MemberStaysSilent.About(host.Member));
            }
        }
    }

    private static bool WouldRestartSafely(StatusFacts facts, ExaminedHost host)
    {
        HostEtcd etcd = host.Etcd;
        bool wouldRestart = etcd.Manifest is not null && etcd.IsKubeletRunning;
        return wouldRestart && !etcd.LacksDataFiles && NextStartRule.Refusal(host.HostName, facts.Topology, host.Member, etcd) is null;
    }

    private static EtcdMember[] MembersOf(IEnumerable<ExaminedHost> hosts) => [.. hosts.Select(host => host.Member)];
}
