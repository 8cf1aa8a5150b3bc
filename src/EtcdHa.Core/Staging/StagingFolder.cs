using System.Security.Cryptography;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Staging;

/// <summary>
/// <para>The folder on the workstation where all files are generated before they are copied to the hosts. Because it holds private keys,
/// this folder and its subfolders get mode 0700. Keys get mode 0600. Certificates and configuration files get mode 0644.</para>
/// <para>The CA is stored in <c>pki/etcd/ca.{crt,key}</c>. Each member has a subfolder with <c>kubeadmcfg.yaml</c>, <c>etcd.yaml</c> and a
/// <c>pki</c> folder. A member's <c>pki</c> folder has the same layout as kubeadm's certificates directory, but has no <c>ca.key</c>.
/// Certificate requests (<c>.csr</c>) are stored next to the certificates.</para>
/// <para>All classes in this namespace throw <see cref="EtcdStagingException"/> on file system errors. The files of different members may
/// be read and written concurrently.</para>
/// </summary>
internal sealed class StagingFolder
{
    /// <summary>
    /// The file name prefix of a CA that <c>Import-EtcdCluster -Refresh</c> set aside, because the cluster no longer uses it.
    /// </summary>
    public const string RetiredCa = "etcd/retired-ca-";

    private const string KubeadmConfigName = "kubeadmcfg.yaml";
    private const string ManifestName = "etcd.yaml";
    private const string CertificatesName = "pki";
    private static readonly string[] Extensions = [".crt", ".key", ".csr"];

