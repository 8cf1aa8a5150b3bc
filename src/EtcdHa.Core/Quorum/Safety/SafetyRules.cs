namespace EtcdHa.Core.Quorum.Safety;

/// <summary>Decides whether a command may change a cluster at all, before it makes its first change. Pure.</summary>
internal static class SafetyRules
{
    /// <summary>The first reason to refuse the request; null if there is none.</summary>
    /// <remarks>Causes come before their symptoms. For example, an interrupted restore also looks like another cluster's data.</remarks>
    public static EtcdHaException? Refusal(ClusterFacts facts, ChangeRequest request)
        => UnfinishedRule.OfRestore(facts, request)
            ?? FreshnessRule.OfClusterId(facts, request)
            ?? HostIdentityRule.Refusal(facts, request)
            ?? BootstrapRule.OfQuorum(facts, request)
            ?? UnfinishedRule.OfOthers(facts, request)
            ?? FreshnessRule.OfContent(facts, request)
            ?? BootstrapRule.OfMember(facts, request);
}
