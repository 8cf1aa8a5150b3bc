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
    public static ClusterFacts Listing(ClusterFacts facts, IEnumerable<string> files) => facts with
    {
        UnusableFiles =
        [
            .. files.Where(SnapshotSearch.HasSnapshotName).Concat(new StagingFolder(facts.Staged.Path).Snapshots.List()).Distinct()
                .Except(facts.Snapshots.Select(saved => saved.Content.Path)).Select(path => new UnusableFile(path, NotRead)),
        ],
    };

    /// <param name="files">Files that may be snapshots, whatever their names.</param>
    /// <param name="readsUndo">Whether to read the last snapshot from before a risky change, which can be newer than every backup.</param>
    public static ClusterFacts WithFiles(
        ClusterFacts facts, IReadOnlyList<string> files, bool readsUndo, CancellationToken cancellationToken)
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

        facts = Listing(facts with { Snapshots = [.. facts.Snapshots, .. usable] }, files);
        return facts with { UnusableFiles = [.. unusable.UnionBy(facts.UnusableFiles, file => file.Path)] };
    }

    public static async Task<ClusterFacts> WithDatabasesAsync(
        ClusterFacts facts, ClusterHosts hosts, Func<OtherDatabase, bool> isWanted, CancellationToken cancellationToken)
    {
        ClusterFacts withContent = facts with { Hosts = await Task.WhenAll(facts.Hosts.Select(ReadAsync)) };
        return await ForeignDatabases.IdentifyAsync(withContent, hosts, cancellationToken);

        async Task<HostFacts> ReadAsync(HostFacts host)
        {
            string[] paths = [.. host.OtherDatabases.Where(isWanted).Take(MaxDatabases).Select(database => database.Path)];
            OtherDatabase[] read =
                await OtherDatabase.ReadAsync(hosts, host.Member, paths, facts.Data.IsUnmarked ? null : facts.Identity.Uid, cancellationToken);
            return host with { OtherDatabases = [.. read.UnionBy(host.OtherDatabases, database => database.Path)] };
        }
    }
}
