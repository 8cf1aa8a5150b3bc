using System.Security.Cryptography;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>The folder on the workstation where everything is made before it is copied to the hosts. It holds private keys: folders are
/// made with mode 0700, keys with 0600, certificates and configurations with 0644. Layout: <c>&lt;root&gt;/pki/etcd/ca.{crt,key}</c>,
/// <c>&lt;root&gt;/&lt;member&gt;/kubeadmcfg.yaml</c> and <c>etcd.yaml</c>, <c>&lt;root&gt;/&lt;member&gt;/pki/…</c> as in kubeadm's
/// certificates directory, without <c>ca.key</c>; requests for certificates, <c>.csr</c>, lie beside them. Everything in this room throws
/// <see cref="EtcdStagingException"/> when the file system does not allow what it does. Different members may be worked on at the same
/// time.</summary>
internal sealed class StagingFolder
{
    /// <summary>The start of the base name of a CA that a refresh found to be replaced.</summary>
    public const string RetiredCa = "etcd/retired-ca-";

    private const string KubeadmConfigName = "kubeadmcfg.yaml";
    private const string ManifestName = "etcd.yaml";
    private const string CertificatesName = "pki";
    private static readonly string[] Extensions = [".crt", ".key", ".csr"];

    /// <summary>Describes a staging folder; nothing is touched. It is made by the first write.</summary>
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

    /// <summary>Where <see cref="NewKey"/> takes keys from; null: it makes them.</summary>
    public KeyPool? Keys { get; init; }

    public string Path { get; }
    public StagingFiles Files { get; }
    public StagedCa Ca => new(this);
    public SafetySnapshots Snapshots => new(this);
    public string CaCertificatePath => CaPath(KubeadmCertificates.CaName, ".crt");
    public string CaKeyPath => CaPath(KubeadmCertificates.CaName, ".key");
    public string TopologyPath => Join(Path, "topology.yaml");

    /// <summary>The base names of the CAs that a refresh found to be replaced.</summary>
    public IEnumerable<string> RetiredCas => Files.Entries(Join(Path, $"{CertificatesName}/etcd"))
        .Select(file => "etcd/" + System.IO.Path.GetFileName(file).Split('.')[0])
        .Where(name => name.StartsWith(RetiredCa, StringComparison.Ordinal)).Distinct();

    /// <summary>Whether members are on their way to an older version of etcd: the cluster does not tell which they came from.</summary>
    public bool IsDowngrading
    {
        get => Files.Exists(DowngradePath);
        set
        {
            if (value)
            {
                Files.WriteText(DowngradePath, "Members get an older version of etcd.\n");
            }
            else
            {
                Files.Delete(DowngradePath);
            }
        }
    }

    private string DowngradePath => Join(Path, "downgrade.txt");

    /// <summary>True when the folder holds the CA or any member's certificate or key: a new CA would not fit them.</summary>
    public bool HasCertificates => File.Exists(CaCertificatePath) || File.Exists(CaKeyPath)
        || Files.Folders(Path).Any(folder => CertificateFileNames().Any(name => File.Exists(Join(folder, name))));

    /// <summary>Whether a topology's file is the one that this folder keeps beside what was made of it. An operator's own file of the same
    /// name has the staging folder beside it, which is no member's.</summary>
    public bool IsTopology(string path, EtcdTopology topology) => path == TopologyPath
        && (File.Exists(CaCertificatePath) || topology.Members.Any(m => File.Exists(KubeadmConfigPath(m))));

    public StagedCertificates Certificates(EtcdTopology topology, EtcdMember member, DateTimeOffset now)
        => new(this, topology, member, now);

    public StagedRequests Requests(EtcdTopology topology, EtcdMember member) => new(this, topology, member);

    /// <summary>A file of a CA.</summary>
    public string CaPath(string name, string extension) => Join(Path, $"{CertificatesName}/{name}{extension}");

    public string KubeadmConfigPath(EtcdMember member) => Join(MemberFolder(member), KubeadmConfigName);

    public string ManifestPath(EtcdMember member) => Join(MemberFolder(member), ManifestName);

    public PrivateKey NewKey(EtcdKeyAlgorithm algorithm) => Keys?.Take(algorithm) ?? PrivateKey.Generate(algorithm);

