namespace EtcdHa;

/// <summary>A whole etcd cluster as wanted: its members and everything they have in common. Made by <c>New-EtcdTopology</c> or
/// <c>Import-EtcdTopology</c>, which validate it; every later step takes it.</summary>
public sealed record EtcdTopology
{
    /// <summary>kubeadm's default certificates directory.</summary>
    public const string DefaultCertificatesDirectory = "/etc/kubernetes/pki";

    /// <summary>kubeadm's default data directory.</summary>
    public const string DefaultDataDirectory = "/var/lib/etcd";

    /// <summary>The folder of static pod manifests the page's kubelet reads.</summary>
    public const string DefaultManifestDirectory = "/etc/kubernetes/manifests";

    /// <summary>kubeadm's default image repository since 1.25.</summary>
    public const string DefaultImageRepository = "registry.k8s.io";

    /// <summary>The value of <see cref="CaKeyHost"/> that keeps the CA key off every host.</summary>
    public const string NoCaKeyHost = "none";

    /// <summary>What people call the cluster; null: its members' names. Nothing on the hosts depends on it.</summary>
    public string? Name { get; init; }

    /// <summary>The file it was read from, absolute; null: none. The staging folder lies beside it unless another one is named.</summary>
    public string? Path { get; init; }

    /// <summary>The members, in the order of <c>initial-cluster</c>. The first one is the page's HOST0.</summary>
    public required IReadOnlyList<EtcdMember> Members { get; init => field = IndexedList.Of(value); }

    /// <summary>Kubernetes version <c>vX.Y.Z</c>: it chooses the etcd image, its flags and the manifest's shape.</summary>
    public required string KubernetesVersion { get; init; }

    /// <summary>kubeadm API version, such as <c>v1beta4</c>. Null: the newest that kubeadm of <see cref="KubernetesVersion"/> reads; a
    /// validated topology names it.</summary>
    public string? KubeadmApiVersion { get; init; }

    /// <summary>Image repository; the image is <c>&lt;repository&gt;/etcd:&lt;tag&gt;</c>. Null: kubeadm's default.</summary>
    public string? ImageRepository { get; init; }

    /// <summary>etcd image tag, taken literally. Null: the tag kubeadm has for the Kubernetes version.</summary>
    public string? ImageTag { get; init; }

    /// <summary>etcd's data directory on the hosts, absolute.</summary>
    public string DataDirectory { get; init; } = DefaultDataDirectory;

    /// <summary>Certificates directory on the hosts, absolute.</summary>
    public string CertificatesDirectory { get; init; } = DefaultCertificatesDirectory;

    /// <summary>Client port of members that name none.</summary>
    public int ClientPort { get; init; } = 2379;

    /// <summary>Peer port of members that name none.</summary>
    public int PeerPort { get; init; } = 2380;

    /// <summary>Metrics and probe port, on loopback, of members that name none.</summary>
    public int MetricsPort { get; init; } = 2381;

    /// <summary>Key algorithm of the CA and of every leaf.</summary>
    public EtcdKeyAlgorithm KeyAlgorithm { get; init; } = EtcdKeyAlgorithm.Rsa2048;

    /// <summary>Validity of leaf certificates; kubeadm's default is 8760 h.</summary>
    public TimeSpan CertificateValidity { get; init; } = TimeSpan.FromHours(8760);

    /// <summary>Validity of the CA; kubeadm's default is 87600 h.</summary>
    public TimeSpan CaCertificateValidity { get; init; } = TimeSpan.FromHours(87600);

    /// <summary>The member whose host has the CA's private key, or <c>none</c>. Null: not decided. A first build then chooses the first
    /// member and records it; an existing cluster keeps the key where it is, and no host gets a copy.</summary>
    public string? CaKeyHost { get; init; }

    /// <summary>How the kubelet of every host is configured.</summary>
    public EtcdKubeletOptions Kubelet { get; init; } = new();

    /// <summary>True if the workstation reaches etcd's ports only through the SSH connection of each host.</summary>
    public bool ThroughSsh { get; init; }

    /// <summary>How long etcd may take to become healthy after its start before the kubelet starts it anew (the startup probe); kubeadm's
    /// <c>controlPlaneComponentHealthCheck</c>, 4 min by default.</summary>
    public TimeSpan HealthCheckTimeout { get; init; } = TimeSpan.FromMinutes(4);

    /// <summary>Extra etcd arguments, after the page's own, duplicates kept.</summary>
    public IReadOnlyList<EtcdNameValue> ExtraArgs { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdNameValue>();

    /// <summary>Extra environment variables of the etcd container.</summary>
    public IReadOnlyList<EtcdEnvironmentVariable> ExtraEnvs { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdEnvironmentVariable>();

    /// <summary>More SANs of every member's server certificate.</summary>
    public IReadOnlyList<string> ServerCertSans { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>More SANs of every member's peer certificate.</summary>
    public IReadOnlyList<string> PeerCertSans { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary><c>initial-cluster-token</c>, or null to leave it out as the documented page does. Unique per build by default: two builds
    /// on the same addresses with the same token share member and cluster IDs, and a stale data directory then joins the new
    /// cluster.</summary>
    public string? InitialClusterToken { get; init; }

    /// <summary>True when the token was made up by <c>New-EtcdTopology</c> and not given; a staging folder that already belongs to the same
    /// members then keeps its own token, so that a second run writes the same bytes.</summary>
    public bool IsTokenGenerated { get; init; }

    /// <summary>The cluster's ID, in lower-case hex as etcdctl prints it. It is recorded when the first build becomes healthy, and a restore
    /// changes it. With an ID, manifests say <c>initial-cluster-state=existing</c> and only a restore may bootstrap the cluster. Null: the
    /// cluster has not been built yet.</summary>
    public string? ClusterId { get; init; }

    /// <summary>SSH settings of members whose target names none; its host name is not used.</summary>
    public EtcdSshSettings Ssh { get; init; } = new();

    /// <summary>The control plane hosts, whose API servers use this cluster. <c>Copy-EtcdClientFiles</c> adds the hosts that it copies to.
    /// Null: the hosts that the staging folder has recorded, if any.</summary>
    public IReadOnlyList<EtcdSshTarget>? ControlPlane { get; init => field = IndexedList.Of(value); }

    /// <summary>Certificates directory on the control plane hosts, absolute.</summary>
    public string ControlPlaneCertificatesDirectory { get; init; } = DefaultCertificatesDirectory;

    /// <summary>The schedule of the backups that the hosts take. Null: the schedule that the staging folder has recorded, if any.</summary>
    public EtcdBackupScheduleSettings? BackupSchedule { get; init; }

    /// <summary>True if <see cref="CaKeyHost"/> names the member.</summary>
    /// <param name="member">A member of this topology.</param>
    public bool HoldsCaKey(EtcdMember member) => CaKeyHost is not (null or NoCaKeyHost) && CaKeyHost == member?.Name;

    /// <summary>Its name, or the members' names, joined by commas.</summary>
    public override string ToString() => Name ?? string.Join(',', Members.Select(m => m.Name));
}
