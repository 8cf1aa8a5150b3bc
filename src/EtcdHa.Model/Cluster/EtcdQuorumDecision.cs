namespace EtcdHa;

/// <summary>
/// The quorum guard's decision on whether an action on a running cluster is safe, with the member counts behind the decision.
/// </summary>
public sealed record EtcdQuorumDecision : ICompactJson
{
    /// <summary>The topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The members that the action affects; empty for <see cref="EtcdQuorumStep.Add"/>.</summary>
    public required IReadOnlyList<EtcdMember> Member { get; init => field = IndexedList.Of(value); }

    /// <summary>The action that was evaluated.</summary>
    public required EtcdQuorumStep Step { get; init; }

    /// <summary>Whether the action is allowed.</summary>
    public required EtcdQuorumVerdict Verdict { get; init; }

    /// <summary>The reason for the verdict.</summary>
    public required EtcdQuorumReason Reason { get; init; }

    /// <summary>The number of voting members in the cluster's member list.</summary>
    public required int Voters { get; init; }

    /// <summary>The number of voting members that are healthy now.</summary>
    public required int Serving { get; init; }

    /// <summary>The number of voting members that are certain to stay healthy during or after the action.</summary>
    public required int Remaining { get; init; }

    /// <summary>The number of healthy voting members required during or after the action.</summary>
    public required int Quorum { get; init; }

    /// <summary>The reason in one sentence, including the member counts.</summary>
    public required string Text { get; init; }

    /// <summary>The recommended action; empty if the action is allowed.</summary>
    public string Remedy { get; init; } = "";

    /// <summary>Whether the action is harmless to quorum: the cluster keeps quorum, or has no quorum to lose.</summary>
    public bool KeepsQuorum
        => Remaining >= Quorum || Reason is EtcdQuorumReason.ClusterNotRunning or EtcdQuorumReason.NonVotingMember or EtcdQuorumReason.QuorumAlreadyLost;

    /// <summary>Whether the action is allowed now.</summary>
    public bool IsAllowed => Verdict == EtcdQuorumVerdict.Allow;

    /// <summary>Returns the verdict and the reason.</summary>
    public override string ToString() => $"{Verdict}: {Text}";
}
