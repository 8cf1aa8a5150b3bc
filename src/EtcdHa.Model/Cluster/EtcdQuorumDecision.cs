namespace EtcdHa;

/// <summary>The quorum guard's decision on an action, with the member counts behind it.</summary>
public sealed record EtcdQuorumDecision : ICompactJson, IEtcdTestResult
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The members that the action affects; empty for <see cref="EtcdQuorumAction.Add"/>.</summary>
    public required IReadOnlyList<EtcdMember> Member { get; init => field = IndexedList.Of(value); }

    /// <summary>The evaluated action.</summary>
    public required EtcdQuorumAction Action { get; init; }

    /// <summary>Whether the action may run now, later or not at all.</summary>
    public required EtcdQuorumVerdict Verdict { get; init; }

    /// <summary>The reason for the verdict.</summary>
    public required EtcdQuorumReason Reason { get; init; }

    /// <summary>The number of voting members in the cluster's member list.</summary>
    public required int Voters { get; init; }

    /// <summary>The number of voting members that are healthy now.</summary>
    public required int Healthy { get; init; }

    /// <summary>The number of voting members that are certain to stay healthy if the action is carried out.</summary>
    public required int Remaining { get; init; }

    /// <summary>The number of healthy voting members that the cluster needs during or after the action.</summary>
    public required int Quorum { get; init; }

    /// <summary>One sentence that explains the verdict, with the member counts.</summary>
    public required string Text { get; init; }

    /// <summary>What the operator should do; empty if the action is allowed.</summary>
    public string Remedy { get => Advice.ToString(); init => Advice = value; }

    internal Message Advice { get; init; } = Message.Empty;

    /// <summary>
    /// Whether the cluster keeps its quorum if the action is carried out. Also true if there is no quorum to lose, because the cluster is
    /// not running or has already lost it.
    /// </summary>
    public bool KeepsQuorum
        => Remaining >= Quorum
            || Reason is EtcdQuorumReason.ClusterNotRunning or EtcdQuorumReason.NonVotingMember or EtcdQuorumReason.QuorumAlreadyLost;

    /// <summary>Whether the action may run now.</summary>
    public bool IsAllowed => Verdict == EtcdQuorumVerdict.Allow;

    /// <summary>Whether the action is safe now.</summary>
    public bool Passed => IsAllowed;

    /// <summary>Returns the verdict and its explanation.</summary>
    public override string ToString() => $"{Verdict}: {Text}";
}
