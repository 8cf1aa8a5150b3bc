namespace EtcdHa.Core.Features.Preflight;

/// <summary>The installation options that affect the preflight checks.</summary>
/// <param name="Generator">The tool that will generate the manifest. Only <see cref="EtcdManifestGenerator.Kubeadm"/> needs
/// kubeadm.</param>
/// <param name="SkipsExactMeasurements">Whether passing results are hidden from the user, so that exact measurements can be skipped.</param>
internal sealed record PreflightOptions(
    EtcdManifestGenerator Generator = EtcdManifestGenerator.Native,
    EtcdStaleData StaleData = EtcdStaleData.Refuse,
    bool SkipDiskLatency = false,
    bool SkipsExactMeasurements = false);
