namespace EtcdHa.Core.Features.Preflight;

/// <summary>The installation options that affect the preflight checks.</summary>
/// <param name="Generator">The tool that will generate the manifest. Only <see cref="EtcdManifestGenerator.Kubeadm"/> needs
/// kubeadm.</param>
/// <param name="SkipsExactMeasurements">Whether a check only needs to decide between pass and fail, without measuring an exact value. Set
/// this if the user will not see the results of checks that pass.</param>
internal sealed record PreflightOptions(
    EtcdManifestGenerator Generator = EtcdManifestGenerator.Native,
    EtcdStaleData StaleData = EtcdStaleData.Refuse,
    bool SkipDiskLatency = false,
    bool SkipsExactMeasurements = false);
