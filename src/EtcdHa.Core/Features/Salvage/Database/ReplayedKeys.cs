using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>The keys and leases during a replay. A key that no request has changed yet has its state from the database.</summary>
/// <param name="start">The revision at which the replay starts.</param>
internal sealed class ReplayedKeys(DamagedDatabase database, WriteLog log, long start)
{
    private readonly Dictionary<string, KeyState> _changed = new(StringComparer.Ordinal);
    private readonly Dictionary<long, HashSet<string>> _attached = [];
    private readonly HashSet<long> _granted = [];
    private readonly Dictionary<long, Moment> _revoked = [];
    private readonly HashSet<long> _doubted = [];
    private readonly Dictionary<string, (FoundVersion Found, long Expected)> _lastKnown = new(StringComparer.Ordinal);

    /// <summary>Whether the replay began with an empty cluster and has not guessed since, so that no key or lease is unknown.</summary>
    public required bool IsAllKnown { get; set; }

    /// <summary>The cluster has reached at least this revision.</summary>
    public long Reached { get; set; }

    // Before the last compaction, the database lacks the versions that the log's requests have replaced.
    private bool HasEveryUnchangedKey => database.Tree.CompleteTo >= start && Reached >= database.Tree.CompactRevision;

    private string[] Sorted => field ??= [.. database.Scan.Versions.Keys.Union(log.Keys).Order(StringComparer.Ordinal)];

    public KeyState this[string key]
    {
        get => _changed.GetValueOrDefault(key) ?? ReadInitial(key);
        set
        {
            _attached.GetValueOrDefault(_changed.GetValueOrDefault(key)?.Content?.Lease ?? 0)?.Remove(key);
            _changed[key] = value;
            if (value.Content is { Lease: not 0 and var lease })
            {
                _attached.TryAdd(lease, []);
                _attached[lease].Add(key);
            }
        }
    }

    /// <summary>Returns the keys in a range that the database or the log names, whether or not they exist.</summary>
    public IEnumerable<string> In(KeyRange range)
    {
        if (range.IsSingleKey)
        {
            return [range.Key];
        }

        int first = Array.BinarySearch(Sorted, range.Key, StringComparer.Ordinal);
        return Sorted.Skip(first < 0 ? ~first : first).TakeWhile(range.Contains);
    }

    /// <summary>Returns the keys that requests of this replay have attached to a lease.</summary>
    public IEnumerable<string> AttachedTo(long lease) => _attached.GetValueOrDefault(lease) ?? [];

    public bool WasGranted(long lease) => _granted.Contains(lease);

    /// <summary>Returns null if it is unknown.</summary>
    public bool? HasLease(long lease)
    {
        if (_doubted.Contains(lease))
        {
            return null;
        }

        if (WasGranted(lease))
        {
            return true;
        }

        if (IsAllKnown || _revoked.ContainsKey(lease))
        {
            return false;
        }

        return database.Scan.Leases.ContainsKey(lease) || AttachedTo(lease).Any(key => !this[key].IsGuess) ? true : null;
    }

    public void Grant(long lease) => _granted.Add(lease);

    public void Revoke(long lease, Moment moment)
    {
        _granted.Remove(lease);
        _revoked.TryAdd(lease, moment);
    }

    /// <summary>Records that a lease and its keys may no longer exist.</summary>
    public void DoubtLease(long lease)
    {
        _doubted.Add(lease);
        foreach (string key in AttachedTo(lease))
        {
            _changed[key] = _changed[key] with { IsGuess = true };
        }
    }

    // Returns the key's last stored version before the replay, and the last revision from before it that a client has expected.
    // The result is kept, because a client can repeat a failing request for one key without end.
    private (FoundVersion Found, long Expected) FindLastKnown(string key)
    {
        if (!_lastKnown.TryGetValue(key, out (FoundVersion Found, long Expected) known))
        {
            known.Found = (database.Scan.Versions.GetValueOrDefault(key) ?? []).Where(version => version.Revision <= start)
                .DefaultIfEmpty().MaxBy(version => (version.Revision, database.Tree.Has(version)));
            known.Expected = log.WritesOf(key).Where(write => write.Expected <= start).Max(write => write.Expected) ?? 0;
            _lastKnown[key] = known;
        }

        return known;
    }

    private KeyState ReadInitial(string key)
    {
        Moment beginning = Moment.At(start);
        if (start <= DamagedDatabase.EmptyRevision)
        {
            return new(beginning, Content: null);
        }

        (FoundVersion found, long expected) = FindLastKnown(key);
        bool isCurrent = HasEveryUnchangedKey && (found.Revision == 0 || database.Tree.Has(found));

        // A client expects only a revision that it has read. So a condition shows a version that the database no longer has.
        if (!isCurrent && expected > found.Revision)
        {
            Moment read = Moment.At(expected);
            return new(read, new(read, Version: 1, Lease: 0, Value: null)) { IsGuess = true };
        }

        if (found.IsDeletion || (expected != found.Revision && database.Tree.ShowsCompacted(found)))
        {
            return new(beginning, Content: null) { IsGuess = !HasEveryUnchangedKey };
        }

        FilePart message = database.Scan.MessageOf(found);
        ReadOnlySpan<byte> bytes = message.Read();
        long lease = ProtobufReader.Find(bytes, EtcdEntry.LeaseField).Number;
        if (_revoked.TryGetValue(lease, out Moment? revoked))
        {
            return new(revoked, Content: null) { IsGuess = !isCurrent };
        }

        ProtobufReader value = ProtobufReader.Find(bytes, EtcdEntry.ValueField);
        KeyContent content = new(
            Moment.At(found.CreateRevision), ProtobufReader.Find(bytes, EtcdEntry.VersionField).Number, lease,
            new(message.File, message.Offset + value.Start, value.Bytes.Length));
        return new(Moment.At(found.Revision), content) { IsGuess = !isCurrent || _doubted.Contains(lease) };
    }
}
