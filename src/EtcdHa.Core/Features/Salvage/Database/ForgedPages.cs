namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>
/// Finds what looks like a page inside a value. Whoever can store a value can forge such a page, and could so add keys to a salvage. But
/// bbolt also puts real pages where an outdated value was.
/// </summary>
internal static class ForgedPages
{
    /// <summary>An API server accepts no larger object, so a forger controls no longer stretch of a file.</summary>
    public const int MaxValueLength = 3 << 20;

    /// <summary>Returns the pages inside values to which neither a meta page nor a page elsewhere leads.</summary>
    public static HashSet<long> FindInValues(PageScan scan, RootPage[] roots)
    {
        HashSet<long> inside =
        [
            .. scan.Entries.Where(entry => entry.Version.Length <= MaxValueLength).SelectMany(entry => scan.HeadersIn(entry.Version)),
        ];
        if (inside.Count == 0)
        {
            return inside;
        }

        long[] outside = [.. scan.KeyPages.Keys.Where(page => !inside.Contains(page))];
        Stack<long> confirmed = new(outside);
        foreach (RootPage root in roots)
        {
            // A forger does not know where the real pages are, and what they begin with.
            if ((ulong)root.Id == scan.Meta?.Root || outside.Count(new KeyTree(scan, root, roots).Reaches) > outside.Length / 4)
            {
                inside.Remove(root.Id);
                inside.Remove(scan.Roots[root.Id]);
                confirmed.Push(scan.Roots[root.Id]);
            }
        }

        while (confirmed.TryPop(out long parent))
        {
            foreach ((long first, long child) in scan.KeyPages.GetValueOrDefault(parent)?.Children ?? [])
            {
                if (scan.KeyPages.GetValueOrDefault(child)?.First == first && inside.Remove(child))
                {
                    confirmed.Push(child);
                }
            }
        }

        return inside;
    }

    /// <summary>
    /// Returns the free pages that do not fit an undamaged tree. They can be what is left of a deleted value. A crash leaves only pages
    /// that continue the tree.
    /// </summary>
    public static HashSet<long> FindBeside(KeyTree tree, PageScan scan, RootPage[] roots)
    {
        if (!tree.HasAllPages || tree.CompleteTo < tree.LastEntry)
        {
            return [];
        }

        var inTree = scan.Entries.Where(entry => entry.Version.Revision > tree.CompactRevision && tree.Has(entry.Version))
            .Select(Identify).ToHashSet();
        HashSet<long> forged =
        [
            .. from entry in scan.Entries
               where entry.Version.Revision > tree.CompactRevision && entry.Version.Revision <= tree.LastEntry
               where !inTree.Contains(Identify(entry))
               select (long)entry.Version.Leaf,
        ];
        long end = Math.Max(tree.Revision, DamagedDatabase.EmptyRevision);
        FoundVersion[] versions = [.. scan.Entries.Select(entry => entry.Version).Where(version => version.Revision > end)];
        foreach (FoundVersion later in versions.OrderBy(version => version.Revision))
        {
            if (later.Revision > end + 1)
            {
                forged.Add(later.Leaf);
            }
            else if (!forged.Contains(later.Leaf))
            {
                end = later.Revision;
            }
        }

        return [.. forged, .. roots.Where(root => root.CompactRevision > end).Select(root => root.Id)];
    }

    // All copies of one version have these in common.
    private static (string Key, long Revision, int SubRevision, long CreateRevision) Identify((string Key, FoundVersion Version) entry)
        => (entry.Key, entry.Version.Revision, entry.Version.SubRevision, entry.Version.CreateRevision);
}
