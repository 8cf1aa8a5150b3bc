namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>The kubelet's paths and the settings that the user requested. The defaults follow the kubeadm guide.</summary>
/// <param name="ManifestDirectory">The kubelet runs every file in this folder.</param>
/// <param name="ConfigPath">The KubeletConfiguration file. The default is not <see cref="GuideConfigPath"/>, because systemd mistakes a
/// file there for a drop-in and warns about every line.</param>
/// <param name="DropInPath">The file name must sort after kubeadm's <c>10-kubeadm.conf</c>.</param>
/// <param name="CgroupDriver">The cgroup driver, <c>systemd</c> or <c>cgroupfs</c>, or null to use the container runtime's driver.</param>
/// <param name="ContainerRuntimeEndpoint">The container runtime's socket, <c>unix://…</c>, or null to detect it.</param>
/// <param name="Setting">Additional KubeletConfiguration fields as a JSON object, or null.</param>
internal sealed record KubeletOptions(
    string ManifestDirectory = EtcdTopology.DefaultManifestDirectory,
    string ConfigPath = KubeletOptions.DefaultConfigPath,
    string DropInPath = KubeletOptions.DefaultDropInPath,
    EtcdKubeletGeneration Generation = EtcdKubeletGeneration.Auto,
    string? CgroupDriver = null,
    string? ContainerRuntimeEndpoint = null,
    string? Setting = null)
{
    public const string DefaultConfigPath = "/etc/kubernetes/kubelet-etcd.yaml";

    public const string GuideConfigPath = "/etc/systemd/system/kubelet.service.d/kubelet.conf";

    /// <summary>The same path as in the kubeadm guide.</summary>
    public const string DefaultDropInPath = "/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf";

    /// <summary>The member's settings override the topology's, which override the defaults.</summary>
    public static KubeletOptions Of(EtcdTopology topology, EtcdMember member)
    {
        EtcdKubeletOptions own = member.Kubelet;
        EtcdKubeletOptions shared = topology.Kubelet;
        return new()
        {
            ConfigPath = own.ConfigPath ?? shared.ConfigPath ?? DefaultConfigPath,
            DropInPath = own.DropInPath ?? shared.DropInPath ?? DefaultDropInPath,
            Generation = own.Generation ?? shared.Generation ?? EtcdKubeletGeneration.Auto,
            CgroupDriver = own.CgroupDriver ?? shared.CgroupDriver,
            ContainerRuntimeEndpoint = own.ContainerRuntimeEndpoint ?? shared.ContainerRuntimeEndpoint,
            Setting = own.Settings ?? shared.Settings,
        };
    }
}
