using System.Security.Cryptography;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Backup;

/// <summary>
/// Writes a backup on the workstation. Its files are collected in a temporary folder, and get their final names when they are complete.
/// </summary>
internal static class BackupWriter
{
    public const string SnapshotName = "snapshot" + BackupFiles.SnapshotExtension;

    public static bool IsFile(string path) => BackupFiles.CompressionOf(path) is not null;

    public static string FolderOf(string path) => IsFile(path) ? Path.GetDirectoryName(path)! : path;

    /// <param name="path">The snapshot file, or the folder in which the backup gets a generated name.</param>
    /// <param name="defaultCompression">Applies unless the extension of <paramref name="path"/> names a compression.</param>
    /// <param name="save">Saves the snapshot as <see cref="SnapshotName"/> in the temporary folder that it receives.</param>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnwritable</c>, <c>SnapshotRenameFailed</c>.</exception>
    public static async Task<EtcdBackup> WriteAsync(
        string path, EtcdCompression defaultCompression, BackupHostFiles found, Func<string, Task<EtcdBackup>> save,
        CancellationToken cancellationToken)
    {
        string folder = FolderOf(path);
        string part = BackupFiles.NewTemporaryFolder(folder);
        bool isSaved = false;
        try
        {
            StagingFiles.CreatePrivateFolder(part);

            // The rule stays in the backup's folder, whose manifests may contain secrets too.
            GitIgnore.Add(part, GitIgnore.Everything);
            EtcdBackup backup = await save(part);
            EtcdCompression compression =
                BackupFiles.CompressionOf(path) is { } named and not EtcdCompression.None ? named : defaultCompression;
            BackupFiles files = IsFile(path) ? new(path) : BackupFiles.NewIn(folder, backup);
            if (compression != EtcdCompression.None)
            {
                backup = await CompressAsync(part, backup, compression, Path.GetFileName(files.SnapshotPath), cancellationToken);
            }

            isSaved = true;
            backup = backup with { Images = [.. found.Images.Values.OrderBy(i => i.Member, StringComparer.Ordinal)] };
            return Complete(part, files, backup, found).Read()!;
        }
        catch (EtcdStagingException e) when (e.Id == EtcdError.SnapshotRenameFailed)
        {
            isSaved = true;
            BackupFiles.Keep(part);
            throw;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(path, e);
        }
        finally
        {
            if (!isSaved && Directory.Exists(part))
            {
                FileRetry.DeleteFolder(part, recursive: true);
            }
        }
    }

    // Replaces the verified snapshot in the temporary folder with a compressed copy, after it has unpacked and compared that copy.
    private static async Task<EtcdBackup> CompressAsync(
        string part, EtcdBackup backup, EtcdCompression compression, string name, CancellationToken cancellationToken)
    {
        string plain = Path.Combine(part, SnapshotName);
        string packed = plain + SnapshotArchive.ExtensionOf(compression);
        await SnapshotFile.WriteAsync(packed, file => Task.Run(() => Pack(file), cancellationToken), CheckAsync);
        FileRetry.Delete(plain);
        long length = new FileInfo(packed).Length;
        return backup with { Snapshot = backup.Snapshot with { Compression = compression }, CompressedLength = length };

        void Pack(Stream file)
        {
            using FileStream snapshot = File.OpenRead(plain);
            SnapshotArchive.Pack(snapshot, file, compression, name, cancellationToken);
        }

        async Task CheckAsync(string written)
        {
            await using FileStream file = File.OpenRead(written);
            using var hash = SHA256.Create();
            await using (var sink = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write))
            {
                SnapshotArchive.Unpack(file, sink, backup.Snapshot.Length, cancellationToken);
            }

            if (!Convert.ToHexString(hash.Hash!).Equals(backup.Snapshot.Sha256, StringComparison.OrdinalIgnoreCase))
            {
                throw new IOException("the compressed file does not unpack to the snapshot");
            }
        }
    }

    // If the move to the final path fails, the snapshot is kept, because there may be no chance to take another.
    private static BackupFiles Complete(string part, BackupFiles files, EtcdBackup backup, BackupHostFiles found)
    {
        string name = SnapshotName + SnapshotArchive.ExtensionOf(backup.Snapshot.Compression);
        string snapshot = Path.Combine(part, name);
        string target = files.PathOf(backup.Snapshot.Compression);
        try
        {
            BackupFiles.WriteMetadata(part, backup, found.Topology, found.Ca, found.Manifests);
            RequireNotExists(files);
            FileRetry.MoveFolder(part, files.Folder);
            snapshot = Path.Combine(files.Folder, name);
            SnapshotFile.Move(snapshot, target);
            return files;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or EtcdStagingException)
        {
            throw SnapshotFile.NotRenamed(snapshot, target, e);
        }
    }

    public static void RequireNotExists(BackupFiles files)
    {
        if (files.Exist)
        {
            throw Unwritable(files.SnapshotPath, new IOException("a backup with this name already exists"));
        }
    }

    private static EtcdStagingException Unwritable(string path, Exception e)
        => new(e, EtcdError.SnapshotUnwritable, path, e.Message) { Subject = path };
}
