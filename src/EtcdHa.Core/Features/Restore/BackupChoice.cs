using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.Records;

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
    /// <c>RestoreTimelineAmbiguous</c>, <c>RestoreBackupUnreadable</c>.</exception>
    public string BestIn(string folder)
    {
        IReadOnlyList<EtcdBackup> all = BackupFiles.ListIn(folder);
        EtcdBackup[] described = [.. all.Where(backup => backup.Problem is null)];
        EtcdBackup[] others = [.. all.Where(backup => backup.Problem is not null)];
        string path;
        try
        {
            path = BestIn(folder, described);
        }
        catch (EtcdStagingException e) when (e.Id == EtcdError.RestoreBackupNotFound && others.Length > 0)
        {
            throw Unreadable(others[0], alternative: null);
        }

        // A file's name does not rule out this cluster, because the hosts name their copies after its ID. Its time has whole seconds.
        EtcdBackup best = described.Single(backup => backup.Path == path);
        if (others.FirstOrDefault(other => other.Time.AddSeconds(1) > best.Time) is { } rival)
        {
            throw Unreadable(rival, best);
        }

        return path;
    }

    /// <summary>Refuses a backup that the operator has not named, unless its description can be read.</summary>
    /// <exception cref="EtcdStagingException"><c>RestoreBackupUnreadable</c>.</exception>
    public void RequireDescribed(string snapshotPath)
    {
        if (new BackupFiles(snapshotPath).Read() is { Problem: not null } backup)
        {
            throw Unreadable(backup, alternative: null);
        }
    }

    /// <param name="all">The backups in the folder whose description can be read.</param>
    /// <inheritdoc cref="BestIn(string)" path="/exception"/>
    public string BestIn(string folder, IReadOnlyList<EtcdBackup> all)
    {
        // A salvaged backup is used only if the operator names it.
        EtcdBackup[] unsalvaged = [.. all.Where(backup => !backup.Snapshot.IsSalvaged)];
        string cluster = ChooseCluster(folder, [.. unsalvaged.Where(backup => backup.IsVerified)]);
        EtcdBackup[] ofCluster = [.. unsalvaged.Where(backup => UidOrIdOf(backup) == cluster)];
        EtcdBackup[] verified = [.. ofCluster.Where(backup => backup.IsVerified)];

        // A damaged backup still shows that its timeline exists.
        ClusterHistory history = new ClusterHistory(new(cluster)).With(ofCluster.Select(KnownRevision.Of));
        if (Staged is not null)
        {
            history = history.With("the staging folder", [Staged]);
        }

        // Two clusters can have the same cluster ID, and thus timelines of the same name. A backup without a UID may be of either.
        var identity = ClusterIdentity.Of(verified[0]);
        EtcdBackup[] notForeign = [.. unsalvaged.Where(backup => identity.Owns(ClusterIdentity.Of(backup)) != Ownership.Foreign)];

        List<EtcdBackup> best = [];
        bool hasTimelineWithOnlyUnusable = false;
        foreach (Timeline timeline in CandidateTimelines(history))
        {
            EtcdBackup? backup = FindBest(history with { Current = timeline }, verified);
            if (backup is null)
            {
                // Another timeline must not win because this one's backups are damaged. An open break has no data that anybody has chosen.
                bool hasBackups = notForeign.Any(other => timeline.Is(TimelineOf(other)));
                hasTimelineWithOnlyUnusable |= hasBackups && !timeline.IsOpen;
            }
            else if (!best.Contains(backup))
            {
                best.Add(backup);
            }
        }

        if (best.Count == 1 && !hasTimelineWithOnlyUnusable)
        {
            return best[0].Path;
        }

        IEnumerable<EtcdBackup> choices = best.Count > 0 ? best : verified.DistinctBy(backup => TimelineOf(backup)?.Name);
        throw new EtcdStagingException(
            EtcdError.RestoreTimelineAmbiguous, folder, ClusterName, Message.Join(choices.Select(DescribeChoice)));
    }

    private EtcdStagingException Unreadable(EtcdBackup backup, EtcdBackup? alternative)
    {
        List<Message> choices = ["  - If you know that this is the backup to restore:" + CommandFor(backup.Path)];
        if (alternative is not null)
        {
            choices.Add($"  - If you accept older data ({BackupText.Describe(alternative)}):" + CommandFor(alternative.Path));
        }

        return new EtcdStagingException(EtcdError.RestoreBackupUnreadable, backup.Path, backup.Problem, Message.Join(choices));
    }

    private static string UidOrIdOf(EtcdBackup backup) => ClusterIdentity.Of(backup).Name;

    private static Timeline? TimelineOf(EtcdBackup backup) => KnownRevision.Of(backup).Timeline;

    // Returns the best backup of the history's current timeline and its ancestors. The time decides only between equal backups.
    private static EtcdBackup? FindBest(ClusterHistory history, EtcdBackup[] backups)
    {
        EtcdBackup? best = null;
        foreach (EtcdBackup backup in backups.OrderByDescending(backup => backup.Time))
        {
            var revision = KnownRevision.Of(backup);
            if (history.RelationOf(revision) is not (Relation.History or Relation.RolledBack))
            {
                continue;
            }

            if (best is null || CopyComparison.Compare(history, revision, KnownRevision.Of(best)).IsBetter)
            {
                best = backup;
            }
        }

        return best;
    }

    // Returns the timelines that the operator may mean: those on which the cluster may have run last, and their unanswered breaks.
    private Timeline[] CandidateTimelines(ClusterHistory history)
    {
        TimelineTree tree = history.Tree;
        Timeline? ofTopology = history.At(ClusterId).Current;
        Timeline[] own = ofTopology is null ? [] : [.. tree.HeadsFrom(ofTopology.ClusterId)];
        if (own.Length > 0 && RollsBack)
        {
            return own;
        }

        Timeline[] heads = own.Length > 0 ? own : [.. tree.Heads];
        IEnumerable<Timeline> breaks = tree.Open.Where(open => heads.Any(head => head.Is(open.Parent)));
        return [.. heads, .. breaks];
    }

    // Returns the cluster's UID, or else its ID. The name only selects backups: the restore refuses those of another cluster.
    private string ChooseCluster(string folder, EtcdBackup[] verified)
    {
        if (Uid is not null && verified.Any(backup => UidOrIdOf(backup) == Uid))
        {
            return Uid;
        }

        string[] named = [.. verified.Where(backup => backup.Cluster == ClusterName).Select(UidOrIdOf).Distinct()];
        if (named.Length == 0)
        {
            string names = string.Join(", ", verified.Select(backup => backup.Cluster).Distinct().DefaultIfEmpty("none"));
            throw new EtcdStagingException(EtcdError.RestoreBackupNotFound, folder, ClusterName, names);
        }

        if (named.Length > 1)
        {
            throw new EtcdStagingException(EtcdError.RestoreBackupAmbiguous, folder, ClusterName, string.Join(", ", named));
        }

        return named[0];
    }

    private Message DescribeChoice(EtcdBackup backup)
    {
        string origin = TimelineOf(backup)?.Origin switch
        {
            TimelineOrigin.Fork => "A restore that left the original cluster alone",
            TimelineOrigin.Break => "After the cluster went back in time or started empty",
            _ => "The original cluster",
        };
        return $"  - {origin}: {BackupText.Describe(backup)}." + CommandFor(backup.Path);
    }
}
