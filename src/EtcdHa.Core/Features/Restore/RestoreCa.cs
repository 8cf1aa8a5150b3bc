using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Restore;

/// <summary>The CA of a restored cluster: the one in the staging folder, the old one with a key from the operator, or a new one.</summary>
/// <param name="Certificate">The CA certificate in PEM format; null if a new CA will be created.</param>
/// <param name="KeyPath">The key to import into the staging folder with the certificate; null if nothing is imported.</param>
internal sealed record RestoreCa(string? Certificate, string? KeyPath)
{
    /// <summary>The CAs in a backup's CA file besides the one that the operator has the key of.</summary>
    public IReadOnlyList<string> FurtherCas { get; private init; } = [];

    private OperatorFiles Files { get; init; } = new();

    public bool IsNew => Certificate is null;

    /// <summary>Whether the staging folder already has everything that it will have of the CA.</summary>
    public bool IsStaged => !IsNew && KeyPath is null;

    /// <summary>Chooses the CA and validates its files. Changes nothing.</summary>
    /// <exception cref="EtcdCertificateException"><c>CaNotFound</c>, or the CA or its key is invalid.</exception>
    public static RestoreCa Of(ClusterContext context, RestoreRequest request)
    {
        StagingFolder folder = context.Staging;
        DateTimeOffset now = context.Clock.GetUtcNow();
        bool isStaged = folder.HasCertificates || File.Exists(folder.CaCertificatePath);

        // An import that was interrupted between the key and the certificate is repeated.
        if (request.CaKeyPath is { } key && !(File.Exists(folder.CaCertificatePath) && folder.Ca.Read(now).KeyPath is not null))
        {
            var files = new OperatorFiles(request.CaKeyPassphrase, "-CaKeyPassphrase");
            if (!File.Exists(folder.CaCertificatePath) && request.SnapshotPath is not null)
            {
                return FromBackup(new(request.SnapshotPath), key, files, now);
            }

            string staged = folder.Files.ReadText(folder.CaCertificatePath)
                ?? throw new EtcdCertificateException(EtcdError.CaNotFound, folder.CaCertificatePath);
            return WithKey(folder.CaCertificatePath, staged, key, files, now);
        }

        // A survivor, a running cluster and a restore in place keep the certificates, so a new CA is never the right choice for them.
        bool keepsCertificates = request.SnapshotPath is null || request.RollsBack || RestoreRule.IsInPlace(context.Topology);
        return new(isStaged || keepsCertificates ? folder.Ca.ReadPair(now).CertificatePem : null, null);
    }

    /// <summary>Returns a note for each CA of the backup or of a host that the restored cluster will not trust.</summary>
    public IEnumerable<string> DroppedNotes(RestoreRequest request, RestoreState state)
    {
        if (request.IsCopy || state.IsInPlace)
        {
            return [];
        }

        string? saved = request.SnapshotPath is { } path ? new BackupFiles(path).ReadCa() : null;
        IEnumerable<(string Source, string? Pem)> files =
            state.Members.Select(m => ($"on {m}", state.Hosts[m.Name].Ca?.Pem)).Prepend(("in the backup", saved));
        string[] kept = [.. new PlacedCertificate(Certificate ?? "", default).Fingerprints];
        return from file in files
               from ca in CertificateDocument.ReadAll(file.Pem ?? "").OfType<CertificateDocument>()
               where !kept.Contains(ca.Sha256)
               group file.Source by BackupReview.Describe(ca) into same
               select $"The restored cluster will not trust the CA {same.Key}, which is {string.Join(" and ", same.Distinct())}. "
                   + "That CA is dropped, and its clients lose their access.";
    }

    /// <summary>Returns the members whose CA file has further CAs; none if they are a majority, whose CAs a restore must keep.</summary>
    public string[] MembersWithFurtherCas(RestoreState state, int hostCount)
    {
        HashSet<string> kept = [.. new PlacedCertificate(Certificate ?? "", default).Fingerprints];
        string[] wider =
            [.. state.Members.Select(m => m.Name).Where(name => kept.IsProperSubsetOf(state.Hosts[name].Ca?.Fingerprints ?? []))];
        return kept.Count == 0 || QuorumRule.IsMajority(wider.Length, hostCount) ? [] : wider;
    }

    /// <summary>Returns the phase that creates the files that a new workstation lacks.</summary>
    public Phase Phase(ClusterContext context, EtcdTopology? newFile) => new("set-up-workstation", "Create the topology file and the CA")
    {
        Pending = Change.OnWorkstation(
        [
            .. newFile is null ? [] : (string[])[$"create {newFile.Path}"],
            .. IsStaged ? [] : (string[])[$"{(IsNew ? "create a new CA" : "import the old CA and its key")} in {context.StagingPath}"],
            .. FurtherCas.Select(ca => $"trust the CA {ca}"),
        ]),
        Apply = async token =>
        {
            if (newFile is not null)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(newFile.Path)!);
                TopologyFiles.Export(newFile, newFile.Path!, withSchema: false, replace: false);
            }

            if (KeyPath is not null)
            {
                Import(context);
            }
            else if (IsNew)
            {
                await context.Staging.Ca.EnsureAsync(context.Topology, context.Clock.GetUtcNow(), token);
            }
        },
    };

    private static RestoreCa FromBackup(BackupFiles backup, string keyPath, OperatorFiles files, DateTimeOffset now)
    {
        if (backup.ReadCa() is not { } saved)
        {
            throw new EtcdCertificateException(
                EtcdError.CertificateFileUnreadable, backup.CaCertificatePath, "it is missing, empty, too large or a link.");
        }

        RestoreCa ca = WithKey(backup.CaCertificatePath, saved, keyPath, files, now);
        return ca with { FurtherCas = [.. CertificateDocument.ReadAll(ca.Certificate!).Skip(1).Select(BackupReview.Describe)] };
    }

    private static RestoreCa WithKey(string path, string pem, string keyPath, OperatorFiles files, DateTimeOffset now)
    {
        using SuppliedCa supplied = SuppliedCa.ForCluster(path, pem, keyPath, files);
        string certificates = string.Concat(supplied.Certificates);
        supplied.RequireValid(certificates, now, isInUse: true);
        return new(certificates, keyPath) { Files = files };
    }

    // Imports the certificates that the plan has shown. The file in the backup may have changed since.
    private void Import(ClusterContext context)
    {
        using SuppliedCa supplied = SuppliedCa.ForCluster(context.Staging.CaCertificatePath, Certificate!, KeyPath!, Files);
        context.Staging.Ca.Import(supplied, context.Clock.GetUtcNow(), force: false, isInUse: true);
    }
}
