using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Features.Import;

/// <summary>The hosts whose data has one cluster ID.</summary>
/// <param name="Uid">The UID in the hosts' records or in etcd; null if there is none.</param>
internal sealed record SurveyedCluster(string Id, string? Uid, IReadOnlyList<SurveyedHost> Hosts, bool HasQuorum)
{
    public string Name => Uid ?? Id;
}

/// <summary>Chooses the cluster that a refresh follows. The hosts of an outdated topology may now belong to different clusters.</summary>
internal static class ClusterRecognition
{
    /// <summary>Returns null if no host can be shown to belong to the topology's cluster or to the named one.</summary>
    /// <param name="known">What the outdated topology and its staging folder know about the cluster.</param>
    /// <param name="named">The UID or ID of the cluster that the operator wants to follow; null for the topology's.</param>
    public static SurveyedCluster? Identify(EtcdTopology stale, ClusterIdentity known, IEnumerable<SurveyedCluster> found, string? named)
    {
        SurveyedCluster[] candidates = [.. found.OrderByDescending(cluster => cluster.Hosts.Count).Where(MayFollow)];

        // A host that has missed a restore still has the ID that the topology knows, so a quorum and a majority count for more.
        SurveyedCluster[] withQuorum = [.. candidates.Where(cluster => cluster.HasQuorum)];
        if (withQuorum.Length > 0)
        {
            return withQuorum.FirstOrDefault(cluster => HasKnownId(cluster, stale)) ?? withQuorum[0];
        }

        if (candidates.FirstOrDefault(cluster => HasMostMembers(cluster, stale)) is { } withMostMembers)
        {
            return withMostMembers;
        }

        if (candidates.FirstOrDefault(cluster => HasKnownId(cluster, stale)) is { } withKnownId)
        {
            return withKnownId;
        }

        return candidates.Length == 1 ? candidates[0] : null;

        bool MayFollow(SurveyedCluster cluster) => named is null ? IsOwn(cluster, stale, known) : cluster.Name == named;
    }

    /// <summary>Returns the cluster that the manifests describe if no host has data; null if no host belongs to the cluster.</summary>
    public static SurveyedCluster? IdentifyWithoutData(EtcdTopology stale, ClusterIdentity known, IEnumerable<SurveyedHost> hosts)
    {
        SurveyedHost? host = hosts.FirstOrDefault(one => HasListedName(one) && IsOwn(one, known));
        return host is null ? null : new(DeriveClusterId(stale, host), known.Uid, [], HasQuorum: false);
    }

    private static bool IsOwn(SurveyedCluster cluster, EtcdTopology stale, ClusterIdentity known)
    {
        // A topology that has never been installed or imported is only a list of hosts. Its refresh is an import.
        if (known.Uid is null && known.ClusterIds.Count == 0 && known.Cas.Count == 0)
        {
            return HasMostMembers(cluster, stale);
        }

        Ownership[] owners = [.. cluster.Hosts.Select(h => known.Owns(h.Identity with { Uid = h.Identity.Uid ?? cluster.Uid }))];
        if (owners.Contains(Ownership.Ours))
        {
            return true;
        }

        if (owners.Contains(Ownership.Foreign))
        {
            return false;
        }

        // The ID alone is enough only if there is no CA to compare.
        return HasKnownId(cluster, stale) && known.Cas.Count == 0;
    }

    private static bool IsOwn(SurveyedHost withoutData, ClusterIdentity known)
    {
        if (known.Owns(withoutData.Identity) == Ownership.Ours)
        {
            return true;
        }

        return withoutData.Records.Count == 0 && known.Cas.Intersect(withoutData.Identity.Cas).Any();
    }

    private static bool HasKnownId(SurveyedCluster cluster, EtcdTopology stale) => EtcdIds.AreKnown(stale)
        ? BootstrapIds.IsBootstrappedBy(stale, Convert.ToUInt64(cluster.Id, 16))
        : cluster.Id == stale.ClusterId;

    private static bool HasMostMembers(SurveyedCluster cluster, EtcdTopology stale)
        => cluster.Hosts.Count(HasListedName) > stale.Members.Count / 2;

    private static bool HasListedName(SurveyedHost host) => (host.Name ?? host.Config?.NodeName) == host.Via.Name;

    // Returns the topology's ID if the host has its token, or else the ID that a bootstrap with the host's flags would give.
    private static string DeriveClusterId(EtcdTopology stale, SurveyedHost host)
    {
        string? token = host.Settings[MemberArguments.InitialClusterToken];
        if (stale.ClusterId is not null && token == stale.InitialClusterToken)
        {
            return stale.ClusterId;
        }

        return EtcdIds.Hex(EtcdIds.ClusterId(host.InitialMembers.Select(member => EtcdIds.MemberId(member.PeerUrls, token))));
    }
}
