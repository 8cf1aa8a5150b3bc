using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Core.Features.Restore;

/// <summary>Compares the source of a restore with the other copies of the data.</summary>
internal sealed class NewerCopies(ClusterFacts facts, RestoreRequest request)
{
    private const int MaxShown = 3;

    private DataCopy? Source => field ??= facts.Copies.FirstOrDefault(IsSource);

    /// <summary>Reads the copies on the hosts, in the staging folder and next to the snapshot.</summary>
    public static async Task<NewerCopies> ReadAsync(
        ClusterContext context, RestoreRequest request, RestoreState state, CancellationToken cancellationToken)
    {
        string? folder = Path.GetDirectoryName(request.SnapshotPath);
        IReadOnlyList<EtcdBackup> backups = folder is null ? [] : BackupFiles.FindIn(folder);
        ClusterFacts facts = state.Facts.WithFiles(backups, state.Facts.Snapshots);
        string[] files = folder is null ? [] : [.. SnapshotSearch.OthersIn([folder], backups).Where(IsWorthVerifying)];
        facts = await CopyReader.WithDatabasesAsync(facts, context.Hosts, _ => true, cancellationToken);
        return new(CopyReader.WithFiles(facts, files, readsUndo: true, cancellationToken), request);

        bool IsWorthVerifying(string file)
        {
            // The folder of a named file may be any folder, such as the operator's home, with files that are no snapshots.
            bool isBackupFolder = request.IsSnapshotUnnamed;
            if (!isBackupFolder && !SnapshotSearch.HasSnapshotName(file))
            {
                return false;
            }

            long? revision = SnapshotSearch.RevisionOf(file);
            return revision is null ? isBackupFolder : revision > state.Source.Content?.Revision;
        }
    }

    /// <summary>Returns the line for the plan; empty if no copy may be newer.</summary>
    public IEnumerable<string> Notes()
    {
        DataCopy[] newer = [.. facts.Copies.Where(copy => IsAlternative(copy) && MayBeNewer(copy))];
        if (newer.Length == 0)
        {
            return [];
        }

        string more = newer.Length > MaxShown ? $", and {newer.Length - MaxShown} more" : "";
        return [$"Other copies: these may be newer: {string.Join(", ", newer.Take(MaxShown))}{more}. Get-EtcdCluster lists all copies."];
    }

    /// <summary>Returns the error for a source that the operator has not named, if another copy may be the better choice.</summary>
    public EtcdClusterException? Refusal()
    {
        if (!request.IsSnapshotUnnamed || Source is null)
        {
            return null;
        }

        DataCopy[] rivals = [.. facts.Copies.Where(IsRival).DistinctBy(copy => copy.Timeline?.Name)];
        return rivals.Length == 0 ? null : new RivalCopies(facts, request, Source, rivals).Refusal(copy => $"{copy}");
    }

    private bool IsSource(DataCopy copy) => copy switch
    {
        MemberCopy member => member.Host.Name == request.Survivor,
        FileCopy file => file.Path == request.SnapshotPath,
        _ => false,
    };

    private bool IsAlternative(DataCopy copy)
    {
        // The operator knows that a rollback gives up the members' data.
        bool isGivenUp = request.RollsBack && copy is MemberCopy;
        return copy != Source && copy.Owner != Ownership.Foreign && !isGivenUp;
    }

    // A rival is a copy that the operator must reject explicitly, by naming the source.
    private bool IsRival(DataCopy copy)
    {
        if (!IsAlternative(copy) || !copy.IsReadable || copy.Problem is not null)
        {
            return false;
        }

        if (MayBeOfLaterRecovery(copy))
        {
            return true;
        }

        // An operator who pipes one backup to a rollback knows that newer data exists.
        bool wantsOlderData = request.RollsBack && request.IsSnapshotPiped;
        return !wantsOlderData && IsNewer(CompareWithSource(copy));
    }

    private CopyComparison CompareWithSource(DataCopy copy) => CopyComparison.Compare(facts.History, copy.Known, Source?.Known);

    // A copy that only lacks some of the source's writes has nothing that the restore could lose.
    private static bool IsNewer(CopyComparison comparison) => comparison.IsBetter && comparison.Reason != CopyReason.LacksDiscardedWrites;

    private bool MayBeNewer(DataCopy copy)
    {
        if (MayBeOfLaterRecovery(copy))
        {
            return true;
        }

        CopyComparison comparison = CompareWithSource(copy);
        return comparison.Reason switch
        {
            CopyReason.UnknownRevision => IsUnreadFileOrDirectory(copy),
            CopyReason.UnknownTimeline => comparison.HasHigherRevision,
            CopyReason.OtherTimeline => comparison.HasHigherRevision && !IsRuledOutByRunningCluster(copy),
            _ => IsNewer(comparison),
        };
    }

    // A running cluster shows that another branch was a rehearsal, and its rollback gives up the data from after a break on purpose.
    private bool IsRuledOutByRunningCluster(DataCopy copy) => facts.HasQuorum && copy.Relation is Relation.Elsewhere or Relation.AfterBreak;

    private static bool IsUnreadFileOrDirectory(DataCopy copy)
    {
        bool isUnread = copy.Known is null && copy.Integrity == EtcdDataCopyIntegrity.Unknown;
        return isUnread && copy.Kind is EtcdDataCopyKind.Directory or EtcdDataCopyKind.File;
    }

    private bool MayBeOfLaterRecovery(DataCopy copy)
    {
        bool isOnTimelineOfSource = Source?.Timeline?.Is(copy.Timeline) == true;
        return facts.Copies.MayBeFromRealRecovery(copy) && !isOnTimelineOfSource;
    }
}
