using System.Text;
using EtcdHa.Core.Documents.Snapshots;
using Google.Protobuf;
using static EtcdHa.EtcdSalvageState;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>Collects the last version of each key of one cluster in a damaged database, and writes them to a new snapshot.</summary>
internal sealed class DatabaseSalvage
{
    // Limits the work for a crafted file.
    private const int MaxClusters = 5;

    private readonly DamagedDatabase _database;
    private readonly LoggedHistory _history;
    private readonly HashSet<string> _unclearKeys;
    private readonly List<(string Key, KeptVersion Version)> _kept = [];
    private readonly List<EtcdSalvageFinding> _findings = [];
    private readonly List<EtcdSalvageFinding> _doubts = [];
    private long _revision;

    private DatabaseSalvage(DamagedDatabase database, WriteLog log, IEnumerable<string> unclearKeys, CancellationToken cancellationToken)
    {
        _database = database;
        _history = new(database, log, cancellationToken);
        _unclearKeys = [.. unclearKeys];
    }

    public bool IsTreeIntact => _database.IsIntact;

    /// <summary>Null if the log is missing or was set aside.</summary>
    public ulong? ClusterId => _history.Log.Owner?.ClusterId;

    public int Keys => _kept.Count;

    /// <summary>The resource type and the namespace of each key, after <see cref="Choose"/>.</summary>
    public IEnumerable<KeyGroup> Groups => _kept.Select(kept => KeyGroup.Of(Encoding.Latin1.GetBytes(kept.Key)));

    /// <summary>The most important first. Complete after <see cref="Write"/>.</summary>
    public IEnumerable<EtcdSalvageFinding> Findings => Sort(_findings);

    /// <summary>The doubts without evidence for the single key.</summary>
    public IEnumerable<EtcdSalvageFinding> Doubts => Sort(_doubts);

    /// <summary>Returns a salvage for each cluster in the file, oldest first. Nearly always, there is one.</summary>
    /// <param name="file">A seekable stream with any content. It must stay open, and so must the logs.</param>
    /// <param name="logs">The files of the write-ahead log, oldest first.</param>
    public static IReadOnlyList<DatabaseSalvage> Read(Stream file, IEnumerable<Stream> logs, CancellationToken cancellationToken)
    {
        var database = DamagedDatabase.Read(file, cancellationToken);
        WriteLog log = WalReader.Read(logs, database.MayHaveMember, cancellationToken);
        IEnumerable<string> unclear = [];
        List<DatabaseSalvage> clusters = [];
        while (clusters.Count + 1 < MaxClusters && database.FindEmptyStart(log) is { } start)
        {
            // The older part may consist of several clusters too.
            (database, DamagedDatabase newer) = database.SplitAt(start);
            (log, WriteLog newerLog) = start.Split(log);
            clusters.Insert(0, new(newer, newerLog, unclear, cancellationToken));
            unclear = start.UnclearKeys;
        }

        if (clusters.Count == 0)
        {
            database = database.WithoutForgedPages();
        }

        clusters.Insert(0, new(database, log, unclear, cancellationToken));

        // A client may have seen any of these revisions, whichever cluster is salvaged.
        long revision = clusters.Max(cluster => Math.Max(cluster._database.Revision, cluster._history.HighestRevision));
        foreach (DatabaseSalvage cluster in clusters)
        {
            cluster._revision = revision;
        }

        return clusters;
    }

    /// <summary>Returns the sentences about what the findings cannot show.</summary>
    public IEnumerable<string> Warnings()
    {
        if (_database.FailsChecksum)
        {
            yield return "The snapshot's checksum does not match, so any value may be wrong.";
        }

        if (_history.ContradictsDatabase)
        {
            yield return "The database contradicts its write-ahead log. If the data was replaced, as by an empty start, the backup can "
                + "have objects from before and after that.";
        }

        if (DescribeLog() is { } log)
        {
            yield return log;
        }

        if (DescribeUnknownKeys() is { } keys)
        {
            yield return keys;
        }

        foreach (string loss in _database.Losses())
        {
            yield return loss;
        }
    }

    /// <param name="isExcluded">Receives each key as the findings show it; null if no key is excluded.</param>
    public void Choose(Func<string, bool>? isExcluded, CancellationToken cancellationToken)
    {
        VersionChoice choice = new(_database, _history);
        List<SalvageNote> notes = [];
        foreach (string key in _database.Scan.Versions.Keys.Union(_history.Log.Keys).Union(_database.Unconfirmed.Keys).Union(_unclearKeys))
        {
            cancellationToken.ThrowIfCancellationRequested();
            notes.Clear();
            KeptVersion? kept = choice.Choose(key, notes);
            if (isExcluded?.Invoke(SalvageNote.TextOf(Encoding.Latin1.GetBytes(key))) == true && kept is not null)
            {
                notes = [SalvageNote.NamedByOperator];
            }
            else if (kept is not null)
            {
                _kept.Add((key, kept));
            }
            else if (notes.Count == 0 && _unclearKeys.Contains(key) && !_history.IsWhole && _history.FindLastChange(key) is null)
            {
                notes.Add(SalvageNote.ClusterUnclear);
            }

            foreach (SalvageNote note in notes)
            {
                Report(Encoding.Latin1.GetBytes(key), note);
            }
        }
    }

