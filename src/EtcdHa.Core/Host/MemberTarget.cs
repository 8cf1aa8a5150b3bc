using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Core.Host;

/// <summary>A member and its host, with everything that a step needs to know about the desired state.</summary>
/// <param name="Topology">The topology, with the initial cluster token from the staging folder.</param>
/// <param name="StagingPath">The absolute path of the staging folder, which does not have to exist.</param>
internal record MemberTarget(EtcdTopology Topology, EtcdMember Member, string HostName, string StagingPath)
{
    /// <summary>The options that the operator specified in addition to the topology.</summary>
    public EtcdPlanSettings Settings { get; init; } = new();

    public KubeletOptions Kubelet => KubeletOptions.Of(Topology, Member);
}
