using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses each member that is not a healthy voter, or that has lost its data while it runs.</summary>
internal static class MemberFindings
{
    public static IEnumerable<Finding> FindMemberProblems(StatusFacts facts)
    {
        if (!QuorumFindings.CanJudgeMembers(facts))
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

    /// <summary>Checks whether etcd has exited with an edited manifest, and whether the topology's manifest can replace it.</summary>
    public static bool CanResetManifest(StatusFacts facts, ExaminedHost host)
    {
        if (!host.HasExitedWithEditedManifest || !host.Etcd.IsKubeletRunning)
        {
            return false;
        }

        bool topologyDescribesManifest = facts.Topology.ManagedBy == EtcdManager.EtcdHa
            && host.Member.UnknownSettings is null
            && !host.Member.HasSeparatePeerCa(facts.Topology);
        return topologyDescribesManifest && NextStartRule.WithNewManifest(host.HostName, facts.Topology, host.Member, host.Etcd) is null;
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

        if (host?.Restore is not null && QuorumFindings.IsStoppedByRestore(facts) && !facts.HasQuorum)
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

        if (facts.Data.KeepsLostData(member))
        {
            Proposal keepStopped = Proposals.Manual(
                Effect.Reads, $"Do not start {member} before the restore. That would mix the data of both sides.", member);
            return Report(
                facts, member, MemberDataNewer, $"{status.Reason}; it has data that the running members have lost",
                keepStopped.When(!facts.IsKeptRunning(member)), DiscardNewerData(facts, member));
        }

        // Only a member whose host was inspected can be stopped, down, or without its data.
        return status.State switch
        {
            EtcdMemberState.DataUnavailable => DiagnoseUnavailableData(facts, member, host!, status.Reason),
            EtcdMemberState.Unknown => DiagnoseSilentMember(facts, member, host, status.Reason),
            EtcdMemberState.Stopped => Report(facts, member, MemberStopped, status.Reason, StepsToStart(facts, host!)),
            EtcdMemberState.Down => DiagnoseDownMember(facts, member, host!, status.Reason),
            EtcdMemberState.CatchingUp or EtcdMemberState.NotStarted or EtcdMemberState.StartFailed
                => Report(facts, member, MemberNotJoined, status.Reason, StepsToJoin(facts, member, status.State)),
            EtcdMemberState.DataLost => DiagnoseLostData(facts, member, host!, status.Reason),
            _ => Report(facts, member, MemberNotInCluster, status.Reason, StepsForUnlistedMember(facts, member, status.State)),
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
        Proposal step = isListed ? Replace(facts, member, Proposals.NewHost) : facts.Commands.Refresh();
        string evidence = $"the host {host.HostName} belongs to another etcd cluster and runs {HostIdentityRule.Describe(host)}";
        return Report(facts, member, HostInOtherCluster, evidence, step);
    }

    private static Finding ReportCopiedData(StatusFacts facts, ExaminedHost host, EtcdMember original)
    {
        string evidence = $"its data is a copy of the data of {original}, with the member ID {host.MemberId}. "
            + "Two etcd processes with one ID can lose writes";
        return new Finding(MemberDataLost, Critical, host.Member.Name, evidence, MoveCopyAside(facts, host, original))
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
        return new Finding(MemberDataUnavailable, Warning, member.Name, reason, ErrorProposals.Resolve(facts, error, member));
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

        Proposal[] steps = host is null ? StepsForUnreachableHost(facts, member) : StepsToStart(facts, host);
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

        return Report(facts, member, MemberDown, reason, StepsToStart(facts, host));
    }

    // The finding about the quorum starts no systemd unit, so this finding offers the start even without a quorum.
    private static Finding ReportStoppedUnit(StatusFacts facts, EtcdMember member, string reason)
    {
        Proposal start = StartUnit(facts, member);
        List<Proposal> steps = [start];
        if (facts.HasQuorum)
        {
            steps.Add(ReplaceIfStartFails(facts, member, start));
        }

        return new Finding(MemberDown, Warning, member.Name, reason + DescribeRuledOutCauses(facts, member), steps) { IsSymptom = true };
    }

    private static Finding DiagnoseLostData(StatusFacts facts, EtcdMember member, ExaminedHost host, string reason)
    {
        if (WhyDataMayBeNewer(facts, host) is { } whyNewer)
        {
            return Report(
                facts, member, MemberDataNewer, $"{reason}; {whyNewer}",
                facts.Commands.RollBackTo(member), DiscardNewerData(facts, member));
        }

        if (StartVerdict.HasNeverServed(facts))
        {
            return Report(facts, member, MemberDataLost, "etcd has never run on this host");
        }

        // The finding about the disputed data has the repair, as one of its answers.
        return Report(facts, member, MemberDataLost, reason, Replace(facts, member).When(facts.Data.DisputedSides.Count == 0));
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

    // No cmdlet does this, because each refuses to touch the data of a current member.
    private static Proposal MoveCopyAside(StatusFacts facts, ExaminedHost host, EtcdMember original)
    {
        var paths = DataPaths.Of(facts.Topology, host.Member);

        // A running etcd locks its database, so flock keeps the commands from renaming data that is in use.
        string database = PosixShell.Word(paths.Member + "/snap/db");
        IEnumerable<string> renames = paths.Folders.Select(PosixShell.Word)
            .Select(path => $"flock -n {database} mv -T {path} {path}.$(date -u +%Y%m%dT%H%M%SZ)");
        string outage = facts.Runs(original) ? "" : $" The cluster may then have no quorum until {original} runs again.";
        Proposal stop = facts.Commands.StopByHand(
            $"Stop etcd on {host.Member}, and rename the copy.{outage}", [host], ShellSteps.Sudo(Effect.RenamesData, renames));
        return stop with { Sequel = "Then run Get-EtcdCluster again." };
    }

    private static Proposal DiscardNewerData(StatusFacts facts, EtcdMember member)
        => Proposals.DiscardingDataOf(Replace(facts, member), member);

    // Describes data that has another cluster ID and is not known to be older than the running cluster. A restore always raises the
    // revision, so newer data is not a leftover from before a restore, and may be the only good copy.
    private static string? WhyDataMayBeNewer(StatusFacts facts, ExaminedHost host)
    {
        bool isLeftover = facts.HasQuorum && facts.Roles.Of(host) == HostRole.Leftover;
        if (!isLeftover || host.Position?.Revision is not { } revision)
        {
            return null;
        }

        long? clusterRevision = facts.Data.Compared.Max(row => row.Revision);
        if (clusterRevision is null)
        {
            return $"that data has revision {revision}, and the cluster's is unknown";
        }

        return revision > clusterRevision ? $"that data has revision {revision}, which is newer than the cluster's" : null;
    }

    private static Proposal[] StepsForUnreachableHost(StatusFacts facts, EtcdMember member)
    {
        Proposal first = facts.AreHostsSkipped ? Proposals.InspectHosts : Proposals.Reconnect(member);
        return [first, Replace(facts, member, Proposals.NewHost).If(Questions.AreGone([member]))];
    }

    private static List<Proposal> StepsToJoin(StatusFacts facts, EtcdMember member, EtcdMemberState state)
    {
        if (state != EtcdMemberState.CatchingUp && facts.AwaitsBootstrap(member))
        {
            Proposal useOtherHost = Replace(facts, member, Proposals.NewHost).If(Questions.MemberNeedsOtherHost.About(member));
            return [.. facts.Commands.FinishInstallation(member), useOtherHost];
        }

        List<Proposal> steps = [facts.Commands.ReadLogOfJoining(member)];
        if (facts.HostOf(member) is not null || facts.AreHostsSkipped)
        {
            steps.Add(Replace(facts, member, description: $"Finish adding {member} to the cluster."));
        }
        else
        {
            steps.AddRange(StepsForUnreachableHost(facts, member));
        }

        steps.Add(WithNodeReset(facts, RemoveIfUnwanted(facts, member), member.Address, member.Name));
        return steps;
    }

    private static Proposal[] StepsToStart(StatusFacts facts, ExaminedHost host)
    {
        EtcdMember member = host.Member;
        Proposal first = FirstStepToStart(facts, host);
        if (host.Etcd.Stopped is not null)
        {
            return [first.OrElse(Replace(facts, member))];
        }

        // The evidence already quotes the log, and the checks have found no cause. So a repair comes first, if it loses no data.
        Condition staysSilent = Questions.MemberStaysSilent.About(member);
        bool crashesWithoutCause = DownMembers.IsCrashLooping(facts, host) && !DownMembers.IsExplained(facts, member);
        if (crashesWithoutCause && first.Kind == EtcdActionKind.Inspect && !facts.WithOnlyCopy([member]).Any())
        {
            return [Replace(facts, member), first.If(staysSilent)];
        }

        bool hangs = host.Etcd.IsRunning && facts.View.Find(member) is { Health.HasHandshakeTimedOut: true };
        Proposal restart = Proposals.Restart(member).When(hangs).If(staysSilent);
        return [first, restart, ReplaceIfStartFails(facts, member, first)];
    }

    private static Proposal FirstStepToStart(StatusFacts facts, ExaminedHost host)
    {
        if (host.Etcd.IsRunning)
        {
            return Investigate(facts, host.Member);
        }

        if (!host.IsInstalled || CanResetManifest(facts, host))
        {
            return facts.Commands.InstallManifest(host.Member);
        }

        if (DownMembers.IsCrashLooping(facts, host))
        {
            return Proposals.ReadLog(host.Member);
        }

        if (!host.Etcd.IsKubeletRunning)
        {
            return Proposals.StartKubelet(host.Member).As(EtcdActionKind.Start);
        }

        return facts.Commands.Start(host.Member);
    }

    private static Proposal StartUnit(StatusFacts facts, EtcdMember member)
    {
        string command = new SystemdInstructions(facts).Systemctl("start", member);
        Message readLog = "If etcd exits, run:" + (Message)CommandText.Log(facts.Topology, member.Name);
        return Proposals.Shell(Effect.RestartsEtcd, "Start etcd.", [member], command).Then(readLog).As(EtcdActionKind.Start);
    }

    private static Proposal Investigate(StatusFacts facts, EtcdMember member)
    {
        EtcdEndpointHealth? health = facts.View.Find(member)?.Health;
        string task = health?.MemberId is null
            ? $"etcd is running on {member} but does not respond. Check its client port, its certificates and the load on the host."
            : $"Check that {member} can reach the other members on the peer port. A member that has just started needs time to catch up.";
        if (health is { HasTimedOut: true })
        {
            task += $" If it is only slow, {Proposals.LongerTimeout}.";
        }

        return Proposals.Manual(Effect.Reads, task, member).As(EtcdActionKind.Inspect);
    }

    private static Proposal ReplaceIfStartFails(StatusFacts facts, EtcdMember member, Proposal start)
        => Replace(facts, member).Behind(start, Questions.MemberStaysUnhealthy.About(member));

    /// <summary>Returns the repair of a member, or the step that must come before that repair.</summary>
    /// <param name="newHost">Null to keep the host.</param>
    /// <param name="description">Replaces the usual description of the repair.</param>
    private static Proposal Replace(StatusFacts facts, EtcdMember member, Placeholder? newHost = null, string? description = null)
    {
        Proposal repair = facts.Commands.Repair(member, newHost);
        if (!facts.CanLock)
        {
            return RemoveWithoutLocks(facts, member) ?? repair.Blocked("the command needs more than half of the hosts");
        }

        // Only the other tool can set up a new host or replace a host's CA, and kubeadm refuses to while the cluster has a dead member.
        bool needsOtherCa = newHost is null && HasWrongCa(facts, member);
        bool needsHostSetup = newHost is not null || needsOtherCa || !facts.CanChange(member);
        if (needsHostSetup && facts.Topology.ManagedBy != EtcdManager.EtcdHa)
        {
            Proposal remove = facts.Commands.Remove(member);
            return remove with { Description = $"Remove {member} from the cluster, so that a new host can join." };
        }

        if (needsOtherCa)
        {
            return Proposals.ReplaceCa(member).OrElse(Proposals.Clear(member));
        }

        if (description is not null)
        {
            repair = repair with { Description = description };
        }

        if (facts.AreOthersHealthy(member) || ShouldWaitForOthers(facts, member))
        {
            return repair;
        }

        // etcd adds no member while another voter is down. If several voters are lost, all except one must be removed first.
        Proposal removeFirst = facts.Commands.Remove(member) with
        {
            Description = $"Remove {member} from the cluster, because etcd cannot replace a member while another voter is down. "
                + "When the other members are healthy, add it again with Add-EtcdMember.",
        };
        return repair.OrElse(removeFirst);
    }

    private static bool HasWrongCa(StatusFacts facts, EtcdMember member)
    {
        if (facts.Staged.IsRotatingCa || facts.IsForeign(member))
        {
            return false;
        }

        return facts.HostOf(member) is { } host && facts.Roles.TrustsStagedCa(host) == false;
    }

    // Checks whether the repair of a member should wait, because another member that is down may return with its data.
    private static bool ShouldWaitForOthers(StatusFacts facts, EtcdMember member)
    {
        // A learner blocks the repair of every other member, so it must not wait for them.
        if (facts.View.Find(member) is { IsLearner: true })
        {
            return false;
        }

        EtcdMember[] others = [.. facts.Topology.Members.Where(other => other != member && !facts.IsForeign(other))];
        if (others.Any(other => facts.StatusOf(other).State is EtcdMemberState.Stopped or EtcdMemberState.DataUnavailable))
        {
            return true;
        }

        // Unreachable hosts do not wait for each other, or none of them could ever be replaced.
        return facts.HostOf(member) is not null && others.Any(other => facts.HostOf(other) is null);
    }

    // A cluster with a learner can have a quorum although half of its hosts are lost. EtcdHa then cannot lock a majority of the hosts.
    private static Proposal? RemoveWithoutLocks(StatusFacts facts, EtcdMember member)
    {
        bool lacksOnlyLogin = facts.Unreachable.Any(facts.IsHealthy);

        // A quorum with too few healthy voters shows that another voter is alive, but not which one.
        bool hasUnseenVoter = facts.HasQuorum && facts.Quorum.Healthy < facts.Quorum.Quorum;
        if (facts.CanChange(member) || lacksOnlyLogin || hasUnseenVoter || facts.View.Find(member)?.Id is not { } id)
        {
            return null;
        }

        EtcdMember endpoint = facts.Topology.Members.FirstOrDefault(facts.IsHealthy) ?? facts.Topology.Members[0];
        Proposal remove = Proposals.Shell(
            $"Remove {member} from the cluster. EtcdHa cannot do that itself, because it cannot lock a majority of the hosts.", [member],
            ShellSteps.RemoveMember(facts.Topology, endpoint, id));
        return remove.As(EtcdActionKind.Remove) with { Sequel = "Then run Get-EtcdCluster again." };
    }

    private static Proposal RemoveIfUnwanted(StatusFacts facts, EtcdMember member)
        => facts.Commands.Remove(member).If(Questions.MemberIsUnwanted);

    // Returns the steps for a member of the topology that etcd's member list lacks.
    private static Proposal[] StepsForUnlistedMember(StatusFacts facts, EtcdMember member, EtcdMemberState state)
    {
        // The finding about the lost data has the steps for all nodes together.
        if (facts.ListVerdict.Is(MemberListDoubt.StartedAlone))
        {
            return facts.HostOf(member) is null ? [Proposals.Reconnect(member)] : [];
        }

        EtcdMember[] unreachable = facts.ListVerdict.InDoubtWith(HostContent.Unreachable);
        if (unreachable.Contains(member))
        {
            return [Proposals.Reconnect(unreachable), facts.Commands.IfHostsAreGone(facts.Commands.ConfirmMemberList())];
        }

        // A cluster of one cannot confirm a guess. After a refresh, the status would advise an import from the member that it has dropped.
        bool needsConfirmation = facts.Topology.MemberListGuessed && facts.MemberList?.Count == 1;
        Proposal refresh = needsConfirmation ? facts.Commands.ConfirmMemberList() : facts.Commands.AcceptRunningMembers();
        Proposal add = facts.Commands.Repair(member) with { Description = $"Add {member} to the cluster again." };
        Proposal remove = RemoveIfUnwanted(facts, member);
        bool mayHaveOnlyCopy = MayHaveBeenRemovedByForce(facts, member);
        if (mayHaveOnlyCopy)
        {
            add = Proposals.DiscardingDataOf(add, member);
            remove = remove.Discarding(add.DataLoss, Questions.MemberIsUnwanted);
        }

        // Remove-EtcdMember leaves no data on the host, so the topology of a member without data is probably out of date.
        if (state != EtcdMemberState.Removed)
        {
            return [refresh, add.If(Questions.ShouldBeMember.About(member))];
        }

        // The member still has its data, so it was removed with etcdctl or by force. After a refresh, the status would not show that data.
        if (mayHaveOnlyCopy)
        {
            refresh = refresh.If(Questions.MemberDataIsUnwanted.About(member));
        }

        return [add.OrElse(refresh), remove];
    }

    // --force-new-cluster also removes members that have newer data. Such a member is never contacted, so its log shows no removal.
    private static bool MayHaveBeenRemovedByForce(StatusFacts facts, EtcdMember member)
    {
        bool hasOwnData = facts.Membership.Absent.Any(absent => absent.Member == member && absent.Content == HostContent.OwnData);
        return hasOwnData && !EtcdLog.ReportsRemoval(facts.HostOf(member)!.Log);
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
                    InspectJoiningHost(facts, entry), WithNodeReset(facts, remove, AddressOf(entry), node: null));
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

    /// <summary>Adds the commands that reset a Kubernetes node to the removal of a member whose join has failed.</summary>
    /// <param name="node">Null if the member has never reported its name.</param>
    private static Proposal WithNodeReset(StatusFacts facts, Proposal remove, string? address, string? node)
    {
        if (HostKind.Of(facts.Topology) != HostKind.KubernetesNode || address is null)
        {
            return remove;
        }

        // Whoever can write to etcd can add a member at the address of a node that has data. That node must not be reset.
        if (node is null && facts.Topology.HasMemberAt(address))
        {
            return remove;
        }

        Message reset =
            ShellSteps.Step(Effect.DeletesData, $"Then reset the node that tried to join. Only on {address}, run:", "kubeadm reset");
        string nodeObject = node is null ? "its Node" : $"the Node {node}";
        return remove with
        {
            Sequel = ShellSteps.WithCopy(reset, facts.Topology) + $"Delete {nodeObject} with kubectl delete node, and join it again.",
        };
    }
}