    public void Write(Stream snapshot, CancellationToken cancellationToken)
    {
        ObjectRisks risks = new();
        KeptVersion[] versions = [.. _kept.Select(kept => kept.Version).OrderBy(version => (version.Revision, version.SubRevision))];
        byte[] filler = new byte[versions.Max(version => version.Length)];
        BoltWriter.WriteSnapshot(snapshot, writer => WriteBuckets(writer, isLayout: true), writer => WriteBuckets(writer, isLayout: false));
        Report(risks);

        void WriteBuckets(BoltWriter writer, bool isLayout)
        {
            (long Main, long Sub) last = default;
            foreach (KeptVersion version in versions)
            {
                cancellationToken.ThrowIfCancellationRequested();

                // The stored sub-revisions can collide if a free page is from before a restore.
                last = (version.Revision, version.Revision == last.Main ? last.Sub + 1 : 0);
                byte[] revision = EtcdEntry.WriteRevision(last.Main, last.Sub);
                ReadOnlySpan<byte> message = isLayout ? filler.AsSpan(0, version.Length) : version.ReadMessage();
                writer.Add(revision, message);
                if (!isLayout)
                {
                    AddRisks(new(revision, message), risks);
                }
            }

            // Like a restore with --bump-revision, an empty entry raises the revision.
            if (_revision > last.Main)
            {
                writer.Add(EtcdEntry.WriteRevision(_revision, 0), []);
            }

            writer.EndBucket("key");
            IEnumerable<long> leases = versions.Select(version => version.Lease).Where(lease => lease != 0).Distinct();
            _database.WriteOtherBuckets(writer, Math.Max(_revision, last.Main), leases, _history);
        }
    }

    private static IEnumerable<EtcdSalvageFinding> Sort(List<EtcdSalvageFinding> findings)
        => findings.OrderBy(finding => (finding.State is FromLog or Excluded, RankOf(finding.ResourceType), finding.State))
            .ThenBy(finding => finding.Key, StringComparer.Ordinal);

    // Kubernetes writes Events and Leases again by itself.
    private static int RankOf(string resourceType) => resourceType switch
    {
        ObjectKey.Namespaces => 0,
        ObjectKey.Volumes or ObjectKey.VolumeClaims => 1,
        "clusterrolebindings" or "rolebindings" or "clusterroles" or "roles" => 2,
        ObjectKey.Secrets or ObjectKey.Definitions or "serviceaccounts" => 3,
        ObjectKey.Events or "leases" or "masterleases" => 5,
        _ => 4,
    };

    private static void AddRisks(EtcdEntry entry, ObjectRisks risks)
    {
        if (ObjectKey.Parse(entry.Key) is { } key)
        {
            string type = KeyGroup.Of(entry.Key).Resource;
            risks.Add(key, ObjectRisks.IsDeletionFinal(key) ? ObjectContent.Read(type, ByteString.CopyFrom(entry.Value)) : null);
        }
    }

    private string? DescribeLog()
    {
        WriteLog log = _history.Log;
        if (log.WhyUnused is { } reason)
        {
            return $"The write-ahead log was not used, because {reason}. The last writes may be missing.";
        }

        if (log.IsEmpty)
        {
            return _database.HasChecksum ? null : "The last writes may be missing, and no write-ahead log shows which.";
        }

        if (_history.CompleteAfter is null)
        {
            string why = _history.SharesWrites || log.Parts.Count > 1 || log.Parts[0].MayBeForged
                ? "it is damaged near its end, or ends before the database"
                : "the database has none of its writes. It may be from another cluster";
            return $"The write-ahead log was not applied, because {why}. The last writes may be missing.";
        }

        return log.IsEndDamaged ? "The end of the write-ahead log is damaged or lost, so the last writes may be missing." : null;
    }

    private string? DescribeUnknownKeys()
    {
        if (_database.HasChecksum || (_database.FailsChecksum && _database.IsIntact) || _history.IsWhole)
        {
            return null;
        }

        string which = _history.CompleteAfter is { } start ? $"An object that has not changed since revision {start}" : "An object";
        if (_database.IsIntact)
        {
            return $"{which} can be damaged without being listed, because the database has no checksums.";
        }

        long compacted = Math.Max(DamagedDatabase.EmptyRevision, _database.Tree.CompactRevision);
        long end = _history.CompleteAfter ?? _database.Revision;
        long found = _database.Scan.Entries.Select(entry => entry.Version.Revision)
            .Where(revision => revision > compacted && revision <= end).Distinct().Count();
        long missing = end - compacted - found;
        return (missing > 0 ? $"At least {missing} of the revisions since the last compaction are missing. " : "")
            + $"{which} can be lost, outdated, deleted or damaged without being listed.";
    }

    private void Report(ObjectRisks risks)
    {
        HashSet<string> absent = [.. _findings.Where(finding => finding.State is Lost or Excluded).Select(finding => finding.Key)];
        if (!_database.IsIntact && !_history.IsWhole)
        {
            foreach (ObjectKey key in risks.Missing.Where(key => !absent.Contains(key.Text)))
            {
                Report(Encoding.UTF8.GetBytes(key.Text), SalvageNote.Referenced);
            }
        }

        foreach (ObjectKey key in risks.BeingDeleted)
        {
            Report(Encoding.UTF8.GetBytes(key.Text), SalvageNote.DeletionBegun);
        }

        foreach (ObjectKey key in risks.Unreadable)
        {
            Report(Encoding.UTF8.GetBytes(key.Text), SalvageNote.Unreadable);
        }
    }

    private void Report(byte[] key, SalvageNote note)
    {
        List<EtcdSalvageFinding> list = note.HasEvidence ? _findings : _doubts;
        list.Add(note.About(key));
    }
}
