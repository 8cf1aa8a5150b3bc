namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>A member of a running cluster, as reported by etcd's member list and by the member's host.</summary>
/// <param name="Source">The manifest's location, for messages.</param>
/// <param name="PeerUrls">The peer URLs that the host confirms.</param>
/// <param name="ClientUrls">The advertised client URLs in etcd's member list.</param>
/// <param name="Manifest">The text of the member's static pod manifest.</param>
internal sealed record ObservedMember(
    string Source, string Name, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls, string Manifest)
{
    /// <summary>
    /// etcd's effective settings if some come from outside the manifest, such as from a configuration file; otherwise null.
    /// </summary>
    public EtcdCommandLine? Settings { get; init; }

    /// <summary>Whether the manifest was made up, as for a systemd service. It then says nothing about the Kubernetes version.</summary>
    public bool IsEquivalent { get; init; }

    /// <summary>The host's address to which the name in the peer URL resolves; null if there is no such name or address.</summary>
    public string? Address { get; init; }

    public IReadOnlyList<string> ServerCertSans { get; init; } = [];

    public IReadOnlyList<string> PeerCertSans { get; init; } = [];
}

/// <summary>
/// The settings that Import-EtcdCluster cannot read from the manifests. They include hints about the Kubernetes version, because several
/// kubeadm versions generate identical manifests.
/// </summary>
internal sealed record ObservedSettings
{
    /// <summary>The Kubernetes version that the user specified, or null to detect the version.</summary>
    public string? KubernetesVersion { get; init; }

    /// <summary>The Kubernetes version in the hosts' kubeadm configuration, or null if there is none.</summary>
    public string? ConfiguredVersion { get; init; }

    /// <summary>The API version of the hosts' kubeadm configuration, or null if there is none.</summary>
    public string? KubeadmApiVersion { get; init; }

    /// <summary>The version of the hosts' kubelets, or null if it is unknown.</summary>
    public string? KubeletVersion { get; init; }

    /// <summary>The version that etcd reports, or null. It is needed if the image has no tag.</summary>
    public string? EtcdVersion { get; init; }

    public EtcdManager ManagedBy { get; init; }

    /// <summary>The members whose hosts could not be inspected. They are assumed to be configured like the others.</summary>
    public IReadOnlyList<(string Name, string PeerUrl)> AbsentMembers { get; init; } = [];

    public EtcdKeyAlgorithm? KeyAlgorithm { get; init; }
    public TimeSpan? CertificateValidity { get; init; }
    public TimeSpan? CaCertificateValidity { get; init; }
}
