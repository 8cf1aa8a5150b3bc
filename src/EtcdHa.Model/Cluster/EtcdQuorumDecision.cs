namespace EtcdHa;

/// <summary>
/// The quorum guard's decision on whether an action on a running cluster is safe, with the member counts behind the decision.
/// </summary>
public sealed record EtcdQuorumDecision : ICompactJson
{
    /// <summary>The topology of the cluster for which the action was evaluated.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The members that the action affects; empty for <see cref="EtcdQuorumStep.Add"/>.</summary>
    public required IReadOnlyList<EtcdMember> Member { get; init => field = IndexedList.Of(value); }

    /// <summary>The action that was evaluated.</summary>
    public required EtcdQuorumStep Step { get; init; }

    /// <summary>The quorum guard's verdict on the action: Allow, Wait or Deny.</summary>
    public required EtcdQuorumVerdict Verdict { get; init; }

    /// <summary>The reason why the quorum guard allows or blocks the action.</summary>
    public required EtcdQuorumReason Reason { get; init; }

    /// <summary>The number of voting members in the cluster's member list.</summary>
    public required int Voters { get; init; }

    /// <summary>The number of voting members that are healthy now.</summary>
    public required int Serving { get; init; }

    /// <summary>The number of voting members that are certain to stay healthy during or after the action.</summary>
    public required int Remaining { get; init; }

    /// <summary>The number of healthy voting members required during or after the action.</summary>
    public required int Quorum { get; init; }

    /// <summary>
    /// One sentence that explains why the quorum guard allows or blocks the action. The sentence includes the relevant numbers of members.
    /// </summary>
    public required string Text { get; init; }

    /// <summary>What the operator should do because the quorum guard blocks the action; empty if the action is allowed.</summary>
    public string Remedy { get; init; } = "";

    /// <summary>
    /// Whether the evaluated action avoids a loss of quorum. Also true if the cluster is not running or has already lost quorum.
    /// </summary>
    public bool KeepsQuorum
        => Remaining >= Quorum
            || Reason is EtcdQuorumReason.ClusterNotRunning or EtcdQuorumReason.NonVotingMember or EtcdQuorumReason.QuorumAlreadyLost;

    /// <summary>Whether the action is allowed now.</summary>
    public bool IsAllowed => Verdict == EtcdQuorumVerdict.Allow;

    /// <summary>Returns the quorum guard's verdict, followed by the sentence that explains the verdict.</summary>
    public override string ToString() => $"{Verdict}: {Text}";
}
