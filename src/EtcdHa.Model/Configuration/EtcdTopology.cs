namespace EtcdHa;

/// <summary>
/// The desired state of an etcd cluster: its members and their shared settings. <c>New-EtcdTopology</c> and <c>Import-EtcdTopology</c>
/// create and validate a topology. The cmdlets that install or operate the cluster take the topology as input.
/// </summary>
public sealed record EtcdTopology : ICompactJson
{
    /// <summary>kubeadm's default certificates directory.</summary>
    public const string DefaultCertificatesDirectory = "/etc/kubernetes/pki";

    /// <summary>kubeadm's default data directory.</summary>
    public const string DefaultDataDirectory = "/var/lib/etcd";

    /// <summary>The static pod manifest folder that the kubeadm HA etcd guide configures for the kubelet.</summary>
    public const string DefaultManifestDirectory = "/etc/kubernetes/manifests";

    /// <summary>kubeadm's default image repository since 1.25.</summary>
    public const string DefaultImageRepository = "registry.k8s.io";

    /// <summary>The value of <see cref="CaKeyHost"/> that keeps the CA key off every host.</summary>
    public const string NoCaKeyHost = "none";

    private string? _path;
    private Uncompared _fileText;

    /// <summary>The display name of the cluster; if null, the member names are shown. Nothing on the hosts depends on this name.</summary>
    public string? Name { get; init; }

    /// <summary>
    /// The absolute path of the file that the topology was read from or first exported to, or null. Commands save their changes in it.
    /// </summary>
    public string? Path { get => _path; init => _path = string.IsNullOrEmpty(value) ? null : value; }

    /// <summary>
    /// The cluster's members, in the order in which etcd's <c>initial-cluster</c> flag lists them. The kubeadm HA etcd guide calls the
    /// first member's host HOST0.
    /// </summary>
    public required IReadOnlyList<EtcdMember> Members { get; init => field = IndexedList.Of(value); }

    /// <summary>
    /// The Kubernetes version, <c>vX.Y.Z</c>. It determines the etcd image, the etcd flags and the structure of the manifest.
    /// </summary>
    public required string KubernetesVersion { get; init; }

    /// <summary>
    /// The kubeadm API version, such as <c>v1beta4</c>. Null selects the latest API version that kubeadm supports for
    /// <see cref="KubernetesVersion"/>. Never null in a validated topology.
    /// </summary>
    public string? KubeadmApiVersion { get; init; }

    /// <summary>
    /// The repository of the etcd image, as in <c>&lt;repository&gt;/etcd:&lt;tag&gt;</c>. If null, kubeadm's default repository is used.
    /// </summary>
    public string? ImageRepository { get; init; }

    /// <summary>The etcd image tag, used exactly as given. Null selects kubeadm's default tag for the Kubernetes version.</summary>
    public string? ImageTag { get; init; }

    /// <summary>
    /// The last part of the image's repository, as in <c>&lt;repository&gt;/&lt;name&gt;:&lt;tag&gt;</c>. Null means etcd.
    /// </summary>
    public string? ImageName { get; init; }

    /// <summary>The digest that pins the image, such as <c>sha256:…</c>, or null. An upgrade to another tag removes the digest.</summary>
    public string? ImageDigest { get; init; }

    /// <summary>The whole image reference; null if the repository or the tag is kubeadm's default. Get-EtcdImage resolves those.</summary>
    public string? Image
    {
        get
        {
            string digest = ImageDigest is null ? "" : "@" + ImageDigest;
            return ImageRepository is null || ImageTag is null ? null : $"{ImageRepository}/{ImageName ?? "etcd"}:{ImageTag}{digest}";
        }
    }

    /// <summary>The absolute path of etcd's data directory on the hosts.</summary>
    public string DataDir { get; init; } = DefaultDataDirectory;

    /// <summary>The absolute path of the certificates directory on the hosts.</summary>
    public string CertificatesDir { get; init; } = DefaultCertificatesDirectory;

    /// <summary>The default client port of the members.</summary>
    public int ClientPort { get; init; } = 2379;

