using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>What is left of the bucket <c>key</c> below one root. It distinguishes the current pages from free ones.</summary>
internal sealed class KeyTree
{
    private readonly PageScan _scan;
    private readonly HashSet<long> _reached = [];
    private int? _leafDepth;

    /// <param name="root">Null if no page lists the buckets.</param>
    /// <param name="others">All known roots.</param>
    public KeyTree(PageScan scan, RootPage? root, IEnumerable<RootPage> others)
    {
        _scan = scan;
        Root = root;
        CompactRevision = root is null ? scan.Compacted.Select(range => range.To).DefaultIfEmpty().Max() : root.CompactRevision;
        long page = root is null ? -1 : scan.Roots[root.Id];

        // bbolt reuses the same few pages for the top of the tree and for its end. So a stale page can look like a valid, small tree.
        if (Find(page, first: null) is { } top && CurrentRevisions(others).Any(revision => revision < top.First))
        {
            AddHole();
        }

        if (page != 0)
        {
            Walk(page, first: null, end: long.MaxValue, depth: 0);
        }

        RequireNext(scan.HighestRevision + 1);
    }

    public RootPage? Root { get; }

    public long CompactRevision { get; }

    /// <summary>Whether every page is valid, and no revision since the last compaction is missing.</summary>
    public bool IsComplete => CompleteTo == long.MaxValue;

    /// <summary>Whether every page is valid, so that etcd would open the tree.</summary>
    public bool HasAllPages { get; private set; } = true;

    /// <summary>The revision up to which the tree is complete.</summary>
    public long CompleteTo { get; private set; } = long.MaxValue;

    /// <summary>The revision of the last entry.</summary>
    public long LastEntry { get; private set; }

    /// <summary>The highest revision in the tree.</summary>
    public long Revision => Math.Max(LastEntry, CompactRevision);

    // A branch shows the gap between two of its leaves. With only one of them, a stale leaf may stand in the place of a branch.
    private (long From, long To)[] Gaps => field ??= Merged(
    [
        .. _scan.Compacted.Select(gap => (gap.From, gap.To)),
        .. from page in _scan.KeyPages.Values
           from pair in page.Children?.Zip(page.Children.Skip(1)) ?? []
           let last = Find(pair.First.Page, pair.First.First) is { Children: null } leaf ? leaf.Last : null
           where last + 1 < pair.Second.First && Find(pair.Second.Page, pair.Second.First) is { Children: null }
           select (last.Value + 1, pair.Second.First - 1),
    ]);

    private HashSet<long> WithParent => field ??=
    [
        .. _scan.KeyPages.Values.SelectMany(page => page.Children ?? []).Where(child => Find(child.Page, child.First) is not null)
            .Select(child => child.Page),
    ];

    public bool Reaches(long page) => _reached.Contains(page);

    public bool Has(FoundVersion version) => Reaches(version.Leaf);

    /// <summary>Checks whether a version is on a free page, and the tree would have any version that has replaced it.</summary>
    public bool RulesOut(FoundVersion version) => IsComplete && !Has(version) && version.Revision <= CompactRevision;

    /// <summary>Checks whether other pages show that a compaction has removed a version. Its key was changed or deleted later.</summary>
    public bool ShowsCompacted(FoundVersion version)
    {
        int next = ~Array.BinarySearch(Gaps, (version.Revision, long.MaxValue));
        return !Has(version) && next > 0 && Gaps[next - 1].To >= version.Revision;
    }

    /// <summary>Checks whether a version is old enough for a compaction, and nothing shows that its page is in use.</summary>
    public bool MayBeCompacted(FoundVersion version)
        => !Has(version) && version.Revision <= CompactRevision && !WithParent.Contains(version.Leaf);

    // Sorts the ranges, and extends each to the furthest end so far, so that one binary search finds a revision.
    private static (long From, long To)[] Merged((long From, long To)[] ranges)
    {
        Array.Sort(ranges);
        for (int i = 1; i < ranges.Length; i++)
        {
            ranges[i].To = Math.Max(ranges[i].To, ranges[i - 1].To);
        }

        return ranges;
    }

    // Only a compaction changes the first revision of the tree, and Kubernetes never deletes its own namespace.
    private IEnumerable<long?> CurrentRevisions(IEnumerable<RootPage> roots) => roots
        .Where(root => root.CompactRevision == CompactRevision && root.HasFinishedCompaction)
        .Select(root => Find(_scan.Roots[root.Id], first: null)?.First)
        .Append(_scan.Versions.GetValueOrDefault("/registry/namespaces/kube-system")?.Max(version => (long?)version.Revision));

    private KeyPage? Find(long id, long? first)
        => _scan.KeyPages.GetValueOrDefault(id) is { } page && page.First == (first ?? page.First) ? page : null;

    private void Walk(long id, long? first, long end, int depth)
    {
        if (Find(id, first) is not { } page || page.Last > end || depth == BoltDatabase.MaxTreeDepth || !_reached.Add(id))
        {
            AddMissingPage();
        }
        else if (page.Children is { } children)
        {
            for (int i = 0; i < children.Length; i++)
            {
                Walk(children[i].Page, children[i].First, i + 1 < children.Length ? children[i + 1].First : end, depth + 1);
            }
        }
        else if (page.Last is { } last)
        {
            RequireNext(page.First);
            LastEntry = last;

            // All leaves have the same depth, unless a stale page has taken the place of a branch.
            _leafDepth ??= depth;
            if (depth != _leafDepth)
            {
                HasAllPages = false;
                CompleteTo = 0;
            }
        }
        else
        {
            AddMissingPage();
        }
    }

    private void AddMissingPage()
    {
        HasAllPages = false;
        AddHole();
    }

    private void RequireNext(long revision)
    {
        if (revision > Math.Max(DamagedDatabase.EmptyRevision, Revision) + 1)
        {
            AddHole();
        }
    }

    private void AddHole() => CompleteTo = Math.Min(CompleteTo, LastEntry);
}
