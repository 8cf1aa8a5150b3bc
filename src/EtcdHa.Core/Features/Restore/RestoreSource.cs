using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Files;

namespace EtcdHa.Core.Features.Restore;

/// <summary>The data that a cluster is restored from: a snapshot on the workstation, or the database of a surviving member.</summary>
/// <param name="Id">The SHA-256 of the snapshot file, or the name of the surviving member. This value identifies the data when an
/// interrupted restore is resumed.</param>
internal sealed record RestoreSource(string Id)
{
    /// <summary>
    /// The open file with the data to restore. When the data comes from a surviving member, this is null until that member's database has
    /// been downloaded.
    /// </summary>
    public FileStream? File { get; init; }

    /// <summary>The information that was read from the snapshot in <see cref="File"/>.</summary>
    public EtcdSnapshot? Content { get; init; }

    public EtcdMember? Survivor { get; init; }

    /// <summary>Checks a snapshot file, and returns it as the source for a restore.</summary>
    /// <param name="file">The snapshot file. It is left open.</param>
    /// <exception cref="EtcdClusterException"><c>SnapshotRejected</c>.</exception>
    public static RestoreSource Of(FileStream file, EtcdTopology topology, RestoreRequest request, CancellationToken cancellationToken)
    {
        EtcdSnapshot found = SnapshotReader.Read(file, file.Name, cancellationToken);
        bool isIntact = found.Integrity == EtcdSnapshotIntegrity.Verified
            || (request.SkipsHashCheck && found.Integrity != EtcdSnapshotIntegrity.Invalid);
        string? why = !isIntact ? string.Join("; ", found.Findings)
            : request.MayBeForeign ? null : RestoreRule.WhyForeign(found, topology);
        return why is null
            ? new(found.Sha256) { File = file, Content = found }
            : throw new EtcdClusterException(EtcdError.SnapshotRejected, file.Name, why) { Subject = found };
    }

    /// <summary>
    /// Downloads the etcd database of the member from which the cluster is restored. The downloaded copy gets the same integrity checks as
    /// a snapshot file.
    /// </summary>
    /// <param name="folder">The workstation folder for the temporary copy. The copy occupies disk space until the caller closes
    /// <see cref="File"/>.</param>
    /// <exception cref="EtcdHaException"><c>SurvivorDataCorrupt</c>, <c>SnapshotCorrupt</c>, <c>SnapshotUnwritable</c>.</exception>
    public async Task<RestoreSource> FetchAsync(RemoteFile database, string folder, CancellationToken cancellationToken)
    {
        string path = Path.Combine(folder, $"survivor.{Guid.NewGuid():N}.db");
        FileStream? copy = null;
        try
        {
            copy = CreateUnlinked(path);
            string sha256 = await database.DownloadAsync(copy, _ => { }, cancellationToken);
            EtcdSnapshot found = SnapshotReader.Read(copy, path, cancellationToken);
            RestoreSource fetched = found.Sha256 != sha256
                    ? throw new EtcdClusterException(
                        EtcdError.SnapshotCorrupt, Id, "the downloaded database and the original file on the host have different checksums")
                : found.Integrity == EtcdSnapshotIntegrity.Invalid
                    ? throw new EtcdClusterException(EtcdError.SurvivorDataCorrupt, Id, found.Findings[^1]) { Subject = Survivor }
                : this with { File = copy, Content = found };
            copy = null;
            return fetched;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotUnwritable, path, e.Message) { Subject = path };
        }
        finally
        {
            await (copy?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    /// <summary>Returns the snapshot's path, or names the member whose data is restored.</summary>
    public override string ToString() => Survivor is null ? File!.Name : $"the data of {Survivor}";

    // Creates a temporary file for a downloaded etcd database, which contains the cluster's secrets. The file is deleted while still open,
    // so that nothing remains on disk even if this process is killed.
    private static FileStream CreateUnlinked(string path)
    {
        FileStreamOptions options = new()
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.Delete,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        var file = new FileStream(path, options);
        System.IO.File.Delete(path);
        return file;
    }
}
