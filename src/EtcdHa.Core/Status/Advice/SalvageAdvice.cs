using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Decides when a damaged database is worth salvaging, and when a salvaged backup is worth restoring.</summary>
internal static class SalvageAdvice
{
    public static bool IsDamagedOrSalvaged(DataCopy copy) => copy.Damaged is not null || copy.IsSalvaged;

    /// <summary>Checks whether a copy has only the data that has taken the place of an older cluster.</summary>
    public static bool HasOnlyNewCluster(StatusFacts facts, DataCopy copy)
    {
        if (!MayBeEmptied(facts))
        {
            return false;
        }

        if (copy is MemberCopy || facts.IsCopyFromStop(copy) || IsSalvageOfNewestCluster(copy))
        {
            return true;
        }

        // The copy from an earlier stop, and the same database where a restore has moved it. The older cluster is listed separately.
        return copy is HostCopy onHost && facts.Copies.Any(other => IsSameDatabase(onHost, other) && ContainsOlderCluster(facts, other));
    }

    /// <summary>Returns null if a damaged or salvaged copy may have data that no better copy has.</summary>
    public static string? WhyNotNeeded(StatusFacts facts, DataCopy copy)
    {
        if (facts.HasQuorum && !facts.NeedsRollback && !facts.IsBehindCache)
        {
            return "a quorum has the cluster's data";
        }

        if (copy.Damaged is null && HasOnlyNewCluster(facts, copy))
        {
            return "it has only the data from after the empty start";
        }

        if (!facts.HasQuorum && facts.DirectoryAhead is null && CountIntactMembers(facts) >= facts.Majority)
        {
            return "enough members have intact data";
        }

        if (FindIntactSubstitute(facts, copy) is { } substitute)
        {
            return $"{substitute} is intact, and at least as new";
        }

        if (copy.Damaged is not null && facts.Copies.OfType<SnapshotCopy>().Any(snapshot => IsSalvageOf(facts, snapshot, copy)))
        {
            return "it has been salvaged";
        }

        return null;
    }

    /// <summary>Returns the salvages and their restores, newest data first. Beside an intact copy, each is a question.</summary>
    public static IEnumerable<Proposal> Propose(StatusFacts facts)
    {
        DataCopy? intact = IntactCopies(facts).FirstOrDefault();
        DataCopy[] needed =
            [.. facts.Copies.Where(copy => IsDamagedOrSalvaged(copy) && IsOfCluster(facts, copy) && WhyNotNeeded(facts, copy) is null)];

        // Nothing shows whose data a damaged file has, so it is offered only if there is no other copy.
        bool hasOnlyDamagedFiles = intact is null && needed.All(IsDamagedFile);
        IEnumerable<DataCopy> offered = needed.Where(copy => hasOnlyDamagedFiles || !IsDamagedFile(copy))
            .OrderByDescending(copy => copy.Revision ?? long.MaxValue)
            .ThenBy(copy => copy.Damaged is not null);
        foreach (DataCopy copy in offered)
        {
            Proposal step = AskAboutIntactCopy(facts, RestoreAdvice.Use(facts, copy), intact);
            if (copy is OlderClusterCopy || facts.OlderCluster is not null)
            {
                step = step.If(Questions.OlderClusterIsWanted);
            }

            yield return step;
        }

        if (FindStoppedMemberToSalvage(facts, needed) is { } member)
        {
            Proposal salvage = SelectOldestCluster(Salvage(facts, member));
            yield return AskAboutIntactCopy(facts, salvage, intact).If(Questions.DirectoryIsOriginal);
        }
    }

    public static Proposal Salvage(StatusFacts facts, DataCopy copy)
    {
        Proposal step = new($"Salvage {copy} into a new backup. This changes nothing on the hosts.", "Repair-EtcdDatabase")
        {
            Kind = EtcdActionKind.FetchCopy,
            Sequel = "Then run Get-EtcdCluster with that folder in -BackupPath. See about_EtcdHa_DamagedDatabase.",
        };
        step = step.With("Path", facts.BackupFolder ?? CommandText.BackupFolder);
        if (copy is HostCopy onHost)
        {
            step = step.With("Member", onHost.Host.Name);
        }

        if (!IsInMemberDatabase(facts, copy))
        {
            step = step.With("Source", copy.Path);
        }

        return copy is OlderClusterCopy ? SelectOldestCluster(step) : step;
    }

    // An emptied member is worth a salvage even if no older cluster was found in it. The scan does not read a large database, and the
    // write-ahead log can have what etcd has overwritten.
    private static MemberCopy? FindStoppedMemberToSalvage(StatusFacts facts, DataCopy[] needed)
    {
        DirectoryCopy? fromStop = facts.Copies.OfType<DirectoryCopy>().FirstOrDefault(facts.IsCopyFromStop);
        if (fromStop is null || !facts.MayBeStoppedEmptied)
        {
            return null;
        }

        bool hasOtherSalvage = needed.Any(copy => copy.Damaged is not null);
        bool hasBeenSalvaged = needed.Any(copy => copy.Revision >= fromStop.Revision);
        if (hasOtherSalvage || hasBeenSalvaged)
        {
            return null;
        }

        return new(fromStop.Host, facts.Topology.DataDir) { Known = fromStop.Known, Keys = fromStop.Keys };
    }

