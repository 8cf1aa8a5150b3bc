namespace EtcdHa.Core.Features.Preflight;

/// <summary>The installation options that affect the preflight checks.</summary>
/// <param name="Generator">The tool that will generate the etcd manifest. The hosts need kubeadm only if the value is
/// <see cref="EtcdManifestGenerator.Kubeadm"/>.</param>
/// <param name="SkipsExactMeasurements">Whether a check may save time by determining only whether the host passes, without measuring an
/// exact value. Set this to true if the results of passed checks are not shown to the user.</param>
internal sealed record PreflightOptions(
    EtcdManifestGenerator Generator = EtcdManifestGenerator.Native,
    EtcdStaleData StaleData = EtcdStaleData.Refuse,
    bool SkipDiskLatency = false,
    bool SkipsExactMeasurements = false);
