using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses the quorum, and finds the options to regain it.</summary>
internal static class QuorumFindings
{
    /// <summary>
    /// The quorum does not count as lost while any voter reports a leader, even if all health checks timed out. Such timeouts only mean
    /// that the hosts or the workstation are slow.
    /// </summary>
    public static bool IsLost(EtcdQuorum quorum)
    {
        EtcdQuorumMember[] answering = AnsweringVoters(quorum);
        bool hasLeader = answering.Any(voter => voter.Health!.LeaderId is not null);
        if (quorum.Healthy > 0 || hasLeader)
        {
            return false;
        }

        return answering.Length > 0 || quorum.HasQuorum == false;
    }

    /// <summary>Checks whether etcd's answers describe the topology's members.</summary>
    public static bool CanJudgeMembers(StatusFacts facts)
    {
        if (!MayBeInstalled(facts))
        {
            return false;
        }

        bool hasMigrated = facts.Claims.Migration is not null && facts.HasLeftOldMembers;
        if (hasMigrated)
        {
            return false;
        }

        // An unfinished restore explains a split, and another cluster ID.
        if (UnfinishedRule.IsRestoring(facts))
        {
            return true;
        }

        bool runsUnderOtherId = facts.IsOtherCluster && facts.RunningClusterId is not null && facts.Commands.Refresh().Helps;
        return !facts.Membership.IsSplit && !runsUnderOtherId;
    }

    /// <summary>Checks whether the members must stay down until an unfinished restore is resumed or abandoned.</summary>
    public static bool IsStoppedByRestore(StatusFacts facts) => UnfinishedRestore.Find(facts) is { KeepsClusterDown: true };

    public static IEnumerable<Finding> FindMissingCluster(StatusFacts facts)
    {
        if (MayBeInstalled(facts))
        {
            yield break;
        }

        EtcdMember[] failed = [.. facts.Topology.Members.Where(member => facts.StatusOf(member).State == EtcdMemberState.StartFailed)];
        Finding finding = failed.Length > 0 ? ReportNeverStarted(facts, failed) : ReportNotInstalled(facts);
        yield return finding with { IsSymptom = true, BlocksLaterSteps = new("the cluster must be installed first") };
    }

    public static IEnumerable<Finding> FindGuessedMemberList(StatusFacts facts)
    {
        if (facts.Topology.MemberListGuessed && facts.ListVerdict.Reason is null)
        {
            yield return new Finding(
                MemberListGuessed, Info, null, "the import had to guess the members, and etcd now lists the same ones",
                facts.Commands.Refresh());
        }

        if (facts.ListVerdict.Reason is not { } reason || !MayBeInstalled(facts))
        {
            yield break;
        }

        string evidence = $"the cluster may have more members than {Proposals.Names(facts.Topology.Members)}, because {reason}";
        bool isEmpty = facts.Membership.RunsWithoutData;
        if (isEmpty)
        {
            evidence += ". The cluster in the topology runs, but has no data";
        }

        List<Proposal> steps = [facts.Commands.ImportFromOtherNode()];
        bool canConfirm = CanConfirmMemberList(facts);
        if (canConfirm)
        {
            if (isEmpty)
            {
                steps.AddRange(RestoreAdvice.Propose(facts).Select(facts.Commands.IfNoOtherMember));
            }

            steps.Add(facts.Commands.IfNoOtherMember(ConfirmOrImportAgain(facts)));
        }

        // Unless the topology's members serve the data, only the other nodes may have it.
        bool servesData = canConfirm && !isEmpty && !facts.MayHaveLostData;
        yield return new Finding(MemberListGuessed, servesData ? Warning : Critical, null, evidence, steps);
    }

    public static IEnumerable<Finding> FindFragileQuorum(StatusFacts facts)
    {
        bool hasOneMember = facts.Topology.Members.Count == 1 && facts.Quorum.Voters == 1;
        if (facts.HasQuorum && hasOneMember)
        {
            yield return new Finding(NoFaultTolerance, Info, null, "a cluster of one member tolerates no failure");
        }
        else if (facts.HasQuorum && facts.Quorum.FaultTolerance == 0)
        {
            EtcdMember[] unknown = [.. facts.Topology.Members.Where(member => MayBeHealthy(facts, member))];
            string evidence = unknown.Length == 0
                ? "one more failure stops the cluster"
                : $"one more failure may stop the cluster, because the health of {Proposals.Names(unknown)} is unknown";
            yield return new Finding(NoFaultTolerance, Warning, null, evidence);
        }

        if (DisagreesOnLeader(facts.Quorum))
        {
            yield return new Finding(
                LeaderUnstable, Warning, null, "the members do not agree on the leader and the Raft term",
                Proposals.Measure.If(Questions.ElectionsRepeat));
        }
    }

