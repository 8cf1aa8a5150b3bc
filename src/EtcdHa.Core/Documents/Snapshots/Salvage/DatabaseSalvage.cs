using System.Text;
using Google.Protobuf;
using static EtcdHa.EtcdSalvageState;

namespace EtcdHa.Core.Documents.Snapshots.Salvage;

/// <summary>
/// Chooses the last usable version of each key in a damaged database, and writes a new snapshot. The write-ahead log verifies values
/// and shows what is missing, but it is not replayed, because it also has the transactions that failed.
/// </summary>
internal sealed class DatabaseSalvage(DamagedDatabase database, WriteLog log)
{
    // Limits the work for a crafted file, which can list one large value thousands of times.
    private const int MaxTries = 32;

    private readonly ValueCheck _values =
        new(database.File, database.Scan, log) { HasChecksum = database.HasChecksum, IsFileDamaged = !database.IsIntact };

    private readonly List<UsableVersion> _kept = [];
    private readonly List<EtcdSalvageFinding> _findings = [];
    private readonly SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);

    public bool IsTreeIntact => database.IsIntact;

    public int Keys => _kept.Count;

    /// <summary>The number of keys of each resource type, after <see cref="Write"/>.</summary>
    public IReadOnlyDictionary<string, long> Counts => _counts;

    /// <summary>Complete after <see cref="Write"/>.</summary>
    public IEnumerable<EtcdSalvageFinding> Findings
        => _findings.OrderBy(finding => finding.State).ThenBy(finding => finding.Key, StringComparer.Ordinal);

    private KeyTree Tree => database.Tree;

    /// <summary>Returns the sentences about what the findings cannot show.</summary>
    public IEnumerable<string> Warnings()
    {
        if (!database.IsIntact)
        {
            long found = database.Scan.Versions.Values.SelectMany(versions => versions, (_, version) => version.Revision)
                .Where(revision => revision > Tree.CompactRevision).Distinct().Count();
            long missing = database.Revision - Math.Max(1, Tree.CompactRevision) - found;
            yield return (missing > 0 ? $"At least {missing} of the revisions since the last compaction are missing. " : "")
                + "Objects that are not listed can also be lost, outdated or deleted"
                + (log.IsEmpty ? ", and no write-ahead log shows which." : ", if their last change is not in the write-ahead log.");
        }
        else if (log.IsEmpty && !database.HasChecksum)
        {
            yield return "The last writes may be missing, and no write-ahead log shows which.";
        }

        foreach (string loss in database.Losses())
        {
            yield return loss;
        }
    }

    /// <param name="isExcluded">Receives each key as the findings show it; null if no key is excluded.</param>
    public void Choose(Func<string, bool>? isExcluded, CancellationToken cancellationToken)
    {
        Dictionary<string, List<FoundVersion>> found = database.Scan.Versions;
        HashSet<long?> leases = [.. Tree.Root?.Read("lease")?.Select(record => PageScan.LeaseOf(record.Key, record.Value)) ?? []];
        foreach (string key in found.Keys.Concat(log.Keys.Where(key => !found.ContainsKey(key))))
        {
            cancellationToken.ThrowIfCancellationRequested();
            FoundVersion[] versions = NewestFirst(found.GetValueOrDefault(key) ?? []);
            bool exists = versions is [{ IsDeletion: false }, ..];
            if (isExcluded?.Invoke(TextOf(Encoding.Latin1.GetBytes(key))) == true && exists)
            {
                Report(key, Excluded, "-ExcludeKey names it");
            }
            else if (exists)
            {
                Choose(key, versions);
            }
            else if (LastWrite(key, versions.FirstOrDefault().Revision, kept: null) is { IsDeletion: false } write
                && (write.Lease == 0 || leases.Contains(write.Lease)))
            {
                Report(key, Lost, "only the write-ahead log has it");
            }
        }
    }

    public void Write(Stream snapshot, CancellationToken cancellationToken)
    {
        ObjectRisks risks = new();
        byte[] filler = new byte[_kept.Max(version => version.Found.Length)];
        _kept.Sort((one, other) => Order(one.Found).CompareTo(Order(other.Found)));
        BoltWriter.WriteSnapshot(snapshot, writer => WriteBuckets(writer, isLayout: true), writer => WriteBuckets(writer, isLayout: false));
        Report(risks);

        void WriteBuckets(BoltWriter writer, bool isLayout)
        {
            (long Main, long Sub) last = default;
            foreach (UsableVersion version in _kept)
            {
                cancellationToken.ThrowIfCancellationRequested();

                // The stored sub-revisions can collide if a free page is from before a restore.
                last = (version.Found.Revision, version.Found.Revision == last.Main ? last.Sub + 1 : 0);
                byte[] revision = EtcdEntry.WriteRevision(last.Main, last.Sub);
                ReadOnlySpan<byte> message =
                    isLayout && !version.IsFromLog ? filler.AsSpan(0, version.Found.Length) : _values.Read(version);
                writer.Add(revision, message);
                if (!isLayout)
                {
                    Count(new(revision, message), risks);
                }
            }

            writer.EndBucket("key");
            database.WriteOtherBuckets(writer, _kept.Select(version => version.Lease).Where(lease => lease != 0).Distinct());
        }
    }

    private static (long, int) Order(FoundVersion version) => (version.Revision, version.SubRevision);

    private static string TextOf(byte[] key) => TerminalText.Line(Encoding.UTF8.GetString(key), TerminalText.MaxSentence);

    // A free page still counts if it has another copy or an earlier version of a current key.
    private FoundVersion[] NewestFirst(List<FoundVersion> versions) =>
    [
        .. versions.OrderByDescending(version => (Order(version), Tree.Has(version)))
            .SkipWhile(version => database.HasChecksum ? !Tree.Has(version) : Tree.RulesOut(version)),
    ];

    private void Choose(string key, FoundVersion[] versions)
    {
        FoundVersion newest = versions[0];
        IReadOnlyList<LoggedWrite> writes = log.Of(key);
        UsableVersion? kept = versions.TakeWhile(version => version.CreateRevision == newest.CreateRevision).Take(MaxTries).GroupBy(Order)
            .Select(copies => _values.Best(copies, writes)).FirstOrDefault(usable => usable is not null);
        LoggedWrite? later = LastWrite(key, kept?.Found.Revision ?? newest.Revision, kept);
        bool lacksLease = kept is { Lease: not 0 } && !database.Scan.Leases.ContainsKey(kept.Lease);
        bool mayBeCompacted = versions.TakeWhile(copy => Order(copy) == Order(newest)).All(Tree.MayBeCompacted);

        // Two independent signs show that the key no longer existed.
        if (mayBeCompacted && (lacksLease || later is { IsDeletion: true, HasOtherCondition: false }))
        {
            return;
        }

        if (kept is null || lacksLease)
        {
            Report(key, Lost, lacksLease ? "its lease is lost" : "its value is damaged");
            return;
        }

        _kept.Add(kept);
        if (kept.Doubt is { } doubt)
        {
            Report(key, Unverified, doubt);
        }

        bool isConfirmed = database.IsIntact || (kept.Logged?.Index >= log.CompleteFrom && !log.IsEndDamaged);
        bool changesOften = newest.Revision > Math.Max(Tree.CompactRevision, newest.CreateRevision);
        if (later is { IsDeletion: true })
        {
            Report(key, PossiblyDeleted, "the write-ahead log has a later deletion");
        }
        else if (later is not null || Order(kept.Found) != Order(newest))
        {
            Report(key, PossiblyOutdated, later is null ? "a later version is damaged" : "the write-ahead log has a later write");
        }
        else if (mayBeCompacted && (!isConfirmed || kept.Lease != 0))
        {
            Report(key, PossiblyDeleted, "it was found only on a page that may have been free");
        }
        else if (changesOften && !isConfirmed)
        {
            Report(key, PossiblyOutdated, "it was changed recently, and later changes may be lost");
        }
    }

    private LoggedWrite? LastWrite(string key, long revision, UsableVersion? kept)
    {
        // An intact tree has the result of every request up to its index, unless its last leaf is stale.
        long applied = database.IsIntact ? Tree.Root?.Index ?? 0 : 0;
        IEnumerable<LoggedWrite> writes =
            from write in log.Of(key)
            let mustHaveSucceeded = kept?.Logged is not null && !write.HasOtherCondition && (write.Expected ?? revision) == revision
            where write.Index > (kept?.Logged?.Index ?? 0) && (write.Index > applied || mustHaveSucceeded)
            select write;
        if (kept?.Logged is null)
        {
            // A deletion that expects an earlier revision ends the life of an earlier object with this key.
            long ended = writes.LastOrDefault(write => write.IsDeletion && write.Expected < revision)?.Index ?? 0;
            writes = writes.Where(write => write.Index > ended);
        }

        return WriteLog.LastAfter(writes, revision, exists: kept is { Lease: 0 } ? true : null);
    }

    private void Count(EtcdEntry entry, ObjectRisks risks)
    {
        string type = KeyGroup.Of(entry.Key).Resource;
        _counts[type] = _counts.GetValueOrDefault(type) + 1;
        if (ObjectKey.Parse(entry.Key) is { } key)
        {
            risks.Add(key, ObjectRisks.IsDeletionFinal(key) ? ObjectContent.Read(type, ByteString.CopyFrom(entry.Value)) : null);
        }
    }

    private void Report(ObjectRisks risks)
    {
        HashSet<string> absent = [.. _findings.Where(finding => finding.State is Lost or Excluded).Select(finding => finding.Key)];
        foreach (ObjectKey key in database.IsIntact ? [] : risks.Missing.Where(key => !absent.Contains(key.Text)))
        {
            Report(Encoding.UTF8.GetBytes(key.Text), Lost, "another object refers to it");
        }

        foreach (ObjectKey key in risks.BeingDeleted)
        {
            Report(Encoding.UTF8.GetBytes(key.Text), BeingDeleted, "Kubernetes would finish its deletion");
        }

        foreach (ObjectKey key in risks.Unreadable)
        {
            Report(Encoding.UTF8.GetBytes(key.Text), Unverified, "it is encrypted or unreadable, so a pending deletion would not be seen");
        }
    }

    private void Report(string key, EtcdSalvageState state, string reason) => Report(Encoding.Latin1.GetBytes(key), state, reason);

    private void Report(byte[] key, EtcdSalvageState state, string reason) => _findings.Add(
        new() { State = state, Key = TextOf(key), ResourceType = KeyGroup.Of(key).Resource, Reason = reason });
}