    public string CertificatesFolder(EtcdMember member) => Join(MemberFolder(member), CertificatesName);

    /// <summary>A certificate of a member.</summary>
    /// <param name="name">kubeadm's base name; <see cref="KubeadmCertificates.CaName"/> is the member's copy of the CA.</param>
    public string CertificatePath(EtcdMember member, string name) => Join(CertificatesFolder(member), name + ".crt");

    public string KeyPath(EtcdMember member, string name) => Join(CertificatesFolder(member), name + ".key");

    public string RequestPath(EtcdMember member, string name) => Join(CertificatesFolder(member), name + ".csr");

    /// <summary>A file of those that go to a member's host: the CA's key lies once, in the folder's own pki.</summary>
    /// <param name="name">Its path below the certificates directory.</param>
    public string HostFilePath(EtcdMember member, string name)
        => name == KubeadmCertificates.CaKeyFile ? CaKeyPath : Join(CertificatesFolder(member), name);

    /// <summary>Writes a member's configuration. One that differs only in <c>initial-cluster-state</c> is left as it is.</summary>
    public EtcdChange WriteKubeadmConfig(EtcdMember member, string content) => Files.WriteText(
        KubeadmConfigPath(member), ReadKubeadmConfig(member) is { } old && InitialClusterState.AreEquivalent(content, old) ? old : content);

    public string? ReadKubeadmConfig(EtcdMember member) => Files.ReadText(KubeadmConfigPath(member));

    /// <summary>Base names of the certificates a member does not have, in kubeadm's order.</summary>
    public IReadOnlyList<string> MissingCertificates(EtcdMember member)
        => [.. KubeadmCertificates.LeafNames.Where(name => !Files.Exists(CertificatePath(member, name)))];

    /// <summary>Whether a member's certificates are signed by a CA whose key was never here: there is the CA's certificate without its key,
    /// and a request of the member. A key that is missing for another reason, such as <c>Remove-EtcdStaging</c>, is not taken for
    /// that.</summary>
    public bool HasExternalCa(EtcdMember member) => Files.Exists(CaCertificatePath) && !Files.Exists(CaKeyPath)
        && KubeadmCertificates.LeafNames.Any(name => Files.Exists(RequestPath(member, name)));

    /// <summary>True when a member has all its certificates and not one key: they were removed, as after <c>Remove-EtcdStaging</c>, and are
    /// on its host.</summary>
    public bool KeysWereRemoved(EtcdMember member) => KubeadmCertificates.LeafNames.All(
        name => Files.Exists(CertificatePath(member, name)) && !Files.Exists(KeyPath(member, name)));

    /// <summary>A private key, and what may be known of it; both null when there is no file, the key alone when it cannot be
    /// read.</summary>
    public PrivateKey? ReadKey(string path, out CertificateKey? publicHalf) => ParseKey(Files.Read(path), out publicHalf);

    /// <summary>Reads a key file's bytes, which are zeros afterwards.</summary>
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

    public CertificateKey? ReadPublicHalf(string path)
    {
        ReadKey(path, out CertificateKey? publicHalf)?.Dispose();
        return publicHalf;
    }

    /// <summary>Deletes every private key with a name EtcdHa writes, in every member's folder; with what interrupted writes left.
    /// Also deletes the safety snapshots. Certificates and configurations stay.</summary>
    /// <returns>The files that are gone, absolute.</returns>
    /// <exception cref="EtcdLockException"><c>StagingLocked</c>: a run works with the folder.</exception>
    public IReadOnlyList<string> RemoveKeys(bool keepCaKey)
    {
        RefuseHostsFolder();
        using StagingLock? held = TakeLock();
        IEnumerable<string> keys = Files.Folders(Path).SelectMany(folder =>
            CertificateFileNames().Where(n => n.EndsWith(".key", StringComparison.Ordinal)).Select(n => Join(folder, n)));
        return [.. keys.Concat(keepCaKey ? [] : CaPaths(".key")).SelectMany(Files.Delete), .. Snapshots.Remove()];
    }