    public static IEnumerable<Finding> FindWriteTimeouts(StatusFacts facts)
    {
        // Only etcd's own timeout counts, because ours may mean a slow network.
        EtcdEndpointHealth[] reading = [.. facts.Health.Where(row => row.HasQuorum == true)];
        if (reading.Length == 0 || !reading.All(row => row.HasCommitTimedOut))
        {
            yield break;
        }

        // A member whose Raft log is behind its database applies no entry. A restore from that database starts a new log.
        // If the data is disputed, that finding has a restore for each side.
        List<Proposal> steps = [Proposals.Measure];
        MemberCopy? best = facts.Copies.OfType<MemberCopy>().FirstOrDefault(copy => copy.Problem is null);
        if (best is not null && facts.Data.DisputedSides.Count == 0)
        {
            steps.Add(facts.Commands.RollBackTo(best.Host).If(Questions.WritesKeepFailing));
        }

        yield return new Finding(WritesTimeOut, Critical, null, "reads work, but writes time out on every member", steps);
    }

    public static IEnumerable<Finding> FindDisconnectedPeers(StatusFacts facts)
    {
        foreach (PeerLink link in facts.Links.Where(link => link.IsConnected == false))
        {
            Proposal allow = Proposals.Manual(
                Effect.ConnectsMembers, $"Allow connections between {link.One} and {link.Other} on the peer port.", link.One, link.Other);
            yield return new Finding(
                PeersDisconnected, Warning, null,
                $"{link.One} and {link.Other} cannot reach each other, so the cluster may lose its quorum if the leader fails", allow);
        }
    }

    public static IEnumerable<Finding> FindQuorumLoss(StatusFacts facts)
    {
        if (facts.HasQuorum || !CanJudgeMembers(facts) || CertificateFindings.IsClientRefused(facts))
        {
            return [];
        }

        // etcd was not queried, so the cluster may be healthy, unless the hosts themselves show that no member runs.
        if (facts.LacksTrustedKey && MayAnyMemberRun(facts))
        {
            return [ReportUntrustedKeys(facts)];
        }

        // A start of the members would abandon the restore without saying so, so this finding has no steps.
        (EtcdFindingId id, string evidence) = DescribeMissingQuorum(facts);
        if (IsStoppedByRestore(facts))
        {
            return [new Finding(id, Critical, null, evidence) { CausedBy = RestoreUnfinished }];
        }

        IEnumerable<Proposal> stops = StartVerdict.EmptyVoters(facts).Select(facts.Commands.StopEmptyVoter);
        IEnumerable<Proposal> steps = stops.Concat(StepsToRegainQuorum(facts));
        if (facts.ListVerdict.Is(MemberListDoubt.MayBeIncomplete))
        {
            steps = steps.Select(facts.Commands.IfNoOtherMember);
        }

        return [new Finding(id, Critical, null, evidence, steps) { IsSymptom = true }];
    }

    private static (EtcdFindingId Id, string Evidence) DescribeMissingQuorum(StatusFacts facts)
    {
        if (facts.ListVerdict.Is(MemberListDoubt.MayBeIncomplete))
        {
            return (QuorumUnknown, "no member in the topology has a quorum, but other members may have one");
        }

        bool mayOnlyBeSlow = facts.Quorum.HasQuorum is null && facts.SlowHosts.Count > 0;
        if (!IsLost(facts.Quorum) || mayOnlyBeSlow)
        {
            return (QuorumUnknown, "no member returned the member list");
        }

        if (facts.Quorum.HasQuorum == false)
        {
            return (QuorumLost, StartVerdict.HasNeverServed(facts) ? "the cluster has never had a quorum" : "quorum is lost");
        }

        string answering = string.Join(", ", AnsweringVoters(facts.Quorum).Select(voter => voter.Name));
        return (QuorumLost, $"{answering}: no leader, and no other member is reachable");
    }

    private static bool MayAnyMemberRun(StatusFacts facts)
        => facts.AreHostsSkipped || facts.Unreachable.Any() || facts.OwnHosts.Any(host => host.Etcd.IsRunning);

    private static Finding ReportUntrustedKeys(StatusFacts facts)
    {
        bool isStagedCaCurrent = facts.OwnHosts.Any(host => facts.Roles.TrustsStagedCa(host) == true);
        Proposal refresh = facts.Commands.Refresh().When(!isStagedCaCurrent);
        Proposal reconnect = facts.Commands.ReconnectAll() with { Sequel = "If that is impossible, see about_EtcdHa_DisasterRecovery." };
        return new Finding(
            QuorumUnknown, Critical, null, $"the health of the members is unknown, because {facts.EtcdFailure!.Message}",
            refresh, reconnect);
    }

