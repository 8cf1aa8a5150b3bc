namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>A member of a running cluster: what etcd's own list says of it, and its host.</summary>
/// <param name="Source">Where the manifest is, for messages.</param>
/// <param name="PeerUrls">By etcd's list.</param>
/// <param name="ClientUrls">By etcd's list: what the member advertises.</param>
/// <param name="Manifest">Its text.</param>
internal sealed record ObservedMember(
    string Source, string Name, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls, string Manifest)
{
    /// <summary>What the etcd of it runs with; null: that the manifest says it all.</summary>
    public EtcdCommandLine? Settings { get; init; }

    /// <summary>The names and addresses in its server certificate.</summary>
    public IReadOnlyList<string> ServerCertSans { get; init; } = [];

    /// <summary>The names and addresses in its peer certificate.</summary>
    public IReadOnlyList<string> PeerCertSans { get; init; } = [];
}

/// <summary>What manifests do not say of a cluster, and what decides between versions that write the same ones.</summary>
internal sealed record ObservedSettings
{
    /// <summary>The version that was asked for; null: it is looked for.</summary>
    public string? KubernetesVersion { get; init; }

    /// <summary>The version that the hosts' kubeadm configuration names; null: none.</summary>
    public string? ConfiguredVersion { get; init; }

    /// <summary>That configuration's API version; null: none.</summary>
    public string? KubeadmApiVersion { get; init; }

    /// <summary>The version of the hosts' kubelets; null: it is not known.</summary>
    public string? KubeletVersion { get; init; }

    public EtcdKeyAlgorithm? KeyAlgorithm { get; init; }
    public TimeSpan? CertificateValidity { get; init; }
    public TimeSpan? CaCertificateValidity { get; init; }
}
