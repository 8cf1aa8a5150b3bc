using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>The installation options that affect the preflight checks.</summary>
/// <param name="Generator">The hosts need kubeadm only for <see cref="EtcdManifestGenerator.Kubeadm"/>.</param>
/// <param name="SkipsExactMeasurements">A check may save time by only deciding whether the host passes. For callers that do not show passed
/// checks.</param>
internal sealed record CheckOptions(
    EtcdManifestGenerator Generator = EtcdManifestGenerator.Native,
    EtcdStaleData StaleData = EtcdStaleData.Refuse,
    bool SkipDiskLatency = false,
    bool SkipsExactMeasurements = false)
{
    /// <summary>Whether to leave out the checks that write a temporary file or open a port.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>The members that keep running beside the checked ones. Their hosts only look up DNS names.</summary>
    public IReadOnlyList<(EtcdMember Member, HostSession Session)> Peers { get; init; } = [];

    /// <summary>The members before a change of their hosts. No DNS name may still lead to such a host.</summary>
    public IReadOnlyList<EtcdMember> FormerMembers { get; init; } = [];
}
