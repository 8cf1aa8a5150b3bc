using System.Collections;
using System.Security.Cryptography;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Creates a topology, which describes the members and settings of a cluster.</summary>
/// <remarks>
/// <para>The cmdlet validates names, addresses, ports, versions, SANs and validity periods. It does not connect to any host.</para>
/// <para>By default, each new cluster gets a unique initial-cluster-token. Without a unique token, two clusters with the same addresses
/// would have the same cluster ID and member IDs. A member with leftover data from the first cluster could then join the second
/// cluster.</para>
/// <para>The token is saved in the staging folder and reused, so your script produces the same files each time you run it. To create a
/// cluster without a token, as the kubeadm HA etcd guide does, use -NoInitialClusterToken.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Define a cluster of three hosts</summary>
/// <code>$topology = New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 -KubernetesVersion v1.36.3 -SshUser ubuntu</code>
/// <para>Uses the three hosts from the kubeadm HA etcd guide.</para>
/// </example>
/// <example>
/// <summary>Read the members from a CSV file and use a jump host</summary>
/// <code>Import-Csv ./hosts.csv | New-EtcdTopology -Ssh @{ UserName = 'ubuntu'; IdentityFile = '~/.ssh/etcd'; JumpHost = 'bastion' }</code>
/// <para>The CSV file has the columns Name and Address. All hosts are reached through the jump host named bastion.</para>
/// </example>
/// <example>
/// <summary>Keep the topology in a file</summary>
/// <code>New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 -EncryptionAlgorithm ECDSA-P256 | Export-EtcdTopology
/// ./etcd.yaml</code>
/// <para>Saves the topology to a file that you can edit and store in git.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdTopology", DefaultParameterSetName = WithToken)]
[OutputType(typeof(EtcdTopology))]
public sealed class NewEtcdTopologyCommand : PSCmdlet
{
    private const string WithToken = "WithToken";
    private const string WithoutToken = "WithoutToken";

    private static readonly EtcdTopology Defaults = new() { Members = [], KubernetesVersion = "" };

    private readonly List<EtcdMember> _members = [];
    private int _row;

    /// <summary>
    /// The members of the cluster, in the order in which etcd's initial-cluster flag lists them. Specify each member as name=address, as an
    /// object from New-EtcdMember, or as a hashtable or CSV row of New-EtcdMember parameters. The first member's host gets the CA's private
    /// key, unless you use -CaKeyHost or -ExcludeCaKey. If the address is a DNS name, as in infra0=etcd0.example.com, the member's URLs get
    /// the name, and etcd listens on the IP address that this computer finds for it.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true), ValidateNotNull]
    [MemberRows]
    public EtcdMember[] Member { get; set; } = [];

    /// <summary>The name of the cluster in tables and reports. The default is the list of member names.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string? Name { get; set; }

    /// <summary>
    /// The Kubernetes version (vX.Y.Z), which determines the etcd image, flags and manifest. The default is the newest Kubernetes version
    /// for which EtcdHa's generated files were compared with kubeadm's. The cmdlet warns when it uses this default.
    /// </summary>
    [Parameter]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    [ValidateNotNullOrEmpty]
    [PSDefaultValue(Help = "the newest Kubernetes version that EtcdHa was tested with")]
    public string? KubernetesVersion { get; set; }

    /// <summary>
    /// The kubeadm API version of the configuration files. The default is the newest that the Kubernetes version supports.
    /// </summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KubeadmApiVersionCompleter))]
    [PSDefaultValue(Help = "the newest kubeadm API version that the Kubernetes version supports")]
    public string? KubeadmApiVersion { get; set; }

    /// <summary>The image repository. The image is REPOSITORY/etcd:TAG. The default is kubeadm's repository, registry.k8s.io.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "registry.k8s.io")]
    public string? ImageRepository { get; set; }

    /// <summary>The exact etcd image tag. The default is the tag that kubeadm uses for the Kubernetes version.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the etcd image tag that kubeadm uses for the Kubernetes version")]
    [ArgumentCompleter(typeof(ImageTagCompleter))]
    public string? ImageTag { get; set; }

    /// <summary>
    /// The full reference of the etcd image, as repository/name:tag with an optional @sha256:digest. It overrides -ImageRepository and
    /// -ImageTag.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "REPOSITORY/etcd:TAG")]
    public string? Image { get; set; }

    /// <summary>
    /// A folder with patches for the etcd manifest, as for kubeadm's --patches option. The files are named etcd[suffix][+type].yaml or
    /// .json, where the type is strategic (the default), merge or json. The patches are copied into the topology.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "no patches")]
    public string? PatchesDirectory { get; set; }

