using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>
/// The etcd settings of a member's kubeadm configuration, for every kubeadm API version. A null property is omitted from the file, so
/// kubeadm uses its default. The other types in this folder read and write kubeadm's files, and convert between them and a topology.
/// </summary>
internal sealed record KubeadmEtcdConfig
{
    /// <summary>The kubeadm API version, <c>v1beta1</c> to <c>v1beta4</c>.</summary>
    public required string ApiVersion { get; init; }

    /// <summary>
    /// True for v1beta4, which stores extra arguments as a list, with order and duplicates. It also adds environment variables, the key
    /// algorithm, certificate validity periods and timeouts.
    /// </summary>
    public bool HasLists => ApiVersion == KubeadmApiVersions.WithLists;

    /// <summary>Trimmed and in lower case, as in kubeadm. If null, kubeadm uses the host name of the machine that it runs on.</summary>
    public string? NodeName { get; init; }

    /// <summary>If null, kubeadm uses the address of the default route's interface on the machine that it runs on.</summary>
    public string? AdvertiseAddress { get; init; }

    /// <summary>If null, kubeadm looks up the latest version online.</summary>
    public string? KubernetesVersion { get; init; }

    public string? CertificatesDirectory { get; init; }
    public string? EncryptionAlgorithm { get; init; }
    public TimeSpan? CertificateValidityPeriod { get; init; }
    public TimeSpan? CaCertificateValidityPeriod { get; init; }

    /// <summary>The cluster-wide <c>imageRepository</c>. The value in <c>etcd.local</c> takes precedence.</summary>
    public string? ClusterImageRepository { get; init; }

    /// <c>etcd.local.imageRepository</c>.
    public string? ImageRepository { get; init; }

    public string? ImageTag { get; init; }
    public string? DataDirectory { get; init; }
    public IReadOnlyList<string> ServerCertSans { get; init; } = [];
    public IReadOnlyList<string> PeerCertSans { get; init; } = [];

    /// <summary>
    /// In the order of the file, or of the kubeadm guide if generated from a topology. See <see cref="ConvertedExtraArgs"/> for the order
    /// in which kubeadm applies them.
    /// </summary>
    public IReadOnlyList<EtcdNameValue> ExtraArgs { get; init; } = [];

    public IReadOnlyList<EtcdEnvironmentVariable> ExtraEnvs { get; init; } = [];

    /// <summary>How long etcd's startup probe may keep failing before the kubelet restarts etcd. kubeadm's default is 4 minutes.</summary>
    public TimeSpan? HealthCheckTimeout { get; init; }

    /// <summary>
    /// The extra arguments in the order in which kubeadm applies them: sorted by name before v1beta4 (apis/kubeadm/v1beta3/conversion.go).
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
            CertificatesDirectory = topology.CertificatesDir.Unless(defaults.CertificatesDir),
            EncryptionAlgorithm = topology.EncryptionAlgorithm.KubeadmName().Unless(defaults.EncryptionAlgorithm.KubeadmName()),
            CertificateValidityPeriod = topology.CertificateValidityPeriod.Unless(defaults.CertificateValidityPeriod),
            CaCertificateValidityPeriod = topology.CaCertificateValidityPeriod.Unless(defaults.CaCertificateValidityPeriod),
            ImageRepository = topology.ImageRepository,
            ImageTag = topology.ImageTag,
            DataDirectory = topology.DataDir.Unless(defaults.DataDir),
            ServerCertSans = CertificateSans.Server(topology, member),
            PeerCertSans = CertificateSans.Peer(topology, member),
            ExtraArgs = MemberArguments.Of(topology, member),
            ExtraEnvs = topology.For(member).ExtraEnvs,
            HealthCheckTimeout = topology.HealthCheckTimeout.Unless(defaults.HealthCheckTimeout),
        };
    }
}
