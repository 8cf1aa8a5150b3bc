using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Core.Features.Migration;

/// <summary>How far a migration has progressed.</summary>
/// <param name="Cluster">etcd's member list.</param>
/// <param name="ControlPlane">The control plane hosts to list in the topology.</param>
/// <param name="Records">The command of the unfinished migration that each host has recorded.</param>
internal sealed record MigrationState(
    MigrationTopologies Topologies, EtcdQuorum Cluster, IReadOnlyList<OldHost> OldHosts, IReadOnlyList<EtcdSshTarget> ControlPlane,
    IReadOnlyDictionary<EtcdMember, string> Records)
{
    /// <summary>The new members that are not in the cluster, but whose hosts have data from an earlier attempt.</summary>
    public IReadOnlyList<EtcdMember> WithOldData { get; init; } = [];

    /// <summary>The old and new members that are in etcd's member list.</summary>
    public IEnumerable<EtcdMember> Listed => Topologies.Combined.Members.Where(IsListed);

    public EtcdQuorumMember? EntryOf(EtcdMember member) => MemberListRule.Find(Cluster, member);

    public bool IsListed(EtcdMember member) => EntryOf(member) is not null;
}
