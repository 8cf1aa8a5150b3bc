namespace EtcdHa;

/// <summary>The state of a member's host when a plan was created.</summary>
public sealed record EtcdPlanHost : ICompactJson
{
    /// <summary>The member.</summary>
    public required EtcdMember Member { get; init; }

    /// <summary>The SSH target, <c>user@host[:port]</c>.</summary>
    public required string HostName { get; init; }

    /// <summary>
    /// A SHA-256 hash of the type, owner, mode and content hash of every inspected path, in lower-case hex. The hash stays the same as long
    /// as the host is unchanged.
    /// </summary>
    public required string StateSha256 { get; init; }

    /// <summary>The version that <c>kubelet --version</c> reports; null if unknown.</summary>
    public string? KubeletVersion { get; init; }

    /// <summary>The generation of the kubeadm guide that the kubelet's files follow.</summary>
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