    /// <summary>Describes a staging folder without accessing the disk. The first write creates the folder.</summary>
    /// <exception cref="ArgumentException">The path is not absolute.</exception>
    public StagingFolder(string path)
    {
        if (!System.IO.Path.IsPathFullyQualified(path))
        {
            throw new ArgumentException("The path is not absolute.", nameof(path));
        }

        Path = System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(path));
        Files = new StagingFiles(Path, isIgnoredByGit: true);
    }

    /// <summary>The pool for <see cref="NewKey"/>; null to generate each key when it is needed.</summary>
    public KeyPool? Keys { get; init; }

    public string Path { get; }
    public StagingFiles Files { get; }
    public StagedCa Ca => new(this);
    public SafetySnapshots Snapshots => new(this);
    public string CaCertificatePath => CaPath(KubeadmCertificates.CaName, ".crt");
    public string CaKeyPath => CaPath(KubeadmCertificates.CaName, ".key");
    public string TopologyPath => Join(Path, "topology.yaml");

    /// <summary>Has the SHA-256 of the public half of each CA key that the operator has imported.</summary>
    public string ImportedKeysPath => CaPath("etcd/imported-keys", ".txt");

    /// <summary>The possible keys of the current CA, of both CAs of a rotation, and of the retired CAs.</summary>
    public IEnumerable<string> CaKeyPaths => CaPaths(".key");

    /// <summary>EtcdHa never writes a CA key into a member's folder, but operators copy it there by hand.</summary>
    public IEnumerable<string> MemberCaKeyPaths
        => Files.Folders(Path).Select(folder => Join(folder, $"{CertificatesName}/{KubeadmCertificates.CaKeyFile}"));

    /// <summary>The file names of the retired CAs, without extension.</summary>
    public IEnumerable<string> RetiredCas => Files.Entries(Join(Path, $"{CertificatesName}/etcd"))
        .Select(file => "etcd/" + System.IO.Path.GetFileName(file).Split('.')[0])
        .Where(name => name.StartsWith(RetiredCa, StringComparison.Ordinal)).Distinct();

    /// <summary>
    /// A marker file records an unfinished downgrade, because etcd does not report which version its members ran earlier.
    /// </summary>
    public bool IsDowngrading
    {
        get => Files.Exists(DowngradePath);
        set
        {
            if (value)
            {
                Files.WriteText(DowngradePath, "An etcd downgrade is in progress.\n");
            }
            else
            {
                Files.Delete(DowngradePath);
            }
        }
    }

    /// <summary>The revision that a command has last seen; null if none has. An imported cluster may have no record on its hosts.</summary>
    public ClusterRecord? Record => ClusterRecord.Parse(Files.ReadText(RecordPath));

    public string RecordPath => Join(Path, "revision.txt");

    /// <summary>The hosts that the status probes for their return.</summary>
    public string LostHostsPath => Join(Path, "lost-hosts.txt");

    /// <summary>The snapshot of the last restore from this folder; null if there was none. The hosts record only its checksum.</summary>
    public (string Sha256, string Path)? RestoreSource
        => Files.ReadText(RestoreSourcePath)?.TrimEnd('\n').Split("  ", 2) is [var checksum, var path] ? (checksum, path) : null;

    private string RestoreSourcePath => Join(Path, "restore-source.txt");

    private string DowngradePath => Join(Path, "downgrade.txt");

    private string[] RecordPaths => [DowngradePath, RecordPath, LostHostsPath, RestoreSourcePath, SeenSettings.PathIn(this)];

    /// <summary>Whether the folder has any certificate or key, of the CA or of a member. A new CA would not match them.</summary>
    public bool HasCertificates => File.Exists(CaCertificatePath) || File.Exists(CaKeyPath)
        || Files.Folders(Path).Any(folder => CertificateFileNames().Any(name => File.Exists(Join(folder, name))));

    /// <summary>
    /// Checks whether a path is the staged copy of the topology. An operator may name another file topology.yaml, so the folder must also
    /// have the CA certificate or a member's kubeadm configuration.
    /// </summary>
    public bool IsTopology(string path, EtcdTopology topology) => path == TopologyPath
        && (File.Exists(CaCertificatePath) || topology.Members.Any(m => File.Exists(KubeadmConfigPath(m))));

    public StagedCertificates Certificates(EtcdTopology topology, EtcdMember member, DateTimeOffset now)
        => new(this, topology, member, now);

    public StagedRequests Requests(EtcdTopology topology, EtcdMember member) => new(this, topology, member);

    public string CaPath(string name, string extension) => Join(Path, $"{CertificatesName}/{name}{extension}");

    // Rejects a name that is unsafe in a path, such as "..", without relying on the topology's validation.
    public string MemberFolder(EtcdMember member)
    {
        bool isSafe = member.Name is [not '.', ..] && member.Name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.');
        if (!isSafe)
        {
            throw new EtcdStagingException(EtcdError.StagingMemberNameInvalid, member);
        }

        return Join(Path, PortableName.Of(member.Name));
    }

    public string KubeadmConfigPath(EtcdMember member) => Join(MemberFolder(member), KubeadmConfigName);

    public string ManifestPath(EtcdMember member) => Join(MemberFolder(member), ManifestName);

    public void RecordRestoreSource(string sha256, string path) => Files.WriteText(RestoreSourcePath, $"{sha256}  {path}\n");

    public PrivateKey NewKey(EtcdKeyAlgorithm algorithm) => Keys?.Take(algorithm) ?? PrivateKey.Generate(algorithm);

    public string CertificatesFolder(EtcdMember member) => Join(MemberFolder(member), CertificatesName);

    /// <param name="name">The certificate's name, such as <c>etcd/server</c>. Pass <see cref="KubeadmCertificates.CaName"/> to get the
    /// member's copy of the CA certificate.</param>
    public string CertificatePath(EtcdMember member, string name) => Join(CertificatesFolder(member), name + ".crt");

    public string KeyPath(EtcdMember member, string name) => Join(CertificatesFolder(member), name + ".key");

    public string RequestPath(EtcdMember member, string name) => Join(CertificatesFolder(member), name + ".csr");

    /// <summary>Returns the staged path of a host's certificate or key. Only the CA key is outside the member's subfolder.</summary>
    /// <param name="name">The file's path relative to the certificates directory.</param>
    public string HostFilePath(EtcdMember member, string name)
        => name == KubeadmCertificates.CaKeyFile ? CaKeyPath : Join(CertificatesFolder(member), name);

    /// <summary>Keeps an existing file that differs only in <c>initial-cluster-state</c>.</summary>
    public EtcdChange WriteKubeadmConfig(EtcdMember member, string content) => WriteGenerated(
        KubeadmConfigPath(member), ReadKubeadmConfig(member) is { } old && InitialClusterState.AreEquivalent(content, old) ? old : content);

    /// <summary>Writes a file that is generated from the topology, and a hidden copy that later shows whether it was edited.</summary>
    public EtcdChange WriteGenerated(string path, string content)
    {
        // After an interruption between the two writes, an outdated copy would make the file look edited. A missing copy does not.
        if (ReadOriginal(path) is { } original && original != content)
        {
            Files.Delete(OriginalOf(path));
        }

        EtcdChange change = Files.WriteText(path, content);
        Files.WriteText(OriginalOf(path), content);
        return change;
    }

    /// <summary>Returns the text that <see cref="WriteGenerated"/> last wrote to a file; null if it has never written the file.</summary>
    public string? ReadOriginal(string path) => Files.ReadText(OriginalOf(path));

    /// <summary>Deletes a generated file and its hidden copy. Returns the deleted paths.</summary>
    public IReadOnlyList<string> DeleteGenerated(string path) => [.. Files.Delete(path), .. Files.Delete(OriginalOf(path))];

    public string? ReadKubeadmConfig(EtcdMember member) => Files.ReadEditable(KubeadmConfigPath(member));

    /// <summary>Returns names such as <c>etcd/server</c>.</summary>
    public IReadOnlyList<string> MissingCertificates(EtcdMember member)
        => [.. AbsentCertificates(member).Except(UnusedCertificates(member))];

    /// <summary>Returns the client certificates that the host of an imported member did not have. etcd does not need them.</summary>
    public IReadOnlyList<string> UnusedCertificates(EtcdMember member) => KeysWereRemoved(member) ? [.. AbsentCertificates(member)] : [];

    /// <summary>
    /// Checks for a CA certificate without its key, and for a signing request of the member. A missing key alone is not enough, because
    /// <c>Remove-EtcdStaging</c> can also delete it.
    /// </summary>
    public bool HasExternalCa(EtcdMember member) => Files.Exists(CaCertificatePath) && !Files.Exists(CaKeyPath)
        && KubeadmCertificates.LeafNames.Any(name => Files.Exists(RequestPath(member, name)));

    /// <summary>
    /// Checks whether the staging folder has a member's server and peer certificates, but none of the member's private keys. This is the
    /// case after <c>Import-EtcdCluster</c> or <c>Remove-EtcdStaging</c>. The keys then exist only on the member's host.
    /// </summary>
    public bool KeysWereRemoved(EtcdMember member)
        => !AbsentCertificates(member).Any(name => name is KubeadmCertificates.ServerName or KubeadmCertificates.PeerName)
            && !KubeadmCertificates.LeafNames.Any(name => Files.Exists(KeyPath(member, name)));

    /// <summary>
    /// Both results are null if the file does not exist. If it cannot be parsed, the key is null, and <paramref name="publicHalf"/>
    /// describes the problem.
    /// </summary>
    public PrivateKey? ReadKey(string path, out CertificateKey? publicHalf) => ParseKey(Files.Read(path), out publicHalf);

    /// <summary>Parses the bytes of a key file, and then overwrites the bytes with zeros.</summary>
    public static PrivateKey? ParseKey(byte[]? pem, out CertificateKey? publicHalf)
    {
        publicHalf = null;
        if (pem is null)
        {
            return null;
        }

        PrivateKey? key = PrivateKey.TryRead(pem, out string? problem);
        CryptographicOperations.ZeroMemory(pem);
        publicHalf = CertificateKey.Of(key, problem);
        return key;
    }

    public CertificateKey? ReadPublicKey(string path)
    {
        ReadKey(path, out CertificateKey? publicHalf)?.Dispose();
        return publicHalf;
    }

    /// <summary>
    /// Deletes the members' keys, including temporary files from interrupted writes, and the safety snapshots. Keys are recognized by their
    /// file names.
    /// </summary>
    /// <param name="lastCopies">The files to keep; null for none.</param>
    /// <returns>The absolute paths of the deleted files.</returns>
    /// <exception cref="EtcdLockException"><c>StagingLocked</c>: another cmdlet is using the folder.</exception>
    public IReadOnlyList<string> RemoveKeys(bool keepCaKey, LastCopies? lastCopies = null)
    {
        RefuseHostsFolder();
        using StagingLock? held = TakeLock();
        IReadOnlyList<string> kept = lastCopies?.All ?? [];
        return [.. MemberKeyPaths().Concat(keepCaKey ? [] : CaKeyPaths).Except(kept).SelectMany(Files.Delete), .. Snapshots.Remove(kept)];
    }

    /// <summary>Describes the private keys and the safety snapshots that the folder has.</summary>
    public string DescribeSecrets()
    {
        IReadOnlyList<string> snapshots = Snapshots.List();
        string ca = CaKeyPaths.Any(Files.Exists) ? "the CA key" : "no CA key";
        string names = snapshots.Count == 0 ? "" : $": {string.Join(", ", snapshots.Select(System.IO.Path.GetFileName))}";
        return $"{ca}, {Plural.Of(MemberKeyPaths().Count(Files.Exists), "member key")} and "
            + $"{Plural.Of(snapshots.Count, "safety snapshot")}{names}";
    }

    private IEnumerable<string> MemberKeyPaths() => Files.Folders(Path).SelectMany(
        folder => CertificateFileNames().Where(n => n.EndsWith(".key", StringComparison.Ordinal)).Select(n => Join(folder, n)));

    /// <summary>
    /// Deletes EtcdHa's files, and then the folders that became empty. Files are recognized only by their path, so an operator's own file
    /// at such a path is deleted too. Other files are kept, and listed in the result.
    /// </summary>
    /// <exception cref="EtcdLockException"><c>StagingLocked</c>: another cmdlet is using the folder.</exception>
    /// <exception cref="EtcdStagingException"><c>StagingHasLastCopy</c>.</exception>
    public StagingRemoval Remove(LastCopies? lastCopies = null)
    {
        RefuseHostsFolder();
        List<string> removed = [];
        List<string> remaining = [];
        using (TakeLock())
        {
            lastCopies?.RequireNone();
            foreach (string folder in Files.Folders(Path))
            {
                RemoveFrom(folder, holdsCa: folder == Join(Path, CertificatesName), removed, remaining);
            }

            removed.AddRange(DeleteGenerated(TopologyPath));
            removed.AddRange(RecordPaths.SelectMany(Files.Delete));
            removed.AddRange(Files.Delete(Join(Path, WorkstationJournal.FileName)));
            removed.AddRange(Snapshots.Remove([]));
            removed.AddRange(Files.DeleteGitIgnore());
        }

        remaining.AddRange(Files.Entries(Path).Except([Files.GitIgnorePath, .. remaining.Select(TopFolderOf)]));
        if (removed.Count > 0 && Files.DeleteEmptyFolder(Path))
        {
            removed.Add(Path);
        }

        remaining.Sort(StringComparer.Ordinal);
        return new StagingRemoval(removed, remaining);
    }

    /// <summary>
    /// Lists the files and subfolders that belong to the folder's cluster, with the topology last. The lock, the journal and the operator's
    /// own files are not among them.
    /// </summary>
    public IReadOnlyList<string> ClusterEntries()
    {
        string[] memberFiles = [KubeadmConfigName, .. CertificateFileNames()];
        IEnumerable<string> members = Files.Folders(Path).Where(folder => memberFiles.Any(name => File.Exists(Join(folder, name))));
        string[] entries =
            [.. members, Join(Path, CertificatesName), .. RecordPaths, .. Snapshots.List(), OriginalOf(TopologyPath), TopologyPath];
        return [.. entries.Where(System.IO.Path.Exists)];
    }

    /// <summary>Deletes the files of a member that was renamed or removed. The caller holds the folder's lock.</summary>
    public void RemoveMember(EtcdMember member) => RemoveFrom(MemberFolder(member), holdsCa: false, [], []);

    /// <summary>Protects a machine's real /etc/kubernetes, whose files are in use.</summary>
    public void RefuseHostsFolder()
    {
        bool hasHostsFiles = Directory.Exists(Join(Path, "manifests"))
            || KubeadmCertificates.LeafNames.Any(name => Files.Exists(Join(Path, $"{CertificatesName}/{name}.key")));
        if (hasHostsFiles && !Files.Exists(TopologyPath))
        {
            throw new EtcdStagingException(EtcdError.StagingPathIsKubernetesDirectory, Path);
        }
    }

    private StagingLock? TakeLock() => Directory.Exists(Path) ? StagingLock.Take(Path) : null;

    private void RemoveFrom(string folder, bool holdsCa, List<string> removed, List<string> remaining)
    {
        IEnumerable<string> certificates = CertificateFileNames().Select(name => Join(folder, name))
            .Concat(holdsCa ? CaPaths(".crt", ".key", StagedRotation.Dropped, StagedRotation.LockedOut).Append(ImportedKeysPath) : []);
        string[] gone =
        [
            .. DeleteGenerated(Join(folder, KubeadmConfigName)), .. DeleteGenerated(Join(folder, ManifestName)),
            .. certificates.SelectMany(Files.Delete),
        ];
        if (gone.Length > 0)
        {
            // Subfolders come before their parents, because only an empty folder can be deleted.
            string[] names = [$"{CertificatesName}/etcd", CertificatesName, .. holdsCa ? ["etcd"] : Array.Empty<string>()];
            string[] ours = [.. names.Select(name => Join(folder, name)), folder];
            removed.AddRange(gone);
            removed.AddRange(ours.Where(Files.DeleteEmptyFolder));
            remaining.AddRange(ours.SelectMany(Files.Entries).Except(ours));
        }
    }

    // Covers the current CA, both CAs of a rotation, and the retired CAs.
    private IEnumerable<string> CaPaths(params string[] extensions)
        => StagedRotation.Names.Prepend(KubeadmCertificates.CaName).Concat(RetiredCas)
            .SelectMany(name => extensions.Select(extension => CaPath(name, extension)));

    private IEnumerable<string> AbsentCertificates(EtcdMember member)
        => KubeadmCertificates.LeafNames.Where(name => !Files.Exists(CertificatePath(member, name)));

    private static IEnumerable<string> CertificateFileNames() => KubeadmCertificates.LeafNames.Append(KubeadmCertificates.CaName)
        .SelectMany(name => Extensions.Select(extension => $"{CertificatesName}/{name}{extension}"));

    private static string OriginalOf(string path)
        => Join(System.IO.Path.GetDirectoryName(path)!, $".{System.IO.Path.GetFileName(path)}.orig");

    private static string Join(string folder, string name) => System.IO.Path.Combine([folder, .. name.Split('/')]);

    private string TopFolderOf(string path)
        => Join(Path, System.IO.Path.GetRelativePath(Path, path).Split(System.IO.Path.DirectorySeparatorChar)[0]);
}
