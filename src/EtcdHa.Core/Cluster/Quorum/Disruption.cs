namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>A planned action on running members, such as a restart or a removal.</summary>
/// <param name="Members">The affected members. All of them are unavailable at the same time.</param>
internal sealed record Disruption(EtcdQuorumStep Step, IReadOnlyList<EtcdMember> Members)
{
    public Disruption(EtcdQuorumStep step, EtcdMember member)
        : this(step, [member])
    {
    }

    /// <summary>The ID of an affected member that is not in the topology; null if there is none.</summary>
    public string? OtherId { get; init; }

    /// <summary>The names of the members whose data differs from the majority's; null if the data was not compared.</summary>
    public IReadOnlyList<string>? DivergentMembers { get; init; }

    /// <summary>Whether the action needs a running kubelet. False when the action starts or restarts the kubelet itself.</summary>
    public bool NeedsKubelet { get; init; } = true;

    /// <summary>Whether the action makes the members unavailable, temporarily or indefinitely.</summary>
    public bool MakesUnavailable => Step is EtcdQuorumStep.Restart or EtcdQuorumStep.Stop or EtcdQuorumStep.Defragment;

    public string Names => string.Join(", ", Members.Select(m => m.Name).Append(OtherId).OfType<string>());

    /// <summary>Returns the affected members that are in the running cluster.</summary>
    public IEnumerable<EtcdQuorumMember> In(ClusterView view) => Members.Select(view.Find)
        .Append(OtherId is null ? null : view.Quorum.Members.FirstOrDefault(m => m.Id == OtherId)).OfType<EtcdQuorumMember>();
}
