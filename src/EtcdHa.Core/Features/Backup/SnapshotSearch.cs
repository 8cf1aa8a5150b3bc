using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Finds the snapshots among the operator's files, also those that another tool has saved.</summary>
internal static class SnapshotSearch
{
    private static readonly string[] Extensions = [".db", ".snap", ".snapshot", ".gz", ".zst", ".zip"];

    // A link in the backup storage could lead to any file of the workstation.
    private static readonly EnumerationOptions WithoutLinks =
        new() { AttributesToSkip = FileAttributes.Hidden | FileAttributes.System | FileAttributes.ReparsePoint };

    public static bool HasSnapshotName(string path) => Extensions.Contains(Path.GetExtension(path));

    /// <summary>Reads only a few pages. Returns null for a file that is compressed, damaged or no snapshot.</summary>
    public static long? RevisionOf(string path)
    {
        try
        {
            using FileStream file = SnapshotFile.OpenRead(path);
            return SnapshotContent.ReadPosition(file, CancellationToken.None).Revision;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SnapshotDamageException)
        {
            return null;
        }
    }

    /// <summary>Returns a file as it is. For a folder, returns its backups, newest first, and then the snapshots of other tools.</summary>
    /// <param name="areEncrypted">Whether to take only the encrypted files of a folder.</param>
    /// <exception cref="EtcdStagingException"><c>BackupFolderEmpty</c>.</exception>
    public static IReadOnlyList<string> At(string path, bool areEncrypted = false)
    {
        if (!Directory.Exists(path))
        {
            return [path];
        }

        IReadOnlyList<EtcdBackup> backups = BackupFiles.FindIn(path);
        string[] endings = areEncrypted ? [EtcdBackup.EncryptedExtension] : Extensions;
        string[] files =
        [
            .. backups.Where(backup => !areEncrypted || backup.IsEncrypted).Select(backup => backup.Path),
            .. OthersIn([path], backups).Where(file => endings.Contains(Path.GetExtension(file))),
        ];
        if (files.Length == 0)
        {
            throw new EtcdStagingException(EtcdError.BackupFolderEmpty, path, string.Join(", ", endings));
        }

        return files;
    }

    /// <summary>Returns the files in some folders that are not the snapshots of the given backups.</summary>
    public static IEnumerable<string> OthersIn(IEnumerable<string> paths, IEnumerable<EtcdBackup> backups)
        => paths.SelectMany(path => Directory.Exists(path) ? Directory.EnumerateFiles(path, "*", WithoutLinks) : [path])
            .Except(backups.Select(backup => backup.Path)).Order(StringComparer.Ordinal);

    /// <summary>Verifies files, and returns the undamaged snapshots. A file that is not a snapshot is ignored.</summary>
    /// <param name="skipped">Receives each file that is unreadable, or is a damaged snapshot.</param>
    public static List<SavedSnapshot> Read(IEnumerable<string> paths, Action<UnusableFile> skipped, CancellationToken cancellationToken)
    {
        List<SavedSnapshot> usable = [];
        foreach (string path in paths)
        {
            EtcdSnapshot found;
            try
            {
                found = SnapshotVerifier.Read(path, cancellationToken);
            }
            catch (EtcdStagingException e)
            {
                skipped(new(path, e.Message));
                continue;
            }

            if (found.Integrity != EtcdSnapshotIntegrity.Invalid)
            {
                usable.Add(BackupFiles.Describe(found));
            }
            else if (HasSnapshotName(path)
                || found.Findings.All(f => f.Fault is not (EtcdSnapshotFault.NotDatabase or EtcdSnapshotFault.NotEtcd)))
            {
                skipped(new(path, string.Join("; ", found.Findings), IsDamaged: true));
            }
        }

        return usable;
    }
}
