using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses each member that is not a healthy voter, or that has lost its data while it runs.</summary>
internal static class MemberFindings
{
    public static IEnumerable<Finding> FindMemberProblems(StatusFacts facts)
    {
        if (!QuorumVerdict.CanJudgeMembers(facts))
        {
            return FindUnreachableMembers(facts);
        }

        // SplitFindings reports the members that have data, but that the cluster neither lists nor has removed.
        IEnumerable<EtcdMember> members = facts.Topology.Members.Except(facts.ListVerdict.InDoubtWith(HostContent.OwnData));
        List<Finding> findings = [.. members.Select(member => DiagnoseMember(facts, member)).OfType<Finding>()];
        findings.AddRange(FindMembersNotInTopology(facts));

        // A migration changes the member list, and stops the old members, on purpose.
        if (facts.Claims.Migration is not null)
        {
            findings.RemoveAll(finding => finding.Id is MemberNotInTopology or MemberNotInCluster or MemberStopped);
        }

        return findings.OrderBy(RankOf);
    }

    // Members that only need to be started come before the repairs, because a repair needs all other voters to be healthy.
    private static int RankOf(Finding finding)
    {
        // A finding can only block the steps of the findings after it.
        if (finding.BlocksLaterSteps is not null)
        {
            return 0;
        }

        return finding.Id switch
        {
            MemberStopped or MemberDown or MemberDataUnavailable => 1,
            MemberUnreachable => 2,
            _ => 3,
        };
    }

    private static IEnumerable<Finding> FindUnreachableMembers(StatusFacts facts)
    {
        foreach (EtcdMember member in facts.Topology.Members)
        {
            if (facts.HostOf(member) is null && !facts.IsHealthy(member))
            {
                Proposal reconnect = Proposals.Reconnect(member).When(!facts.AreHostsSkipped);
                yield return new Finding(MemberUnreachable, Warning, member.Name, facts.StatusOf(member).Reason, reconnect);
            }
        }
    }

    private static Finding? DiagnoseMember(StatusFacts facts, EtcdMember member)
    {
        EtcdMemberStatus status = facts.StatusOf(member);
        ExaminedHost? host = facts.HostOf(member);
        if (status.State == EtcdMemberState.Healthy)
        {
            return FindDeletedData(facts, member, host);
        }

        // The topology still has the old host, whose state no longer matters.
        if (facts.ReplacementOf(member) is { } replacement)
        {
            return new Finding(MemberNotJoined, Warning, member.Name, $"its new host {replacement.Address} has not finished joining")
            {
                CausedBy = MemberChangeUnfinished,
            };
        }

        if (host?.Restore is not null && UnfinishedRestore.IsStoppedByRestore(facts) && !facts.HasQuorum)
        {
            string effect = host.IsRestoredBy(host.Restore) ? "has replaced the member's data" : "has interrupted the member";
            return new Finding(MemberDown, Warning, member.Name, $"the unfinished restore {effect}") { CausedBy = RestoreUnfinished };
        }

        if (host is not null && facts.IsForeign(member))
        {
            return ReportForeignHost(facts, member, host);
        }

        if (host is not null && FindOriginalOfCopiedData(facts, host) is { } original)
        {
            return ReportCopiedData(facts, host, original);
        }

        if (facts.Data.MayKeepLostData(member))
        {
            Proposal keepStopped = Proposals.Manual(
                Effect.Reads, $"Do not start {member} before the restore. That would mix the data of both sides.", member);
            return Report(
                facts, member, MemberDataNewer, $"{status.Reason}; it has data that the running members have lost",
                keepStopped.When(!facts.IsKeptRunning(member)), MemberAdvice.DiscardNewerData(facts, member));
        }

        // Only a member whose host was inspected can be stopped, down, or without its data.
        return status.State switch
        {
            EtcdMemberState.DataUnavailable => DiagnoseUnavailableData(facts, member, host!, status.Reason),
            EtcdMemberState.Unknown => DiagnoseSilentMember(facts, member, host, status.Reason),
            EtcdMemberState.Stopped => Report(facts, member, MemberStopped, status.Reason, MemberAdvice.StepsToStart(facts, host!)),
            EtcdMemberState.Down => DiagnoseDownMember(facts, member, host!, status.Reason),
            EtcdMemberState.CatchingUp or EtcdMemberState.NotStarted or EtcdMemberState.StartFailed
                => Report(facts, member, MemberNotJoined, status.Reason, MemberAdvice.StepsToJoin(facts, member, status.State)),
            EtcdMemberState.DataLost => DiagnoseLostData(facts, member, host!, status.Reason),
            _ => Report(facts, member, MemberNotInCluster, status.Reason, MemberAdvice.StepsForUnlistedMember(facts, member, status.State)),
        };
    }

