using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Core.Features.Objects;

/// <summary>
/// Lists the Kubernetes objects that differ between snapshots and the running cluster. It keeps no values in memory. The rest of this
/// folder creates deleted objects again, starting with <see cref="RestoreObjectsProcedure"/>.
/// </summary>
internal sealed class SnapshotComparison(ClusterContext context, ObjectFilter filter)
{
    private readonly HashSet<ObjectPattern> _matched = [];
    private readonly HashSet<ObjectKey> _unreadableVolumes = [];
    private readonly List<string> _paths = [];
    private bool _hasLostObject;

    /// <returns>The differences, sorted by resource type, namespace and name.</returns>
    /// <exception cref="EtcdStagingException"><c>SnapshotInvalid</c>. See also <see cref="OpenSnapshot.Of"/>.</exception>
    /// <exception cref="EtcdClusterException"><c>MemberListUnavailable</c>, <c>KeyListFailed</c>.</exception>
    public async Task<IEnumerable<EtcdObjectDifference>> RunAsync(string path, CancellationToken cancellationToken)
    {
        context.Events.Progress(null, "Reading the snapshot");
        using var file = OpenSnapshot.Of(path, cancellationToken);
        EtcdSnapshot snapshot = SnapshotVerifier.ReadValid(file, cancellationToken);
        if (ClusterIdentity.Of(context.Topology).Owns(ClusterIdentity.Of(snapshot, BackupFiles.Of(snapshot))) == Ownership.Foreign)
        {
            context.Events.Warning($"{path} belongs to another cluster than {context.Topology}, so most objects will differ.");
        }

        context.Events.Progress(null, "Comparing the keys");
        var cluster = new ClusterObjects(context, await EndpointAsync(cancellationToken));
        Dictionary<ObjectKey, EtcdObjectDifference> rows = [];
        Dictionary<ObjectKey, (ObjectIdentity Identity, bool IsLasting)> saved = [];
        int patterns = filter.Patterns.Distinct().Count();
        try
        {
            await KeyComparison.CompareAsync(ReadSavedAsync, cluster.ReadKeysAsync, AddKey, cancellationToken);
            file.Keys.ReadObjects(IsNeeded, AddSaved);

            Task ReadSavedAsync(KeyVisitor visit, CancellationToken token) => Task.Run(() => file.Keys.ReadCurrent(visit), token);
        }
        catch (SnapshotDamageException e)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotInvalid, path, e.Message);
        }

        ObjectKey[] existing = [.. rows.Keys.Where(key => rows[key].Change != EtcdObjectChange.Deleted)];
        foreach (ObjectKey[] batch in existing.Chunk(ClusterObjects.BatchSize))
        {
            Dictionary<ObjectKey, StoredObject> present =
                await cluster.ReadAsync(batch.Where(key => saved.ContainsKey(key) || filter.NeedsVolumeClaim(key)), cancellationToken);
            foreach (ObjectKey key in batch)
            {
                AddPresent(key, present.GetValueOrDefault(key));
            }
        }

        _paths.Add(path);
        _hasLostObject |= saved.Any(item => item.Value.IsLasting && rows[item.Key].Change != EtcdObjectChange.Changed);
        return rows.Values.OrderBy(row => row.ResourceType, StringComparer.Ordinal).ThenBy(row => row.Key, StringComparer.Ordinal);

        void AddKey(ReadOnlySpan<byte> key, long? before, long? after)
        {
            if (ObjectKey.Parse(key) is { } parsed && filter.Matches(parsed))
            {
                rows[parsed] = Describe(parsed, before, after, path);
            }
        }

        // An object without a difference can only show that a pattern is spelled correctly.
        bool IsNeeded(ObjectKey key) => rows.ContainsKey(key) || (_matched.Count < patterns && filter.Matches(key));

        void AddSaved(StoredObject item)
        {
            ApplyFilter(rows, item.Key, item);
            if (rows.TryGetValue(item.Key, out EtcdObjectDifference? row))
            {
                rows[item.Key] = row with { Size = item.Entry.Value.Length };
                saved[item.Key] = (item.Identity, SavedObjects.IsLasting(item));
                if (item is { Key.ResourceType: ObjectKey.Namespaces or ObjectKey.Definitions, Content.IsBeingDeleted: true })
                {
                    context.Events.Warning($"{item.Key} was already being deleted in {path}. To restore it, choose an older backup.");
                }
            }
        }

        void AddPresent(ObjectKey key, StoredObject? item)
        {
            if (!saved.TryGetValue(key, out var old))
            {
                ApplyFilter(rows, key, item);
            }
            else if (item?.Is(old.Identity) == false)
            {
                rows[key] = rows[key] with { Change = EtcdObjectChange.Replaced };
            }
        }
    }

    /// <summary>Returns the warnings for all snapshots that have been compared.</summary>
    public IEnumerable<Message> Warnings()
    {
        if (_unreadableVolumes.Count > 0)
        {
            yield return "These volumes differ too, but are not listed, because they are encrypted and their namespaces are unknown: "
                + $"{ObjectText.List(_unreadableVolumes.Select(key => key.Name))}.";
        }

        // Without this warning, a misspelled name would look like an object that has not changed.
        ObjectPattern[] unmatched = [.. filter.Patterns.Except(_matched)];
        if (unmatched.Length > 0)
        {
            yield return $"No object is selected by {ObjectPattern.Arguments(unmatched)}. To list the namespaces and resource types of a "
                + "snapshot, run Test-EtcdSnapshot with -Usage.";
        }

        if (_paths is [var path] && (!_hasLostObject || unmatched.Except(filter.ResourceTypes).Any()))
        {
            string topology = CommandText.TopologyArgument(context.Topology);
            string compare = $"Compare-EtcdSnapshot -Topology {topology} {ObjectPattern.Arguments(filter.Patterns)}".TrimEnd();
            string folder = Path.GetDirectoryName(path)!;
            yield return (_hasLostObject ? "" : "The snapshot has no deleted object that matches and needs a restore. ")
                + "If the snapshot is from after the deletion, list the backups that have the objects, and choose one:"
                + new CommandLine($"Get-EtcdBackup {CommandText.Quote(folder)} | {compare} | Where-Object Change -in Deleted, Replaced")
                    .WithPaths(folder, context.Topology.Path);
        }
    }

    private async Task<EtcdMember> EndpointAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await context.ObserveAsync([], cancellationToken);
        return view.Endpoint
            ?? throw new EtcdClusterException(EtcdError.MemberListUnavailable, context.Topology, string.Join("; ", view.Quorum.Problems));
    }

    // Records which patterns select an object, and removes the row of a volume whose claim is in another namespace.
    private void ApplyFilter(Dictionary<ObjectKey, EtcdObjectDifference> rows, ObjectKey key, StoredObject? item)
    {
        ObjectKey? claim = filter.NeedsVolumeClaim(key) ? item?.Content?.VolumeClaim?.Key : null;
        if (!filter.NeedsVolumeClaim(key) || (claim is not null && filter.MatchNamespace(claim).Any()))
        {
            _matched.UnionWith(filter.PatternsOf(key, claim));
        }
        else if (rows.Remove(key) && item is { Content: null })
        {
            _unreadableVolumes.Add(key);
        }
    }

    private EtcdObjectDifference Describe(ObjectKey key, long? saved, long? present, string path) => new()
    {
        Change = (saved, present) switch
        {
            (null, _) => EtcdObjectChange.Created,
            (_, null) => EtcdObjectChange.Deleted,
            _ => EtcdObjectChange.Changed,
        },
        ResourceType = key.ResourceType,
        Namespace = key.Namespace,
        Name = key.Name,
        Key = key.Text,
        SnapshotRevision = saved,
        ClusterRevision = present,
        SnapshotPath = path,
        Topology = context.Topology,
        StagingPath = context.StagingPath,
    };
}