    private static Finding ReportNeverStarted(StatusFacts facts, EtcdMember[] failed)
    {
        IEnumerable<string> causes = SameCause.Merge(failed, member => member.Name, member => facts.StatusOf(member).Reason + ".");
        return new Finding(
            NeverStarted, Critical, null, $"the cluster is installed, but has never started: {string.Join(' ', causes)}",
            [.. facts.Commands.FinishInstallation(failed), facts.Commands.ImportFromOtherNode().When(facts.Membership.IsGuessed)]);
    }

    private static Finding ReportNotInstalled(StatusFacts facts)
    {
        bool seesAllHosts = facts.Hosts.Count == facts.Topology.Members.Count;
        string evidence = seesAllHosts ? DescribeInstallation(facts) : "no member responds, and the topology has no cluster ID";

        // After the loss of a site, the operator may have nothing but a new topology and a snapshot.
        IEnumerable<DataCopy> files = facts.Copies.Where(copy => copy.Kind == EtcdDataCopyKind.File && copy.Problem is null);
        Proposal[] restores = [.. files.Select(file => RestoreAdvice.Use(facts, file))];
        if (restores.Length > 0)
        {
            evidence += ", but a snapshot may have its earlier data";
        }

        Proposal install = facts.Commands.OnCluster("Install the cluster.", "Install-EtcdCluster", ClusterOperation.Install);
        if (!seesAllHosts || restores.Length > 0)
        {
            install = install.If(Questions.NeverInstalled);
        }

        return new Finding(NotInstalled, Critical, null, evidence, [install, .. restores]);
    }

    private static string DescribeInstallation(StatusFacts facts)
    {
        EtcdMember[] running = [.. facts.Topology.Members.Where(facts.Runs)];
        return running.Length == 0
            ? "the cluster is not installed"
            : $"the installation is unfinished: etcd runs on {Proposals.Names(running)}, but has never had a quorum";
    }

    private static bool MayBeInstalled(StatusFacts facts)
    {
        if (facts.IsBootstrapped || facts.RespondingClusterId is not null || facts.StagingError is not null)
        {
            return true;
        }

        // An import finds no cluster ID if all members have lost their data. The hosts' records show that the cluster has existed.
        bool isManagedByOtherTool = facts.Topology.ManagedBy != EtcdManager.EtcdHa;
        bool hasRecords = facts.Hosts.Any(host => host.Records.Count > 0);
        if (facts.Topology.MemberListGuessed && (isManagedByOtherTool || hasRecords))
        {
            return true;
        }

        bool hasOtherData = facts.Hosts.Any(host => facts.Roles.Of(host) is HostRole.Leftover or HostRole.Foreign);
        bool runsOtherEtcd = facts.Hosts.Where(host => host.Etcd.IsRunning)
            .Any(host => isManagedByOtherTool || facts.Roles.Of(host) == HostRole.Unknown);
        bool reportsUnknownId = facts.ClusterId is null && facts.Health.Any(row => row.ClusterId is not null);
        return hasOtherData || runsOtherEtcd || reportsUnknownId;
    }

    private static bool CanConfirmMemberList(StatusFacts facts)
    {
        bool isOneCluster = facts.HasQuorum && !facts.Membership.IsSplit;
        return isOneCluster && facts.Topology.MemberListGuessed && !facts.ListVerdict.Is(MemberListDoubt.StartedAlone);
    }

    private static Proposal ConfirmOrImportAgain(StatusFacts facts)
    {
        if (facts.Commands.Refresh().Helps)
        {
            return facts.Commands.ConfirmMemberList();
        }

        return Proposals.Manual(
            Effect.Reads, "Import the cluster again into a new folder. It now has a quorum, and can report its members.");
    }

    private static bool MayBeHealthy(StatusFacts facts, EtcdMember member)
    {
        EtcdQuorumMember? entry = facts.View.Find(member);
        if (entry is null || entry.ServingState != EtcdServingState.Unknown)
        {
            return false;
        }

        return entry.Health is { IsSlow: true } || facts.SlowHosts.Contains(member) || facts.IsRouteBlocked(member);
    }

    private static bool DisagreesOnLeader(EtcdQuorum quorum)
    {
        IEnumerable<EtcdEndpointHealth> answers = quorum.Members
            .Where(member => member.ServingState == EtcdServingState.Serving && member.Health?.MemberId is not null)
            .Select(member => member.Health!);
        return answers.DistinctBy(answer => (answer.LeaderId, answer.RaftTerm)).Count() > 1;
    }

    private static EtcdQuorumMember[] AnsweringVoters(EtcdQuorum quorum)
        => [.. quorum.Members.Where(member => !member.IsLearner && member.Health?.MemberId is not null)];

    private static List<Proposal> StepsToRegainQuorum(StatusFacts facts)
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
        if (blocked.Length > 0 && !IsLost(facts.Quorum))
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
