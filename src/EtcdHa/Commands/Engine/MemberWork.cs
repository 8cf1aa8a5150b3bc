namespace EtcdHa.Commands;

/// <summary>One etcd member that a cmdlet works on, together with the member's topology and staging folder.</summary>
/// <param name="Topology">The cluster's topology, including the initial-cluster-token that is saved in the staging folder. All members of a
/// cluster share the same topology object.</param>
internal sealed record MemberWork(EtcdTopology Topology, EtcdMember Member, string StagingPath);
