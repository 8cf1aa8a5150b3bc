using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Creates findings, and attaches only those proposals that would not be refused in the observed state.</summary>
internal sealed class Advice(ClusterFacts facts)
{
    public ClusterFacts Facts => facts;

    public Proposals Commands { get; } = new(facts);

    /// <summary>Removes the end of an error message that makes sense only if a command was refused.</summary>
    public static string AsEvidence(string text) => text.Replace(" Nothing was changed.", "", StringComparison.Ordinal).TrimEnd('.');

    /// <param name="member">The affected member or host; null for the whole cluster.</param>
    /// <param name="proposals">The possible actions, with the one that loses the least data first.</param>
    public EtcdFinding Finding(
        EtcdFindingId id, EtcdFindingSeverity severity, string? member, string evidence, params IEnumerable<Proposal> proposals) => new()
        {
            Id = id,
            Severity = severity,
            Member = member,
            Evidence = TerminalText.Line(AsEvidence(evidence), TerminalText.MaxSentence),
            Runbook = Runbooks.For(id, facts.Topology),
            Actions = Actions(proposals),
        };

    /// <summary>Returns the proposals that would not be refused, as actions for the operator.</summary>
    public IReadOnlyList<EtcdAction> Actions(IEnumerable<Proposal> proposals) =>
    [
        .. WithReconnect([.. Allowed(proposals.Select(AskDuringDataLoss)).Where(p => !RestsOnTimeout(p))]).Select(WithTimeoutHint)
            .DistinctBy(p => p.Text).Select(p => p.ToAction(p.Topology ?? facts.Topology, facts.Staged.Path)),
    ];

    /// <summary>Returns the commands and the manual task that resolve an error about a member.</summary>
    public IEnumerable<Proposal> Resolve(EtcdHaException error, EtcdMember member)
        => CommandsFor(error).Append(Proposals.Manual(error.Advice, member));

    public IEnumerable<Proposal> CommandsFor(EtcdHaException error) => ErrorProposals.For(error) is { } command ? [command(Commands)] : [];

    public bool IsAllowed(Proposal proposal) => ReferenceEquals(Allowed(proposal), proposal);

    /// <summary>Returns the error of a proposal's own preconditions; null if they hold.</summary>
    public EtcdHaException? OwnRefusal(Proposal proposal) => proposal.Request?.OwnRefusal(facts);

    /// <summary>Checks whether a proposal could run now, unless a rule that all operations share refuses it.</summary>
    public bool IsPossible(Proposal proposal) => proposal.Helps
        && (proposal.NeedsPreparation || proposal.Request?.IsReady(facts) != false) && OwnRefusal(proposal) is null;

    /// <summary>Returns the first of several alternatives that would not be refused; empty if all would be refused.</summary>
    public IEnumerable<Proposal> FirstAllowed(params IEnumerable<Proposal> alternatives) => Allowed(alternatives).Take(1);

    public IEnumerable<Proposal> Allowed(IEnumerable<Proposal> proposals) => proposals.Select(Allowed).OfType<Proposal>();

    // A restore without the unreachable hosts gives up their data, so the step that brings them back comes first.
    private IEnumerable<Proposal> WithReconnect(Proposal[] steps)
    {
        EtcdMember[] unreachable = [.. facts.Unreachable];
        bool leavesHostsOut = steps.Any(step => step.Request is RestoreRequest && step.Condition.HasFlag(EtcdActionCondition.HostIsGone));
        bool reconnects = steps.Any(step => step.Condition.HasFlag(EtcdActionCondition.HostCanReturn));
        return leavesHostsOut && !reconnects && unreachable.Length > 0 ? steps.Prepend(Proposals.Reconnect(unreachable)) : steps;
    }

    // A slow host is not a lost one, and a restore cannot be chosen from incomplete facts.
    private bool RestsOnTimeout(Proposal proposal)
    {
        bool givesUpHosts = proposal.Condition.HasFlag(EtcdActionCondition.HostIsGone) && facts.SlowHosts.Count > 0;
        bool treatsSlowHostAsBroken = proposal.Members.Any(facts.SlowHosts.Contains)
            && (proposal.Condition & (EtcdActionCondition.HostCanReturn | EtcdActionCondition.ProblemPersists)) != 0;
        return facts.ShouldWaitLonger && (proposal.Request is RestoreRequest || givesUpHosts || treatsSlowHostAsBroken);
    }

    private Proposal WithTimeoutHint(Proposal proposal)
        => proposal.Condition.HasFlag(EtcdActionCondition.HostCanReturn) && proposal.Members.Any(facts.TimedOutHosts.Contains)
            ? proposal.Noting($"If the network is only slow, {Proposals.LongerTimeout}.")
            : proposal;

