using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Finds the snapshots among the operator's files, also those that another tool has saved.</summary>
internal static class SnapshotFiles
{
    /// <summary>Returns the files in some folders that are not the snapshots of the given backups.</summary>
    public static IEnumerable<string> OthersIn(IEnumerable<string> folders, IEnumerable<EtcdBackup> backups)
        => folders.SelectMany(folder => Directory.EnumerateFiles(folder, "*", new EnumerationOptions()))
            .Except(backups.Select(backup => backup.Path)).Order(StringComparer.Ordinal);

    /// <summary>Verifies files, and returns the undamaged snapshots. A file that is not a snapshot is ignored.</summary>
    /// <param name="warn">Receives a warning for each file that is unreadable, or is a damaged snapshot.</param>
    public static List<SavedSnapshot> Read(IEnumerable<string> paths, Action<string> warn, CancellationToken cancellationToken)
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
                warn($"{path} was skipped. {e.Message} {e.RecommendedAction}");
                continue;
            }

            if (found.Integrity != EtcdSnapshotIntegrity.Invalid)
            {
                usable.Add(new(found, BackupFiles.Of(found)));
            }
            else if (found.Findings.All(f => f.Fault is not (EtcdSnapshotFault.NotDatabase or EtcdSnapshotFault.NotEtcd)))
            {
                warn($"{path} is damaged: {string.Join("; ", found.Findings)}");
            }
        }

        return usable;
    }
}
