namespace EtcdHa.Core.Features.Preflight;

/// <summary>The installation options that affect the preflight checks.</summary>
/// <param name="Generator">The tool that will generate the etcd manifest. The hosts need kubeadm only if the value is
/// <see cref="EtcdManifestGenerator.Kubeadm"/>.</param>
/// <param name="SkipsExactMeasurements">Whether a preflight check may skip an exact measurement and report only pass or fail. Set this to
/// true if the user does not see the results of passed checks.</param>
internal sealed record PreflightOptions(
    EtcdManifestGenerator Generator = EtcdManifestGenerator.Native,
    EtcdStaleData StaleData = EtcdStaleData.Refuse,
    bool SkipDiskLatency = false,
    bool SkipsExactMeasurements = false);
