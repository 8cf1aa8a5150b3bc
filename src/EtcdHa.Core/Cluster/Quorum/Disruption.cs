namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>A planned action on running members, such as a restart or a removal.</summary>
/// <param name="Members">The affected members. All of them are unavailable at the same time.</param>
internal sealed record Disruption(EtcdQuorumAction Action, IReadOnlyList<EtcdMember> Members)
{
    public Disruption(EtcdQuorumAction action, EtcdMember member)
        : this(action, [member])
    {
    }

    /// <summary>The ID of an affected member that is not in the topology; otherwise null.</summary>
    public string? UnknownMemberId { get; init; }

    /// <summary>The names of the members whose data differs from the majority's; null if the data was not compared.</summary>
    public IReadOnlyList<string>? DivergentMembers { get; init; }

    /// <summary>Whether the kubelet must already be running. False if the action itself starts or restarts the kubelet.</summary>
    public bool NeedsKubelet { get; init; } = true;

    public bool MakesUnavailable => Action is EtcdQuorumAction.Restart or EtcdQuorumAction.Stop or EtcdQuorumAction.Defragment;

    public string Names => string.Join(", ", Members.Select(m => m.Name).Append(UnknownMemberId).OfType<string>());

    public EtcdClusterException Refusal(EtcdQuorumDecision decision)
        => new(EtcdError.QuorumAtRisk, Names.Length > 0 ? Names : Action, decision.Text, decision.Advice) { Subject = decision };

    /// <summary>Returns the entries of the affected members.</summary>
    public IEnumerable<EtcdQuorumMember> EntriesIn(ClusterView view)
    {
        IEnumerable<EtcdQuorumMember> entries = Members.Select(view.Find).OfType<EtcdQuorumMember>();
        if (UnknownMemberId is not null && view.Quorum.Members.FirstOrDefault(m => m.Id == UnknownMemberId) is { } unknown)
        {
            return entries.Append(unknown);
        }

        return entries;
    }
}
