using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Backup;

/// <summary>
/// Reads the copies of the data that have no record of their own: bare files, undo snapshots and the hosts' other databases.
/// </summary>
internal static class CopyReader
{
    // Of each kind, only the last written are read, because a file takes seconds per gigabyte. The rest is listed as not read.
    private const int MaxFiles = 5;
    private const int MaxDatabases = 4;

    private const string NotRead = "it was not read. To verify it, name this file in -BackupPath";

    /// <summary>Lists the files without reading them.</summary>
    public static UnusableFile[] List(ClusterFacts facts, IEnumerable<string> files) =>
    [
        .. files.Where(SnapshotSearch.HasSnapshotName).Concat(new StagingFolder(facts.Staged.Path).Snapshots.List()).Distinct()
            .Except(facts.Snapshots.Select(saved => saved.Content.Path)).Select(path => new UnusableFile(path, NotRead)),
    ];

    /// <param name="files">Files that may be snapshots, whatever their names.</param>
    /// <param name="readsUndo">Whether to read the last snapshot from before a risky change, which can be newer than every backup.</param>
    public static T WithFiles<T>(T facts, IReadOnlyList<string> files, bool readsUndo, CancellationToken cancellationToken)
        where T : ClusterFacts
    {
        List<SavedSnapshot> usable = [];
        List<UnusableFile> unusable = [];
        IEnumerable<string> undo = new StagingFolder(facts.Staged.Path).Snapshots.WithoutBreak().Take(readsUndo ? 1 : 0);

        // Neither order is reliable alone: a copied file has a new time, and a file of another cluster can have any revision.
        IEnumerable<string> newest = files.OrderByDescending(SnapshotSearch.RevisionOf).Take(2)
            .Union(files.OrderByDescending(File.GetLastWriteTimeUtc));
        foreach (string path in undo.Concat(newest).Except(facts.Snapshots.Select(saved => saved.Content.Path)))
        {
            if (usable.Count < MaxFiles)
            {
                usable.AddRange(SnapshotSearch.Read([path], unusable.Add, cancellationToken));
            }
        }

        facts = facts with { Snapshots = [.. facts.Snapshots, .. usable] };
        return facts with { UnusableFiles = [.. unusable.UnionBy(List(facts, files), file => file.Path)] };
    }

    public static async Task<T> WithDatabasesAsync<T>(
        T facts, ClusterHosts hosts, Func<OtherDatabase, bool> isWanted, CancellationToken cancellationToken)
        where T : ClusterFacts
    {
        return facts with { Hosts = await Task.WhenAll(facts.Hosts.Select(ReadAsync)) };

        async Task<HostFacts> ReadAsync(HostFacts host)
        {
            string[] paths = [.. host.OtherDatabases.Where(isWanted).Take(MaxDatabases).Select(database => database.Path)];
            string? uid = facts.Data.IsUnmarked ? null : facts.Identity.Uid;
            OtherDatabase[] read = await OtherDatabase.ReadAsync(hosts, host.Member, paths, uid, cancellationToken);
            List<OtherDatabase> databases = [];
            foreach (OtherDatabase database in read.UnionBy(host.OtherDatabases, database => database.Path))
            {
                databases.Add(MayBeForeign(facts, database) ? await IdentifyAsync(host, database) : database);
            }

            return host with { OtherDatabases = databases };
        }

        // Another cluster, such as a drill, may have left the data. Usually there is none to read.
        async Task<OtherDatabase> IdentifyAsync(HostFacts host, OtherDatabase database)
        {
            string? uid = await hosts.QueryIfReachableAsync(host.Member, StoredUid.Query(database.Path), cancellationToken);
            return string.IsNullOrEmpty(uid) ? database : database with { Content = database.Content! with { ClusterUid = uid } };
        }
    }

    /// <summary>
    /// Checks whether a database's own UID may decide about it. Whoever can write a value can forge that UID, so it never disowns data that
    /// has, or may have, one of the cluster's IDs.
    /// </summary>
    internal static bool MayBeForeign(ClusterFacts facts, OtherDatabase database)
    {
        if (database is not { Content: not null, ClusterId: { } id } || facts.Identity.Uid is null || facts.Data.IsUnmarked)
        {
            return false;
        }

        bool isInHistory = facts.History.Current?.Lineage.Any(timeline => timeline.ClusterId == id) == true;
        return !isInHistory && !facts.Identity.ClusterIds.Contains(id);
    }
}
