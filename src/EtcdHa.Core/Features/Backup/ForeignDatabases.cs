using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Identifies the data that another cluster, such as a drill, has left on the hosts.</summary>
internal static class ForeignDatabases
{
    /// <summary>Reads the UID of each database whose cluster ID this cluster has never had. Usually there is none to read.</summary>
    public static async Task<ClusterFacts> IdentifyAsync(ClusterFacts facts, ClusterHosts hosts, CancellationToken cancellationToken)
    {
        return facts with { Hosts = await Task.WhenAll(facts.Hosts.Select(IdentifyOnAsync)) };

        async Task<HostFacts> IdentifyOnAsync(HostFacts host)
        {
            List<OtherDatabase> databases = [];
            foreach (OtherDatabase database in host.OtherDatabases)
            {
                string? uid = MayBeForeign(facts, database)
                    ? await hosts.QueryIfReachableAsync(host.Member, StoredUid.Query(database.Path), cancellationToken)
                    : null;
                bool isUnknown = string.IsNullOrEmpty(uid);
                databases.Add(isUnknown ? database : database with { Content = database.Content! with { ClusterUid = uid } });
            }

            return host with { OtherDatabases = databases };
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
