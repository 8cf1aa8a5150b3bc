using System.Collections;
using System.Security.Cryptography;
using EtcdHa.Completion;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Makes a topology, the whole cluster as wanted, of its members.</summary>
/// <remarks>
/// <para>Everything is checked here, before anything is touched: names, addresses, ports, versions, SANs, validity.</para>
/// <para>The initial-cluster-token is unique per build unless one is given: two builds on the same addresses with the same token have the
/// same member and cluster IDs, and a data directory left from the first would join the second. The staging folder keeps the token, so that
/// the same script run again writes the same bytes. -NoInitialClusterToken leaves it out, as kubeadm's page does.</para>
/// </remarks>
/// <example>
/// <summary>Three hosts</summary>
/// <code>$topology = New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 -KubernetesVersion v1.36.3 -SshUser ubuntu</code>
/// <para>The documented page's three hosts.</para>
/// </example>
/// <example>
/// <summary>Members and SSH settings with more to say</summary>
/// <code>Import-Csv ./hosts.csv | New-EtcdTopology -Ssh @{ UserName = 'ubuntu'; IdentityFile = '~/.ssh/etcd'; JumpHost = 'bastion' }</code>
/// <para>Members from a table with the columns Name and Address; all hosts are reached through bastion.</para>
/// </example>
/// <example>
/// <summary>Keep the topology in a file</summary>
/// <code>$members | New-EtcdTopology -KeyAlgorithm ECDSA-P256 | Export-EtcdTopology ./etcd.yaml</code>
/// <para>Keeps the topology in a file that an operator can read, change and keep in git.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdTopology", DefaultParameterSetName = WithToken)]
[OutputType(typeof(EtcdTopology))]
public sealed class NewEtcdTopologyCommand : PSCmdlet
{
    private const string WithToken = "WithToken";
    private const string WithoutToken = "WithoutToken";

    private readonly List<EtcdMember> _members = [];

    /// <summary>The members: name=address, a hashtable or row of New-EtcdMember's parameters, or what it makes, in the order of
    /// initial-cluster. The first member gets the CA key, unless -CaKeyHost or -ExcludeCaKey is given.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true), ValidateNotNull]
    [MemberRows]
    public EtcdMember[] Member { get; set; } = [];

    /// <summary>What people call the cluster, in tables and reports. Default: its members' names.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string? Name { get; set; }

    /// <summary>Kubernetes version, vX.Y.Z: it chooses etcd's image, flags and manifest. Default: the newest that was compared with a real
    /// kubeadm.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    [ValidateNotNullOrEmpty]
    [PSDefaultValue(Help = "the newest compared with kubeadm")]
    public string? KubernetesVersion { get; set; }

    /// <summary>kubeadm API version of the configuration files. Default: the newest that kubeadm of the Kubernetes version reads.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KubeadmApiVersionCompleter))]
    [PSDefaultValue(Help = "the newest that kubeadm of the version reads")]
    public string? KubeadmApiVersion { get; set; }

    /// <summary>Image repository; the image is repository/etcd:tag. Default: kubeadm's, registry.k8s.io.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "registry.k8s.io")]
    public string? ImageRepository { get; set; }

    /// <summary>etcd image tag, taken literally. Default: the tag kubeadm has for the Kubernetes version.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "kubeadm's for the version")]
    [ArgumentCompleter(typeof(ImageTagCompleter))]
    public string? ImageTag { get; set; }

    /// <summary>etcd's data directory on the hosts.</summary>
    [Parameter, Alias("DataDir"), ValidateNotNullOrEmpty]
    public string DataDirectory { get; set; } = EtcdTopology.DefaultDataDirectory;

    /// <summary>Certificates directory on the hosts.</summary>
    [Parameter, Alias("CertificatesDir", "CertDir"), ValidateNotNullOrEmpty]
    public string CertificatesDirectory { get; set; } = EtcdTopology.DefaultCertificatesDirectory;

    /// <summary>Client port of members that name none.</summary>
    [Parameter]
    public int ClientPort { get; set; } = 2379;

    /// <summary>Peer port of members that name none.</summary>
    [Parameter]
    public int PeerPort { get; set; } = 2380;

    /// <summary>Metrics and probe port, on loopback, of members that name none.</summary>
    [Parameter]
    public int MetricsPort { get; set; } = 2381;

