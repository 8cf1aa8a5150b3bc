using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Core.Host;

/// <summary>A member and its host, with the topology and options that define the host's desired state.</summary>
/// <param name="Topology">The topology, with the initial cluster token from the staging folder.</param>
/// <param name="StagingPath">The absolute path of the staging folder, which does not have to exist.</param>
internal record MemberTarget(EtcdTopology Topology, EtcdMember Member, string HostName, string StagingPath)
{
    /// <summary>The installation options that come from the cmdlet's parameters instead of from the topology.</summary>
    public EtcdPlanSettings Settings { get; init; } = new();

    public KubeletOptions Kubelet => KubeletOptions.Of(Topology, Member);
}
