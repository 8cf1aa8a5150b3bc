namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>What the write-ahead log shows for certain about the keys of a database.</summary>
internal sealed class LoggedHistory
{
    // No cluster reaches this revision, but a client can name it in a condition.
    private const long MaxRevision = 1L << 52;

    // Limits the effect of a forged index.
    private const long MaxUnknownEntries = 10_000_000;

    // Limits the work for a log that contradicts its database again and again.
    private const int MaxReplays = 10;

    private readonly DamagedDatabase _database;
    private readonly LogAnchor[] _anchors;
    private readonly long _commit;
    private readonly Dictionary<long, ReplayedRequest> _byRevision = [];
    private readonly HashSet<LoggedWrite> _settled = [];
    private readonly Dictionary<string, KeyState> _last = new(StringComparer.Ordinal);
    private readonly Dictionary<long, long> _revocations = [];
    private readonly HashSet<long> _ended = [];
    private readonly Dictionary<long, long> _grants = [];

    public LoggedHistory(DamagedDatabase database, WriteLog log, CancellationToken cancellationToken)
    {
        _database = database;
        _anchors = LogAnchors.Find(database.Scan, log, cancellationToken);
        if (IsRestoredSince(_anchors))
        {
            log = WriteLog.Unused("the database was restored from a snapshot after it");
            _anchors = [];
        }

        Log = log;
        _commit = FindCommit();
        ReplayedRequest? end = null;
        foreach (LogPart part in log.Parts.Where(part => part.Requests.Count > 0 && !part.MayBeForged))
        {
            end = Replay(part, cancellationToken) ?? end;
        }

        // Each entry after the last replayed one may have added a revision.
        long known = end?.Revision.High ?? FindHighestExpectedRevision();
        long lastIndex = log.Requests.LastOrDefault()?.Index ?? 0;
        long unknownEntries = lastIndex - (end?.Request.Index ?? database.AppliedIndex);
        HighestRevision = known + Math.Clamp(unknownEntries, 0, MaxUnknownEntries);
    }

    public WriteLog Log { get; }

    /// <summary>Whether the database has the result of a logged write. Otherwise, the log may be from another cluster.</summary>
    public bool SharesWrites => _anchors.Length > 0;

    /// <summary>
    /// The revision after which the log has every change, up to the database's last one or beyond. Null if there is none, and the log
    /// can only verify and repair the versions that the database has.
    /// </summary>
    public long? CompleteAfter { get; private set; }

    /// <summary>Whether the log has every change since the cluster was empty.</summary>
    public bool IsWhole => CompleteAfter == DamagedDatabase.EmptyRevision;

    /// <summary>Whether the database has a result that the earlier requests in the log rule out.</summary>
    public bool ContradictsDatabase { get; private set; }

    /// <summary>No logged request has reached a higher revision.</summary>
    public long HighestRevision { get; }

    /// <summary>Returns the last certain change of a key; null if there is none after <see cref="CompleteAfter"/>.</summary>
    public KeyState? FindLastChange(string key) => _last.GetValueOrDefault(key);

    /// <summary>Returns null unless the change of the key at this revision is certain.</summary>
    public KeyState? FindChange(string key, long revision)
        => _byRevision.GetValueOrDefault(revision)?.Changes.FirstOrDefault(change => change.Key == key).State;

    /// <summary>Checks whether the revision of an entry belongs to another key, or was never reached. The entry is then damaged.</summary>
    public bool Contradicts(string key, FoundVersion version)
    {
        if (CompleteAfter is not null && version.Revision > HighestRevision)
        {
            return true;
        }

        return _byRevision.TryGetValue(version.Revision, out ReplayedRequest? request) && !request.MayHaveWritten(key, version);
    }

    /// <summary>Returns the writes of a key that may have succeeded, and that no certain change accounts for. Oldest first.</summary>
    public IEnumerable<LoggedWrite> OpenWritesOf(string key) => Log.WritesOf(key).Where(write => !_settled.Contains(write));

    public bool IsCommitted(LoggedWrite write) => write.Index <= _commit;

    /// <summary>Checks whether a lease was revoked after a revision, which deleted its keys.</summary>
    public bool IsRevokedAfter(long lease, long revision) => HasEnded(lease) || _revocations.GetValueOrDefault(lease) >= revision;

    /// <summary>Checks whether a lease no longer exists at the end of the log.</summary>
    public bool HasEnded(long lease) => _ended.Contains(lease);

    /// <summary>Returns the seconds for which a lease was granted; null unless that was after <see cref="CompleteAfter"/>.</summary>
    public long? FindTimeToLive(long lease) => _grants.TryGetValue(lease, out long seconds) ? seconds : null;

    private long FindHighestExpectedRevision() => Log.TrustedRequests.SelectMany(request => request.Writes)
        .Where(write => write.Expected < MaxRevision).Max(write => write.Expected) ?? 0;

    // A restore can keep the IDs, but resets the index. A stale root page lags behind only the last few writes.
    private bool IsRestoredSince(LogAnchor[] anchors)
    {
        if (!_database.IsIntact || _database.AppliedIndex == 0)
        {
            return false;
        }

        LogAnchor[] inTree = [.. anchors.Where(anchor => anchor.Revision <= _database.Tree.Revision)];
        return inTree.Count(anchor => anchor.Write.Index > _database.AppliedIndex) > inTree.Length / 2;
    }

    // etcd applies only what is committed, and the only member of a cluster commits whatever it has logged.
    private long FindCommit()
    {
        bool isAlone = _database.Members.Count == 1 && Log.Owner is not null && Log.LastMemberChange <= _database.AppliedIndex;
        return isAlone ? long.MaxValue : Math.Max(Log.Commit, _anchors.LastOrDefault()?.Write.Index ?? 0);
    }

