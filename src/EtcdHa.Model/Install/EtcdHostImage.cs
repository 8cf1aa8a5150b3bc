namespace EtcdHa;

/// <summary>The result of pulling the etcd image on one host.</summary>
public sealed record EtcdHostImage : EtcdHostResult
{
    /// <summary>The name and tag of the etcd container image, such as <c>registry.k8s.io/etcd:3.6.8-0</c>.</summary>
    public required string Image { get; init; }

    /// <summary>The container tool that was used on the host: <c>crictl</c>, <c>ctr</c>, <c>podman</c> or <c>docker</c>.</summary>
    public required string Tool { get; init; }

    /// <summary>The ID or digest of the etcd image, as <c>sha256:…</c>; null if the host's container tool did not report it.</summary>
    public string? Digest { get; init; }
}
