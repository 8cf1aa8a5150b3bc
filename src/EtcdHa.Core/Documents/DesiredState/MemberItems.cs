using System.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Documents.DesiredState;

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
/// The items for a member's host. Each list corresponds to one section of the kubeadm guide. This folder describes the desired state of a
/// host as items, and compares the items with the observed state.
/// </summary>
internal static class MemberItems
{
    /// <summary>The kubeadm guide also puts this file in the SSH user's home directory.</summary>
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

    /// <summary>The guide's section "Configure the kubelet to be a service manager for etcd".</summary>
    /// <exception cref="EtcdHostException"><c>HostPathInvalid</c>: the drop-in or the configuration path is not an absolute file
    /// path.</exception>
    public static IReadOnlyList<HostItem> KubeletService(KubeletOptions options, KubeletSettings settings)
    {
        RequireFilePath(options.ConfigPath, KubeletOptions.DefaultConfigPath);
        RequireFilePath(options.DropInPath, KubeletOptions.DefaultDropInPath);
        string dropInDirectory = UnixPath.Parent(options.DropInPath);
        string configDirectory = UnixPath.Parent(options.ConfigPath);
        string dropIn = KubeletFiles.DropIn(options, settings);
        DirectoryItem[] directories =
        [
            new(UnixPath.Parent(options.ManifestDirectory), DirectoryMode, Enforce: false),
            new(options.ManifestDirectory, PrivateDirectoryMode, Enforce: false),
            new(dropInDirectory, DirectoryMode, Enforce: false),
            .. settings.HasConfigFile ? new DirectoryItem[] { new(configDirectory, DirectoryMode, Enforce: false) } : [],
        ];
        FileItem[] files =
        [
            .. settings.HasConfigFile
                ? [RootFile(options.ConfigPath, KubeletFiles.Configuration(options, settings), configDirectory)] : Array.Empty<FileItem>(),
            RootFile(options.DropInPath, dropIn, dropInDirectory),
        ];
        return
        [
            // The drop-in and the configuration file may be in the same directory.
            .. directories.DistinctBy(d => d.Path),
            .. files,
            new UnitItem(KubeletUnit, [.. files.Select(f => f.Path)], KubeletFiles.IdentifyingArgument(options, settings)),
        ];
    }

    /// <summary>Copies a member's pki directory and kubeadmcfg.yaml. New certificates and keys get kubeadm's owner and modes.</summary>
    public static IReadOnlyList<HostItem> MemberFiles(
        EtcdTopology topology, EtcdMember member, IReadOnlyList<PlannedFile> pki, string kubeadmConfig, AccessPolicy access) =>
    [
        .. KubeadmConfig(topology, InitialClusterState.For(topology, kubeadmConfig)),
        .. CertificateDirectories(topology, member, pki.Select(f => f.RelativePath), access),
        .. Certificates(topology, member, pki, access),
    ];

    public static IEnumerable<DirectoryItem> CertificateDirectories(
        EtcdTopology topology, EtcdMember member, IEnumerable<string> files, AccessPolicy access)
    {
        if (!member.HasDefaultPaths(topology))
        {
            return files.Select(file => UnixPath.Parent(member.PathOf(topology, file))).Distinct().Order(StringComparer.Ordinal)
                .Select(path => new DirectoryItem(path, DirectoryMode, Enforce: false));
        }

        string root = topology.CertificatesDir;
        return
        [
            new(UnixPath.Parent(root), DirectoryMode, Enforce: false),
            new(root, DirectoryMode, Enforce: true) { Access = access },
            new(UnixPath.Join(root, "etcd"), DirectoryMode, Enforce: true) { Access = access with { Needs = Enter } },
        ];
    }

    /// <summary>The directories must already exist.</summary>
    public static IEnumerable<HostItem> Certificates(
        EtcdTopology topology, EtcdMember member, IEnumerable<PlannedFile> files, AccessPolicy access)
        => files.Where(file => !member.SharesFileWithKey(topology, file.RelativePath))
            .Select(file => Certificate(topology, member, file, access)).DistinctBy(item => item.Target);

    public static HostItem Certificate(EtcdTopology topology, EtcdMember member, PlannedFile file, AccessPolicy access)
    {
        string path = member.PathOf(topology, file.RelativePath);
        int mode = topology.CisHardening ? PrivateFileMode : ModeOf(file.RelativePath);
        string stageIn = member.HasDefaultPaths(topology) ? topology.CertificatesDir : UnixPath.Parent(path);
        return File(path, file.Content, HostItem.RootOwner, mode, stageIn) with
        {
            Access = access with { Needs = CertificatePaths.Flags.ContainsKey(file.RelativePath) ? Read : 0 },
            Effect = file.RelativePath == KubeadmCertificates.CaCertificateFile ? ItemEffect.ReplacesCa : ItemEffect.None,
        };
    }

