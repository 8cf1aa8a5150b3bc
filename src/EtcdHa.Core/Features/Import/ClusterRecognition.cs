using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Import;

/// <summary>Identifies the cluster that a stale topology describes, when its hosts may now belong to different clusters.</summary>
internal static class ClusterRecognition
{
    /// <summary>Returns the cluster's current ID; null if no host can be shown to belong to the cluster.</summary>
    /// <param name="stale">The stale topology.</param>
    /// <param name="ca">The CA certificate in the staging folder, or null.</param>
    /// <param name="hosts">The listed hosts that answered.</param>
    public static string? Identify(EtcdTopology stale, string? ca, IReadOnlyList<SurveyedHost> hosts)
    {
        IGrouping<string, SurveyedHost>[] clusters =
            [.. hosts.Where(h => h.ClusterId is not null).GroupBy(h => h.ClusterId!).OrderByDescending(g => g.Count())];
        IGrouping<string, SurveyedHost>? known = clusters.FirstOrDefault(
            g => EtcdIds.AreKnown(stale) ? BootstrapIds.IsBootstrappedBy(stale, Convert.ToUInt64(g.Key, 16)) : g.Key == stale.ClusterId);

        // A restore changes the cluster ID, but keeps the CA and the member names. A host that missed the restore still has the old ID.
        string cas = ca + string.Concat(known?.Select(h => h.Ca) ?? []);
        IGrouping<string, SurveyedHost>[] related = [.. clusters.Where(g => g.Any(h => HasListedName(h) && h.Trusts(cas)))];
        string? id = related.FirstOrDefault(IsMajority)?.Key ?? known?.Key ?? (related is [{ } only] ? only.Key : null);
        if (id is not null)
        {
            return id;
        }

        // After both a restore and a CA rotation, only the member names still match, so every listed host must have answered.
        if (clusters.Length > 0)
        {
            return hosts.Count == stale.Members.Count ? clusters.FirstOrDefault(IsMajority)?.Key : null;
        }

        // No host has data, so derive the cluster ID from a manifest.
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
