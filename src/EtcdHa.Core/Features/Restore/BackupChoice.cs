using EtcdHa.Core.Cluster.Diagnosis;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// Chooses the backup that a folder stands for: the best one of the topology's timeline, followed through the restores that stopped their
/// parent. Between timelines, only the operator chooses.
/// </summary>
/// <param name="ClusterName">The name that the operator typed.</param>
/// <param name="CommandFor">Returns the operator's command with a snapshot file instead of the folder.</param>
internal sealed record BackupChoice(string ClusterName, Func<string, CommandLine> CommandFor)
{
    /// <summary>The cluster's UID, or the value of -SourceCluster; null if only its name is known.</summary>
    public string? Uid { get; init; }

    /// <summary>The topology's cluster ID; null without a topology.</summary>
    public string? ClusterId { get; init; }

    /// <summary>The record in the staging folder, if any.</summary>
    public ClusterRecord? Staged { get; init; }

    /// <summary>
    /// Whether the restore replaces a running cluster. The operator has then decided against the data from after a break.
    /// </summary>
    public bool RollsBack { get; init; }

    /// <exception cref="EtcdStagingException"><c>RestoreBackupNotFound</c>, <c>RestoreBackupAmbiguous</c>,
    /// <c>RestoreTimelineAmbiguous</c>.</exception>
    public string BestIn(string folder) => BestIn(folder, BackupFiles.FindIn(folder));

    /// <param name="all">The backups in the folder.</param>
    /// <inheritdoc cref="BestIn(string)" path="/exception"/>
    public string BestIn(string folder, IReadOnlyList<EtcdBackup> all)
    {
        all = [.. all.Where(backup => !backup.Snapshot.IsSalvaged)];
        EtcdBackup[] backups = OfCluster(folder, [.. all.Where(backup => backup.IsVerified)]);
        string cluster = ClusterIdentity.Of(backups[0]).Name;

        // A damaged backup still shows that its timeline exists.
        ClusterHistory history = new ClusterHistory(new(cluster))
            .With(all.Where(backup => ClusterIdentity.Of(backup).Name == cluster).Select(KnownRevision.Of))
            .With("the staging folder", Staged is null ? [] : [Staged]);
        TimelineTree tree = history.Tree;
        Timeline[] own = ClusterId is null ? [] : [.. tree.HeadsFrom(history.At(ClusterId).Current!.ClusterId)];
        Timeline[] heads = own.Length > 0 ? own : [.. tree.Heads];
        IEnumerable<Timeline> breaks = RollsBack && own.Length > 0 ? [] : tree.Open.Where(open => heads.Any(head => head.Is(open.Parent)));
        EtcdBackup[] best = [.. heads.Concat(breaks).Select(BestOf).OfType<EtcdBackup>().Distinct()];
        bool hasOnlyDamaged = heads.Any(head => BestOf(head) is null && all.Any(backup => head.Is(KnownRevision.Of(backup).Timeline)));
        if (best is [var only] && !hasOnlyDamaged)
        {
            return only.Path;
        }

        IEnumerable<EtcdBackup> choices = best.Length > 0 ? best : backups.DistinctBy(backup => KnownRevision.Of(backup).Timeline?.Name);
        throw new EtcdStagingException(
            EtcdError.RestoreTimelineAmbiguous, folder, ClusterName, Message.Join(choices.Select(Choice)));

        EtcdBackup? BestOf(Timeline timeline)
        {
            ClusterHistory view = history with { Current = timeline };
            return backups.Where(backup => view.RelationOf(KnownRevision.Of(backup)) >= Relation.RolledBack)
                .MaxBy(backup => (view.RankOf(KnownRevision.Of(backup)), backup.Time));
        }
    }

    // The restore refuses a backup with the right name if it belongs to another cluster.
    private EtcdBackup[] OfCluster(string folder, EtcdBackup[] verified)
    {
        ILookup<string, EtcdBackup> clusters = verified.ToLookup(backup => ClusterIdentity.Of(backup).Name);
        if (Uid is not null && clusters.Contains(Uid))
        {
            return [.. clusters[Uid]];
        }

        return clusters.Where(cluster => cluster.Any(backup => backup.Cluster == ClusterName)).ToArray() switch
        {
            [var only] => [.. only],
            [] => throw new EtcdStagingException(
                EtcdError.RestoreBackupNotFound, folder, ClusterName,
                string.Join(", ", verified.Select(backup => backup.Cluster).Distinct().DefaultIfEmpty("none"))),
            var several => throw new EtcdStagingException(
                EtcdError.RestoreBackupAmbiguous, folder, ClusterName, string.Join(", ", several.Select(cluster => cluster.Key))),
        };
    }

    private Message Choice(EtcdBackup backup)
    {
        string origin = KnownRevision.Of(backup).Timeline?.Origin switch
        {
            TimelineOrigin.Fork => "A restore that left the original cluster alone",
            TimelineOrigin.Break => "After the cluster went back in time or started empty",
            _ => "The original cluster",
        };
        return $"  - {origin}: {BackupFindings.Describe(backup)}." + CommandFor(backup.Path);
    }
}
