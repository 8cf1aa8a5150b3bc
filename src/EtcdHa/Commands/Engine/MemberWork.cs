using EtcdHa.Core.Host;

namespace EtcdHa.Commands;

/// <summary>One member that a cmdlet works on.</summary>
/// <param name="Topology">The topology, with the initial-cluster-token from the staging folder. The MemberWork objects of one cluster all
/// refer to the same topology object.</param>
internal sealed record MemberWork(EtcdTopology Topology, EtcdMember Member, string StagingPath)
{
    /// <summary>Creates a <see cref="MemberTarget"/> for this member, using the host name of the given SSH session.</summary>
    public MemberTarget Target(HostSession session) => new(Topology, Member, session.HostName, StagingPath);
}
