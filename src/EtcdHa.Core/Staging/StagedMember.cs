using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Certificates;

namespace EtcdHa.Core.Staging;

/// <summary>What the staging folder holds for one member.</summary>
internal static class StagedMember
{
    /// <summary>Reads everything that goes to a member's host.</summary>
    /// <param name="includeCaKey">True: with <c>etcd/ca.key</c>, unless the CA is an external one.</param>
    /// <param name="isPlanned">True: as <see cref="PlannedFiles"/> has them, perhaps without keys.</param>
    /// <exception cref="EtcdStagingException"><c>StagingFileMissing</c>: a step before this one was not run, or its keys were removed;
    /// <c>StagingCaKeyMissing</c>: the CA's key is wanted and not here.</exception>
    public static (IReadOnlyList<StagedFile> Pki, string KubeadmConfig) Read(
        string stagingPath, EtcdMember member, bool includeCaKey, bool isPlanned = false)
    {
        var folder = new StagingFolder(stagingPath);
        string config = folder.ReadKubeadmConfig(member)
            ?? throw Missing(folder.KubeadmConfigPath(member), "New-EtcdKubeadmConfig", member);
        includeCaKey = includeCaKey && !folder.HasExternalCa(member);
        IEnumerable<string> files = isPlanned ? PlannedFiles(folder, member, includeCaKey) : KubeadmCertificates.FilesOf(includeCaKey);
        return (ReadFiles(folder, member, files), config);
    }

    /// <summary>The files a plan brings to a member's host: keys that were removed from here are there already, and stay as they
    /// are.</summary>
    public static IEnumerable<string> PlannedFiles(StagingFolder folder, EtcdMember member, bool includeCaKey)
    {
        bool keysWereRemoved = folder.KeysWereRemoved(member);
        return KubeadmCertificates.FilesOf(includeCaKey)
            .Where(file => !keysWereRemoved || !StagedFile.IsKeyPath(file) || folder.Files.Exists(folder.HostFilePath(member, file)));
    }

    /// <summary>Reads and checks the files: the CA is one and valid, the certificate is signed by it, valid, for a client, and the
    /// key's.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingFileMissing</c>: a step before this one was not run, or its keys were
    /// removed.</exception>
    /// <exception cref="EtcdCertificateException"><c>ClientFilesWrong</c>: etcd or the API server would refuse them.</exception>
    public static StagedClient ReadClient(string stagingPath, EtcdTopology topology, EtcdMember member, DateTimeOffset now)
    {
        var folder = new StagingFolder(stagingPath);
        CertificateProfile profile = KubeadmCertificates.LeafOf(topology, member, KubeadmCertificates.ApiServerClientName);
        IReadOnlyList<StagedFile> files = ReadFiles(
            folder, member, [KubeadmCertificates.CaCertificateFile, profile.CertificateFile, profile.KeyFile]);
        string ca = Encoding.UTF8.GetString(files[0].Content.Span);
        string certificate = Encoding.UTF8.GetString(files[1].Content.Span);
        CertificateKey key = CertificateKey.FromPem(files[2].Content.Span);
        string[] findings =
        [
            .. CertificateChecks.CheckCa(ca, null, now).Select(f => $"{files[0].RelativePath}: {f.Text}"),
            .. CertificateChecks.CheckLeaf(certificate, key, ca, profile, expected: null, now)
                .Select(text => $"{files[1].RelativePath}: {text}"),
        ];
        return findings.Length == 0
            ? new StagedClient(stagingPath, member, files, CertificateChecks.NotAfterOf(certificate)!.Value)
            {
                WrittenAt = File.GetLastWriteTimeUtc(folder.CertificatePath(member, profile.Name)),
                Known =
                [
                    .. topology.Members.Select(m => ReadCertificate(folder, folder.CertificatePath(m, profile.Name))?.Document?.Sha256),
                ],
            }
            : throw new EtcdCertificateException(
                EtcdError.ClientFilesWrong, folder.CertificatesFolder(member), string.Join("; ", findings))
            {
                Subject = member,
            };
    }

    /// <summary>Reads some of the files that go to the certificates directory of a member's host.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingFileMissing</c>.</exception>
    internal static IReadOnlyList<StagedFile> ReadFiles(StagingFolder folder, EtcdMember member, IEnumerable<string> names)
    {
        string maker = folder.HasExternalCa(member) ? "Import-EtcdCertificate" : "New-EtcdCertificateSet";
        return [.. names.Select(name =>
        {
            string path = folder.HostFilePath(member, name);
            return new StagedFile(name, folder.Files.Read(path) ?? throw (name == KubeadmCertificates.CaKeyFile
                ? new EtcdStagingException(EtcdError.StagingCaKeyMissing, path, member.Name)
                : Missing(path, maker, member)));
        })];
    }

    /// <summary>True for the member whose host gets the CA key: the one that the topology names, unless the CA is external.</summary>
    public static bool GetsCaKey(string stagingPath, EtcdTopology topology, EtcdMember member)
        => topology.HoldsCaKey(member) && !new StagingFolder(stagingPath).HasExternalCa(member);

    /// <summary>The files that a member's host should have, with the CA key where the topology puts it.</summary>
    public static ExpectedFiles Expect(string stagingPath, EtcdTopology topology, EtcdMember member) => topology.CaKeyHost is null
        ? Expect(stagingPath, member, includesCaKey: true) with { IsCaKeyOptional = true }
        : Expect(stagingPath, member, topology.HoldsCaKey(member));

    /// <summary>What the staging folder can say of the files a host should have; what it no longer holds is left out.</summary>
    /// <param name="includesCaKey">True when the host should have <c>ca.key</c>; that of an external CA is nowhere.</param>
    public static ExpectedFiles Expect(string stagingPath, EtcdMember member, bool includesCaKey)
    {
        var folder = new StagingFolder(stagingPath);
        includesCaKey = includesCaKey && !folder.HasExternalCa(member);
        Dictionary<string, StagedKey> keys = [];
        foreach (string name in KubeadmCertificates.FilesOf(includesCaKey).Where(StagedFile.IsKeyPath))
        {
            if (folder.Files.Read(folder.HostFilePath(member, name)) is { } pem)
            {
                keys[name] = new StagedKey(Sha256Sum.Of(pem), CertificateKey.FromPem(pem));
                CryptographicOperations.ZeroMemory(pem);
            }
        }

        byte[]? config = folder.Files.Read(folder.KubeadmConfigPath(member));
        byte[]? ca = folder.Files.Read(folder.CertificatePath(member, KubeadmCertificates.CaName));
        return new ExpectedFiles(
            stagingPath,
            includesCaKey,
            config is null ? (ReadOnlyMemory<byte>?)null : config,
            ca is null ? null : Sha256Sum.Of(ca),
            keys);
    }

    /// <summary>A certificate file of the folder; null if it does not exist.</summary>
    public static PlacedCertificate? ReadCertificate(StagingFolder folder, string path)
        => folder.Files.ReadText(path) is { } pem ? new(pem, File.GetLastWriteTimeUtc(path)) : null;

    private static EtcdStagingException Missing(string path, string command, EtcdMember member)
        => new(EtcdError.StagingFileMissing, path, member.Name, command);
}