    /// <summary>
    /// Meets the etcd checks of the CIS Kubernetes Benchmark. The certificates get the mode 0600, and the data directory belongs to the
    /// system user etcd, which is created if necessary.
    /// </summary>
    [Parameter]
    public SwitchParameter CisHardening { get; set; }

    /// <summary>
    /// Keeps the kubeadm guide's initial-cluster-state=new in the manifests after the installation. Members that lose their data can then
    /// start an empty cluster by themselves.
    /// </summary>
    [Parameter]
    public SwitchParameter KeepBootstrap { get; set; }

    /// <summary>The etcd data directory on the hosts.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string DataDir { get; set; } = Defaults.DataDir;

    /// <summary>The certificates directory on the hosts.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string CertificatesDir { get; set; } = Defaults.CertificatesDir;

    /// <summary>The client port for members that do not specify one.</summary>
    [Parameter]
    public int ClientPort { get; set; } = Defaults.ClientPort;

    /// <summary>The peer port for members that do not specify one.</summary>
    [Parameter]
    public int PeerPort { get; set; } = Defaults.PeerPort;

    /// <summary>The loopback port for metrics and probes, for members that do not specify one.</summary>
    [Parameter]
    public int MetricsPort { get; set; } = Defaults.MetricsPort;

    /// <summary>Key algorithm of all certificates: RSA-2048 (kubeadm's default), RSA-3072, RSA-4096, ECDSA-P256, or ECDSA-P384 (kubeadm
    /// 1.34 and newer).</summary>
    [Parameter, KeyAlgorithmTransformation]
    public EtcdKeyAlgorithm EncryptionAlgorithm { get; set; } = Defaults.EncryptionAlgorithm;

    /// <summary>The validity period of all certificates except the CA, as a TimeSpan or a duration such as 8760h (the default).</summary>
    [Parameter, DurationTransformation]
    public TimeSpan CertificateValidityPeriod { get; set; } = Defaults.CertificateValidityPeriod;

    /// <summary>The validity period of the CA, as a TimeSpan or a duration such as 87600h (the default).</summary>
    [Parameter, DurationTransformation]
    public TimeSpan CaCertificateValidityPeriod { get; set; } = Defaults.CaCertificateValidityPeriod;

    /// <summary>
    /// The member whose host gets the CA's private key. By default, the first member gets the key when a new cluster is installed.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the first member")]
    public string? CaKeyHost { get; set; }

    /// <summary>Keeps the CA's private key off every host. The same as -CaKeyHost none.</summary>
    [Parameter]
    public SwitchParameter ExcludeCaKey { get; set; }

    /// <summary>Makes all cmdlets connect to etcd's ports through an SSH tunnel to each member's host, instead of directly.</summary>
    [Parameter]
    public SwitchParameter ThroughSsh { get; set; }

    /// <summary>The kubelet's systemd drop-in on the hosts. Its name must sort after kubeadm's 10-kubeadm.conf.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = KubeletOptions.DefaultDropInPath)]
    public string? DropInPath { get; set; }

    /// <summary>
    /// The path of the KubeletConfiguration file on the hosts. To follow the kubeadm HA etcd guide exactly, specify
    /// /etc/systemd/system/kubelet.service.d/kubelet.conf.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = KubeletOptions.DefaultConfigPath)]
    public string? ConfigPath { get; set; }

    /// <summary>
    /// Specifies the format of the kubelet's configuration. With Auto (the default), the kubelet version on the host determines the format.
    /// With ConfigFile, EtcdHa writes a KubeletConfiguration file, as for Kubernetes 1.27 and later. With Flags113, Flags115 or Flags123,
    /// EtcdHa writes the kubelet flags of Kubernetes 1.13, 1.15 or 1.23 to the systemd drop-in.
    /// </summary>
    [Parameter]
    public EtcdKubeletGeneration Generation { get; set; }

    /// <summary>The kubelet's cgroup driver: systemd or cgroupfs. The container runtime must use the same driver.</summary>
    [Parameter, ValidateSet("systemd", "cgroupfs"), PSDefaultValue(Help = "detected on the host")]
    public string? CgroupDriver { get; set; }

    /// <summary>
    /// The socket of the container runtime, as a unix:// URL. You need this parameter only if a host has several container runtimes.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "detected on the host")]
    [ArgumentCompleter(typeof(RuntimeEndpointCompleter))]
    public string? ContainerRuntimeEndpoint { get; set; }

    /// <summary>
    /// Additional KubeletConfiguration fields, such as @{ failCgroupV1 = $false }. Use a nested hashtable for nested fields. Requires
    /// kubelet 1.27 or later. You cannot override the fields that EtcdHa sets in order to run etcd.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, KubeletSetting]
    public IDictionary? KubeletSettings { get; set; }

