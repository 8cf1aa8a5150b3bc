using System.Text;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Documents.Steps;

/// <summary>A file for a member's certificates directory, read from the staging folder.</summary>
internal sealed record StagedFile(string RelativePath, ReadOnlyMemory<byte> Content)
{
    public static bool IsKeyPath(string path) => path.EndsWith(".key", StringComparison.Ordinal);
}

/// <summary>A planned file for a member's certificates directory.</summary>
/// <param name="Content">The file's content, or null if it has not been generated yet.</param>
internal sealed record PlannedFile(string RelativePath, ReadOnlyMemory<byte>? Content)
{
    public static IReadOnlyList<PlannedFile> Of(IEnumerable<StagedFile> files)
        => [.. files.Select(file => new PlannedFile(file.RelativePath, file.Content))];
}

/// <summary>
/// Describes the files, directories and systemd units that a member's host should have, as lists of <see cref="HostStep"/> objects. Each
/// list corresponds to one section of the kubeadm HA etcd guide.
/// </summary>
internal static class MemberSteps
{
    /// <summary>
    /// The path of the kubeadm configuration file on each host. The kubeadm HA etcd guide also stores this file in the SSH user's home
    /// directory.
    /// </summary>
    public const string KubeadmConfigPath = "~/kubeadmcfg.yaml";

    public const string KubeletUnit = "kubelet.service";

    internal const int DirectoryMode = 0x1ED; // 0755
    internal const int PrivateDirectoryMode = 0x1C0; // 0700
    internal const int FileMode = 0x1A4; // 0644
    internal const int PrivateFileMode = 0x180; // 0600

    /// <summary>The permission bits that etcd needs for its data directory.</summary>
    internal const int Write = 7;

    private const int Read = 4;
    private const int Enter = 1;

    /// <summary>
    /// Returns the steps that implement the section "Configure the kubelet to be a service manager for etcd" of the kubeadm HA etcd guide.
    /// The steps write the kubelet's systemd drop-in, write the KubeletConfiguration file, and make sure that the kubelet runs. The
    /// KubeletConfiguration file is omitted if the kubelet is configured only by flags.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>HostPathInvalid</c>: the path of the drop-in or of the KubeletConfiguration is not an
    /// absolute file path.</exception>
    public static IReadOnlyList<HostStep> KubeletService(KubeletOptions options, KubeletSettings settings)
    {
        RequireFilePath(options.ConfigPath, KubeletOptions.DefaultConfigPath);
        RequireFilePath(options.DropInPath, KubeletOptions.DefaultDropInPath);
        string dropInDirectory = UnixPath.Parent(options.DropInPath);
        string configDirectory = UnixPath.Parent(options.ConfigPath);
        string dropIn = KubeletFiles.DropIn(options, settings);
        DirectoryStep[] directories =
        [
            new(UnixPath.Parent(options.ManifestDirectory), DirectoryMode, Enforce: false),
            new(options.ManifestDirectory, PrivateDirectoryMode, Enforce: false),
            new(dropInDirectory, DirectoryMode, Enforce: false),
            .. settings.HasConfigFile ? new DirectoryStep[] { new(configDirectory, DirectoryMode, Enforce: false) } : [],
        ];
        FileStep[] files =
        [
            .. settings.HasConfigFile
                ? [RootFile(options.ConfigPath, KubeletFiles.Configuration(options, settings), configDirectory)] : Array.Empty<FileStep>(),
            RootFile(options.DropInPath, dropIn, dropInDirectory),
        ];
        return
        [
            // By default, the kubelet's systemd drop-in and its configuration file are in the same directory. Remove duplicates from the
            // list of directories, so that the plan does not list a directory twice.
            .. directories.DistinctBy(d => d.Path),
            .. files,
            new UnitStep(KubeletUnit, [.. files.Select(f => f.Path)], KubeletFiles.IdentifyingArgument(options, settings)),
        ];
    }

