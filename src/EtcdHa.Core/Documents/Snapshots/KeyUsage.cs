namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>Adds up a snapshot's entries by resource type and by namespace. Its memory does not grow with the number of keys.</summary>
internal sealed class KeyUsage
{
    // Twice the number of namespaces that Kubernetes supports.
    public const int MaxNames = 20_000;

    // Prefixes have their own limit, so that another application's keys cannot displace the resource types.
    public const int MaxPrefixes = 100;

    private readonly Table _resources = new(MaxNames, "(other resources)");
    private readonly Table _prefixes = new(MaxPrefixes, "(other prefixes)");
    private readonly Table _namespaces = new(MaxNames, "(other namespaces)");

    /// <param name="size">The size of the entry in bytes.</param>
    /// <param name="isOld">Whether a compaction would remove the entry.</param>
    public void Add(ReadOnlySpan<byte> key, long size, bool isOld)
    {
        KeyGroup group = KeyGroup.Of(key);
        Table table = group.IsKubernetes ? _resources : _prefixes;
        table.Add(group.Resource, size, isOld);
        _namespaces.Add(group.Namespace, size, isOld);
    }

    /// <summary>Returns the resource types and then the namespaces, each with the largest first.</summary>
    /// <param name="path">The absolute path of the snapshot file.</param>
    public IReadOnlyList<EtcdSnapshotUsage> Rows(string path)
    {
        IEnumerable<EtcdSnapshotUsage> rows = _resources.ToRows(path, EtcdSnapshotGrouping.Resource)
            .Concat(_prefixes.ToRows(path, EtcdSnapshotGrouping.Resource))
            .Concat(_namespaces.ToRows(path, EtcdSnapshotGrouping.Namespace));
        return [.. rows.OrderBy(r => r.GroupedBy).ThenByDescending(r => r.TotalSize).ThenBy(r => r.Name, StringComparer.Ordinal)];
    }

    private readonly record struct Sum(long Keys, long Size, long OldRevisions, long OldSize);

    // After the limit is reached, all new names are counted under the overflow name.
    private sealed class Table(int limit, string overflowName)
    {
        private readonly Dictionary<string, Sum> _sums = new(StringComparer.Ordinal);

        public void Add(string name, long size, bool isOld)
        {
            string counted = _sums.Count < limit || _sums.ContainsKey(name) ? name : overflowName;
            Sum sum = _sums.GetValueOrDefault(counted);
            _sums[counted] = isOld
                ? sum with { OldRevisions = sum.OldRevisions + 1, OldSize = sum.OldSize + size }
                : sum with { Keys = sum.Keys + 1, Size = sum.Size + size };
        }

        public IEnumerable<EtcdSnapshotUsage> ToRows(string path, EtcdSnapshotGrouping kind) => _sums.Select(sum => new EtcdSnapshotUsage
        {
            Path = path,
            GroupedBy = kind,
            Name = sum.Key,
            Keys = sum.Value.Keys,
            Size = sum.Value.Size,
            OldRevisions = sum.Value.OldRevisions,
            OldSize = sum.Value.OldSize,
        });
    }
}
