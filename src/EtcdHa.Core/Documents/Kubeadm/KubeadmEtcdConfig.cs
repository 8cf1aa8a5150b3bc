using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>
/// The etcd settings in a member's kubeadm configuration, in a form that works for every kubeadm API version. The settings are built from a
/// topology, or read from a kubeadm configuration file without applying defaults. When the settings are written to a file, null properties
/// are omitted, so that kubeadm uses its defaults for them.
/// </summary>
internal sealed record KubeadmEtcdConfig
{
    /// <summary>The kubeadm API version, <c>v1beta1</c> to <c>v1beta4</c>.</summary>
    public required string ApiVersion { get; init; }

    /// <summary>
    /// Whether the kubeadm API version is v1beta4. That version stores extra arguments as a list, so their order and any duplicates are
    /// preserved. v1beta4 also adds fields for extra environment variables, the key algorithm, certificate validity periods and timeouts.
    /// </summary>
    public bool HasLists => ApiVersion == KubeadmApiVersions.WithLists;

    /// <summary>
    /// The node name, trimmed and converted to lower case as kubeadm does. If the value is null, kubeadm uses the host name of the machine
    /// on which kubeadm runs.
    /// </summary>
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
    /// The extra etcd arguments, unsorted. If they were read from a kubeadm configuration file, they are in the same order as in that file.
    /// If they were generated from a topology, they are in the same order as in the kubeadm HA etcd guide. For the order in which kubeadm
    /// applies the arguments, see <see cref="ConvertedExtraArgs"/>.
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
