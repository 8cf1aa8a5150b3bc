namespace EtcdHa;

/// <summary>
/// The quorum guard's decision on whether an action on a running cluster is safe, with the member counts behind the decision.
/// </summary>
public sealed record EtcdQuorumDecision : ICompactJson
{
    /// <summary>The topology of the cluster that this decision of the quorum guard applies to.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>
    /// The members that are affected by the action that the quorum guard evaluated. Empty if the action is adding a member
    /// (<see cref="EtcdQuorumAction.Add"/>).
    /// </summary>
    public required IReadOnlyList<EtcdMember> Member { get; init => field = IndexedList.Of(value); }

    /// <summary>The action on the cluster that the quorum guard evaluated, such as stopping or adding a member.</summary>
    public required EtcdQuorumAction Action { get; init; }

    /// <summary>The quorum guard's verdict (Allow, Wait or Deny) on an action such as stopping a member.</summary>
    public required EtcdQuorumVerdict Verdict { get; init; }

    /// <summary>The reason why the quorum guard allows or blocks an action such as stopping a member.</summary>
    public required EtcdQuorumReason Reason { get; init; }

    /// <summary>The number of voting members in the cluster's member list.</summary>
    public required int Voters { get; init; }

    /// <summary>The number of voting members that are healthy now.</summary>
    public required int Serving { get; init; }

    /// <summary>
    /// The number of voting members that are certain to stay healthy if the action that the quorum guard evaluated is carried out.
    /// </summary>
    public required int Remaining { get; init; }

    /// <summary>
    /// The number of healthy voting members that the cluster needs for a quorum, during or after the action that the quorum guard
    /// evaluated.
    /// </summary>
    public required int Quorum { get; init; }

    /// <summary>
    /// One sentence that explains why the quorum guard allows or blocks an action such as stopping a member. The sentence includes the
    /// member counts on which the decision is based.
    /// </summary>
    public required string Text { get; init; }

    /// <summary>What the operator should do if the quorum guard blocks the evaluated action; empty if the action is allowed.</summary>
    public string Remedy { get; init; } = "";

    /// <summary>
    /// Whether the cluster keeps its quorum if the action that the quorum guard evaluated is carried out. Also true if there is no quorum
    /// to lose, because the cluster is not running or has already lost its quorum.
    /// </summary>
    public bool KeepsQuorum
        => Remaining >= Quorum
            || Reason is EtcdQuorumReason.ClusterNotRunning or EtcdQuorumReason.NonVotingMember or EtcdQuorumReason.QuorumAlreadyLost;

    /// <summary>Whether the quorum guard allows the evaluated action, such as stopping a member, to run now.</summary>
    public bool IsAllowed => Verdict == EtcdQuorumVerdict.Allow;

    /// <summary>Returns the quorum guard's verdict, followed by the sentence that explains the verdict.</summary>
    public override string ToString() => $"{Verdict}: {Text}";
}