    // While the cluster lacks data, any member may have the last copy of that data.
    private Proposal AskDuringDataLoss(Proposal proposal)
    {
        bool discardsData = proposal.Request is RepairMemberRequest or RemoveMemberRequest or UninstallRequest;
        if (!discardsData || proposal is not { Condition: EtcdActionCondition.None, Members: [var member] })
        {
            return proposal;
        }

        return facts.HostOf(member)?.ClusterId is not null && facts.Break is not null
            ? Proposals.DiscardingDataOf(proposal, member)
            : proposal;
    }

    // Returns what to do instead of a command that would issue certificates, or reject those of the peers' CA; otherwise null.
    private Message? WithSeparatePeerCa(ChangeRequest request)
    {
        if (facts.Topology.ManagedBy != EtcdManager.EtcdHa || !request.Targets.Any(member => member.HasSeparatePeerCa(facts.Topology)))
        {
            return null;
        }

        string? task = request.Operation switch
        {
            ClusterOperation.RenewCertificates or ClusterOperation.RotateCa
                => "Issue the certificates with the tool that issued the old ones, and copy them to the hosts",
            ClusterOperation.Install => $"Make the change in {MemberSteps.ManifestPath} yourself, on one host at a time",
            _ => null,
        };
        return task is null ? null : $"EtcdHa cannot do this, because the peers have a separate CA. {task}. Then run:" + facts.Refresh;
    }

    // A new or reinstalled host needs certificates, and an import does not copy the CA key.
    private bool LacksCaKey(ChangeRequest request)
    {
        bool installsMembers = request is RepairMemberRequest or RestoreRequest && !RestoreRule.IsInPlace(facts.Topology);
        bool hasBlankHost = request is RepairMemberRequest { ChangesHost: true } || request.Targets.Select(facts.HostOf)
            .Any(host => host?.Certificates.ContainsKey(KubeadmCertificates.PeerName) == false);
        return installsMembers && hasBlankHost && facts is { Topology.ManagedBy: EtcdManager.EtcdHa, Staged.HasCaKey: false };
    }

    // Without the key, the staging folder may still have certificates that an external CA has issued.
    private Proposal WithCaKey(Proposal proposal) => facts.OwnHosts.Any(host => host.AppliedSettings.HasCaKey)
        ? Commands.DownloadCaKey().Preparing(proposal)
        : proposal.Noting("The new host needs certificates, so first import them or the CA key into the staging folder. "
            + "If the key is lost, see about_EtcdHa_ReplaceHost.");

    // Returns the proposal if it would not be refused. If it would be refused only because the workstation's files are out of date,
    // returns the command that updates them. If it is another tool's job, returns that tool's commands. Otherwise, returns null.
    private Proposal? Allowed(Proposal proposal)
    {
        if (proposal is { Helps: true, Request: { } other } && !ManagerRule.Allows(facts.Topology, other))
        {
            // An operator who asks for a membership change gets the tool's commands. Advice also needs the change to be possible now.
            EtcdHaException? danger = SafetyRules.OfOtherTool(facts, other) ?? (other as MembershipRequest)?.OwnRefusal(facts);
            return danger?.Id switch
            {
                null => proposal.ByHand(ManagerRule.Instructions(facts, other)),
                EtcdError.LocalStateStale => Allowed(Commands.AcceptRunningMembers()),
                _ => null,
            };
        }

        if (proposal is { Helps: true, Request: { } issuing } && WithSeparatePeerCa(issuing) is { } instructions)
        {
            return SafetyRules.OfOtherTool(facts, issuing) is null ? proposal.ByHand(instructions) : null;
        }

        // A restore may be the only way out, so it stays in the advice if the operator can meet its precondition.
        Message? preparation = proposal.Request is RestoreRequest ? RestoreAdvice.Preparation(OwnRefusal(proposal)) : null;
        bool isPossible = preparation is null ? IsPossible(proposal) : proposal.Helps && proposal.Request!.IsReady(facts);
        if (!isPossible)
        {
            return null;
        }

        if (proposal.Request is not { } request)
        {
            return proposal;
        }

        // A restore ignores a disagreement between the topology and the staging folder, because it generates a new token.
        bool isStale = facts.StagingError is not null && request.Operation is not ClusterOperation.Restore;
        EtcdError? refusal = isStale ? EtcdError.LocalStateStale : SafetyRules.Refusal(facts, request)?.Id;
        return refusal switch
        {
            null when LacksCaKey(request) => WithCaKey(proposal),
            null => preparation is null ? proposal : proposal.After(proposal.Description + " " + preparation),
            EtcdError.LocalStateStale => Allowed(Commands.AcceptRunningMembers()),
            EtcdError.MinorVersionChange or EtcdError.BackupProtectionDropped => Allowed(Commands.Refresh()),
            _ => null,
        };
    }
}
