using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses the quorum, and finds the options to regain it.</summary>
internal static class QuorumFindings
{
    public static IEnumerable<Finding> FindMissingCluster(StatusFacts facts)
    {
        if (QuorumVerdict.MayBeInstalled(facts))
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

        if (facts.ListVerdict.Reason is not { } reason || !QuorumVerdict.MayBeInstalled(facts))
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
        if (facts.HasQuorum || !QuorumVerdict.CanJudgeMembers(facts) || QuorumVerdict.IsClientRefused(facts))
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
        if (UnfinishedRestore.IsStoppedByRestore(facts))
        {
            return [new Finding(id, Critical, null, evidence) { CausedBy = RestoreUnfinished }];
        }

        IEnumerable<Proposal> stops = StartVerdict.EmptyVoters(facts).Select(facts.Commands.StopEmptyVoter);
        IEnumerable<Proposal> steps = stops.Concat(QuorumAdvice.StepsToRegainQuorum(facts));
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
        if (!QuorumVerdict.IsLost(facts.Quorum) || mayOnlyBeSlow)
        {
            return (QuorumUnknown, "no member returned the member list");
        }

        if (facts.Quorum.HasQuorum == false)
        {
            return (QuorumLost, StartVerdict.HasNeverServed(facts) ? "the cluster has never had a quorum" : "quorum is lost");
        }

        string answering = string.Join(", ", QuorumVerdict.AnsweringVoters(facts.Quorum).Select(voter => voter.Name));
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
}
