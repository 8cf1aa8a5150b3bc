namespace EtcdHa.Core.Hosts.Preflight;

/// <summary>What the build will be told, as far as hosts must be fit for it.</summary>
/// <param name="Generator">What will write the manifest: only <see cref="EtcdManifestGenerator.Kubeadm"/> needs kubeadm.</param>
/// <param name="CgroupDriver">The cgroup driver the kubelet will be given; null: the container runtime's.</param>
/// <param name="ContainerRuntimeEndpoint">The container runtime's socket, <c>unix://…</c>; null: the one that is found.</param>
/// <param name="KubeletSetting">Further fields the KubeletConfiguration will have, a JSON object; null: none.</param>
/// <param name="IsVerdictEnough">True when nobody sees the rows that pass: their figures need not be measured.</param>
internal sealed record PreflightOptions(
    EtcdManifestGenerator Generator = EtcdManifestGenerator.Native,
    string? CgroupDriver = null,
    string? ContainerRuntimeEndpoint = null,
    EtcdStaleData StaleData = EtcdStaleData.Refuse,
    bool SkipDiskLatency = false,
    string? KubeletSetting = null,
    bool IsVerdictEnough = false);
