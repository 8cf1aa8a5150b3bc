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
}
