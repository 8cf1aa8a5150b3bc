namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>
/// The border between two clusters in one file. If a stale leaf takes the place of the tree's top page, etcd starts with the few keys of
/// that leaf, and takes all other pages for free. Kubernetes then creates its defaults again. The revision has fallen back, so both
/// clusters can have the same revisions, and only the objects on a leaf show whose it is.
/// </summary>
internal sealed class EmptyStart
{
    public const string Registry = "/registry/";

    /// <summary>In a new cluster, the permanent objects are among this many first writes.</summary>
    public const int MaxEarlyWrites = 250;

    private const string SystemNamespace = "/registry/namespaces/kube-system";

    // A cluster deletes a few of its very first objects for good, such as Leases.
    private const int MinOlderObjects = 10;

    // These are the objects on one inherited leaf, and those that an API server creates before its permanent ones.
    private const int MaxEarlyObjects = 150;

    // An API server creates these when it starts, and refuses to delete them.
    private static readonly string[] PermanentKeys =
    [
        SystemNamespace, "/registry/namespaces/default", "/registry/namespaces/kube-public",
        "/registry/priorityclasses/system-node-critical", "/registry/priorityclasses/system-cluster-critical",
    ];

    private readonly PageScan _scan;
    private readonly long? _index;
    private readonly long _revision;
    private readonly ILookup<long, Life> _livesOn;
    private readonly ILookup<Life, long> _leavesOf;
    private readonly HashSet<long> _newLeaves;

    /// <param name="signs">Objects that the newer cluster has created; none if all its pages are overwritten.</param>
    /// <param name="index">The newer cluster's first known entry in the log; null if there is none.</param>
    private EmptyStart(PageScan scan, KeyTree tree, WriteLog log, FoundVersion[] signs, long? index)
    {
        long revision = signs.Min(version => (long?)version.CreateRevision) ?? long.MaxValue;
        _scan = scan;
        _index = index;
        _revision = revision;
        _livesOn = scan.Entries.ToLookup(entry => (long)entry.Version.Leaf, Life.Of);
        _leavesOf = scan.Entries.ToLookup(Life.Of, entry => (long)entry.Version.Leaf);
        long[] marked = [.. signs.Select(version => version.Leaf)];
        bool isTreeNew = marked.Any(tree.Reaches);
        IEnumerable<long> inTree = isTreeNew ? scan.KeyPages.Keys.Where(tree.Reaches) : [];

        // Without its tree, only the log connects the newer cluster's leaves that share no object.
        IEnumerable<long> inLog = FindWrittenFrom(scan, log, index).Select(version => (long)version.Leaf);
        _newLeaves = Spread([.. marked, .. inTree, .. inLog], life => life.Since >= revision);
        HashSet<long> oldLeaves = FindOldLeaves();

        // The newer cluster has not begun below the older one's last compaction. So it has only inherited the entries up to there.
        long compacted = scan.Compacted.Where(gap => oldLeaves.Contains(gap.Leaf) && gap.To < revision)
            .Select(gap => gap.To).DefaultIfEmpty().Max();
        Older = scan.Keep(page => oldLeaves.Contains(page) || !_livesOn.Contains(page), version => version.Revision <= compacted);
        Newer = isTreeNew && tree.HasAllPages
            ? scan.Keep(page => tree.Reaches(page) || scan.Roots.ContainsKey(page))
            : scan.Keep(page => !oldLeaves.Contains(page));
    }

    public PageScan Older { get; }

    public PageScan Newer { get; }

    /// <summary>The keys that <see cref="Older"/> lacks, although they may be its own.</summary>
    public IEnumerable<string> UnclearKeys =>
        from entry in _scan.Entries
        where !entry.Version.IsDeletion && !Older.Versions.ContainsKey(entry.Key)
        where entry.Version.CreateRevision < _revision || !_newLeaves.Contains(entry.Version.Leaf)
        select entry.Key;

    /// <summary>Returns the beginning of the newest cluster; null if the file and its log have only one.</summary>
    public static EmptyStart? Find(PageScan scan, KeyTree tree, WriteLog log)
    {
        if (FindRevision(scan, tree, log) is { } revision)
        {
            (string Key, FoundVersion Version)[] permanent =
                [.. scan.Entries.Where(entry => PermanentKeys.Contains(entry.Key) && entry.Version.CreateRevision >= revision)];
            long? first = permanent.Min(entry => FindWrite(scan, entry.Key, entry.Version, log)?.Index);
            return new(scan, tree, log, [.. permanent.Select(entry => entry.Version)], first);
        }

        string[] replaceable = [.. PermanentKeys.Where(key => !IsOriginal(scan, tree, key))];
        if (new RepeatedCreations(scan, log, replaceable).FindIndex() is not { } index)
        {
            return null;
        }

        FoundVersion[] created = [.. FindWrittenFrom(scan, log, index).Where(version => version.Revision == version.CreateRevision)];
        return new(scan, tree, log, created, index);
    }

