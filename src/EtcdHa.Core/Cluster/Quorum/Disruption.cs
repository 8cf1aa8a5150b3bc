namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>A planned action on running members, such as a restart or a removal.</summary>
/// <param name="Members">The affected members. All of them are unavailable at the same time.</param>
internal sealed record Disruption(EtcdQuorumStep Step, IReadOnlyList<EtcdMember> Members)
{
    public Disruption(EtcdQuorumStep step, EtcdMember member)
        : this(step, [member])
    {
    }

    /// <summary>
    /// The ID of the etcd member to act on, for a member that the topology does not list. Null if the planned action affects only members
    /// of the topology.
    /// </summary>
    public string? OtherId { get; init; }

    /// <summary>The names of the members whose data differs from the majority's; null if the data was not compared.</summary>
    public IReadOnlyList<string>? DivergentMembers { get; init; }

    /// <summary>
    /// Whether the kubelet must be running before this disruption begins. False if the disruption includes starting or restarting the
    /// kubelet.
    /// </summary>
    public bool NeedsKubelet { get; init; } = true;

    /// <summary>
    /// Whether this disruption keeps the affected members from serving requests, as a restart, stop or defragmentation does.
    /// </summary>
    public bool MakesUnavailable => Step is EtcdQuorumStep.Restart or EtcdQuorumStep.Stop or EtcdQuorumStep.Defragment;

    public string Names => string.Join(", ", Members.Select(m => m.Name).Append(OtherId).OfType<string>());

    /// <summary>Returns the members of the running cluster that this disruption affects.</summary>
    public IEnumerable<EtcdQuorumMember> In(ClusterView view) => Members.Select(view.Find)
        .Append(OtherId is null ? null : view.Quorum.Members.FirstOrDefault(m => m.Id == OtherId)).OfType<EtcdQuorumMember>();
}
