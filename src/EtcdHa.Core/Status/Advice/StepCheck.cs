using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>The verdict about one step: whether its command would run. It calls the same refusals as the runner.</summary>
internal static class StepCheck
{
    extension(StatusFacts facts)
    {
        public Proposals Commands => new(facts);
    }

    /// <summary>
    /// Returns the step as the operator can use it: unchanged, as another tool's commands, or with its blocker. If a command removes the
    /// blocker, that command comes first. Empty if the step would not help.
    /// </summary>
    public static Proposal[] Apply(StatusFacts facts, Proposal step)
    {
        if (!step.Helps)
        {
            return [];
        }

        if (step.IsBlocked || step.Request is not { } request)
        {
            return [step];
        }

        if (request is RestoreRequest && FindRestorePrerequisite(facts) is { } first && first.Helps)
        {
            string reason = first.Kind == EtcdActionKind.Refresh ? "the topology must be refreshed first" : "a restore needs the kubelet";
            return [first.Preparing(step), step.Blocked(reason)];
        }

        if (!ManagerRule.Allows(facts.Topology, request))
        {
            return CheckForOtherTool(facts, step, request);
        }

        if (InstructionsForSeparatePeerCa(facts, request) is { } instructions)
        {
            return SafetyRules.CheckOtherTool(facts, request) is { } danger ? Refuse(facts, step, danger) : [step.ByHand(instructions)];
        }

        if (request.OwnRefusal(facts) is { } own)
        {
            return BlockByOwnRefusal(step, own);
        }

        // The operator's task may be what makes the cluster ready for the command.
        if (!step.Cmdlet!.FollowsManualTask && WhyNotReady(facts, request) is { } blocker)
        {
            return [step.Blocked(blocker)];
        }

        // A restore ignores a disagreement between the topology and the staging folder, because it generates a new token.
        if (request is not RestoreRequest && facts.StagingError is { } stagingError)
        {
            return Refuse(facts, step, stagingError);
        }

        if (SafetyRules.Refusal(facts, request) is { } refusal)
        {
            return Refuse(facts, step, refusal);
        }

        return NeedsUnstagedCaKey(facts, request) ? RequireCaKey(facts, step) : [step];
    }

    /// <summary>Like <see cref="ChangeRequest.WhyNotReady"/>, with what only the status knows.</summary>
    public static string? WhyNotReady(StatusFacts facts, ChangeRequest request) => WrongName(facts, request) ?? request.WhyNotReady(facts);

    private static Proposal[] CheckForOtherTool(StatusFacts facts, Proposal step, ChangeRequest request)
    {
        // kubeadm writes all manifests of a node that it joins or upgrades, which would start the controllers.
        bool isHeld = facts.ControlPlane.Any(host => host.Stopped.Contains(StoppedControlPlane.Held));
        bool writesManifests = request is MembershipRequest || request.Operation is ClusterOperation.Upgrade or ClusterOperation.Install;
        if (isHeld && writesManifests)
        {
            return [step.Blocked("the hold of the controllers must end first")];
        }

        if (SafetyRules.CheckOtherTool(facts, request) is { } danger)
        {
            return Refuse(facts, step, danger);
        }

        // An operator who asks for a membership change gets the tool's commands. Advice also needs the change to be possible now.
        if (request is MembershipRequest && request.OwnRefusal(facts) is { } refusal)
        {
            return Refuse(facts, step, refusal);
        }

        return [step.ByHand(ManagerRule.Instructions(facts, request, facts.SharedKubeadmFile()))];
    }

    private static Proposal[] BlockByOwnRefusal(Proposal step, EtcdHaException refusal)
    {
        if (step.Kind == EtcdActionKind.Repair && refusal.Id == EtcdError.NodeKubeletStopped && refusal.Subject is EtcdMember member)
        {
            return [Proposals.StartKubeletWithoutEtcd(member).Preparing(step), step.Blocked("the kubelet must run first")];
        }

        // The advice of a host's error or a restore's error is a task for the operator, so it is shown.
        // Any other advice only points to the status, or to a switch that overrides the refusal.
        bool showsAdvice = refusal is EtcdHostException || step.Request is RestoreRequest;
        return [step.Blocked(showsAdvice ? $"{refusal.Message} {refusal.Advice.WithoutCommands}" : refusal.Message)];
    }