    /// <summary>
    /// How long etcd may take to become healthy after it starts. If etcd takes longer, the kubelet restarts it. Specify a TimeSpan or a
    /// duration such as 4m (the default). The corresponding kubeadm setting is timeouts.controlPlaneComponentHealthCheck. Before the
    /// kubeadm API v1beta4, that setting was apiServer.timeoutForControlPlane.
    /// </summary>
    [Parameter, DurationTransformation]
    public TimeSpan HealthCheckTimeout { get; set; } = Defaults.HealthCheckTimeout;

    /// <summary>Extra etcd arguments, as name=value strings or a hashtable such as @{ 'quota-backend-bytes' = 8GB }.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(EtcdFlagCompleter)), EtcdArgumentTransformation]
    public EtcdNameValue[] ExtraArgs { get; set; } = [];

    /// <summary>
    /// Extra environment variables for the etcd container. Specify each variable as NAME=value or @{ NAME = value }. To take the value from
    /// a pod field, use the form @{ Name = 'POD_IP'; FieldPath = 'status.podIP' }. Requires the kubeadm API v1beta4.
    /// </summary>
    [Parameter, EtcdVariableTransformation]
    public EtcdEnvironmentVariable[] ExtraEnvs { get; set; } = [];

    /// <summary>Additional subject alternative names (SANs) for every server certificate.</summary>
    [Parameter]
    public string[] ServerCertSans { get; set; } = [];

    /// <summary>Additional subject alternative names (SANs) for every peer certificate.</summary>
    [Parameter]
    public string[] PeerCertSans { get; set; } = [];

    /// <summary>The initial-cluster-token. By default, a unique token is generated for each new cluster.</summary>
    [Parameter(ParameterSetName = WithToken), ValidateNotNullOrEmpty, PSDefaultValue(Help = "generated for each build")]
    public string? InitialClusterToken { get; set; }

    /// <summary>Omits initial-cluster-token, as the kubeadm HA etcd guide does. etcd then uses its default token, etcd-cluster.</summary>
    [Parameter(Mandatory = true, ParameterSetName = WithoutToken)]
    public SwitchParameter NoInitialClusterToken { get; set; }

    /// <summary>
    /// The default SSH settings for all hosts, as a hashtable of New-EtcdSshTarget parameters, such as @{ UserName = 'ubuntu'; JumpHost =
    /// 'bastion' }. Use this parameter for the settings that have no parameter of their own: CertificateFile, IdentitiesOnly,
    /// IdentityAgent, ConnectTimeout, CommandTimeout, SudoMode and AllowWeakAlgorithms. A parameter such as -SshUser overrides the same
    /// setting in the hashtable. A member's SSH target overrides both.
    /// </summary>
    [Parameter, SshSettings, ValidateNotNull, PSDefaultValue(Help = "from ~/.ssh/config")]
    public EtcdSshSettings Ssh { get; set; } = new();

    /// <summary>
    /// The Kubernetes control plane hosts that use this etcd cluster. Specify each host as [user@]host[:port] or as an object from
    /// New-EtcdSshTarget. The cmdlets for certificate renewal, CA rotation, status and reports also connect to these hosts. When
    /// Copy-EtcdClientFiles copies files to a host, it adds that host to this list.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "none")]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget[]? ControlPlane { get; set; }

    /// <summary>The SSH user name for every host that has no user name in its own SSH settings. The default is the current user.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the current user")]
    public string? SshUser { get; set; }

    /// <summary>The SSH port for every host that has no port in its own SSH settings. The default is 22.</summary>
    [Parameter, ValidateRange(1, 65535), PSDefaultValue(Help = "22")]
    public int? SshPort { get; set; }

    /// <summary>
    /// The SSH private key files for every host that has no key files in its own SSH settings. The default is id_ed25519, id_ecdsa and
    /// id_rsa in ~/.ssh.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "~/.ssh/id_ed25519, id_ecdsa, id_rsa")]
    [ArgumentCompleter(typeof(IdentityFileCompleter))]
    public string[]? IdentityFile { get; set; }

    /// <summary>
    /// The known_hosts files for every host that has no known_hosts files in its own SSH settings. The default is ~/.ssh/known_hosts and
    /// /etc/ssh/ssh_known_hosts.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "~/.ssh/known_hosts, /etc/ssh/ssh_known_hosts")]
    public string[]? KnownHostsFile { get; set; }

    /// <summary>Specifies how to handle an unknown host key. Strict (the default) refuses it. AcceptNew adds it to known_hosts.</summary>
    [Parameter, PSDefaultValue(Help = "Strict")]
    public EtcdHostKeyPolicy? HostKeyPolicy { get; set; }

