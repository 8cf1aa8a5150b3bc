using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Backup;

/// <summary>A snapshot that is open for reading. A compressed snapshot is unpacked to a temporary file.</summary>
internal sealed class OpenSnapshot : IDisposable
{
    private readonly string _path;
    private readonly EtcdCompression _compression;
    private EtcdSnapshotFinding? _damage;
    private KeyHistory? _keys;

    private OpenSnapshot(string path, FileStream content, EtcdCompression compression)
    {
        _path = path;
        Content = content;
        _compression = compression;
    }

    /// <summary>The uncompressed snapshot.</summary>
    public FileStream Content { get; }

    /// <summary>The keys that <see cref="Read"/> has found in an undamaged snapshot.</summary>
    public KeyHistory Keys => _keys ?? throw new InvalidOperationException("The snapshot is damaged, or was not read.");

    /// <exception cref="EtcdStagingException"><c>SnapshotUnreadable</c>; <c>SnapshotFormatUnsupported</c>: the file is encrypted, has
    /// another compression, or contains several snapshots; <c>SnapshotUnpackFailed</c>.</exception>
    public static OpenSnapshot Of(string path, CancellationToken cancellationToken)
    {
        FileStream? file = null;
        try
        {
            file = SnapshotFile.OpenRead(path);
            byte[] head = SnapshotArchive.Head(file);
            if (SnapshotArchive.UnsupportedFormatOf(head) is var (format, command))
            {
                throw new EtcdStagingException(EtcdError.SnapshotFormatUnsupported, path, format, command) { Subject = path };
            }

            if (SnapshotArchive.IsPacked(head))
            {
                return Unpack(path, file, SnapshotArchive.CompressionOf(head), cancellationToken);
            }

            OpenSnapshot plain = new(path, file, EtcdCompression.None);
            file = null;
            return plain;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotUnreadable, path, e.Message);
        }
        finally
        {
            file?.Dispose();
        }
    }

    /// <summary>
    /// Creates a temporary file for etcd data, which contains the cluster's secrets. The file is deleted while it is still open, so that
    /// nothing remains on disk even if this process is killed.
    /// </summary>
    public static FileStream CreateTemporary(string folder)
    {
        string path = Path.Combine(folder, $"etcdha.{Guid.NewGuid():N}.db");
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
        File.Delete(path);
        return file;
    }

    /// <summary>Downloads a file to one from <see cref="CreateTemporary"/>.</summary>
    /// <exception cref="EtcdHaException"><c>SnapshotCorrupt</c>, <c>SnapshotUnwritable</c>, <c>RemoteCommandFailed</c>.</exception>
    public static async Task<FileStream> DownloadAsync(RemoteFile source, string folder, CancellationToken cancellationToken)
    {
        FileStream? unfinished = null;
        try
        {
            FileStream copy = CreateTemporary(folder);
            unfinished = copy;
            await source.DownloadAsync(copy, _ => { }, cancellationToken);
            unfinished = null;
            return copy;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotUnwritable, folder, e.Message) { Subject = folder };
        }
        finally
        {
            if (unfinished is not null)
            {
                await unfinished.DisposeAsync();
            }
        }
    }

    /// <inheritdoc cref="SnapshotReader.Read(Stream, string, CancellationToken)" path="/summary"/>
    public EtcdSnapshot Read(CancellationToken cancellationToken)
    {
        EtcdSnapshot read = SnapshotReader.Read(Content, _path, out _keys, cancellationToken) with { Compression = _compression };
        return _damage is null ? read : read with { Findings = [_damage] };
    }

    public void Dispose() => Content.Dispose();

    private static long FreeSpaceOf(string folder)
    {
        try
        {
            return new DriveInfo(folder).AvailableFreeSpace;
        }
        catch (ArgumentException)
        {
            // On Windows, a network share is no drive.
            return long.MaxValue;
        }
    }

    private static OpenSnapshot Unpack(string path, FileStream file, EtcdCompression compression, CancellationToken cancellationToken)
    {
        string folder = Path.GetTempPath();
        OpenSnapshot? open = null;
        try
        {
            open = new(path, CreateTemporary(folder), compression);
            try
            {
                long limit = SnapshotArchive.LimitFor(file.Length, FreeSpaceOf(folder));
                int count = SnapshotArchive.Unpack(file, open.Content, limit, cancellationToken);
                open._damage = count switch
                {
                    0 => new(EtcdSnapshotFault.NotDatabase, "the archive contains no etcd snapshot"),
                    1 => null,
                    _ => throw new EtcdStagingException(
                        EtcdError.SnapshotFormatUnsupported, path, $"an archive of {count} snapshots",
                        compression == EtcdCompression.Zip ? "Expand-Archive" : "tar -xf"),
                };
            }
            catch (SnapshotDamageException e)
            {
                open._damage = e.Finding;
            }
            catch (NotSupportedException e)
            {
                throw new EtcdStagingException(e, EtcdError.SnapshotFormatUnsupported, path, e.Message, compression switch
                {
                    EtcdCompression.Gzip => "gzip --decompress --keep",
                    EtcdCompression.Zstd => "zstd --decompress --long=31",
                    EtcdCompression.Zip => "unzip",
                    _ => "tar -xf",
                });
            }

            OpenSnapshot unpacked = open;
            open = null;
            return unpacked;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotUnpackFailed, path, folder, e.Message.TrimEnd('.')) { Subject = path };
        }
        finally
        {
            open?.Dispose();
        }
    }
}
