namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Something that is about to be done to members that run.</summary>
/// <param name="Members">To whom; all of them are away at the same time.</param>
internal sealed record Disruption(EtcdQuorumStep Step, IReadOnlyList<EtcdMember> Members)
{
    public Disruption(EtcdQuorumStep step, EtcdMember member)
        : this(step, [member])
    {
    }

    /// <summary>The ID of a member that it is done to and that the topology does not have; null: none.</summary>
    public string? OtherId { get; init; }

    /// <summary>The names of members whose data is not that of most; null: it was not compared.</summary>
    public IReadOnlyList<string>? DivergentMembers { get; init; }

    /// <summary>False for the start or restart of the kubelet itself.</summary>
    public bool NeedsKubelet { get; init; } = true;

    /// <summary>True when the members are away for a while, or for good.</summary>
    public bool TakesAway => Step is EtcdQuorumStep.Restart or EtcdQuorumStep.Stop or EtcdQuorumStep.Defragment;

    public string Names => string.Join(", ", Members.Select(m => m.Name).Append(OtherId).OfType<string>());

    /// <summary>What the cluster has of them.</summary>
    public IEnumerable<EtcdQuorumMember> In(ClusterView view) => Members.Select(view.Find)
        .Append(OtherId is null ? null : view.Quorum.Members.FirstOrDefault(m => m.Id == OtherId)).OfType<EtcdQuorumMember>();
}
