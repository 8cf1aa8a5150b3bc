using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>Decides whether a command may change a cluster at all, before it makes its first change.</summary>
internal static class SafetyRules
{
    /// <summary>Returns the first reason to refuse the request; null if there is none.</summary>
    /// <remarks>
    /// Causes are checked before their symptoms. For example, an interrupted restore also looks like another cluster's data.
    /// </remarks>
    public static EtcdHaException? Refusal(ClusterFacts facts, ChangeRequest request)
        => UnfinishedRule.OfRestore(facts, request)
            ?? FreshnessRule.OfClusterId(facts, request)
            ?? HostIdentityRule.Refusal(facts, request)
            ?? OfNextStart(facts, request)
            ?? FreshnessRule.OfUnlistedMembers(facts, request)
            ?? BootstrapRule.OfQuorum(facts, request)
            ?? UnfinishedRule.OfOthers(facts, request)
            ?? FreshnessRule.OfContent(facts, request)
            ?? BootstrapRule.OfMember(facts, request);

    // Applies NextStartRule before the command changes anything. The quorum guard checks each member only just before it stops or starts,
    // which is too late for commands that make other changes first or that work on several members in turn.
    private static EtcdHostException? OfNextStart(ClusterFacts facts, ChangeRequest request)
    {
        NextStartRule.Check? check = request.Operation switch
        {
            ClusterOperation.RotateCa => NextStartRule.Refusal,
            ClusterOperation.Install or ClusterOperation.Upgrade or ClusterOperation.ChangeMember => NextStartRule.WithNewManifest,
            ClusterOperation.UninstallCluster => NextStartRule.ForRemoval,
            ClusterOperation.ScheduleBackups => NextStartRule.DataElsewhere,
            _ => null,
        };
        return facts.Hosts.Where(h => request.IsTarget(h.Member)).Select(h => check?.Invoke(h.HostName, facts.Topology, h.Member, h.Etcd))
            .FirstOrDefault(refusal => refusal is not null);
    }
}
