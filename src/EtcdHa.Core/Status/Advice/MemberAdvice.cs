using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Finds the steps that start, add or replace one member while the cluster has a quorum.</summary>
internal static class MemberAdvice
{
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

    public static Proposal[] StepsForUnreachableHost(StatusFacts facts, EtcdMember member)
    {
        Proposal first = facts.AreHostsSkipped ? Proposals.InspectHosts : Proposals.Reconnect(member);
        return [first, Replace(facts, member, Proposals.NewHost).If(Questions.AreGone([member]))];
    }

    public static List<Proposal> StepsToJoin(StatusFacts facts, EtcdMember member, EtcdMemberState state)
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

    public static Proposal[] StepsToStart(StatusFacts facts, ExaminedHost host)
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

    public static Proposal StartUnit(StatusFacts facts, EtcdMember member)
    {
        string command = new SystemdInstructions(facts).Systemctl("start", member);
        Message readLog = "If etcd exits, run:" + (Message)CommandText.Log(facts.Topology, member.Name);
        return Proposals.Shell(Effect.RestartsEtcd, "Start etcd.", [member], command).Then(readLog).As(EtcdActionKind.Start);
    }

    public static Proposal ReplaceIfStartFails(StatusFacts facts, EtcdMember member, Proposal start)
        => Replace(facts, member).Behind(start, Questions.MemberStaysUnhealthy.About(member));

    /// <summary>Returns the repair of a member, or the step that must come before that repair.</summary>
    /// <param name="newHost">Null to keep the host.</param>
    /// <param name="description">Replaces the usual description of the repair.</param>
    public static Proposal Replace(StatusFacts facts, EtcdMember member, Placeholder? newHost = null, string? description = null)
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

    // Returns the steps for a member of the topology that etcd's member list lacks.
    public static Proposal[] StepsForUnlistedMember(StatusFacts facts, EtcdMember member, EtcdMemberState state)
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

    /// <summary>Adds the commands that reset a Kubernetes node to the removal of a member whose join has failed.</summary>
    /// <param name="node">Null if the member has never reported its name.</param>
    public static Proposal WithNodeReset(StatusFacts facts, Proposal remove, string? address, string? node)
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

    // No cmdlet does this, because each refuses to touch the data of a current member.
    public static Proposal MoveCopyAside(StatusFacts facts, ExaminedHost host, EtcdMember original)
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

    public static Proposal DiscardNewerData(StatusFacts facts, EtcdMember member)
        => Proposals.DiscardingDataOf(Replace(facts, member), member);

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

    // --force-new-cluster also removes members that have newer data. Such a member is never contacted, so its log shows no removal.
    private static bool MayHaveBeenRemovedByForce(StatusFacts facts, EtcdMember member)
    {
        bool hasOwnData = facts.Membership.Absent.Any(absent => absent.Member == member && absent.Content == HostContent.OwnData);
        return hasOwnData && !EtcdLog.ReportsRemoval(facts.HostOf(member)!.Log);
    }
}