    /// <summary>Key algorithm of all certificates: RSA-2048 (kubeadm's default), RSA-3072, RSA-4096, ECDSA-P256, or ECDSA-P384 (kubeadm
    /// 1.34 and newer).</summary>
    [Parameter, Alias("EncryptionAlgorithm"), KeyAlgorithmTransformation]
    public EtcdKeyAlgorithm KeyAlgorithm { get; set; } = EtcdKeyAlgorithm.Rsa2048;

    /// <summary>Validity of the leaf certificates: a TimeSpan or a duration such as 8760h (the default).</summary>
    [Parameter, Alias("CertificateValidityPeriod"), DurationTransformation]
    public TimeSpan CertificateValidity { get; set; } = TimeSpan.FromHours(8760);

    /// <summary>Validity of the certificate authority: a TimeSpan or a duration such as 87600h (the default).</summary>
    [Parameter, Alias("CaCertificateValidityPeriod"), DurationTransformation]
    public TimeSpan CaCertificateValidity { get; set; } = TimeSpan.FromHours(87600);

    /// <summary>The member whose host gets the CA's private key. Default: a first build chooses the first member.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the first member")]
    public string? CaKeyHost { get; set; }

    /// <summary>Keeps the CA's private key off every host. The same as -CaKeyHost none.</summary>
    [Parameter]
    public SwitchParameter ExcludeCaKey { get; set; }

    /// <summary>Makes every command reach etcd's ports through the SSH connection of each host.</summary>
    [Parameter]
    public SwitchParameter ThroughSsh { get; set; }

    /// <summary>The kubelet's systemd drop-in on the hosts. Its name must sort after kubeadm's 10-kubeadm.conf.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = KubeletOptions.DefaultDropInPath)]
    public string? DropInPath { get; set; }

    /// <summary>The KubeletConfiguration file on the hosts. The kubeadm guide uses
    /// /etc/systemd/system/kubelet.service.d/kubelet.conf.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = KubeletOptions.DefaultConfigPath)]
    public string? ConfigPath { get; set; }

    /// <summary>The generation of the kubelet's files: Flags113, Flags115 or Flags123 (flags in the drop-in, as for these Kubernetes
    /// versions), ConfigFile (since 1.27), or Auto (default), which chooses by the kubelet version on the host.</summary>
    [Parameter]
    public EtcdKubeletGeneration Generation { get; set; }

    /// <summary>The kubelet's cgroup driver, systemd or cgroupfs. It must match the container runtime.</summary>
    [Parameter, ValidateSet("systemd", "cgroupfs"), PSDefaultValue(Help = "found on the host")]
    public string? CgroupDriver { get; set; }

    /// <summary>The socket of the container runtime, unix://…. Needed only if a host has several runtimes.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "found on the host")]
    [ArgumentCompleter(typeof(RuntimeEndpointCompleter))]
    public string? ContainerRuntimeEndpoint { get; set; }

    /// <summary>Additional KubeletConfiguration fields, such as @{ failCgroupV1 = $false }. Use a nested hashtable for nested fields. They
    /// need kubelet 1.27 or later. Fields that running etcd depends on are refused.</summary>
    [Parameter, ValidateNotNullOrEmpty, KubeletSetting]
    public IDictionary? KubeletSetting { get; set; }

    /// <summary>Time etcd may take to become healthy after its start before the kubelet starts it anew: a TimeSpan or a duration such as 4m
    /// (the default). kubeadm's timeouts.controlPlaneComponentHealthCheck, before v1beta4 apiServer.timeoutForControlPlane.</summary>
    [Parameter, DurationTransformation]
    public TimeSpan HealthCheckTimeout { get; set; } = TimeSpan.FromMinutes(4);

    /// <summary>Extra etcd arguments: a hashtable such as @{ 'quota-backend-bytes' = 8GB }, or texts name=value.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(EtcdFlagCompleter)), EtcdArgumentTransformation]
    public EtcdNameValue[] ExtraArg { get; set; } = [];

    /// <summary>Extra environment variables of the etcd container: NAME=value, @{ NAME = value }, or for a field of the pod @{ Name =
    /// 'POD_IP'; FieldPath = 'status.podIP' }. They need kubeadm's v1beta4.</summary>
    [Parameter, EtcdVariableTransformation]
    public EtcdEnvironmentVariable[] ExtraEnv { get; set; } = [];

    /// <summary>More subject alternative names of every server certificate.</summary>
    [Parameter]
    public string[] ServerCertSan { get; set; } = [];

    /// <summary>More subject alternative names of every peer certificate.</summary>
    [Parameter]
    public string[] PeerCertSan { get; set; } = [];

