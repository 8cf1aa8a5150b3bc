using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>Decides whether a command may change a cluster at all, before it makes its first change. Has no side effects.</summary>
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

    // The quorum guard applies these rules to each member just before it stops or starts. Operations that make other changes before that
    // point, or that work on several members in turn, are checked here so that they fail early.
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
