namespace EtcdHa;

/// <summary>A container image that kubeadm uses for a Kubernetes version.</summary>
public sealed record EtcdImageReference : ICompactJson
{
    /// <summary>The full image reference, such as <c>registry.k8s.io/etcd:3.6.8-0</c>.</summary>
    public string Image => $"{Repository}:{Tag}";

    /// <summary>The image name without its tag, such as <c>registry.k8s.io/etcd</c>.</summary>
    public required string Repository { get; init; }

    /// <summary>The image tag, such as <c>3.6.8-0</c>.</summary>
    public required string Tag { get; init; }

    /// <summary>
    /// The etcd version in the image tag, such as <c>3.6.8</c>. Null if the image is not an etcd image, or if its tag contains no version.
    /// </summary>
    public string? EtcdVersion { get; init; }

    /// <summary>The Kubernetes version, <c>vX.Y.Z</c>.</summary>
    public required string KubernetesVersion { get; init; }

    /// <summary>Returns the full image reference.</summary>
    public override string ToString() => Image;
}