    /// <summary>The initial-cluster-token. Default: made up, unique per build.</summary>
    [Parameter(ParameterSetName = WithToken), ValidateNotNullOrEmpty, PSDefaultValue(Help = "made up, unique per build")]
    public string? InitialClusterToken { get; set; }

    /// <summary>Leaves initial-cluster-token out, for the documented page's exact text; etcd then takes the constant
    /// etcd-cluster.</summary>
    [Parameter(Mandatory = true, ParameterSetName = WithoutToken)]
    public SwitchParameter NoInitialClusterToken { get; set; }

    /// <summary>SSH settings of hosts whose target says nothing else: a hashtable of New-EtcdSshTarget's parameters, such as @{ UserName =
    /// 'ubuntu'; JumpHost = 'bastion' }.</summary>
    [Parameter, SshSettings, ValidateNotNull, PSDefaultValue(Help = "what ~/.ssh/config says")]
    public EtcdSshSettings Ssh { get; set; } = new();

    /// <summary>The control plane hosts: [user@]host[:port], or the result of New-EtcdSshTarget. Certificate renewal, CA rotation, status
    /// and reports include them. Copy-EtcdClientFiles also adds the hosts that it copies to.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "none")]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget[]? ControlPlane { get; set; }

    /// <summary>The user to log in as on hosts whose target names none. Default: the current user.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the current user")]
    public string? SshUser { get; set; }

    /// <summary>sshd's port on hosts whose target names none. Default: 22.</summary>
    [Parameter, ValidateRange(1, 65535), PSDefaultValue(Help = "22")]
    public int? SshPort { get; set; }

    /// <summary>Private key files for hosts whose target names none. Default: id_ed25519, id_ecdsa and id_rsa of ~/.ssh.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "~/.ssh/id_ed25519, id_ecdsa, id_rsa")]
    [ArgumentCompleter(typeof(IdentityFileCompleter))]
    public string[]? IdentityFile { get; set; }

    /// <summary>OpenSSH user certificates. One that is named like its key with -cert.pub is tried without being named.</summary>
    [Parameter(DontShow = true), ValidateNotNullOrEmpty]
    public string[]? CertificateFile { get; set; }

    /// <summary>Tries only the keys that identity files and certificates name, not all that an agent holds. For hosts that end the
    /// connection after a few keys.</summary>
    [Parameter(DontShow = true)]
    public SwitchParameter IdentitiesOnly { get; set; }

    /// <summary>The ssh-agent: the path of its socket, none, or SSH_AUTH_SOCK for the one that variable names.</summary>
    [Parameter(DontShow = true), ValidateNotNullOrEmpty, PSDefaultValue(Help = "SSH_AUTH_SOCK; on Windows OpenSSH's agent")]
    public string? IdentityAgent { get; set; }

    /// <summary>known_hosts files for hosts whose target names none. Default: ~/.ssh/known_hosts and /etc/ssh/ssh_known_hosts.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "~/.ssh/known_hosts, /etc/ssh/ssh_known_hosts")]
    public string[]? KnownHostsFile { get; set; }

    /// <summary>What is done with an unknown host key: Strict (default) refuses it, AcceptNew adds it to known_hosts.</summary>
    [Parameter, PSDefaultValue(Help = "Strict")]
    public EtcdHostKeyPolicy? HostKeyPolicy { get; set; }

    /// <summary>Time allowed to connect and log in, such as 10s, on hosts whose target names none. Default: 30 seconds.</summary>
    [Parameter(DontShow = true), Duration, PSDefaultValue(Help = "30s")]
    public TimeSpan? ConnectTimeout { get; set; }

    /// <summary>Time allowed for one command on a host, such as 2m. Default: each step's own limit.</summary>
    [Parameter(DontShow = true), Duration]
    public TimeSpan? CommandTimeout { get; set; }

    /// <summary>How commands become root. Auto: root needs nothing, others use sudo -n, and the sudo password if one is given and sudo asks
    /// for it. NonInteractive: sudo -n only. Password: the password is given to sudo. None: no sudo.</summary>
    [Parameter(DontShow = true), PSDefaultValue(Help = "Auto")]
    public EtcdSudoMode? SudoMode { get; set; }

    /// <summary>Hosts that lead to the members, the first hop first: [user@]host[:port], or objects of New-EtcdSshTarget. Default: the SSH
    /// configuration's ProxyJump.</summary>
    [Parameter, AllowEmptyCollection]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget[]? JumpHost { get; set; }