    /// <summary>The default peer port of the members.</summary>
    public int PeerPort { get; init; } = 2380;

    /// <summary>The default loopback port of the members for metrics and probes.</summary>
    public int MetricsPort { get; init; } = 2381;

    /// <summary>The key algorithm of the CA and of every leaf certificate.</summary>
    public EtcdKeyAlgorithm EncryptionAlgorithm { get; init; } = EtcdKeyAlgorithm.Rsa2048;

    /// <summary>Validity of leaf certificates; kubeadm's default is 8760 h.</summary>
    public TimeSpan CertificateValidityPeriod { get; init; } = TimeSpan.FromHours(8760);

    /// <summary>How long the CA certificate is valid. kubeadm's default is 87600 hours (10 years).</summary>
    public TimeSpan CaCertificateValidityPeriod { get; init; } = TimeSpan.FromHours(87600);

    /// <summary>
    /// The name of the member whose host stores the CA's private key, or <c>none</c> if no host stores the key. If the value is null when a
    /// new cluster is installed, EtcdHa chooses the first member and records its name. If the value is null for an existing cluster, EtcdHa
    /// does not copy or move the key.
    /// </summary>
    public string? CaKeyHost { get; init; }

    /// <summary>How the kubelet of every host is configured.</summary>
    public EtcdKubeletOptions Kubelet { get; init; } = new();

    /// <summary>Whether the workstation reaches etcd's ports only through the SSH connection to each host.</summary>
    public bool ThroughSsh { get; init; }

    /// <summary>
    /// How long etcd may take to become healthy before the kubelet's startup probe restarts it. This is kubeadm's
    /// <c>controlPlaneComponentHealthCheck</c>; the default is 4 minutes.
    /// </summary>
    public TimeSpan HealthCheckTimeout { get; init; } = TimeSpan.FromMinutes(4);