    /// <summary>Returns the step that must come before any restore; null if there is none.</summary>
    private static Proposal? FindRestorePrerequisite(StatusFacts facts)
    {
        if (facts.Topology.ManagedBy == EtcdManager.Systemd)
        {
            return null;
        }

        EtcdMember[] withoutKubelet = [.. facts.OwnHosts.Where(host => LacksKubeletForRestore(facts, host)).Select(host => host.Member)];
        if (withoutKubelet.Length > 0)
        {
            return StartKubeletForRestore(facts, withoutKubelet);
        }

        if (facts.Staged.Ca is null && facts.IsBootstrapped)
        {
            return facts.Commands.Refresh();
        }

        // An unfinished restore updates the topology itself.
        if (facts.Hosts.Any(host => host.Restore is not null))
        {
            return null;
        }

        return WasRestoredFromOtherWorkstation(facts) ? facts.Commands.Refresh() : null;
    }

    // A restore needs a running kubelet, and installs one only on a host without a member.
    private static bool LacksKubeletForRestore(StatusFacts facts, ExaminedHost host)
    {
        if (host.Etcd.IsKubeletRunning || !facts.CanChange(host.Member))
        {
            return false;
        }

        return host.Etcd.Manifest is not null || RestoreRule.IsInPlace(facts.Topology);
    }

    // A restore does not need etcd to start. But if a start may end the outage, the operator must decide against it first.
    private static Proposal StartKubeletForRestore(StatusFacts facts, EtcdMember[] members)
    {
        Proposal withoutEtcd = Proposals.StartKubeletWithoutEtcd(members);
        bool startMayHelp = !facts.HasQuorum && StartVerdict.WhyUnsafe(facts, members) is null && members.All(IsReadyToStart);
        if (!startMayHelp)
        {
            return withoutEtcd;
        }

        return withoutEtcd.If(facts.OlderCluster is null ? Questions.StartIsUnwanted : Questions.OlderClusterIsWanted);

        bool IsReadyToStart(EtcdMember member)
            => facts.HostOf(member) is { } host && host.Etcd.Manifest is not null && host.Position is not null && host.Restore is null;
    }

    // Such a restore leaves a majority of the hosts with the newest data, under another cluster ID than the topology has.
    private static bool WasRestoredFromOtherWorkstation(StatusFacts facts)
    {
        if (facts.NeedsRollback)
        {
            return false;
        }

        HostFacts[] majority = RestoreRule.Recoverable(facts.Topology, RestoreRule.Intact(facts));
        HostFacts? newestOfMajority = majority.MaxBy(Position);
        if (newestOfMajority is null || newestOfMajority.ClusterId == facts.ClusterId
            || facts.Roles.OwnerOf(newestOfMajority) != Ownership.Ours)
        {
            return false;
        }

        ExaminedHost newestOfAll = facts.OwnHosts.Where(facts.Roles.HasOwnData).MaxBy(Position)!;
        return newestOfAll.ClusterId == newestOfMajority.ClusterId;

        // The Raft index alone is unreliable, because a restore resets it.
        static (long? Revision, ulong? Index) Position(HostFacts host) => (host.Position?.Revision, host.Position?.Index);
    }