    // Without a quorum, no member can be fixed alone. The finding about the quorum then has the steps for all members together.
    private static Finding Report(
        StatusFacts facts, EtcdMember member, EtcdFindingId id, string evidence, params IEnumerable<Proposal> steps)
    {
        bool isDown = id is MemberDown or MemberUnreachable or MemberNotJoined;
        if (isDown)
        {
            evidence += DescribeRuledOutCauses(facts, member);
        }

        bool wasInspected = facts.HostOf(member) is not null;
        return new Finding(id, Warning, member.Name, evidence, facts.HasQuorum ? steps : [])
        {
            IsSymptom = wasInspected && (isDown || StartVerdict.HasNeverServed(facts) || IsBeingChanged(facts, member)),
        };
    }

    private static Finding? FindDeletedData(StatusFacts facts, EtcdMember member, ExaminedHost? host)
    {
        if (!NextStartRule.RunsWithDeletedData(facts.Topology, member, host?.Etcd))
        {
            return null;
        }

        Proposal repair = facts.Commands.Repair(member).When(facts.CanLock);
        Proposal backUp = Proposals.Manual(
            Effect.Reads, $"Back up the cluster with Backup-EtcdCluster now, and do not restart {member}.", member);
        string evidence = $"etcd is running, but its database or write-ahead log was deleted from {facts.Topology.DataDir}";
        return Report(facts, member, MemberDataLost, evidence, repair.OrElse(backUp));
    }

    private static Finding ReportForeignHost(StatusFacts facts, EtcdMember member, ExaminedHost host)
    {
        bool isListed = facts.View.Find(member) is not null;
        Proposal step = isListed ? MemberAdvice.Replace(facts, member, Proposals.NewHost) : facts.Commands.Refresh();
        string evidence = $"the host {host.HostName} belongs to another etcd cluster and runs {HostIdentityRule.Describe(host)}";
        return Report(facts, member, HostInOtherCluster, evidence, step);
    }

    private static Finding ReportCopiedData(StatusFacts facts, ExaminedHost host, EtcdMember original)
    {
        string evidence = $"its data is a copy of the data of {original}, with the member ID {host.MemberId}. "
            + "Two etcd processes with one ID can lose writes";
        return new Finding(MemberDataLost, Critical, host.Member.Name, evidence, MemberAdvice.MoveCopyAside(facts, host, original))
        {
            BlocksLaterSteps = new($"the copy on {host.Member} must be moved aside first", EtcdActionKind.Start),
        };
    }

    private static Finding? DiagnoseUnavailableData(StatusFacts facts, EtcdMember member, ExaminedHost host, string reason)
    {
        // MountFindings, ManifestFindings and DiskErrorFindings report these faults.
        if (host.Etcd.MissingMount is not null || host.Etcd.KeepsDataInContainer || host.Etcd.ReadFailure is not null)
        {
            return null;
        }

        // Another etcd on the member's port says nothing about the member's data.
        if (host.Etcd.IsDisplaced && facts.Causes.Has(PortInUse, member))
        {
            return null;
        }

        EtcdHostException error = NextStartRule.DataUnavailable(member.Name, facts.Topology, member, host.Etcd)!;
        return new Finding(MemberDataUnavailable, Warning, member.Name, reason, ErrorProposals.Resolve(facts, error, member))
        {
            Runbook = ErrorProposals.RunbookFor(facts, error),
        };
    }