    /// <summary>
    /// Extra etcd arguments for all members. They follow the etcd arguments that the kubeadm HA etcd guide specifies. An argument that is
    /// listed more than once is not deduplicated.
    /// </summary>
    public IReadOnlyList<EtcdNameValue> ExtraArgs { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdNameValue>();

    /// <summary>Extra environment variables of the etcd container.</summary>
    public IReadOnlyList<EtcdEnvironmentVariable> ExtraEnvs { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdEnvironmentVariable>();

    /// <summary>The names of flags that kubeadm sets by default, and that the manifests must not have, such as snapshot-count.</summary>
    public IReadOnlyList<string> OmitArgs { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The patches that are applied, in this order, to every member's manifest.</summary>
    public IReadOnlyList<EtcdPatch> Patches { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdPatch>();

    /// <summary>
    /// Whether the files meet the etcd checks of the CIS Kubernetes Benchmark. The certificates then have the mode 0600 (check 1.1.20), and
    /// the data directory belongs to the system user etcd (check 1.1.12). The defaults meet the other checks.
    /// </summary>
    public bool CisHardening { get; init; }

    /// <summary>
    /// Whether the manifests keep the kubeadm guide's <c>initial-cluster-state=new</c> after the installation. Members that lose their data
    /// can then start an empty cluster by themselves.
    /// </summary>
    public bool KeepBootstrap { get; init; }

    /// <summary>The tool that manages the members. Another tool than EtcdHa keeps the flags, the certificates and the version.</summary>
    public EtcdManager ManagedBy { get; init; }

    /// <summary>The files that EtcdHa neither compares nor replaces. <c>Import-EtcdCluster</c> lists the files that differ.</summary>
    public EtcdUnmanagedFiles Unmanaged { get; init; }

    /// <summary>Additional SANs for every member's server certificate.</summary>
    public IReadOnlyList<string> ServerCertSans { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Additional SANs for every member's peer certificate.</summary>
    public IReadOnlyList<string> PeerCertSans { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>
    /// The value of etcd's <c>initial-cluster-token</c> flag. Null omits the flag, as the kubeadm HA etcd guide does. By default, EtcdHa
    /// generates a unique token for each installation. Without a unique token, a cluster that is reinstalled on the same addresses gets the
    /// same member and cluster IDs. A member with data from the old cluster could then join the new cluster.
    /// </summary>
    public string? InitialClusterToken { get; init; }

    /// <summary>
    /// Whether the initial-cluster-token was generated by <c>New-EtcdTopology</c> instead of specified by the user. Cmdlets ignore a
    /// generated token if the staging folder already has a token for the same members, and use the stored token instead. Repeating an
    /// installation therefore produces the same files.
    /// </summary>
    public bool InitialClusterTokenGenerated { get; init; }

    /// <summary>
    /// The cluster's ID, in lower-case hex as etcdctl prints it; null if the cluster has not been installed yet. EtcdHa records the ID when
    /// a newly installed cluster first becomes healthy. Restoring the cluster from a snapshot changes the ID. Once the ID is set, EtcdHa
    /// generates manifests with <c>initial-cluster-state=existing</c>, and bootstraps the cluster again only during a restore.
    /// </summary>
    public string? ClusterId { get; init; }

    /// <summary>
    /// The cluster's UID, a lower-case UUID; null while <see cref="ClusterId"/> is null. Unlike the ID, the UID survives a restore. EtcdHa
    /// uses it to recognize the cluster's hosts, backups and snapshots.
    /// </summary>
    public string? ClusterUid { get => ClusterId is null ? null : field; init; }

    /// <summary>
    /// Whether an import found no proof of the member list, so the cluster may have other members. A restore then needs -ConfirmMemberList.
    /// </summary>
    public bool MemberListGuessed { get; init; }

    /// <summary>The default SSH settings for members whose SSH target does not override them.</summary>
    public EtcdSshSettings Ssh { get; init; } = new();

    /// <summary>
    /// The control plane hosts whose API servers use this etcd cluster. When <c>Copy-EtcdClientFiles</c> copies files to a host, it adds
    /// that host to this list. If the list is null, EtcdHa uses any control plane hosts that are recorded in the staging folder.
    /// </summary>
    public IReadOnlyList<EtcdSshTarget>? ControlPlane { get; init => field = IndexedList.Of(value); }

    /// <summary>The absolute path of the certificates directory on the control plane hosts.</summary>
    public string ControlPlaneCertificatesDir { get; init; } = DefaultCertificatesDirectory;

    /// <summary>
    /// The schedule on which the hosts take backups. Commands use the schedule in the topology file, or else that in the staging folder.
    /// They use this value only if neither the file nor the folder exists. To change the schedule, run Register-EtcdBackupSchedule.
    /// </summary>
    public EtcdBackupScheduleSettings? BackupSchedule { get; init; }

    /// <summary>Returns whether <see cref="CaKeyHost"/> names the member.</summary>
    /// <param name="member">A member of this topology.</param>
    public bool HasCaKey(EtcdMember member) => CaKeyHost is not (null or NoCaKeyHost) && CaKeyHost == member?.Name;

    /// <summary>Returns the topology's name, or the comma-separated member names if it has no name.</summary>
    public override string ToString() => Name ?? string.Join(',', Members.Select(m => m.Name));

    /// <summary>
    /// The staging folder that the variable used before its export, if that is not next to <see cref="Path"/>. No file records it,
    /// because a file from elsewhere must not choose where keys are written, or which CA is trusted.
    /// </summary>
    internal string? KeptStagingPath { get; set; }

    /// <summary>The text of <see cref="Path"/> when the topology was read or last exported; null if it has no file.</summary>
    internal string? FileText { get => _fileText.Value; set => _fileText = new(value); }

    // The only change in place: the operator's variable holds this object, and a cmdlet cannot replace it.
    internal void Bind(string path, string? stagingPath)
    {
        _path = path;
        KeptStagingPath = stagingPath;
    }

    // A comment in the file must not make two topologies unequal.
    private readonly record struct Uncompared(string? Value)
    {
        public bool Equals(Uncompared other) => true;

        public override int GetHashCode() => 0;
    }
}