    private static DataCopy? FindIntactSubstitute(StatusFacts facts, DataCopy copy)
    {
        // The revisions go on after a start on a damaged tree, so a backup of the emptied cluster looks like a newer one.
        if (MayBeEmptied(facts))
        {
            return null;
        }

        return IntactCopies(facts).FirstOrDefault(intact => intact.Relation == Relation.History && IsAtLeastAsNew(intact));

        // Data that a restore has discarded is not better, but the operator may still want its later writes.
        bool IsAtLeastAsNew(DataCopy intact)
        {
            var comparison = CopyComparison.Compare(facts.History, copy.Reliable, intact.Known);
            return !comparison.MayBeBetter && !comparison.HasHigherRevision;
        }
    }

    private static Proposal AskAboutIntactCopy(StatusFacts facts, Proposal step, DataCopy? intact)
    {
        if (intact is null)
        {
            return step;
        }

        Question isOfNoUse = MayBeEmptied(facts) ? Questions.CopyIsTooOldOrEmptied : Questions.CopyIsTooOld;
        string age = intact.Time is { } time ? $", from {DescribeAge(facts.Now - time)} ago," : "";
        return step.If(isOfNoUse.About($"{intact}{age}"));
    }

    // The cmdlet also accepts this for a file with one cluster.
    private static Proposal SelectOldestCluster(Proposal salvage) => salvage.With("ClusterNumber", 1);

    private static bool IsSameDatabase(HostCopy copy, DataCopy other)
        => other.IsOn(copy.Host) && (other.Path == copy.Path || (copy.Index is not null && other.Index == copy.Index));

    private static bool ContainsOlderCluster(StatusFacts facts, DataCopy copy)
        => copy is HostCopy onHost && facts.HostOf(onHost.Host)?.Verified.GetValueOrDefault(copy.Path)?.ContainsOlderCluster == true;

    private static bool IsDamagedFile(DataCopy copy) => copy is FileCopy && copy.Damaged is not null;

    private static bool IsSalvageOfNewestCluster(DataCopy copy) => copy is SnapshotCopy { Backup.IsNewestOfSeveralClusters: true };

    private static bool MayBeEmptied(StatusFacts facts) => facts.IsEmptied || facts.MayBeStoppedEmptied;

    private static bool IsInMemberDatabase(StatusFacts facts, DataCopy copy)
        => copy is MemberCopy || (copy is HostCopy && copy.Path == HostDatabase.PathOf(facts.Topology));

    private static IEnumerable<DataCopy> IntactCopies(StatusFacts facts) => facts.Copies
        .Where(copy => copy.IsReadable && copy.Problem is null)
        .Where(copy => CopyVerdict.IsUseful(facts, copy) && !HasOnlyNewCluster(facts, copy));

    private static int CountIntactMembers(StatusFacts facts)
        => IntactCopies(facts).OfType<MemberCopy>().Count(copy => facts.Members.Any(host => host.Member == copy.Host));

    private static bool IsOfCluster(StatusFacts facts, DataCopy copy)
    {
        if (copy.Problem is not null || copy.Relation is Relation.RolledBack or Relation.Elsewhere)
        {
            return false;
        }

        // A restore moves the damaged data aside, and must not lead to its salvage at the next outage.
        if (copy is HostCopy && OtherDatabase.IsLeftOnPurpose(copy.Path))
        {
            return false;
        }

        return copy.Owner == Ownership.Ours || (copy.Owner == Ownership.Unknown && facts.SharesMember(copy));
    }

    private static bool IsSalvageOf(StatusFacts facts, SnapshotCopy snapshot, DataCopy damaged)
    {
        if (!snapshot.IsSalvaged || snapshot.Backup is not { } backup)
        {
            return false;
        }

        if (backup.Source != SourceNameOf(facts, damaged) || !IsOfCluster(facts, snapshot))
        {
            return false;
        }

        bool wantsOlderCluster = damaged is OlderClusterCopy || MayBeEmptied(facts);
        if (wantsOlderCluster && IsSalvageOfNewestCluster(snapshot))
        {
            return false;
        }

        // The folder can also have the salvage of an earlier outage. The write-ahead log can add revisions to those in the file.
        if (damaged.Damaged?.Revision is { } revision)
        {
            return snapshot.Revision >= revision;
        }

        bool isRecent = facts.Now - backup.Time < TimeSpan.FromDays(1);
        return isRecent && !facts.Data.IsRestoredSince(backup.ClusterId ?? "");
    }

    // Returns what Repair-EtcdDatabase records as the source of its backup.
    private static string SourceNameOf(StatusFacts facts, DataCopy copy)
    {
        if (copy is not HostCopy onHost)
        {
            return copy.Path;
        }

        return IsInMemberDatabase(facts, copy) ? onHost.Host.Name : $"{onHost.Host.Name}:{copy.Path}";
    }

    private static string DescribeAge(TimeSpan age)
    {
        if (age.TotalHours < 2)
        {
            return Plural.Of((long)Math.Max(0, age.TotalMinutes), "minute");
        }

        return age.TotalDays < 2 ? Plural.Of((long)age.TotalHours, "hour") : Plural.Of((long)age.TotalDays, "day");
    }
}
