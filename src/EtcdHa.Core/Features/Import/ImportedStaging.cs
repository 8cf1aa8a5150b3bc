using System.Security.Cryptography;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Import;

/// <summary>The certificates found on the hosts of a running cluster.</summary>
/// <param name="CaPem">The text of the CA file.</param>
/// <param name="MemberCertificates">PEM texts by member name, and then by kubeadm's name, such as <c>etcd/server</c>.</param>
internal sealed record ImportedCertificates(
    string CaPem, IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> MemberCertificates)
{
    /// <summary>The CA key as read from its host, or null if it was not copied. The caller must zero the bytes.</summary>
    public byte[]? CaKey { get; init; }
}

/// <summary>
/// Creates or updates a staging folder with the files from the hosts. The members' private keys are not copied, and one in the folder is
/// deleted if it no longer matches its certificate. An outdated CA key is renamed instead, because the folder may have its only copy.
/// </summary>
internal sealed class ImportedStaging(StagingFolder folder, EtcdTopology topology, ImportedCertificates found, Action<Message> warn)
{
    private readonly StagingFiles _files = folder.Files;

    /// <summary>Returns the topology of the cluster that was built from a staging folder, if it has this host; otherwise null.</summary>
    public static EtcdTopology? FindBuiltOn(string hostName, string stagingPath)
    {
        EtcdTopology? staged = StagedTopology.Find(stagingPath);
        if (staged?.ClusterId is null || !staged.Members.Any(IsOnHost))
        {
            return null;
        }

        // A folder without the members' keys was only imported.
        return StagingContent.HasMemberKeys(stagingPath) ? staged with { Path = new StagingFolder(stagingPath).TopologyPath } : null;

        bool IsOnHost(EtcdMember member) => member.Address == hostName || member.DnsName == hostName || member.Ssh?.Host == hostName;
    }

    /// <summary>Returns the staged copy of an installed cluster, with the topology's SSH settings; null if there is none.</summary>
    public static EtcdTopology? FindStagedCopy(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? staged = StagedTopology.Find(stagingPath);
        if (staged?.ClusterId is null || staged.MemberListGuessed || !TopologyComparison.IsSameCluster(staged, topology))
        {
            return null;
        }

        return staged with
        {
            Path = new StagingFolder(stagingPath).TopologyPath,
            Ssh = topology.Ssh,
            Members = [.. staged.Members.Select(WithLogin)],
        };

        EtcdMember WithLogin(EtcdMember member)
            => topology.Members.FirstOrDefault(m => m.Address == member.Address) is { } given ? member with { Ssh = given.Ssh } : member;
    }

    /// <summary>Throws unless the staging folder is empty or was created by an earlier Import-EtcdCluster.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingFolderNotEmpty</c>.</exception>
    public static void RequireEmptyOrImported(string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        bool isImported = folder.Files.Exists(folder.TopologyPath) && !StagingContent.HasMemberKeys(stagingPath);
        if (!isImported && folder.Files.Entries(folder.Path).Count > 0)
        {
            throw new EtcdStagingException(EtcdError.StagingFolderNotEmpty, folder.Path);
        }
    }

    /// <summary>Writes the staging folder. After an interruption, it is safe to call this method again.</summary>
    /// <exception cref="EtcdLockException"><c>StagingLocked</c>.</exception>
    /// <param name="record">The record to save; null to keep the folder's record.</param>
    /// <param name="lost">The hosts to remember as lost, besides those that the folder has.</param>
    public void Write(DateTimeOffset now, ClusterRecord? record = null, IReadOnlyList<LostHost>? lost = null)
    {
        using StagingLock stagingLock = StagingLock.Take(folder.Path);
        IReadOnlyList<EtcdMember> before = StagedTopology.Find(folder.Path)?.Members ?? [];
        foreach (EtcdMember gone in before.ExceptBy(topology.Members.Select(m => m.Name), m => m.Name))
        {
            folder.RemoveMember(gone);
        }

        bool wasAnyMemberRenewed = topology.Members.Any(HasNewLeaves);
        if (record is not null)
        {
            _files.WriteText(folder.RecordPath, $"{record}\n");
        }

        ClusterRecorder.StageLost(folder, lost ?? []);
        TopologyRecorder.WriteStaged(topology, folder.Path);
        WriteCa();
        foreach (EtcdMember member in topology.Members)
        {
            folder.WriteKubeadmConfig(member, KubeadmConfigWriter.Write(topology, member));
            folder.DeleteGenerated(folder.ManifestPath(member));
            _files.WriteText(folder.CertificatePath(member, KubeadmCertificates.CaName), StagedCaPem);
            if (LeavesOf(member) is { } leaves)
            {
                WriteLeaves(member, leaves);
            }
            else
            {
                DeleteLeavesIfOutdated(member, wasAnyMemberRenewed, now);
            }
        }
    }

    private string StagedCaPem => _files.ReadText(folder.CaCertificatePath)!;

    // For a member whose host could not be read. The next command that needs the certificates issues new ones.
    private void DeleteLeavesIfOutdated(EtcdMember member, bool wereOthersRenewed, DateTimeOffset now)
    {
        // A renewal of the others has probably covered this member too. But without the CA key, valid files could not be replaced.
        bool canReissue = _files.Exists(folder.CaKeyPath);
        if (!AreLeavesValid(member, now) || (wereOthersRenewed && canReissue))
        {
            DeleteLeaves(member, folder.KeyPath);
            DeleteLeaves(member, folder.CertificatePath);
        }
    }