    /// <summary>Empty if the topology leaves kubeadmcfg.yaml unmanaged.</summary>
    internal static FileItem[] KubeadmConfig(EtcdTopology topology, string text)
        => topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.KubeadmConfig) ? [] : [KubeadmConfig(text)];

    internal static FileItem KubeadmConfig(string text)
        => new(KubeadmConfigPath, Utf8(text), HostItem.SshUserOwner, FileMode, "~")
        {
            EquivalentSha256 = Sha256Sum.Of(Utf8(InitialClusterState.Opposite(text))),
        };

    /// <summary>Writes root-owned files into an existing directory. Private keys get mode 0600, and other files get 0644.</summary>
    /// <param name="keepsAccess">Whether existing files keep any owner and mode.</param>
    internal static IEnumerable<FileItem> RootFiles(string root, IEnumerable<StagedFile> files, bool keepsAccess = false)
        => files.Select(file => new FileItem(
            UnixPath.Join(root, file.RelativePath), file.Content, HostItem.RootOwner, ModeOf(file.RelativePath), root)
        {
            Access = new(default, keepsAccess),
        });

    private static int ModeOf(string path) => StagedFile.IsKeyPath(path) ? PrivateFileMode : FileMode;

    /// <summary>Creates the data directory and the manifest, as <c>kubeadm init phase etcd local</c> does.</summary>
    public static IReadOnlyList<HostItem> StaticPod(EtcdTopology topology, EtcdMember member, string manifest, AccessPolicy access) =>
    [
        new MoveAsideItem(topology.DataDir, WalDirectory(topology, member)),
        new DirectoryItem(topology.DataDir, PrivateDirectoryMode, Enforce: true)
        {
            Owner = topology.CisHardening ? "etcd:etcd" : HostItem.RootOwner,
            Access = access with { Needs = Write },
        },
        .. new[] { WalVolume.Of(topology, member) }.OfType<string>()
            .Select(path => new DirectoryItem(path, PrivateDirectoryMode, Enforce: false) { Access = access with { Needs = Write } }),
        new DirectoryItem(UnixPath.Parent(EtcdTopology.DefaultManifestDirectory), DirectoryMode, Enforce: false),
        new DirectoryItem(EtcdTopology.DefaultManifestDirectory, PrivateDirectoryMode, Enforce: false),

        // kubeadm's manifest has no secrets, so a manifest that someone wrote with the usual umask is acceptable.
        Manifest(manifest) with { Access = access with { Tolerates = topology.CisHardening ? 0 : FileMode } },
    ];

    /// <summary>Returns the write-ahead log directory.</summary>
    internal static string WalDirectory(EtcdTopology topology, EtcdMember member) => DataPaths.Of(topology, member).Log;

    internal static FileItem Manifest(string text)
        => new(ManifestPath, Utf8(text), HostItem.RootOwner, PrivateFileMode, UnixPath.Parent(EtcdTopology.DefaultManifestDirectory))
        {
            Effect = ItemEffect.RestartsEtcd,
        };

    /// <summary>
    /// A manifest is moved here to stop its member. The path is outside the manifest folder, so the member stays stopped after a reboot.
    /// </summary>
    public static string StoppedManifestPath { get; }
        = UnixPath.Join(UnixPath.Parent(EtcdTopology.DefaultManifestDirectory), "etcd.yaml.stopped");

    /// <summary>The shell pattern of the manifests that were moved aside. The time in the name makes the last the newest.</summary>
    public const string MovedManifests = "/etc/kubernetes/etcd.yaml.[0-9]*Z";

    /// <summary>The same for the manifests of stopped members.</summary>
    public const string MovedStoppedManifests = "/etc/kubernetes/etcd.yaml.stopped.[0-9]*Z";

    private static FileItem RootFile(string path, string text, string stageIn)
        => new(path, Utf8(text), HostItem.RootOwner, FileMode, stageIn);

    private static HostItem File(string path, ReadOnlyMemory<byte>? content, string owner, int mode, string stageIn)
        => content is { } known ? new FileItem(path, known, owner, mode, stageIn) : new PendingFileItem(path, owner, mode);

    public static string ManifestPath { get; } = UnixPath.Join(EtcdTopology.DefaultManifestDirectory, "etcd.yaml");

    internal static void RequireFilePath(string path, string example)
    {
        bool isAbsoluteFile = path.StartsWith('/') && !path.EndsWith('/');
        bool isCanonical = !path.Contains("//", StringComparison.Ordinal) && !path.Split('/').Any(part => part is "." or "..");
        if (!isAbsoluteFile || !isCanonical || path.Any(char.IsControl))
        {
            throw new EtcdHostException(EtcdError.HostPathInvalid, path, example);
        }
    }

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);
}