    /// <summary>
    /// The jump hosts to connect through, in order, as [user@]host[:port] or objects from New-EtcdSshTarget. The default is ProxyJump in
    /// the SSH configuration.
    /// </summary>
    [Parameter, AllowEmptyCollection]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget[]? JumpHost { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord() => this.Require(Member, () =>
    {
        foreach (EtcdMember member in Member)
        {
            _row++;
            if (MemberRowsAttribute.RefusalOf(member) is { } refusal)
            {
                throw refusal as EtcdHaException ?? new EtcdTopologyException(EtcdError.MemberRowInvalid, refusal.Message, _row);
            }

            if (!ReferenceEquals(member, MemberRowsAttribute.Blank))
            {
                _members.Add(member);
            }
        }
    });

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        this.Require(_members, () =>
        {
            ValidatedTopology validated = TopologyRules.Validate(Image is null ? Topology() : EtcdImage.With(Topology(), Image));

            // Writing the manifests shows whether the patches can be applied.
            foreach (EtcdMember member in validated.Topology.Members)
            {
                EtcdManifest.Write(validated.Topology, member);
            }

            foreach (string warning in _members.Select(MemberRowsAttribute.WarningOf).OfType<string>().Union(validated.Warnings))
            {
                this.Warn(warning);
            }

            if (KubernetesVersion is null)
            {
                this.Warn($"No -KubernetesVersion was specified, so the topology uses {validated.Topology.KubernetesVersion}. "
                    + "Specify the version that 'kubelet --version' prints on the hosts.");
            }

            if (ExternalEtcdMinimum.Warning(validated.Topology, validated.Topology.KubernetesVersion) is { } tooOld)
            {
                this.Warn(tooOld);
            }

            WriteObject(validated.Topology);
        });
    }

    private EtcdPatch[] ReadPatches(string directory)
    {
        string path = FilePaths.Existing(this, directory, literal: true)[0];
        try
        {
            EtcdPatch[] patches = [.. PatchFields.FromFiles(Directory.GetFiles(path), WorkstationFile.Read)];
            if (patches.Length == 0)
            {
                throw new EtcdTopologyException(EtcdError.PatchInvalid, path, "the folder has no file such as etcd.yaml or etcd+json.yaml");
            }

            return patches;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdTopologyException(e, EtcdError.PatchInvalid, path, e.Message.TrimEnd('.'));
        }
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
            Members = MemberAddresses.Resolve(_members),
            KubernetesVersion = KubernetesVersion ?? KubernetesReleases.NewestVersion,
            KubeadmApiVersion = KubeadmApiVersion,
            ImageRepository = ImageRepository,
            ImageTag = ImageTag,
            DataDir = DataDir,
            CertificatesDir = CertificatesDir,
            ClientPort = ClientPort,
            PeerPort = PeerPort,
            MetricsPort = MetricsPort,
            EncryptionAlgorithm = EncryptionAlgorithm,
            CertificateValidityPeriod = CertificateValidityPeriod,
            CaCertificateValidityPeriod = CaCertificateValidityPeriod,
            CaKeyHost = ExcludeCaKey ? EtcdTopology.NoCaKeyHost : CaKeyHost,
            ThroughSsh = ThroughSsh,
            Kubelet = new EtcdKubeletOptions
            {
                DropInPath = DropInPath,
                ConfigPath = ConfigPath,
                Generation = Generation == EtcdKubeletGeneration.Auto ? null : Generation,
                CgroupDriver = CgroupDriver?.ToLowerInvariant(),
                ContainerRuntimeEndpoint = ContainerRuntimeEndpoint,
                Settings = KubeletSettingAttribute.Text(KubeletSettings),
            },
            HealthCheckTimeout = HealthCheckTimeout,
            ExtraArgs = ExtraArgs,
            ExtraEnvs = ExtraEnvs,
            Patches = PatchesDirectory is null ? [] : ReadPatches(PatchesDirectory),
            CisHardening = CisHardening,
            KeepBootstrap = KeepBootstrap,
            ServerCertSans = ServerCertSans,
            PeerCertSans = PeerCertSans,
            InitialClusterToken = isGenerated ? Core.Configuration.Topology.InitialClusterToken.New(RandomNumberGenerator.GetBytes)
                : InitialClusterToken,
            InitialClusterTokenGenerated = isGenerated,
            ControlPlane = ControlPlane,
            Ssh = Ssh with
            {
                User = SshUser ?? Ssh.User,
                Port = SshPort ?? Ssh.Port,
                IdentityFile = SshParameters.Files(this, IdentityFile) ?? Ssh.IdentityFile,
                KnownHostsFile = SshParameters.Files(this, KnownHostsFile) ?? Ssh.KnownHostsFile,
                HostKeyPolicy = HostKeyPolicy ?? Ssh.HostKeyPolicy,
                JumpHost = SshParameters.JumpHosts(JumpHost) ?? Ssh.JumpHost,
            },
        };
    }
}
