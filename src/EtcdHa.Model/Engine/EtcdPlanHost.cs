namespace EtcdHa;

/// <summary>The state of a member's host when a plan was created.</summary>
public sealed record EtcdPlanHost : ICompactJson
{
    /// <summary>The etcd member that runs on this host.</summary>
    public required EtcdMember Member { get; init; }

    /// <summary>The SSH target, <c>user@host[:port]</c>.</summary>
    public required string HostName { get; init; }

    /// <summary>The version that <c>kubelet --version</c> reports; null if unknown.</summary>
    public string? KubeletVersion { get; init; }

    /// <summary>The kubelet configuration format for this host: command-line flags or a KubeletConfiguration file.</summary>
    public EtcdKubeletGeneration Generation { get; init; }

    /// <summary>The container runtime; null when none was found.</summary>
    public EtcdContainerRuntime? ContainerRuntime { get; init; }

    /// <summary>The kubelet's cgroup driver.</summary>
    public string? CgroupDriver { get; init; }

    /// <summary>Whether an etcd process is running with this cluster's data directory.</summary>
    public required bool IsEtcdRunning { get; init; }

    /// <summary>Returns the member and its host, such as <c>infra0 (ubuntu@10.0.0.6)</c>.</summary>
    public override string ToString() => $"{Member} ({HostName})";
}