    /// <summary>Returns the revision at which the newest cluster created a permanent object again; null if no page shows one.</summary>
    public static long? FindRevision(PageScan scan, KeyTree tree, WriteLog log)
    {
        // The first pages are the first that etcd overwrites, so the older cluster's permanent objects are often gone.
        foreach (string key in PermanentKeys)
        {
            if (FindLastCreation(scan, key) is not { } created || IsOriginal(scan, tree, key))
            {
                continue;
            }

            // No object is older than its namespace.
            bool hasOlderContent = key == SystemNamespace && scan.Versions.Any(
                other => other.Key.Contains("/kube-system/", StringComparison.Ordinal) && WasReplaced(other.Value, created));
            if (WasReplaced(scan.Versions[key], created) || hasOlderContent || LacksOlderObjects(scan, tree, log, key))
            {
                return created;
            }
        }

        return null;
    }

    /// <summary>Returns the logs of the two clusters. If their border is unclear, both are empty.</summary>
    public (WriteLog Older, WriteLog Newer) Split(WriteLog log)
    {
        // The start of etcd begins a Raft term.
        long first = _scan.Entries.Where(entry => IsSecondCreation(entry.Key, entry.Version, log))
            .Select(entry => FindWrite(_scan, entry.Key, entry.Version, log)?.Index).Append(_index).Min() ?? 0;
        IReadOnlyList<LoggedRequest>? part = log.Parts.Where(part => !part.MayBeForged).Select(part => part.Requests)
            .FirstOrDefault(requests => requests.Any(request => request.Index == first));
        if (part?.First(request => request.Index == first).Term is { } term && part[0].Term < term)
        {
            return log.SplitAt(term);
        }

        WriteLog none = log.IsEmpty ? log : WriteLog.Unused("it does not show where the older cluster ends") with { Owner = log.Owner };
        return (none, none);
    }

    private static bool IsPlausible(FoundVersion version) => !version.IsDeletion && version.CreateRevision <= version.Revision;

    private static long? FindLastCreation(PageScan scan, string key)
        => scan.Versions.GetValueOrDefault(key)?.Where(IsPlausible).Max(version => (long?)version.CreateRevision);

    // If a valid tree has an object from the cluster's beginning, any other creation of that object is forged.
    private static bool IsOriginal(PageScan scan, KeyTree tree, string permanentKey)
        => tree.HasAllPages && (scan.Versions.GetValueOrDefault(permanentKey) ?? []).Exists(
            version => tree.Has(version) && IsPlausible(version) && version.CreateRevision <= MaxEarlyWrites);

    // Checks whether a key existed before a revision, and was created again from then on without a deletion.
    private static bool WasReplaced(List<FoundVersion> versions, long revision)
        => versions.Exists(version => !version.IsDeletion && version.Revision < revision)
            && versions.Exists(version => IsPlausible(version) && version.CreateRevision >= revision)
            && !versions.Exists(version => version.IsDeletion);

    // Checks whether a valid tree begins with about the creation of a key, although other pages or the log have objects from before.
    private static bool LacksOlderObjects(PageScan scan, KeyTree tree, WriteLog log, string permanentKey)
    {
        FoundVersion permanent = scan.Versions[permanentKey].Where(tree.Has).DefaultIfEmpty().MaxBy(version => version.Revision);
        if (!tree.HasAllPages || permanent.CreateRevision != FindLastCreation(scan, permanentKey))
        {
            return false;
        }

        (string Key, FoundVersion Version)[] early =
            [.. scan.Entries.Where(entry => IsPlausible(entry.Version) && entry.Version.CreateRevision < permanent.CreateRevision)];
        long index = permanent.Revision == permanent.CreateRevision ? FindWrite(scan, permanentKey, permanent, log)?.Index ?? 0 : 0;
        LoggedPut[] logged =
            [.. log.TrustedRequests.TakeWhile(request => request.Index < index).SelectMany(request => request.Writes).OfType<LoggedPut>()];
        long firstCreation = early.Min(entry => (long?)entry.Version.CreateRevision) ?? permanent.CreateRevision;
        bool isLate = Math.Max(permanent.CreateRevision - firstCreation, logged.Length) > MaxEarlyWrites;
        int kept = early.Where(entry => tree.Has(entry.Version)).DistinctBy(entry => entry.Key).Count();
        int missing = early.Select(entry => entry.Key).Union(logged.Select(put => put.Keys.Key))
            .Count(key => key.StartsWith(Registry, StringComparison.Ordinal) && !IsInTree(key));
        return isLate && kept <= MaxEarlyObjects && missing >= MinOlderObjects;

        bool IsInTree(string key) => scan.Versions.GetValueOrDefault(key)?.Exists(tree.Has) == true;
    }