    /// <summary>Offers SHA-1, CBC and 3DES too, last, for a host that knows nothing better. What is agreed on is warned of.</summary>
    [Parameter(DontShow = true)]
    public SwitchParameter AllowWeakAlgorithms { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord() => this.Require(Member, () =>
    {
        foreach (EtcdMember member in Member)
        {
            _members.Add(MemberRowsAttribute.RefusalOf(member) is not { } refusal ? member
                : throw (refusal as EtcdHaException ?? new EtcdTopologyException(EtcdError.MemberRowInvalid, refusal.Message)));
        }
    });

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        this.Require(_members, () =>
        {
            ValidatedTopology validated = TopologyRules.Validate(Topology());
            foreach (string warning in validated.Warnings)
            {
                WriteWarning(warning);
            }

            if (ExternalEtcdMinimum.Warning(validated.Topology, validated.Topology.KubernetesVersion) is { } tooOld)
            {
                WriteWarning(tooOld);
            }

            WriteObject(validated.Topology);
        });
    }

    private EtcdTopology Topology()
    {
        if (ExcludeCaKey && CaKeyHost is not (null or EtcdTopology.NoCaKeyHost))
        {
            throw new EtcdTopologyException(EtcdError.CaKeyHostExcluded, CaKeyHost) { Subject = CaKeyHost };
        }

        bool isGenerated = ParameterSetName == WithToken && InitialClusterToken is null;
        return new EtcdTopology
        {
            Name = Name,
            Members = _members.ToArray(),
            KubernetesVersion = KubernetesVersion ?? KubernetesReleases.NewestVersion,
            KubeadmApiVersion = KubeadmApiVersion,
            ImageRepository = ImageRepository,
            ImageTag = ImageTag,
            DataDirectory = DataDirectory,
            CertificatesDirectory = CertificatesDirectory,
            ClientPort = ClientPort,
            PeerPort = PeerPort,
            MetricsPort = MetricsPort,
            KeyAlgorithm = KeyAlgorithm,
            CertificateValidity = CertificateValidity,
            CaCertificateValidity = CaCertificateValidity,
            CaKeyHost = ExcludeCaKey ? EtcdTopology.NoCaKeyHost : CaKeyHost,
            ThroughSsh = ThroughSsh,
            Kubelet = new EtcdKubeletOptions
            {
                DropInPath = DropInPath,
                ConfigPath = ConfigPath,
                Generation = Generation == EtcdKubeletGeneration.Auto ? null : Generation,
                CgroupDriver = CgroupDriver?.ToLowerInvariant(),
                ContainerRuntimeEndpoint = ContainerRuntimeEndpoint,
                Settings = KubeletSettingAttribute.Text(KubeletSetting),
            },
            HealthCheckTimeout = HealthCheckTimeout,
            ExtraArgs = ExtraArg,
            ExtraEnvs = ExtraEnv,
            ServerCertSans = ServerCertSan,
            PeerCertSans = PeerCertSan,
            InitialClusterToken = isGenerated ? Core.Spec.Topology.InitialClusterToken.New(RandomNumberGenerator.GetBytes)
                : InitialClusterToken,
            IsTokenGenerated = isGenerated,
            ControlPlane = ControlPlane,
            Ssh = Ssh with
            {
                UserName = SshUser ?? Ssh.UserName,
                Port = SshPort ?? Ssh.Port,
                IdentityFile = SshParameters.Files(this, IdentityFile) ?? Ssh.IdentityFile,
                CertificateFile = SshParameters.Files(this, CertificateFile) ?? Ssh.CertificateFile,
                IdentitiesOnly = SshParameters.Given(this, IdentitiesOnly, nameof(IdentitiesOnly)) ?? Ssh.IdentitiesOnly,
                IdentityAgent = SshParameters.Agent(this, IdentityAgent) ?? Ssh.IdentityAgent,
                KnownHostsFile = SshParameters.Files(this, KnownHostsFile) ?? Ssh.KnownHostsFile,
                HostKeyPolicy = HostKeyPolicy ?? Ssh.HostKeyPolicy,
                ConnectTimeout = ConnectTimeout ?? Ssh.ConnectTimeout,
                CommandTimeout = CommandTimeout ?? Ssh.CommandTimeout,
                SudoMode = SudoMode ?? Ssh.SudoMode,
                JumpHost = SshParameters.JumpHosts(JumpHost) ?? Ssh.JumpHost,
                AllowWeakAlgorithms =
                    SshParameters.Given(this, AllowWeakAlgorithms, nameof(AllowWeakAlgorithms)) ?? Ssh.AllowWeakAlgorithms,
            },
        };
    }
}