    /// <summary>
    /// Returns the steps that copy a member's pki directory and kubeadmcfg.yaml to the member's host. New certificates and keys get the
    /// owner and file modes that kubeadm would give them.
    /// </summary>
    public static IReadOnlyList<HostStep> MemberFiles(
        EtcdTopology topology, EtcdMember member, IReadOnlyList<PlannedFile> pki, string kubeadmConfig, AccessPolicy access) =>
    [
        .. KubeadmConfig(topology, InitialClusterState.For(topology, kubeadmConfig)),
        .. CertificateDirectories(topology, member, pki.Select(f => f.RelativePath), access),
        .. Certificates(topology, member, pki, access),
    ];

    /// <summary>Returns the steps that create the directories for a member's certificates and keys.</summary>
    public static IEnumerable<DirectoryStep> CertificateDirectories(
        EtcdTopology topology, EtcdMember member, IEnumerable<string> files, AccessPolicy access)
    {
        string root = topology.CertificatesDirectory;
        return !member.HasDefaultPaths(topology)
            ? files.Select(file => UnixPath.Parent(member.PathOf(topology, file))).Distinct().Order(StringComparer.Ordinal)
                .Select(path => new DirectoryStep(path, DirectoryMode, Enforce: false))
            :
            [
                new(UnixPath.Parent(root), DirectoryMode, Enforce: false),
                new(root, DirectoryMode, Enforce: true) { Access = access },
                new(UnixPath.Join(root, "etcd"), DirectoryMode, Enforce: true) { Access = access with { Needs = Enter } },
            ];
    }

    /// <summary>Returns the steps that write certificates and keys into existing directories on a member's host.</summary>
    public static IEnumerable<HostStep> Certificates(
        EtcdTopology topology, EtcdMember member, IEnumerable<PlannedFile> files, AccessPolicy access)
        => files.Where(file => !member.SharesFileWithKey(topology, file.RelativePath))
            .Select(file => Certificate(topology, member, file, access)).DistinctBy(step => step.Target);

    /// <summary>Returns the step that writes one certificate or key on a member's host.</summary>
    public static HostStep Certificate(EtcdTopology topology, EtcdMember member, PlannedFile file, AccessPolicy access)
    {
        string path = member.PathOf(topology, file.RelativePath);
        int mode = topology.CisHardening ? PrivateFileMode : ModeOf(file.RelativePath);
        string stageIn = member.HasDefaultPaths(topology) ? topology.CertificatesDirectory : UnixPath.Parent(path);
        return File(path, file.Content, HostStep.RootOwner, mode, stageIn) with
        {
            Access = access with { Needs = CertificatePaths.Flags.ContainsKey(file.RelativePath) ? Read : 0 },
            Effect = file.RelativePath == KubeadmCertificates.CaCertificateFile ? StepEffect.ReplacesCa : StepEffect.None,
        };
    }

