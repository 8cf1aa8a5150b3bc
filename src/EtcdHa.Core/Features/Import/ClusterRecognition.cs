using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// Determines which cluster an outdated topology describes. This is needed because the topology's hosts may now belong to different
/// clusters.
/// </summary>
internal static class ClusterRecognition
{
    /// <summary>
    /// Determines the current cluster ID for an outdated topology, from the data on the topology's hosts. Returns null if none of these
    /// hosts can be shown to still belong to the topology's cluster.
    /// </summary>
    /// <param name="stale">The outdated topology.</param>
    /// <param name="ca">The CA certificate in the staging folder, or null.</param>
    /// <param name="hosts">The hosts of that topology that responded.</param>
    /// <param name="withQuorum">The IDs of the clusters that have a quorum.</param>
    public static string? Identify(EtcdTopology stale, string? ca, IReadOnlyList<SurveyedHost> hosts, params string[] withQuorum)
    {
        IGrouping<string, SurveyedHost>[] clusters =
            [.. hosts.Where(h => h.ClusterId is not null).GroupBy(h => h.ClusterId!).OrderByDescending(g => g.Count())];
        IGrouping<string, SurveyedHost>? known = clusters.FirstOrDefault(
            g => EtcdIds.AreKnown(stale) ? BootstrapIds.IsBootstrappedBy(stale, Convert.ToUInt64(g.Key, 16)) : g.Key == stale.ClusterId);

        // A restore changes the cluster ID, so also recognize the cluster by its CA and member names, which a restore keeps. A host that
        // was not restored still has the old ID. So if the hosts report different cluster IDs, prefer the cluster that has a quorum, and
        // then the ID that most hosts report.
        string cas = ca + string.Concat(known?.Select(h => h.Ca) ?? []);
        IGrouping<string, SurveyedHost>[] related = [.. clusters.Where(g => g.Any(h => HasListedName(h) && h.Trusts(cas)))];
        string? id = related.Where(g => withQuorum.Contains(g.Key)).MaxBy(g => g == known)?.Key
            ?? related.FirstOrDefault(IsMajority)?.Key ?? known?.Key ?? (related is [{ } only] ? only.Key : null);
        if (id is not null)
        {
            return id;
        }

        // After both a restore and a CA replacement, the cluster has a new ID and a new CA, and can be recognized only by its member names.
        // Another cluster could use the same names, so rely on the names only if every host of the topology has responded.
        if (clusters.Length > 0)
        {
            return hosts.Count == stale.Members.Count ? clusters.FirstOrDefault(IsMajority)?.Key : null;
        }

        // No host has etcd data from which the cluster ID could be read. Compute the ID from the etcd manifest on one of the hosts instead.
        return hosts.FirstOrDefault(h => HasListedName(h) && h.Trusts(ca)) is { } host ? IdOfManifest(stale, host) : null;

        bool IsMajority(IEnumerable<SurveyedHost> cluster) => cluster.Count(HasListedName) > stale.Members.Count / 2;
    }

    private static bool HasListedName(SurveyedHost host) => (host.Name ?? host.Config?.NodeName) == host.Via.Name;

    private static string IdOfManifest(EtcdTopology stale, SurveyedHost host)
    {
        string? token = host.Files.Settings[MemberArguments.InitialClusterToken];
        IEnumerable<string> urls = (host.Files.Settings["initial-cluster"] ?? "").Split(',').Select(entry => entry.Split('=', 2)[^1]);
        return stale.ClusterId is { } id && token == stale.InitialClusterToken ? id
            : EtcdIds.Hex(EtcdIds.ClusterId(urls.Select(url => EtcdIds.MemberId([url], token))));
    }
}
