namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>Chooses the last version of a key from the database and its write-ahead log, and says what is in doubt.</summary>
internal sealed class VersionChoice(DamagedDatabase database, LoggedHistory history)
{
    // Limits the work for a crafted file, which can list one large value thousands of times.
    private const int MaxTries = 32;

    private readonly ValueCheck _values = new(database, history);
    private readonly HashSet<long> _listedLeases = database.ReadLeases();

    private KeyTree Tree => database.Tree;

    /// <summary>Returns null if the key does not exist, or is lost.</summary>
    /// <param name="notes">Receives what the operator should know about the key.</param>
    public KeptVersion? Choose(string key, List<SalvageNote> notes)
    {
        IEnumerable<FoundVersion> found = database.Scan.Versions.GetValueOrDefault(key) ?? [];
        FoundVersion[] versions = NewestFirst(found.Where(version => !history.Contradicts(key, version)));
        long newest = versions.FirstOrDefault().Revision;
        bool exists = versions.Length > 0 && !versions[0].IsDeletion;
        KeptVersion? kept = null;
        if (FindNewerChange(key, newest) is { } change)
        {
            newest = change.Modified.Revision.Likely;
            kept = ChooseLogged(key, change, exists, notes);
        }
        else if (exists)
        {
            kept = ChooseStored(key, versions, notes);
        }
        else
        {
            ReportLoggedCreation(FindLaterWrite(key, newest, afterIndex: 0, exists: null), notes);
        }

        // An unconfirmed version is never written. If the log confirms it, the log has also supplied its value.
        List<FoundVersion> unconfirmed = database.Unconfirmed.GetValueOrDefault(key) ?? [];
        if (found.Concat(unconfirmed).Any(version => version.Revision > newest && !IsRuledOut(version)))
        {
            notes.Add(SalvageNote.MayBeForged);
        }

        return kept;
    }

    private static (long, int) Order(FoundVersion version) => (version.Revision, version.SubRevision);

    private bool IsRuledOut(FoundVersion version) => database.HasChecksum ? !Tree.Has(version) : Tree.RulesOut(version);

    // A free page still counts if it has another copy or an earlier version of a current key.
    private FoundVersion[] NewestFirst(IEnumerable<FoundVersion> versions)
        => [.. versions.OrderByDescending(version => (Order(version), Tree.Has(version))).SkipWhile(IsRuledOut)];

    private KeyState? FindNewerChange(string key, long storedRevision)
    {
        if (history.FindLastChange(key) is not { Write: { } write } change || change.Modified.Revision.Low <= storedRevision)
        {
            return null;
        }

        // If a compaction has removed this version, one of the later writes has succeeded.
        bool mayBeCompacted = change.Modified.Revision.Low <= Tree.CompactRevision
            && history.OpenWritesOf(key).Any(later => later.Index > write.Index && history.IsCommitted(later));
        return mayBeCompacted || change.Content is { Value: null } ? null : change;
    }

    private LoggedVersion? ChooseLogged(string key, KeyState change, bool isStored, List<SalvageNote> notes)
    {
        LoggedVersion? logged = LoggedVersion.Of(key, change);
        long revision = change.Modified.Revision.Low;
        long index = change.Write!.Index;
        if (logged is null || history.IsRevokedAfter(logged.Lease, logged.Revision))
        {
            if (isStored)
            {
                notes.Add(SalvageNote.DeletionApplied);
            }

            ReportLoggedCreation(FindLaterWrite(key, revision, index, exists: false), notes);
            return null;
        }

        if (LacksLease(logged))
        {
            notes.Add(SalvageNote.LeaseLost);
            return null;
        }

        notes.Add(SalvageNote.WriteApplied);
        if (FindLaterWrite(key, revision, index, exists: true) is { } later)
        {
            notes.Add(later is LoggedDeletion ? SalvageNote.LaterDeletion : SalvageNote.LaterWrite);
        }

        return logged;
    }

