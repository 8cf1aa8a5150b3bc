using System.Collections.Concurrent;
using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Backup;

internal sealed partial class ClusterBackup
{
    private const string SnapshotName = "snapshot" + BackupFiles.SnapshotExtension;

    private static bool IsFile(string path) => BackupFiles.CompressionOf(path) is not null;

    private static string FolderOf(string path) => IsFile(path) ? Path.GetDirectoryName(path)! : path;

    private async Task<EtcdBackup> WriteAsync(
        string path, HostFiles found, Func<string, Task<EtcdBackup>> save, CancellationToken cancellationToken)
    {
        string folder = FolderOf(path);
        string part = BackupFiles.NewTemporaryFolder(folder);
        bool isSaved = false;
        try
        {
            StagingFiles.CreatePrivateFolder(part);
            EtcdBackup backup = await save(part);
            EtcdCompression compression = BackupFiles.CompressionOf(path) is { } named and not EtcdCompression.None ? named : Compression;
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
                SnapshotArchive.Unpack(file, sink, cancellationToken);
            }

            if (!Convert.ToHexString(hash.Hash!).Equals(backup.Snapshot.Sha256, StringComparison.OrdinalIgnoreCase))
            {
                throw new IOException("the compressed file does not unpack to the snapshot");
            }
        }
    }

    // If the move to the final path fails, the snapshot is kept, because there may be no chance to take another.
    private static BackupFiles Complete(string part, BackupFiles files, EtcdBackup backup, HostFiles found)
    {
        string name = SnapshotName + SnapshotArchive.ExtensionOf(backup.Snapshot.Compression);
        string snapshot = Path.Combine(part, name);
        string target = files.PathOf(backup.Snapshot.Compression);
        try
        {
            BackupFiles.WriteMetadata(part, backup, found.Ca, found.Manifests);
            RequireNotExists(files);
            FileRetry.MoveFolder(part, files.Folder);
            snapshot = Path.Combine(files.Folder, name);
            FileRetry.Move(snapshot, target);
            return files;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or EtcdStagingException)
        {
            throw SnapshotFile.NotRenamed(snapshot, target, e);
        }
    }

    private static void RequireNotExists(BackupFiles files)
    {
        if (files.Exist)
        {
            throw Unwritable(files.SnapshotPath, new IOException("a backup with this name already exists"));
        }
    }

    private static EtcdStagingException Unwritable(string path, Exception e)
        => new(e, EtcdError.SnapshotUnwritable, path, e.Message) { Subject = path };
}
