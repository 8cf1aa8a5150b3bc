using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>
/// The etcd settings in a member's kubeadm configuration, independent of the API version. They are built from a topology, or read from a
/// file without applying defaults. A null property is omitted from the file, so kubeadm's default applies.
/// </summary>
internal sealed record KubeadmEtcdConfig
{
    /// <summary>The kubeadm API version, <c>v1beta1</c> to <c>v1beta4</c>.</summary>
    public required string ApiVersion { get; init; }

    /// <summary>
    /// Whether the API version is v1beta4. In v1beta4, extra arguments are a list that keeps order and duplicates. It also adds extraEnvs,
    /// encryptionAlgorithm, validity periods and timeouts.
    /// </summary>
    public bool HasLists => ApiVersion == KubeadmApiVersions.WithLists;

    /// <summary>The node name, trimmed and in lower case as in kubeadm. If null, kubeadm uses the name of the machine it runs on.</summary>
    public string? NodeName { get; init; }

    /// <summary>
    /// The advertise address. If null, kubeadm uses the address of the default route's interface on the machine it runs on.
    /// </summary>
    public string? AdvertiseAddress { get; init; }

    /// <summary>The Kubernetes version. If null, kubeadm looks up the latest version online.</summary>
    public string? KubernetesVersion { get; init; }

    public string? CertificatesDirectory { get; init; }
    public string? EncryptionAlgorithm { get; init; }
    public TimeSpan? CertificateValidityPeriod { get; init; }
    public TimeSpan? CaCertificateValidityPeriod { get; init; }

    /// <summary>The cluster-wide <c>imageRepository</c>. The value in <c>etcd.local</c> takes precedence.</summary>
    public string? ClusterImageRepository { get; init; }

    /// <summary>The value of <c>etcd.local.imageRepository</c> in the kubeadm configuration: the repository of the etcd image.</summary>
    public string? ImageRepository { get; init; }

    public string? ImageTag { get; init; }
    public string? DataDirectory { get; init; }
    public IReadOnlyList<string> ServerCertSans { get; init; } = [];
    public IReadOnlyList<string> PeerCertSans { get; init; } = [];

    /// <summary>
    /// The extra etcd arguments in their original order. Arguments read from a kubeadm configuration file have the order of that file.
    /// Arguments generated from a topology have the order of the kubeadm HA etcd guide. <see cref="ConvertedExtraArgs"/> has the order in
    /// which kubeadm applies the arguments.
    /// </summary>
    public IReadOnlyList<EtcdNameValue> ExtraArgs { get; init; } = [];

    public IReadOnlyList<EtcdEnvironmentVariable> ExtraEnvs { get; init; } = [];

    /// <summary>How long etcd's startup probe may keep failing before the kubelet restarts etcd. kubeadm's default is 4 minutes.</summary>
    public TimeSpan? HealthCheckTimeout { get; init; }

    /// <summary>
    /// The extra etcd arguments in the order in which kubeadm applies them. In the API versions v1beta1 to v1beta3, kubeadm sorts the
    /// arguments by name (kubeadm apis/kubeadm/v1beta3/conversion.go). In v1beta4, kubeadm keeps their order and keeps duplicates.
    /// </summary>
    public IReadOnlyList<EtcdNameValue> ConvertedExtraArgs =>
        HasLists ? ExtraArgs : [.. ExtraArgs.OrderBy(a => a.Name, StringComparer.Ordinal)];

    public static KubeadmEtcdConfig Of(EtcdTopology topology, EtcdMember member)
    {
        var defaults = new EtcdTopology { Members = [], KubernetesVersion = topology.KubernetesVersion };
        return new()
        {
            ApiVersion = KubeadmApiVersions.Of(topology),
            NodeName = member.Name,
            AdvertiseAddress = member.Address,
            KubernetesVersion = topology.KubernetesVersion,
            CertificatesDirectory = topology.CertificatesDirectory.Unless(defaults.CertificatesDirectory),
            EncryptionAlgorithm = topology.KeyAlgorithm.KubeadmName().Unless(defaults.KeyAlgorithm.KubeadmName()),
            CertificateValidityPeriod = topology.CertificateValidity.Unless(defaults.CertificateValidity),
            CaCertificateValidityPeriod = topology.CaCertificateValidity.Unless(defaults.CaCertificateValidity),
            ImageRepository = topology.ImageRepository,
            ImageTag = topology.ImageTag,
            DataDirectory = topology.DataDirectory.Unless(defaults.DataDirectory),
            ServerCertSans = CertificateSans.Server(topology, member),
            PeerCertSans = CertificateSans.Peer(topology, member),
            ExtraArgs = MemberArguments.Of(topology, member),
            ExtraEnvs = topology.For(member).ExtraEnvs,
            HealthCheckTimeout = topology.HealthCheckTimeout.Unless(defaults.HealthCheckTimeout),
        };
    }
}
