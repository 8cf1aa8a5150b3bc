using EtcdHa.Core.Host;

namespace EtcdHa.Commands;

/// <summary>One member that a cmdlet works on.</summary>
/// <param name="Topology">The topology, with the staging folder's token; the same object for all members of one cluster.</param>
internal sealed record MemberWork(EtcdTopology Topology, EtcdMember Member, string StagingPath)
{
    /// <summary>Returns the member together with its host name.</summary>
    public MemberTarget Target(HostSession session) => new(Topology, Member, session.HostName, StagingPath);
}
