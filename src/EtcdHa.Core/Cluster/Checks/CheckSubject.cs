using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>The input of a host check.</summary>
internal sealed record CheckSubject(
    EtcdTopology Topology, EtcdMember Member, string HostName, ExpectedFiles Expected, CheckOptions Options, DateTimeOffset Now)
    : MemberTarget(Topology, Member, HostName, Expected.StagingPath ?? "")
{
    public HostKind Kind => HostKind.Of(Topology);
}
