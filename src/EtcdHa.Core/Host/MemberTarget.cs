using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Core.Host;

/// <summary>
/// Everything that is needed to determine the desired state of one member's host: the topology, the member, the host name, the staging
/// folder and the installation options.
/// </summary>
/// <param name="Topology">The topology, with the initial cluster token from the staging folder.</param>
/// <param name="StagingPath">The absolute path of the staging folder, which does not have to exist.</param>
internal record MemberTarget(EtcdTopology Topology, EtcdMember Member, string HostName, string StagingPath)
{
    /// <summary>The installation options that the operator passed as cmdlet parameters. They are not part of the topology.</summary>
    public EtcdPlanSettings Settings { get; init; } = new();

    public KubeletOptions Kubelet => KubeletOptions.Of(Topology, Member);
}
