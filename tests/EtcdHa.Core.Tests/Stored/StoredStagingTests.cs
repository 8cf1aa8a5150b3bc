using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Tests.Stored;

// The cmdlets that read a whole staging folder also contact its hosts, so these tests call their readers.
public sealed class StoredStagingTests
{
    public static TheoryData<string> Examples => [.. StoredExample.Names(StoredExample.Staging)];

    [Theory]
    [MemberData(nameof(Examples))]
    public Task A_stored_staging_folder_is_read_with_all_its_values(string example)
        => StoredExample.RequireCompleteAsync(example, ReadAsync);

    [Fact]
    public void The_removal_of_a_stored_staging_folder_includes_the_record_of_its_restore()
    {
        using var stored = StoredExample.Copy("0.1.0/staging/ca-rotation");
        var folder = new StagingFolder(stored.Folder);
        Assert.NotNull(folder.RestoreSource);

        folder.Remove();

        Assert.Null(folder.RestoreSource);
        Directory.CreateDirectory(stored.Folder);
    }

    private static async Task<object> ReadAsync(string path)
    {
        var folder = new StagingFolder(path);
        return new
        {
            Cluster = await ReadClusterAsync(folder),
            Ca = ReadCa(folder, KubeadmCertificates.CaName),
            Rotation = ReadRotation(folder),
            RetiredCas = folder.RetiredCas.Select(name => ReadCa(folder, name)).ToList(),
            folder.Record,
            folder.IsDowngrading,
            RestoreSha256 = folder.RestoreSource?.Sha256,
            RestorePath = folder.RestoreSource?.Path,
            LostHosts = LostHost.ParseLines(folder.Files.ReadText(folder.LostHostsPath)),
            Snapshots = folder.Snapshots.List().Select(snapshot => ReadSnapshot(folder, snapshot)).ToList(),
            Journal = WorkstationJournal.Read(path),
            ReportedRuns = WorkstationJournal.Read(path).Select(run => run.RunId)
                .Where(id => WorkstationJournal.WasInterruptionReported(path, id)).ToList(),
        };
    }

    private static async Task<object?> ReadClusterAsync(StagingFolder folder)
    {
        if (StagedTopology.Find(folder.Path) is not { } topology)
        {
            return null;
        }

        return new
        {
            Topology = topology,
            IsGenerated = IsGenerated(folder, folder.TopologyPath),
            Edits = StagedEdit.Find(topology, folder.Path),
            Members = await Task.WhenAll(topology.Members.Select(member => ReadMemberAsync(folder, topology, member))),
        };
    }

    private static async Task<object> ReadMemberAsync(StagingFolder folder, EtcdTopology topology, EtcdMember member) => new
    {
        IsConfigGenerated = IsGenerated(folder, folder.KubeadmConfigPath(member)),
        IsManifestGenerated = IsGenerated(folder, folder.ManifestPath(member)),
        Pki = folder.HasExternalCa(member) ? await ReadRequestsAsync(folder, topology, member) : ReadCertificates(folder, topology, member),
    };

    // A request that is missing or invalid does not have the status Unchanged.
    private static async Task<object> ReadRequestsAsync(StagingFolder folder, EtcdTopology topology, EtcdMember member)
    {
        IReadOnlyList<EtcdCertificateRequest> requests =
            await folder.Requests(topology, member).EnsureAsync(CertificateReplacement.None, CancellationToken.None);
        return requests.Select(request => new { request.Name, request.Subject, request.Status }).ToList();
    }

    private static object ReadCertificates(StagingFolder folder, EtcdTopology topology, EtcdMember member)
    {
        // The stored certificates expire, so the clock stays at the day after they were issued.
        DateTimeOffset now = StagedMember.ReadCa(folder)!.Document!.NotBefore.AddDays(1);
        StagedCertificates certificates = folder.Certificates(topology, member, now);
        return new
        {
            certificates.AreValid,
            TrustedCas = StagedMember.ReadCertificate(folder, folder.CertificatePath(member, KubeadmCertificates.CaName))?.Fingerprints,
            Certificates = certificates.Find([])?.Certificates.Select(found => new { found.Name, found.Sha256 }).ToList(),
        };
    }

    private static object? ReadRotation(StagingFolder folder)
    {
        var rotation = new StagedRotation(folder);
        if (rotation.CurrentPhase is null)
        {
            return null;
        }

        return new
        {
            rotation.CurrentPhase,
            rotation.WasOldDropped,
            rotation.WasLockedOut,
            Cas = StagedRotation.Names.Select(name => ReadCa(folder, name)).ToList(),
        };
    }

    private static object? ReadCa(StagingFolder folder, string name)
    {
        if (StagedMember.ReadCertificate(folder, folder.CaPath(name, ".crt")) is not { } certificate)
        {
            return null;
        }

        CertificateKey? key = folder.ReadPublicKey(folder.CaPath(name, ".key"));
        return new { certificate.Fingerprints, HasKey = key is not null && CertificateChecks.IsKeyOf(certificate.Pem, key) };
    }

    private static object ReadSnapshot(StagingFolder folder, string path)
    {
        EtcdSnapshot snapshot = SnapshotVerifier.Read(path, CancellationToken.None);
        bool isAfterBreak = !folder.Snapshots.WithoutBreak().Contains(path);
        return new { snapshot.Path, snapshot.Integrity, snapshot.Sha256, snapshot.ClusterUid, IsAfterBreak = isAfterBreak };
    }

    private static bool IsGenerated(StagingFolder folder, string path)
        => folder.ReadOriginal(path) is { } original && original == folder.Files.ReadText(path);
}