    private static Finding? DiagnoseSilentMember(StatusFacts facts, EtcdMember member, ExaminedHost? host, string reason)
    {
        // etcd was not queried at all, which the finding about the quorum says.
        if (facts.LacksTrustedKey)
        {
            return null;
        }

        if (facts.IsRouteBlocked(member))
        {
            return Report(facts, member, MemberUnreachable, reason, Proposals.OpenRoute(facts.Topology, member));
        }

        Proposal[] steps =
            host is null ? MemberAdvice.StepsForUnreachableHost(facts, member) : MemberAdvice.StepsToStart(facts, host);
        return Report(facts, member, MemberUnreachable, reason, steps);
    }

    private static Finding DiagnoseDownMember(StatusFacts facts, EtcdMember member, ExaminedHost host, string reason)
    {
        if (host.StoppedUnit is not null)
        {
            return ReportStoppedUnit(facts, member, reason);
        }

        if (host.HasExitedWithEditedManifest)
        {
            reason += "; the manifest differs from the topology";
        }

        return Report(facts, member, MemberDown, reason, MemberAdvice.StepsToStart(facts, host));
    }

    // The finding about the quorum starts no systemd unit, so this finding offers the start even without a quorum.
    private static Finding ReportStoppedUnit(StatusFacts facts, EtcdMember member, string reason)
    {
        Proposal start = MemberAdvice.StartUnit(facts, member);
        List<Proposal> steps = [start];
        if (facts.HasQuorum)
        {
            steps.Add(MemberAdvice.ReplaceIfStartFails(facts, member, start));
        }

        return new Finding(MemberDown, Warning, member.Name, reason + DescribeRuledOutCauses(facts, member), steps) { IsSymptom = true };
    }

    private static Finding DiagnoseLostData(StatusFacts facts, EtcdMember member, ExaminedHost host, string reason)
    {
        if (WhyDataMayBeNewer(facts, host) is { } whyNewer)
        {
            return Report(
                facts, member, MemberDataNewer, $"{reason}; {whyNewer}",
                facts.Commands.RollBackTo(member), MemberAdvice.DiscardNewerData(facts, member));
        }

        if (StartVerdict.HasNeverServed(facts))
        {
            return Report(facts, member, MemberDataLost, "etcd has never run on this host");
        }

        // The finding about the disputed data has the repair, as one of its answers.
        return Report(facts, member, MemberDataLost, reason, MemberAdvice.Replace(facts, member).When(facts.Data.DisputedSides.Count == 0));
    }

    private static bool IsBeingChanged(StatusFacts facts, EtcdMember member)
        => facts.Members.SelectMany(host => host.Operations).OfType<MemberChangeRecord>().Any(record => record.Member == member.Name);

    // Returns sentences to append to the evidence; empty if it is known why the member is down.
    private static string DescribeRuledOutCauses(StatusFacts facts, EtcdMember member)
    {
        ExaminedHost? host = facts.HostOf(member);
        bool lacksManifest = HostKind.Of(facts.Topology).HasStaticPod && host is { IsInstalled: false };
        if (lacksManifest || DownMembers.AwaitsQuorum(facts, member) || DownMembers.IsExplained(facts, member))
        {
            return "";
        }

        if (facts.Causes.ExaminationOf(member) is not { } examined || examined.RuledOut.Count == 0)
        {
            return "";
        }

        string ruledOut = $". Ruled out: {string.Join(", ", examined.RuledOut)}";
        bool isLogAlreadyQuoted = host?.Log.Length > 0;
        if (isLogAlreadyQuoted || examined.LastErrors.Length == 0)
        {
            return ruledOut;
        }

        return $". etcd's last error: {examined.LastErrors}{ruledOut}";
    }

