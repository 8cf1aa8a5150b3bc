namespace EtcdHa.Core.Features.Preflight;

/// <summary>The installation options that affect the preflight checks.</summary>
/// <param name="Generator">The tool that will generate the manifest. Only <see cref="EtcdManifestGenerator.Kubeadm"/> needs
/// kubeadm.</param>
/// <param name="SkipsExactMeasurements">Whether a preflight check may report pass or fail without measuring an exact value. Set this to
/// true if the results of passed checks are not shown to the user.</param>
internal sealed record PreflightOptions(
    EtcdManifestGenerator Generator = EtcdManifestGenerator.Native,
    EtcdStaleData StaleData = EtcdStaleData.Refuse,
    bool SkipDiskLatency = false,
    bool SkipsExactMeasurements = false);