    /// <summary>Returns the step that writes kubeadmcfg.yaml, unless the topology leaves that file unmanaged.</summary>
    internal static FileStep[] KubeadmConfig(EtcdTopology topology, string text)
        => topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.KubeadmConfig) ? [] : [KubeadmConfig(text)];

    /// <summary>Returns the <see cref="FileStep"/> that writes kubeadmcfg.yaml.</summary>
    internal static FileStep KubeadmConfig(string text)
        => new(KubeadmConfigPath, Utf8(text), HostStep.SshUserOwner, FileMode, "~")
        {
            EquivalentSha256 = Sha256Sum.Of(Utf8(InitialClusterState.Opposite(text))),
        };

    /// <summary>
    /// Returns the steps that write root-owned files into an existing directory on a host. Private key files get mode 0600, and all other
    /// files get mode 0644.
    /// </summary>
    /// <param name="keepsAccess">Whether existing files keep any owner and mode.</param>
    internal static IEnumerable<FileStep> RootFiles(string root, IEnumerable<StagedFile> files, bool keepsAccess = false)
        => files.Select(file => new FileStep(
            UnixPath.Join(root, file.RelativePath), file.Content, HostStep.RootOwner, ModeOf(file.RelativePath), root)
        {
            Access = new(default, keepsAccess),
        });

    private static int ModeOf(string path) => StagedFile.IsKeyPath(path) ? PrivateFileMode : FileMode;

    /// <summary>
    /// Returns the steps that create a member's data directory and static pod manifest, as <c>kubeadm init phase etcd local</c> does.
    /// </summary>
    /// <param name="manifest">The manifest's text.</param>
    public static IReadOnlyList<HostStep> StaticPod(EtcdTopology topology, EtcdMember member, string manifest, AccessPolicy access) =>
    [
        new MoveAsideStep(topology.DataDirectory, WalDirectory(topology, member)),
        new DirectoryStep(topology.DataDirectory, PrivateDirectoryMode, Enforce: true)
        {
            Owner = topology.CisHardening ? "etcd:etcd" : HostStep.RootOwner,
            Access = access with { Needs = Write },
        },
        .. new[] { WalVolume.Of(topology, member) }.OfType<string>()
            .Select(path => new DirectoryStep(path, PrivateDirectoryMode, Enforce: false) { Access = access with { Needs = Write } }),
        new DirectoryStep(UnixPath.Parent(EtcdTopology.DefaultManifestDirectory), DirectoryMode, Enforce: false),
        new DirectoryStep(EtcdTopology.DefaultManifestDirectory, PrivateDirectoryMode, Enforce: false),

        // kubeadm's manifest has no secrets, so a manifest that someone wrote with the usual umask is acceptable.
        Manifest(manifest) with { Access = access with { Tolerates = topology.CisHardening ? 0 : FileMode } },
    ];

    /// <summary>Returns a member's write-ahead log directory. It is inside the data directory unless the wal-dir argument is set.</summary>
    internal static string WalDirectory(EtcdTopology topology, EtcdMember member)
        => member.ExtraValue(topology, "wal-dir") ?? UnixPath.Join(topology.DataDirectory, "member/wal");

    /// <summary>Returns the <see cref="FileStep"/> that writes the static pod manifest.</summary>
    internal static FileStep Manifest(string text)
        => new(ManifestPath, Utf8(text), HostStep.RootOwner, PrivateFileMode, UnixPath.Parent(EtcdTopology.DefaultManifestDirectory))
        {
            Effect = StepEffect.RestartsEtcd,
        };

    /// <summary>
    /// The path to which a member's manifest is moved to stop the member. The path is outside the kubelet's manifest folder, so the member
    /// stays stopped even after a reboot.
    /// </summary>
    public static string StoppedManifestPath { get; }
        = UnixPath.Join(UnixPath.Parent(EtcdTopology.DefaultManifestDirectory), "etcd.yaml.stopped");

    private static FileStep RootFile(string path, string text, string stageIn)
        => new(path, Utf8(text), HostStep.RootOwner, FileMode, stageIn);

    private static HostStep File(string path, ReadOnlyMemory<byte>? content, string owner, int mode, string stageIn)
        => content is { } known ? new FileStep(path, known, owner, mode, stageIn) : new PendingFileStep(path, owner, mode);

    /// <summary>The path of the etcd static pod manifest, which is the same on every host.</summary>
    public static string ManifestPath { get; } = UnixPath.Join(EtcdTopology.DefaultManifestDirectory, "etcd.yaml");

    internal static void RequireFilePath(string path, string example)
    {
        if (!path.StartsWith('/') || path.EndsWith('/') || path.Contains("//", StringComparison.Ordinal) || path.Any(char.IsControl)
            || path.Split('/').Any(part => part is "." or ".."))
        {
            throw new EtcdHostException(EtcdError.HostPathInvalid, path, example);
        }
    }

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);
}
