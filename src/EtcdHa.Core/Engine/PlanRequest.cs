using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>What a plan is to be made for.</summary>
/// <param name="Topology">The topology, as the staging folder resolved it.</param>
/// <param name="Members">Those of its members that are looked at, in its order.</param>
/// <param name="StagingPath">The staging folder, absolute; it need not exist.</param>
internal sealed record PlanRequest(EtcdTopology Topology, IReadOnlyList<EtcdMember> Members, string StagingPath, EtcdPlanSettings Settings)
{
    /// <summary>Where the steps on the workstation take new keys from; null: they make them.</summary>
    public KeyPool? Keys { get; init; }

    public MemberTarget Target(EtcdMember member, HostSession session)
        => new(Topology, member, session.HostName, StagingPath) { Settings = Settings };
}
