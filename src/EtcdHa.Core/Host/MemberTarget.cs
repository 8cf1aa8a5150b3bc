using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Core.Host;

/// <summary>A member on its host: all that a step needs to know of what is wanted there.</summary>
/// <param name="Topology">The topology, with the staging folder's token.</param>
/// <param name="StagingPath">The staging folder, absolute; it need not exist.</param>
internal record MemberTarget(EtcdTopology Topology, EtcdMember Member, string HostName, string StagingPath)
{
    /// <summary>What was asked for beside the topology.</summary>
    public EtcdPlanSettings Settings { get; init; } = new();

    public KubeletOptions Kubelet => KubeletOptions.Of(Topology, Member);
}
