namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>Where the kubelet's files go and what was asked for; the defaults are the page's but for the configuration's path.</summary>
/// <param name="ManifestDirectory">The folder of static pod manifests the kubelet watches. It runs every file it finds there.</param>
/// <param name="ConfigPath">
/// The KubeletConfiguration file. The page puts it into kubelet.service.d as kubelet.conf, where systemd reads it as one more drop-in and
/// complains about each line; so the default lies elsewhere. <see cref="GuideConfigPath"/> is the page's.
/// </param>
/// <param name="DropInPath">The systemd drop-in; its name must sort after kubeadm's <c>10-kubeadm.conf</c>.</param>
/// <param name="CgroupDriver">cgroup driver, <c>systemd</c> or <c>cgroupfs</c>; null: the container runtime's.</param>
/// <param name="ContainerRuntimeEndpoint">The container runtime's socket, <c>unix://…</c>; null: the one that is found.</param>
/// <param name="Setting">Further fields of the KubeletConfiguration, a JSON object; null: none.</param>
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

    /// <summary>The configuration's path on the documented page.</summary>
    public const string GuideConfigPath = "/etc/systemd/system/kubelet.service.d/kubelet.conf";

    /// <summary>The drop-in's path on the documented page.</summary>
    public const string DefaultDropInPath = "/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf";

    /// <summary>The options of a member's host: the member's own, then the topology's, then the defaults.</summary>
    public static KubeletOptions Of(EtcdTopology topology, EtcdMember member)
    {
        (EtcdKubeletOptions own, EtcdKubeletOptions shared) = (member.Kubelet, topology.Kubelet);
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
