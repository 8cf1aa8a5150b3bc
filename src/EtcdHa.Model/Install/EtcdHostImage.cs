namespace EtcdHa;

/// <summary>The etcd image on one host.</summary>
public sealed record EtcdHostImage : EtcdHostResult
{
    /// <summary>The image: <c>registry.k8s.io/etcd:3.6.8-0</c>.</summary>
    public required string Image { get; init; }

    /// <summary>The container tool that was used on the host: <c>crictl</c>, <c>ctr</c>, <c>podman</c> or <c>docker</c>.</summary>
    public required string Tool { get; init; }

    /// <summary>The image ID or digest, <c>sha256:…</c>; null if the tool did not report it.</summary>
    public string? Digest { get; init; }
}