    // Returns the last request; null if no revision in the part is known.
    private ReplayedRequest? Replay(LogPart part, CancellationToken cancellationToken)
    {
        HashSet<LoggedWrite> writes = [.. part.Requests.SelectMany(request => request.Writes)];
        LogAnchor[] anchors = [.. _anchors.Where(anchor => writes.Contains(anchor.Write))];
        LogAnchor? first = anchors.FirstOrDefault();

        // A new log can also stand beside a database that was copied there. Its first write then has a revision above its index.
        bool isBesideCopiedDatabase = first is not null && first.Revision > first.Write.Index;
        bool beginsEmpty = Log.BeginsEmpty && part == Log.Parts[0] && !isBesideCopiedDatabase;
        long start = DamagedDatabase.EmptyRevision;
        long from = 0;
        if (!beginsEmpty)
        {
            if (first is null)
            {
                return null;
            }

            start = first.Revision - 1;
            from = first.Write.Index;
        }

        IReadOnlyList<ReplayedRequest> replayed = Run();
        for (int tries = 1; replayed.FirstOrDefault(request => request.BreaksHistory) is { } broken; tries++)
        {
            // The data has changed in a way that the log does not show, such as by an empty start. That is like a gap.
            ContradictsDatabase = true;
            anchors = [.. anchors.Where(anchor => anchor.Write.Index >= broken.Request.Index && anchor.Write.Index > from)];
            if (anchors.Length == 0 || tries == MaxReplays)
            {
                return null;
            }

            start = anchors[0].Revision - 1;
            from = anchors[0].Write.Index;
            replayed = Run();
        }

        ReplayedRequest[] committed = [.. replayed.Where(request => request.Request.Index <= _commit)];
        long lastAnchor = anchors.LastOrDefault()?.Revision ?? DamagedDatabase.EmptyRevision;
        bool isComplete = part == Log.Parts[^1] && ReachesEndOfDatabase(committed, lastAnchor);

        // After the last write that both have, the log may be of another history, such as the one before a restore.
        foreach (ReplayedRequest request in committed.Where(one => !one.IsGuess && (isComplete || one.Revision.High <= lastAnchor)))
        {
            RecordResult(request, isComplete);
        }

        if (isComplete)
        {
            CompleteAfter = start;
            RecordLastChanges(committed);
        }

        return replayed[^1];

        IReadOnlyList<ReplayedRequest> Run()
            => LogReplay.Run(_database, Log, start, part.Requests.Where(one => one.Index >= from), anchors, cancellationToken);
    }

    private void RecordResult(ReplayedRequest request, bool isLogComplete)
    {
        bool lacksValue = request.Changes.Any(change => change.State.Content is { Value: null });
        if (isLogComplete && request.Revision.IsExact && !lacksValue)
        {
            _settled.UnionWith(request.Request.Writes);
        }
        else
        {
            // The salvage cannot apply the successful writes, so only the failed ones need no finding.
            IEnumerable<LoggedWrite> succeeded = request.Changes.Select(change => change.State.Write!);
            _settled.UnionWith(request.Request.Writes.Except(succeeded));
        }

        if (request.AddsRevision && request.Revision.IsExact)
        {
            _byRevision[request.Revision.Likely] = request;
        }
    }

    private bool ReachesEndOfDatabase(ReplayedRequest[] committed, long lastAnchor)
    {
        long end = committed.LastOrDefault()?.Revision.High ?? 0;

        // Only an entry with a value has its revision twice. That of a tombstone can be damaged, so it must be near the end to count.
        FoundVersion[] laterDeletions =
            [.. _database.Scan.Entries.Select(entry => entry.Version).Where(version => version.IsDeletion && version.Revision > end)];
        bool hasLaterDeletion = laterDeletions.Any(deletion => deletion.Revision <= end + laterDeletions.Length);
        if (hasLaterDeletion || end < Math.Max(lastAnchor, _database.Tree.CompactRevision))
        {
            return false;
        }

        // A log that shares no value with the database is of another cluster, even if it has the same keys at the same revisions.
        IEnumerable<(string Key, FoundVersion Version)> entries = _database.Scan.Entries.Where(entry => !entry.Version.IsDeletion);
        if (!SharesWrites && !entries.All(entry => HasLoggedValue(entry.Key, entry.Version)))
        {
            return false;
        }

        ILookup<string, Estimate> puts = committed.Where(request => request.Revision.High > lastAnchor)
            .SelectMany(request => request.Request.Writes.OfType<LoggedPut>(), (request, put) => (put.Keys.Key, request.Revision))
            .ToLookup(put => put.Key, put => put.Revision);
        return entries.Where(entry => entry.Version.Revision > lastAnchor)
            .All(entry => puts[entry.Key].Any(revision => revision.Allows(entry.Version.Revision)));
    }

    private bool HasLoggedValue(string key, FoundVersion version)
        => Log.WritesOf(key).Select(LogAnchors.FingerprintOf).Contains(LogAnchors.FingerprintOf(_database.Scan, version));

    private void RecordLastChanges(ReplayedRequest[] committed)
    {
        foreach (ReplayedRequest request in committed)
        {
            if (request.EndedLease is { } lease)
            {
                _revocations[lease] = request.Revision.Low;
                _ended.Add(lease);
            }
            else if (request.Request.Operation is LoggedGrant grant)
            {
                _ended.Remove(grant.Lease);
                _grants[grant.Lease] = grant.Seconds;
            }

            if (request.IsGuess)
            {
                continue;
            }

            foreach ((string key, KeyState state) in request.Changes)
            {
                _last[key] = state;
            }
        }
    }
}
