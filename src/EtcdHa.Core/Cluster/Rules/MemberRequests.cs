using System.Globalization;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules.OtherTools;

namespace EtcdHa.Core.Cluster.Rules;

internal sealed record StartRequest(IReadOnlyList<EtcdMember> Targets) : ChangeRequest(ClusterOperation.Operate, Targets)
{
    public override ChangeScope Scope => ChangeScope.Pod;

    public override bool StartsMembers => true;

    // The command starts the members that it can, and reports each of the others.
    public override string? WhyNotReady(ClusterFacts facts)
        => MissingLocks(facts) ?? MissingTargets(facts) ?? facts.HostRefusal(Targets, NextStartRule.Refusal)?.Message;
}

internal sealed record RestartRequest(IReadOnlyList<EtcdMember> Targets) : ChangeRequest(ClusterOperation.Operate, Targets)
{
    public override ChangeScope Scope => ChangeScope.Pod;

    public override bool StartsMembers => true;

    public override FactParts Needs => FactParts.Quorum;

    public override IEnumerable<Disruption> Disruptions(ClusterFacts facts)
        => Targets.Select(member => new Disruption(EtcdQuorumAction.Restart, member));

    public override EtcdHaException? OwnRefusal(ClusterFacts facts) => Targets
        .Select(member => QuorumRefusal(facts, new(EtcdQuorumAction.Restart, member) { NeedsKubelet = false }))
        .FirstOrDefault(refusal => refusal is not null);

    public override string? WhyNotReady(ClusterFacts facts) => new StartRequest(Targets).WhyNotReady(facts)
        ?? Disruptions(facts).Select(restart => Unsafe(facts, restart)).FirstOrDefault(reason => reason is not null);
}

/// <param name="IsOffline">Whether each member is stopped while it is defragmented.</param>
internal sealed record DefragmentRequest(IReadOnlyList<EtcdMember> Targets, bool IsOffline)
    : ChangeRequest(ClusterOperation.Operate, Targets)
{
    public override ChangeScope Scope => IsOffline ? ChangeScope.Pod : ChangeScope.Api;
}

internal sealed record StopRequest(IReadOnlyList<EtcdMember> Targets) : ChangeRequest(ClusterOperation.Stop, Targets)
{
    public override FactParts Needs => FactParts.Quorum;

    public override IEnumerable<Disruption> Disruptions(ClusterFacts facts) => [new(EtcdQuorumAction.Stop, Targets)];

    public override EtcdHaException? OwnRefusal(ClusterFacts facts) => QuorumRefusal(facts, new(EtcdQuorumAction.Stop, Targets));

    public override string? WhyNotReady(ClusterFacts facts)
        => MissingLocks(facts) ?? MissingTargets(facts) ?? (MayLoseQuorum ? null : Unsafe(facts, new(EtcdQuorumAction.Stop, Targets)));
}

/// <param name="EndsCluster">Whether the whole cluster is being removed.</param>
internal sealed record UninstallRequest(IReadOnlyList<EtcdMember> Targets, bool EndsCluster)
    : ChangeRequest(EndsCluster ? ClusterOperation.UninstallCluster : ClusterOperation.Stop, Targets)
{
    public override ChangeScope Scope => ChangeScope.Installation;

    public override FactParts Needs => EndsCluster ? FactParts.Quorum : DataParts;

    /// <summary>Describes what happens to the quorum when members stop.</summary>
    public static string Describe(EtcdQuorumDecision effect)
    {
        string members = string.Join(", ", effect.Member);
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"etcd on {members} stops; {effect.Remaining} of {effect.Voters} stay healthy, quorum {effect.Quorum}");
        if (!effect.KeepsQuorum)
        {
            return text + ": QUORUM IS LOST";
        }

        return effect.Reason == EtcdQuorumReason.QuorumAlreadyLost ? text + "; quorum is already lost" : text;
    }

    /// <summary>Checks whether any member stays. The cluster can have members that the topology does not list.</summary>
    public bool MustKeepQuorum(ClusterView view) => !EndsCluster || view.Quorum.Members.Any(m => m.Member is null);

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        // The way to give up such data is Remove-EtcdMember -AllowDataLoss, which takes the member out of the member list.
        IEnumerable<EtcdMember> listed = EndsCluster ? [] : Targets.Where(member => facts.Membership.EntryAt(member) is not null);
        if (listed.Select(member => LostDataRule.RemovalRefusal(facts, member)).FirstOrDefault(error => error is not null) is { } refusal)
        {
            return refusal;
        }

        // A host that fails its own check is left out, and keeps running.
        EtcdMember[] running =
            [.. Targets.Where(m => facts.HostOf(m)?.Etcd.IsRunning == true && facts.HostRefusal([m], NextStartRule.ForRemoval) is null)];
        if (running.Length == 0 || MayLoseQuorum || !MustKeepQuorum(facts.View))
        {
            return null;
        }

        EtcdQuorumDecision effect = facts.Decide(new(EtcdQuorumAction.Stop, running));
        return facts.EtcdFailure ?? (effect.KeepsQuorum ? null
            : new EtcdClusterException(EtcdError.RemovalBreaksQuorum, Describe(effect)) { Subject = facts.Topology });
    }

    public override string? WhyNotReady(ClusterFacts facts)
        => MissingLocks(facts) ?? MissingTargets(facts) ?? facts.HostRefusal(Targets, NextStartRule.ForRemoval)?.Message;
}