    // Returns the certificates from the member's host; null if not even the server certificate could be read.
    private IReadOnlyDictionary<string, string>? LeavesOf(EtcdMember member)
    {
        IReadOnlyDictionary<string, string>? leaves = found.MemberCertificates.GetValueOrDefault(member.Name);
        return leaves is not null && leaves.ContainsKey(KubeadmCertificates.ServerName) ? leaves : null;
    }

    private bool HasNewLeaves(EtcdMember member)
    {
        if (LeavesOf(member) is not { } leaves)
        {
            return false;
        }

        foreach (string name in KubeadmCertificates.LeafNames)
        {
            string? staged = _files.ReadText(folder.CertificatePath(member, name));
            string? onHost = leaves.GetValueOrDefault(name);
            if (staged is not null && onHost is not null && staged != onHost)
            {
                return true;
            }
        }

        return false;
    }

    // A certificate that is not staged counts as valid.
    private bool AreLeavesValid(EtcdMember member, DateTimeOffset now)
    {
        foreach (CertificateProfile profile in KubeadmCertificates.LeavesOf(topology, member))
        {
            if (_files.ReadText(folder.CertificatePath(member, profile.Name)) is not { } pem)
            {
                continue;
            }

            IReadOnlyList<string> problems = CertificateChecks.CheckLeaf(
                pem, CertificateKey.NotInspected, StagedCaPem, profile, topology.EncryptionAlgorithm, now, isInUse: true);
            if (problems.Count > 0)
            {
                return false;
            }
        }

        return true;
    }

    private void WriteLeaves(EtcdMember member, IReadOnlyDictionary<string, string> leaves)
    {
        // If one staged key does not match, all are deleted. Later commands then use the keys on the host.
        string[] names = [.. KubeadmCertificates.LeafNames.Where(leaves.ContainsKey)];
        if (!names.All(name => IsKeyOf(leaves[name], folder.KeyPath(member, name))))
        {
            DeleteLeaves(member, folder.KeyPath);
        }

        foreach (string name in names)
        {
            _files.WriteText(folder.CertificatePath(member, name), leaves[name]);
        }
    }

    private void DeleteLeaves(EtcdMember member, Func<EtcdMember, string, string> pathOf)
    {
        foreach (string name in KubeadmCertificates.LeafNames)
        {
            _files.Delete(pathOf(member, name));
        }
    }

    private bool IsKeyOf(string certificate, string keyPath)
        => folder.ReadPublicKey(keyPath) is { } key && CertificateChecks.IsKeyOf(certificate, key);

    private void WriteCa()
    {
        // An unfinished CA rotation cannot continue without the staged CA files.
        var rotation = new StagedRotation(folder);
        if (IsRotationOnHosts(rotation))
        {
            warn("The CA files in the staging folder were kept, because a CA rotation is unfinished. "
                + "Get-EtcdCluster shows the next steps.");
            return;
        }

        string[] names = [KubeadmCertificates.CaName, .. StagedRotation.Names];
        foreach (string name in names.Where(name => !IsKeyOf(found.CaPem, folder.CaPath(name, ".key"))))
        {
            Retire(name);
        }

        if (found.CaKey is { } key)
        {
            _files.Write(folder.CaKeyPath, key, secret: true, replace: true);
        }
        else if (FindKeyOfCa(names.Concat(folder.RetiredCas)) is { } kept)
        {
            CopyKey(kept, folder.CaKeyPath);
        }

        _files.WriteText(folder.CaCertificatePath, found.CaPem);
        rotation.DeleteFiles();
    }

    private string? FindKeyOfCa(IEnumerable<string> names)
        => names.Select(name => folder.CaPath(name, ".key")).FirstOrDefault(path => IsKeyOf(found.CaPem, path));

    private bool IsRotationOnHosts(StagedRotation rotation)
    {
        if (rotation.CurrentPhase is not { } phase)
        {
            return false;
        }

        // During a rotation, the staged CA file is the one that the current phase installs.
        if (found.CaPem == StagedCaPem)
        {
            return true;
        }

        bool trustsOldCa = found.CaPem.Contains(rotation.OutgoingPem, StringComparison.Ordinal);
        if (!trustsOldCa)
        {
            return false;
        }

        // Until the first phase is complete, a host may still lack the new CA.
        return phase == EtcdCaRotationPhase.TrustBoth || found.CaPem.Contains(rotation.TargetPem, StringComparison.Ordinal);
    }

    private void Retire(string name)
    {
        string key = folder.CaPath(name, ".key");
        if (_files.Read(key) is not { } bytes)
        {
            return;
        }

        string retired = StagingFolder.RetiredCa + Sha256Sum.Of(bytes)[..8];
        CryptographicOperations.ZeroMemory(bytes);
        CopyKey(key, folder.CaPath(retired, ".key"));
        _files.WriteText(folder.CaPath(retired, ".crt"), _files.ReadText(folder.CaPath(name, ".crt")) ?? "");
        _files.Delete(key);
        warn($"{key} is not the key of the CA that the hosts use now. It was moved to {folder.CaPath(retired, ".key")}.");
    }

    private void CopyKey(string from, string to)
    {
        byte[] key = _files.Read(from)!;
        _files.Write(to, key, secret: true, replace: true);
        CryptographicOperations.ZeroMemory(key);
    }
}