    /// <summary>Returns the blocked step, after the step that removes the reason for the refusal if there is one.</summary>
    private static Proposal[] Refuse(StatusFacts facts, Proposal step, EtcdHaException refusal)
    {
        Proposal blocked = step.Blocked(refusal.Message);
        if (refusal.Id == EtcdError.MemberSettingsUnknown && refusal.Subject is EtcdMember member)
        {
            return [facts.Commands.SupplySettings(member).Preparing(step), blocked];
        }

        // A refresh would take the identity of one side, or of the members that must be stopped.
        if (facts.Membership.IsSplit || step.Kind == EtcdActionKind.Stop)
        {
            return [blocked];
        }

        Proposal? refresh = FindRefreshFor(facts, refusal);
        if (refresh is null || !refresh.Helps)
        {
            return [blocked];
        }

        return [refresh, blocked];
    }

    private static Proposal? FindRefreshFor(StatusFacts facts, EtcdHaException refusal)
    {
        if (refusal.Id is EtcdError.MinorVersionChange or EtcdError.BackupProtectionDropped)
        {
            return facts.Commands.Refresh();
        }

        bool isStale = refusal.Id == EtcdError.LocalStateStale || refusal == facts.StagingError;
        return isStale ? facts.Commands.AcceptRunningMembers() : null;
    }

    // Returns what to do instead of a command that would issue certificates, or reject those of the peers' CA; otherwise null.
    private static Message? InstructionsForSeparatePeerCa(StatusFacts facts, ChangeRequest request)
    {
        if (facts.Topology.ManagedBy != EtcdManager.EtcdHa || !request.Targets.Any(member => member.HasSeparatePeerCa(facts.Topology)))
        {
            return null;
        }

        string? task = request.Operation switch
        {
            ClusterOperation.RenewCertificates or ClusterOperation.RotateCa
                => "Issue the certificates with the tool that issued the old ones, and copy them to the hosts",
            ClusterOperation.Install => $"Make the change in {MemberItems.ManifestPath} yourself, on one host at a time",
            _ => null,
        };
        return task is null ? null : $"EtcdHa cannot do this, because the peers have a separate CA. {task}. Then run:" + facts.Refresh;
    }

    // An import does not copy the CA key to the staging folder.
    private static bool NeedsUnstagedCaKey(StatusFacts facts, ChangeRequest request)
    {
        if (facts.Topology.ManagedBy != EtcdManager.EtcdHa || facts.Staged.HasCaKey || !facts.IsBootstrapped)
        {
            return false;
        }

        // A renewal needs the key only if a host has it. Otherwise, the renewal creates requests for an external CA.
        if (request.Operation == ClusterOperation.RenewCertificates && facts.IsCaKeyAvailable)
        {
            return true;
        }

        bool isRepairOrRestore = request is RepairMemberRequest or RestoreRequest;
        bool installsMembers = isRepairOrRestore && !RestoreRule.IsInPlace(facts.Topology);
        bool movesToNewHost = request is RepairMemberRequest repair && repair.ChangesHost;
        return installsMembers && (movesToNewHost || request.Targets.Any(LacksPeerCertificate));

        bool LacksPeerCertificate(EtcdMember member)
            => facts.HostOf(member) is { } host && !host.Certificates.ContainsKey(KubeadmCertificates.PeerName);
    }

    private static Proposal[] RequireCaKey(StatusFacts facts, Proposal step)
    {
        if (facts.IsCaKeyAvailable)
        {
            return [facts.Commands.DownloadCaKey().Preparing(step), step.Blocked("the staging folder lacks the CA key")];
        }

        // The staging folder may still have certificates that an external CA has issued, so the step is not blocked.
        const string Note = "The new host needs certificates, so first import them or the CA key into the staging folder. "
            + "If the key is lost, see about_EtcdHa_ReplaceHost.";
        return [step.Noting(Note)];
    }

    // The preflight of the repair would refuse.
    private static string? WrongName(StatusFacts facts, ChangeRequest request)
    {
        if (request is not RepairMemberRequest { ChangesHost: false, Member: var member } || !facts.CanLock || !facts.CanChange(member))
        {
            return null;
        }

        return facts.Causes.Has(EtcdFindingId.DnsNameWrong, member) ? $"{member.DnsName} must first resolve to {member.Address}" : null;
    }
}
