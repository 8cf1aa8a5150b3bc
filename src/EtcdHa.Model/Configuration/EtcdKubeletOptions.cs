namespace EtcdHa;

/// <summary>
/// The kubelet options of a topology or of one member. If a member's option is null, the topology's option is used. If the topology's
/// option is also null, the default is used.
/// </summary>
public sealed record EtcdKubeletOptions : ICompactJson
{
    /// <summary>
    /// The path of the kubelet's systemd drop-in file on the hosts. Default:
    /// /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf.
    /// </summary>
    public string? DropInPath { get; init; }

    /// <summary>The path of the KubeletConfiguration file on the hosts. Default: /etc/kubernetes/kubelet-etcd.yaml.</summary>
    public string? ConfigPath { get; init; }

    /// <summary>
    /// The kubelet configuration format (flags or a configuration file). Default: chosen by the kubelet version on the host.
    /// </summary>
    public EtcdKubeletGeneration? Generation { get; init; }

    /// <summary>The cgroup driver, systemd or cgroupfs. Default: the driver of the container runtime.</summary>
    public string? CgroupDriver { get; init; }

    /// <summary>The socket of the container runtime, <c>unix://…</c>. Default: detected on the host.</summary>
    public string? ContainerRuntimeEndpoint { get; init; }

    /// <summary>Additional KubeletConfiguration fields as a JSON object, such as <c>{"failCgroupV1":false}</c>.</summary>
    public string? Settings { get; init; }
}
