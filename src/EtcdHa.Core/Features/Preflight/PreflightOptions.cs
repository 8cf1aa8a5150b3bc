namespace EtcdHa.Core.Features.Preflight;

/// <summary>What the build will be told, as far as hosts must be fit for it.</summary>
/// <param name="Generator">What will write the manifest: only <see cref="EtcdManifestGenerator.Kubeadm"/> needs kubeadm.</param>
/// <param name="IsVerdictEnough">True when nobody sees the rows that pass: their figures need not be measured.</param>
internal sealed record PreflightOptions(
    EtcdManifestGenerator Generator = EtcdManifestGenerator.Native,
    EtcdStaleData StaleData = EtcdStaleData.Refuse,
    bool SkipDiskLatency = false,
    bool IsVerdictEnough = false);
