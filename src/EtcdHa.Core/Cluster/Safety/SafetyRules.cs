using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>Decides whether a command may change a cluster at all, before it makes its first change.</summary>
internal static class SafetyRules
{
    /// <summary>Returns the error of the first safety rule that forbids the requested change; null if no rule forbids it.</summary>
    /// <remarks>
    /// The rules are ordered so that the error names the root cause. For example, the rule for an interrupted restore comes first, because
    /// such a restore also makes a host's data look like another cluster's.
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

    // Checks, before the command changes anything, that each member's next start would be safe (NextStartRule). The quorum guard repeats
    // this check just before it stops or starts a member. That alone would be too late, because the command may have changed other things
    // by then.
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
