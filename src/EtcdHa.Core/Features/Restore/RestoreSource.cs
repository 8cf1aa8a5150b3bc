using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Restore;

/// <summary>What a cluster is made anew of: a snapshot on this machine, or what a member has on its host.</summary>
/// <param name="Id">Tells a restore of the same again: the file's SHA-256, or the member's name.</param>
internal sealed record RestoreSource(string Id)
{
    /// <summary>The snapshot, open; null: the survivor's data is still to be fetched.</summary>
    public FileStream? File { get; init; }

    /// <summary>What is in that file.</summary>
    public EtcdSnapshot? Content { get; init; }

    public EtcdMember? Survivor { get; init; }

    /// <param name="file">Stays open.</param>
    /// <exception cref="EtcdClusterException"><c>SnapshotNotFit</c>.</exception>
    public static RestoreSource Of(FileStream file, EtcdTopology topology, RestoreRequest request, CancellationToken cancellationToken)
    {
        EtcdSnapshot found = SnapshotReader.Read(file, file.Name, cancellationToken);
        bool isIntact = found.Integrity == EtcdSnapshotIntegrity.Verified
            || (request.SkipsHashCheck && found.Integrity != EtcdSnapshotIntegrity.Invalid);
        string? why = !isIntact ? string.Join("; ", found.Findings) : request.MayBeForeign ? null : WhyForeign(found, topology);
        return why is null
            ? new(found.Sha256) { File = file, Content = found }
            : throw new EtcdClusterException(EtcdError.SnapshotNotFit, file.Name, why) { Subject = found };
    }

    /// <summary>Null for a snapshot of the topology's cluster. By addresses, as each restore gives the members other IDs.</summary>
    public static string? WhyForeign(EtcdSnapshot snapshot, EtcdTopology topology)
    {
        string[] peers = [.. snapshot.Members.SelectMany(m => m.PeerUrls)];
        return topology.Members.Any(m => peers.Contains(m.PeerUrl(topology)))
            ? null : "it is of a cluster whose members were " + string.Join(", ", peers);
    }

    /// <summary>Brings the survivor's database to this machine and checks it as a snapshot is.</summary>
    /// <param name="folder">Where it takes room until the caller closes <see cref="File"/>.</param>
    /// <exception cref="EtcdHaException"><c>SurvivorDamaged</c>, <c>EtcdSnapshotDamaged</c>, <c>EtcdSnapshotUnwritable</c>.</exception>
    public async Task<RestoreSource> FetchAsync(RemoteFile database, string folder, CancellationToken cancellationToken)
    {
        string path = Path.Combine(folder, $"survivor.{Guid.NewGuid():N}.db");
        FileStream? copy = null;
        try
        {
            copy = CreateNameless(path);
            await database.DownloadAsync(copy, _ => { }, cancellationToken);
            EtcdSnapshot found = SnapshotReader.Read(copy, path, cancellationToken);
            RestoreSource fetched = found.Sha256 != database.Sha256
                    ? throw new EtcdClusterException(EtcdError.EtcdSnapshotDamaged, Id, "it does not have the checksum that it has there")
                : found.Integrity == EtcdSnapshotIntegrity.Invalid
                    ? throw new EtcdClusterException(EtcdError.SurvivorDamaged, Id, found.Findings[^1]) { Subject = Survivor }
                : this with { File = copy, Content = found };
            copy = null;
            return fetched;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdStagingException(e, EtcdError.EtcdSnapshotUnwritable, path, e.Message) { Subject = path };
        }
        finally
        {
            await (copy?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    /// <summary>A file's path, or whose data it is.</summary>
    public override string ToString() => Survivor is null ? File!.Name : $"the data of {Survivor}";

    // It holds the cluster's secrets: nothing of it stays, however this process ends.
    private static FileStream CreateNameless(string path)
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
