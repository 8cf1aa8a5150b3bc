namespace EtcdHa;

/// <summary>The etcd static pod manifest of one member on its host.</summary>
public sealed record EtcdStaticPod : EtcdHostResult
{
    /// <summary>The path of the etcd static pod manifest on the host.</summary>
    public required string Path { get; init; }

    /// <summary>The etcd container image that the static pod manifest specifies.</summary>
    public required string Image { get; init; }

    /// <summary>The tool that generated the manifest.</summary>
    public required EtcdManifestGenerator Generator { get; init; }
}
