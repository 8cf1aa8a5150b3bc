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
        DataDirectory = saved.DataDirectory,
        CertificatesDirectory = saved.CertificatesDirectory,
        ClientPort = saved.ClientPort,
        PeerPort = saved.PeerPort,
        MetricsPort = saved.MetricsPort,
        KeyAlgorithm = saved.KeyAlgorithm,
        CertificateValidity = saved.CertificateValidity,
        CaCertificateValidity = saved.CaCertificateValidity,
        Kubelet = saved.Kubelet,
        ThroughSsh = saved.ThroughSsh,
        HealthCheckTimeout = saved.HealthCheckTimeout,
        ExtraArgs = saved.ExtraArgs,
        ExtraEnvs = saved.ExtraEnvs,
        OmittedArgs = saved.OmittedArgs,
        Patches = saved.Patches,
        CisHardening = saved.CisHardening,
        ManagedBy = saved.ManagedBy,
        Unmanaged = saved.Unmanaged,
        ServerCertSans = saved.ServerCertSans,
        PeerCertSans = saved.PeerCertSans,
        InitialClusterToken = saved.InitialClusterToken,
        IsTokenGenerated = saved.IsTokenGenerated,
        ClusterId = saved.ClusterId,
        ClusterUid = saved.ClusterUid,
        IsMemberListGuessed = saved.IsMemberListGuessed,
        Ssh = new() { UserName = saved.Ssh.UserName, Port = saved.Ssh.Port },
        ControlPlane = saved.ControlPlane?.Select(Allowed).ToArray(),
        ControlPlaneCertificatesDirectory = saved.ControlPlaneCertificatesDirectory,
        BackupSchedule = saved.BackupSchedule,

        // By default, the first member would get the CA key.
        CaKeyHost = EtcdTopology.NoCaKeyHost,
    };

    private static EtcdMember Allowed(EtcdMember saved) => new(saved.Name, saved.Address)
    {
        DnsName = saved.DnsName,
        SshTarget = saved.SshTarget is null ? null : Allowed(saved.SshTarget),
        ClientPort = saved.ClientPort,
        PeerPort = saved.PeerPort,
        MetricsPort = saved.MetricsPort,
        ServerCertSans = saved.ServerCertSans,
        PeerCertSans = saved.PeerCertSans,
        ExtraArgs = saved.ExtraArgs,
        ExtraEnvs = saved.ExtraEnvs,
        OmittedArgs = saved.OmittedArgs,
        Patches = saved.Patches,
        Kubelet = saved.Kubelet,
        UnknownSettings = saved.UnknownSettings,
    };

    private static EtcdSshTarget Allowed(EtcdSshTarget saved) => new(saved.HostName, saved.Port, saved.UserName);
}