    // Returns the member whose data directory was copied to this host; null if the host's data is no such copy.
    private static EtcdMember? FindOriginalOfCopiedData(StatusFacts facts, ExaminedHost host)
    {
        bool hasOtherIdThanListed = facts.Membership.EntryAt(host.Member) is { } entry && entry.Id != host.MemberId;

        // If two hosts have only swapped their addresses, the name in etcd's settings is the other member's too.
        bool hasOwnName = host.Etcd.Settings?["name"] == host.Member.Name;
        if (!hasOtherIdThanListed || !hasOwnName)
        {
            return null;
        }

        return facts.Members
            .Where(other => other.Member != host.Member && other.Etcd.DataIds == host.Etcd.DataIds)
            .Select(other => other.Member)
            .FirstOrDefault(other => facts.Membership.EntryAt(other)?.Id == host.MemberId);
    }

    // Describes data that has another cluster ID and is not known to be older than the running cluster. A restore always raises the
    // revision, so newer data is not a leftover from before a restore, and may be the only good copy.
    private static string? WhyDataMayBeNewer(StatusFacts facts, ExaminedHost host)
    {
        bool isLeftover = facts.HasQuorum && facts.Roles.Of(host) == HostRole.Leftover;
        if (!isLeftover || host.Position?.Revision is not { } revision)
        {
            return null;
        }

        // A restore has raised the revision of this data, and nothing was written to it since.
        if (host.Restore is { } restore && host.IsRestoredBy(restore) && revision == restore.Revisions.First)
        {
            revision = restore.Revisions.NewestKnown;
        }

        long? clusterRevision = facts.Data.Compared.Max(row => row.Revision);
        if (clusterRevision is null)
        {
            return $"that data has revision {revision}, and the cluster's is unknown";
        }

        return revision > clusterRevision ? $"that data has revision {revision}, which is newer than the cluster's" : null;
    }

    private static IEnumerable<Finding> FindMembersNotInTopology(StatusFacts facts)
    {
        foreach (EtcdQuorumMember entry in MemberStatuses.EntriesNotInTopology(facts))
        {
            Proposal remove = facts.Commands.Remove(entry);
            string urls = string.Join(", ", entry.PeerUrls);
            if (entry.HasStarted)
            {
                yield return new Finding(
                    MemberNotInTopology, Warning, entry.Name, $"the cluster has this member at {urls}, but the topology does not",
                    facts.Commands.Refresh(), remove.If(Questions.MemberIsUnwanted));
            }
            else
            {
                yield return new Finding(
                    MemberNotInTopology, Warning, entry.Name,
                    $"the member was added at {urls}, has never started, and is not in the topology. {DescribePeerPort(facts, entry)}",
                    InspectJoiningHost(facts, entry), MemberAdvice.WithNodeReset(facts, remove, AddressOf(entry), node: null));
            }
        }
    }

    private static string DescribePeerPort(StatusFacts facts, EtcdQuorumMember entry) => facts.ListeningUnlisted.Contains(entry.Id)
        ? "etcd answers on its peer port, but has not joined"
        : "No answer has come from its peer port, so it is unknown whether etcd runs there";

    private static Proposal InspectJoiningHost(StatusFacts facts, EtcdQuorumMember entry)
    {
        string? address = AddressOf(entry);
        Proposal refresh = facts.Commands.Refresh().Noting("The refresh logs in to that host.") with
        {
            Sequel = "Then run Get-EtcdCluster again, to see why the member does not start.",
        };
        return refresh.When(address is not null).If(Questions.MayBeOwnHost.About(address));
    }

    private static string? AddressOf(EtcdQuorumMember entry) => entry.PeerUrls.Select(MemberUrl.Parse).FirstOrDefault()?.Host;
}
