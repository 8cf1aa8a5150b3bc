using EtcdHa.Core.Host;

namespace EtcdHa.Commands;

/// <summary>One member that a cmdlet works on.</summary>
/// <param name="Topology">The topology, with the initial-cluster-token from the staging folder. All members of one cluster share the same
/// object.</param>
internal sealed record MemberWork(EtcdTopology Topology, EtcdMember Member, string StagingPath)
{
    /// <summary>Returns the member, its topology and its staging folder, combined with the host name of the SSH session.</summary>
    public MemberTarget Target(HostSession session) => new(Topology, Member, session.HostName, StagingPath);
}
