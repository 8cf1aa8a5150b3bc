namespace EtcdHa.Commands;

/// <summary>One member that a cmdlet works on.</summary>
/// <param name="Topology">Includes the staged initial-cluster-token. All members of a cluster share one object.</param>
internal sealed record MemberWork(EtcdTopology Topology, EtcdMember Member, string StagingPath);