    private KeptVersion? ChooseStored(string key, FoundVersion[] versions, List<SalvageNote> notes)
    {
        FoundVersion newest = versions[0];
        KeptVersion? kept = FindNewestUsable(key, versions);
        if (kept is not null && history.IsRevokedAfter(kept.Lease, kept.Revision))
        {
            notes.Add(SalvageNote.DeletionApplied);
            ReportLoggedCreation(FindLaterWrite(key, kept.Revision, FindIndexOf(key, kept), exists: null), notes);
            return null;
        }

        // A creation that the replay has left open may follow a deletion that is lost.
        bool mayBeDeleted = kept is not { Lease: 0 } || (!database.IsIntact && history.CompleteAfter is not null);
        bool? exists = mayBeDeleted ? null : true;
        LoggedWrite? later = FindLaterWrite(key, kept?.Revision ?? newest.Revision, FindIndexOf(key, kept), exists);
        FoundVersion[] copies = [.. versions.TakeWhile(copy => Order(copy) == Order(newest))];
        bool lacksLease = kept is not null && LacksLease(kept);
        bool isCompacted = copies.All(Tree.ShowsCompacted);
        bool mayBeCompacted = isCompacted || copies.All(Tree.MayBeCompacted);

        // Two independent signs show that the key no longer existed.
        bool isDeletedInLog = later is LoggedDeletion && history.SharesWrites && history.IsCommitted(later);
        if ((mayBeCompacted && lacksLease) || (isCompacted && isDeletedInLog))
        {
            return null;
        }

        if (kept is null || lacksLease)
        {
            notes.Add(lacksLease ? SalvageNote.LeaseLost : SalvageNote.ValueDamaged);
            return null;
        }

        SalvageNote? aboutValue = kept is StoredVersion stored ? stored.Doubt : SalvageNote.WriteApplied;
        if (aboutValue is not null)
        {
            notes.Add(aboutValue);
        }

        if (FindAgeDoubt(newest, kept, later, isCompacted, mayBeCompacted) is { } aboutAge)
        {
            notes.Add(aboutAge);
        }

        return kept;
    }

    // An earlier version counts only if it is of the same object, and not of one that was deleted before.
    private KeptVersion? FindNewestUsable(string key, FoundVersion[] newestFirst)
    {
        long created = newestFirst[0].CreateRevision;
        IEnumerable<FoundVersion> ofSameObject = newestFirst.TakeWhile(version => version.CreateRevision == created).Take(MaxTries);
        foreach (IEnumerable<FoundVersion> copies in ofSameObject.GroupBy(Order))
        {
            if (_values.ChooseBest(key, copies) is { } usable)
            {
                return usable;
            }
        }

        return null;
    }

    private SalvageNote? FindAgeDoubt(FoundVersion newest, KeptVersion kept, LoggedWrite? later, bool isCompacted, bool mayBeCompacted)
    {
        if (later is not null)
        {
            return later is LoggedDeletion ? SalvageNote.LaterDeletion : SalvageNote.LaterWrite;
        }

        if ((kept.Revision, kept.SubRevision) != Order(newest))
        {
            return SalvageNote.LaterVersionDamaged;
        }

        if (database.IsIntact || kept.Revision > history.CompleteAfter)
        {
            return null;
        }

        if (mayBeCompacted)
        {
            return isCompacted ? SalvageNote.Compacted : SalvageNote.PageMayBeFree;
        }

        return newest.Revision > Math.Max(Tree.CompactRevision, newest.CreateRevision) ? SalvageNote.ChangesOften : null;
    }

    private bool LacksLease(KeptVersion version)
        => version.Lease != 0 && !database.Scan.Leases.ContainsKey(version.Lease) && history.FindTimeToLive(version.Lease) is null;

    private void ReportLoggedCreation(LoggedWrite? later, List<SalvageNote> notes)
    {
        if (later is not LoggedPut put)
        {
            return;
        }

        // A key whose lease has ended is not lost.
        long lease = put.Lease ?? 0;
        bool hasLease = _listedLeases.Contains(lease) || history.FindTimeToLive(lease) is not null;
        if (lease == 0 || (hasLease && !history.HasEnded(lease)))
        {
            notes.Add(SalvageNote.OnlyInLog);
        }
    }

    // Returns 0 if the log does not have the version's write.
    private long FindIndexOf(string key, KeptVersion? version)
    {
        if (version is not null && history.FindChange(key, version.Revision)?.Write is { } write)
        {
            return write.Index;
        }

        if (version is not StoredVersion stored || history.Log.WritesOf(key).Count == 0)
        {
            return 0;
        }

        (int, uint)? value = LogAnchors.FingerprintOf(database.Scan, stored.Found);
        return history.Log.WritesOf(key).LastOrDefault(one => LogAnchors.FingerprintOf(one) == value && !(one.Expected >= stored.Revision))
            ?.Index ?? 0;
    }

    // Returns the last logged write that may have changed the key after a revision.
    private LoggedWrite? FindLaterWrite(string key, long revision, long afterIndex, bool? exists)
    {
        if (afterIndex == 0)
        {
            // A deletion that expects an earlier revision ends the life of an earlier object with this key.
            afterIndex = history.Log.WritesOf(key).LastOrDefault(write => write is LoggedDeletion && write.Expected < revision)?.Index ?? 0;
        }

        // The key's last certain change has been considered, and an intact tree has the result of every request up to its index.
        if (history.FindLastChange(key) is { Write: { } certain } change && change.Modified.Revision.High <= revision)
        {
            afterIndex = Math.Max(afterIndex, certain.Index);
        }

        afterIndex = Math.Max(afterIndex, database.IsIntact ? database.AppliedIndex : 0);
        return WriteLog.LastAfter(history.OpenWritesOf(key).Where(write => write.Index > afterIndex), revision, exists);
    }
}