    /// <summary>Deletes every file with a name and place EtcdHa writes, and the folders that are empty then. The folder keeps no list of
    /// who wrote what: a kubeadm configuration or a certificate put there by hand goes too. Other files stay and are reported.</summary>
    /// <exception cref="EtcdLockException"><c>StagingLocked</c>: a run works with the folder.</exception>
    public StagingRemoval Remove()
    {
        RefuseHostsFolder();
        List<string> removed = [];
        List<string> remaining = [];
        using (TakeLock())
        {
            foreach (string folder in Files.Folders(Path))
            {
                RemoveFrom(folder, removed, remaining);
            }

            removed.AddRange(Files.Delete(TopologyPath));
            removed.AddRange(Files.Delete(DowngradePath));
            removed.AddRange(Files.Delete(Join(Path, WorkstationJournal.FileName)));
            removed.AddRange(Snapshots.Remove());
            removed.AddRange(Files.DeleteGitIgnore());
        }

        remaining.AddRange(Files.Entries(Path).Except(remaining.Select(TopFolderOf)));
        if (removed.Count > 0 && Files.DeleteEmptyFolder(Path))
        {
            removed.Add(Path);
        }

        remaining.Sort(StringComparer.Ordinal);
        return new StagingRemoval(removed, remaining);
    }

    /// <summary>Deletes the files of a member that was renamed or removed. The caller holds the folder's lock.</summary>
    public void RemoveMember(EtcdMember member) => RemoveFrom(MemberFolder(member), [], []);

    // /etc/kubernetes of a member's host has its certificates where this folder has the CA alone; so has a control plane's.
    private void RefuseHostsFolder()
    {
        bool hasHostsFiles = Directory.Exists(Join(Path, "manifests"))
            || KubeadmCertificates.LeafNames.Any(name => Files.Exists(Join(Path, $"{CertificatesName}/{name}.key")));
        if (hasHostsFiles && !Files.Exists(TopologyPath))
        {
            throw new EtcdStagingException(EtcdError.StagingFolderOfHost, Path);
        }
    }

    private StagingLock? TakeLock() => Directory.Exists(Path) ? StagingLock.Take(Path) : null;

    private void RemoveFrom(string folder, List<string> removed, List<string> remaining)
    {
        bool holdsAuthority = folder == Join(Path, CertificatesName);
        IEnumerable<string> files = CertificateFileNames().Prepend(ManifestName).Prepend(KubeadmConfigName)
            .Select(name => Join(folder, name));
        string[] gone =
            [.. files.Concat(holdsAuthority ? CaPaths(".crt", ".key", StagedRotation.Dropped) : []).SelectMany(Files.Delete)];
        if (gone.Length > 0)
        {
            // Innermost first.
            string[] names = [$"{CertificatesName}/etcd", CertificatesName, .. holdsAuthority ? ["etcd"] : Array.Empty<string>()];
            string[] ours = [.. names.Select(name => Join(folder, name)), folder];
            removed.AddRange(gone);
            removed.AddRange(ours.Where(Files.DeleteEmptyFolder));
            remaining.AddRange(ours.SelectMany(Files.Entries).Except(ours));
        }
    }

    // Of the CA, and of the two it is made of while one takes the other's place.
    private IEnumerable<string> CaPaths(params string[] extensions)
        => StagedRotation.Names.Prepend(KubeadmCertificates.CaName).Concat(RetiredCas)
            .SelectMany(name => extensions.Select(extension => CaPath(name, extension)));

    // Every certificate, key and request in a member's folder. A ca.key EtcdHa does not write there, but people copy it there by hand.
    private static IEnumerable<string> CertificateFileNames() => KubeadmCertificates.LeafNames.Append(KubeadmCertificates.CaName)
        .SelectMany(name => Extensions.Select(extension => $"{CertificatesName}/{name}{extension}"));

    private static string Join(string folder, string name) => System.IO.Path.Combine([folder, .. name.Split('/')]);

    private string TopFolderOf(string path)
        => Join(Path, System.IO.Path.GetRelativePath(Path, path).Split(System.IO.Path.DirectorySeparatorChar)[0]);

    // Names were validated as RFC 1123 subdomains when the topology was made; a path must not depend on that.
    private string MemberFolder(EtcdMember member)
        => member.Name is [not '.', ..] name && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.')
            ? Join(Path, PortableName.Of(name))
            : throw new EtcdStagingException(EtcdError.StagingMemberNameInvalid, member);
}