    private static LoggedWrite? FindWrite(PageScan scan, string key, FoundVersion version, WriteLog log)
    {
        (int, uint)? value = LogAnchors.FingerprintOf(scan, version);
        return log.WritesOf(key).LastOrDefault(write => LogAnchors.FingerprintOf(write) == value);
    }

    // Returns the stored versions whose values the log has only from an index on.
    private static IEnumerable<FoundVersion> FindWrittenFrom(PageScan scan, WriteLog log, long? index)
    {
        foreach (string key in log.Keys.Where(scan.Versions.ContainsKey))
        {
            HashSet<(int, uint)?> laterValues =
            [
                .. log.WritesOf(key).OfType<LoggedPut>().GroupBy(LogAnchors.FingerprintOf).Where(same => same.First().Index >= index)
                    .Select(same => same.Key),
            ];
            foreach (FoundVersion version in scan.Versions[key])
            {
                if (laterValues.Count > 0 && laterValues.Contains(LogAnchors.FingerprintOf(scan, version)))
                {
                    yield return version;
                }
            }
        }
    }

    // Checks whether the newer cluster has created an object that the older one had. That is the first sign of it in the log.
    private bool IsSecondCreation(string key, FoundVersion version, WriteLog log)
    {
        if (version.CreateRevision != version.Revision || !_newLeaves.Contains(version.Leaf))
        {
            return false;
        }

        List<FoundVersion> older = Older.Versions.GetValueOrDefault(key) ?? [];
        bool wasInOlder = older.Count > 0 && older.TrueForAll(old => !old.IsDeletion && old.CreateRevision < version.CreateRevision);

        // The log does not name the keys that expire with a lease.
        return wasInOlder && FindWrite(_scan, key, version, log) is LoggedPut { Lease: 0 } creation
            && !log.WritesOf(key).Any(write => write is LoggedDeletion && write.Index < creation.Index);
    }

    private HashSet<long> FindOldLeaves()
    {
        HashSet<Life> ofNewer = [.. _newLeaves.SelectMany(leaf => _livesOn[leaf])];
        ILookup<long, string> newKeysAt = _scan.Entries.Where(entry => _newLeaves.Contains(entry.Version.Leaf))
            .ToLookup(entry => entry.Version.Revision, entry => entry.Key);
        long highest = newKeysAt.Max(keys => (long?)keys.Key) ?? 0;
        IEnumerable<long> seeds =
            from entry in _scan.Entries
            let life = Life.Of(entry)
            let revision = entry.Version.Revision
            let isOlderObject = life.Since < _revision && !ofNewer.Contains(life)
            let isReusedRevision = newKeysAt.Contains(revision) && !newKeysAt[revision].Contains(entry.Key)
            where isOlderObject || isReusedRevision || revision > highest
            select (long)entry.Version.Leaf;
        return Spread(seeds.Except(_newLeaves), life => !ofNewer.Contains(life));
    }

    // Two leaves with the same object belong to the same cluster, unless the newer cluster has inherited that object.
    private HashSet<long> Spread(IEnumerable<long> seeds, Func<Life, bool> isOwn)
    {
        HashSet<long> leaves = [.. seeds];
        HashSet<Life> followed = [];
        Stack<long> open = new(leaves);
        while (open.TryPop(out long leaf))
        {
            foreach (long other in _livesOn[leaf].Where(life => isOwn(life) && followed.Add(life)).SelectMany(life => _leavesOf[life]))
            {
                if (leaves.Add(other))
                {
                    open.Push(other);
                }
            }
        }

        return leaves;
    }

    /// <summary>All versions of a key from one creation on, or one deletion.</summary>
    private readonly record struct Life(string Key, long Since)
    {
        public static Life Of((string Key, FoundVersion Version) entry)
            => new(entry.Key, entry.Version.IsDeletion ? entry.Version.Revision : entry.Version.CreateRevision);
    }
}
