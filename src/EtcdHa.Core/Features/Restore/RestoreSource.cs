using System.Text;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Restore;

/// <summary>The data that a cluster is restored from: a snapshot on the workstation, or the database of a surviving member.</summary>
/// <param name="Id">The snapshot's SHA-256, or the surviving member's name. A resumed restore recognizes its data by it.</param>
internal sealed record RestoreSource(string Id)
{
    private IReadOnlySet<EncryptionKey>? _encryptionKeys;

    /// <summary>The open file with the data. For a surviving member, null until its database has been downloaded.</summary>
    public FileStream? File { get; init; }

    public EtcdSnapshot? Content { get; init; }

    /// <summary>The backup that the snapshot is part of; null if there is none.</summary>
    public EtcdBackup? Backup { get; init; }

    public EtcdMember? Survivor { get; init; }

    public bool IsSalvaged => Content is { IsSalvaged: true };

    private KeyHistory? SavedKeys { get; init; }

    /// <summary>Checks a snapshot file, and returns it as the source for a restore.</summary>
    /// <param name="file">The snapshot file. It is left open.</param>
    /// <exception cref="EtcdClusterException"><c>SnapshotRejected</c>, <c>RestoreSourceSalvaged</c>.</exception>
    public static RestoreSource Of(OpenSnapshot file, RestoreRequest request, CancellationToken cancellationToken)
    {
        EtcdSnapshot found = file.Read(cancellationToken);
        bool isIntact = found.Integrity is EtcdSnapshotIntegrity.Verified or EtcdSnapshotIntegrity.Salvaged
            || (request.SkipsHashCheck && found.Integrity != EtcdSnapshotIntegrity.Invalid);
        if (!isIntact)
        {
            throw new EtcdClusterException(EtcdError.SnapshotRejected, found.Path, string.Join("; ", found.Findings)) { Subject = found };
        }

        if (found.IsSalvaged && request.IsSnapshotUnnamed)
        {
            throw new EtcdClusterException(EtcdError.RestoreSourceSalvaged, found.Path) { Subject = found };
        }

        return new(found.Sha256) { File = file.Content, Content = found, SavedKeys = file.Keys, Backup = BackupFiles.Of(found) };
    }

    /// <summary>Downloads the surviving member's database, and verifies it like a snapshot.</summary>
    /// <param name="folder">The workstation folder for the temporary copy. The copy occupies disk space until the caller closes
    /// <see cref="File"/>.</param>
    /// <exception cref="EtcdHaException"><c>SurvivorDataCorrupt</c>, <c>SnapshotCorrupt</c>, <c>SnapshotUnwritable</c>.</exception>
    public async Task<RestoreSource> FetchAsync(RemoteFile database, string folder, CancellationToken cancellationToken)
    {
        FileStream copy = await OpenSnapshot.DownloadAsync(database, folder, cancellationToken);
        try
        {
            EtcdSnapshot found = SnapshotReader.Read(copy, folder, cancellationToken);
            if (found.Integrity == EtcdSnapshotIntegrity.Invalid)
            {
                throw new EtcdClusterException(EtcdError.SurvivorDataCorrupt, Id, found.Findings[^1]) { Subject = Survivor };
            }

            return this with { File = copy, Content = found };
        }
        catch
        {
            await copy.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the keys that the API servers need to decrypt the snapshot; empty for a survivor, whose data is current.</summary>
    public IReadOnlySet<EncryptionKey> EncryptionKeys(CancellationToken cancellationToken)
        => _encryptionKeys ??= Survivor is null ? History(cancellationToken).EncryptionKeys() : new HashSet<EncryptionKey>();

    /// <summary>
    /// Returns the CA certificates that the API servers had published in the snapshot. It has none if that ConfigMap is missing or
    /// encrypted, or if the source is a survivor.
    /// </summary>
    public PlacedCertificate KubernetesCas(CancellationToken cancellationToken)
    {
        byte[] key = Encoding.UTF8.GetBytes("/registry" + PublishedClientCas.Key);
        byte[] value = (Survivor is null ? History(cancellationToken).ValueOf(key) : null) ?? [];

        // Protobuf stores the PEM text as it is, but a PEM reader needs white space before it.
        return new(Encoding.Latin1.GetString(value).Replace("-----BEGIN", "\n-----BEGIN", StringComparison.Ordinal), default);
    }

    /// <summary>Returns the reader of a snapshot's keys.</summary>
    public KeyReader Keys(CancellationToken cancellationToken)
    {
        KeyHistory history = History(cancellationToken);
        return (visit, token) => Task.Run(() => history.ReadCurrent(visit), token);
    }

    public override string ToString() => Survivor is null ? Content!.Path : $"the data of {Survivor}";

    /// <summary>Only for a snapshot.</summary>
    public KeyHistory History(CancellationToken cancellationToken) => SavedKeys!.Until(cancellationToken);
}
