namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// The topology that was saved with a backup. Whoever can write the backup storage, such as one etcd host, has chosen its content. It
/// therefore has only the fields that are listed here, and a restore shows them all. A new field is left out until it is listed.
/// </summary>
internal sealed class BackupTopology
{
    private BackupTopology(EtcdTopology unconfirmed) => Unconfirmed = unconfirmed;

    /// <summary>The allowed fields. No command may connect to these hosts before the operator has confirmed or named them.</summary>
    public EtcdTopology Unconfirmed { get; }

    /// <exception cref="EtcdHaException">The text is no topology, or an allowed field is invalid.</exception>
    public static BackupTopology Read(string yaml, string fileName)
        => new(TopologyRules.Validate(Allowed(TopologyFile.Read(yaml, fileName))).Topology);

    private static EtcdTopology Allowed(EtcdTopology saved) => new()
    {
        Name = saved.Name,
        Members = [.. saved.Members.Select(Allowed)],
        KubernetesVersion = saved.KubernetesVersion,
        KubeadmApiVersion = saved.KubeadmApiVersion,
        ImageRepository = saved.ImageRepository,
        ImageTag = saved.ImageTag,
        ImageName = saved.ImageName,
        ImageDigest = saved.ImageDigest,
        DataDir = saved.DataDir,
        CertificatesDir = saved.CertificatesDir,
        ClientPort = saved.ClientPort,
        PeerPort = saved.PeerPort,
        MetricsPort = saved.MetricsPort,
        EncryptionAlgorithm = saved.EncryptionAlgorithm,
        CertificateValidityPeriod = saved.CertificateValidityPeriod,
        CaCertificateValidityPeriod = saved.CaCertificateValidityPeriod,
        Kubelet = saved.Kubelet,
        ThroughSsh = saved.ThroughSsh,
        HealthCheckTimeout = saved.HealthCheckTimeout,
        ExtraArgs = saved.ExtraArgs,
        ExtraEnvs = saved.ExtraEnvs,
        OmitArgs = saved.OmitArgs,
        Patches = saved.Patches,
        CisHardening = saved.CisHardening,
        KeepBootstrap = saved.KeepBootstrap,
        ManagedBy = saved.ManagedBy,
        Unmanaged = saved.Unmanaged,
        ServerCertSans = saved.ServerCertSans,
        PeerCertSans = saved.PeerCertSans,
        InitialClusterToken = saved.InitialClusterToken,
        InitialClusterTokenGenerated = saved.InitialClusterTokenGenerated,
        ClusterId = saved.ClusterId,
        ClusterUid = saved.ClusterUid,
        MemberListGuessed = saved.MemberListGuessed,
        Ssh = new() { User = saved.Ssh.User, Port = saved.Ssh.Port },
        ControlPlane = saved.ControlPlane?.Select(Allowed).ToArray(),
        ControlPlaneCertificatesDir = saved.ControlPlaneCertificatesDir,
        BackupSchedule = saved.BackupSchedule,

        // By default, the first member would get the CA key.
        CaKeyHost = EtcdTopology.NoCaKeyHost,
    };

    private static EtcdMember Allowed(EtcdMember saved) => new(saved.Name, saved.Address)
    {
        DnsName = saved.DnsName,
        Ssh = saved.Ssh is null ? null : Allowed(saved.Ssh),
        ClientPort = saved.ClientPort,
        PeerPort = saved.PeerPort,
        MetricsPort = saved.MetricsPort,
        ServerCertSans = saved.ServerCertSans,
        PeerCertSans = saved.PeerCertSans,
        ExtraArgs = saved.ExtraArgs,
        ExtraEnvs = saved.ExtraEnvs,
        OmitArgs = saved.OmitArgs,
        Patches = saved.Patches,
        Kubelet = saved.Kubelet,
        UnknownSettings = saved.UnknownSettings,
    };

    private static EtcdSshTarget Allowed(EtcdSshTarget saved) => new(saved.Host, saved.Port, saved.User);
}
