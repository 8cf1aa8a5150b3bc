using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>The safety checks that a command must pass before it makes its first change to a cluster.</summary>
internal static class SafetyRules
{
    /// <summary>Returns the error of the first safety rule that forbids the requested change; null if no rule forbids it.</summary>
    /// <remarks>
    /// The rules are ordered so that the error names the root cause. For example, an interrupted restore can make a host look as if it
    /// belongs to another cluster. The rule that detects an interrupted restore therefore runs before the rule that detects hosts of other
    /// clusters.
    /// </remarks>
    public static EtcdHaException? Refusal(ClusterFacts facts, ChangeRequest request)
        => (request.WorksOnReadOnlyCluster ? null : ReadOnlyRule.Refusal(facts.Topology))
            ?? UnfinishedRule.OfRestore(facts, request)
            ?? FreshnessRule.OfClusterId(facts, request)
            ?? HostIdentityRule.Refusal(facts, request)
            ?? OfNextStart(facts, request)
            ?? FreshnessRule.OfUnlistedMembers(facts, request)
            ?? BootstrapRule.OfQuorum(facts, request)
            ?? UnfinishedRule.OfOthers(facts, request)
            ?? FreshnessRule.OfContent(facts, request)
            ?? BackupProtectionRule.Refusal(facts, request)
            ?? BootstrapRule.OfMember(facts, request);

    // Checks that etcd could start safely on each member's host (see NextStartRule). The quorum guard repeats this check just before it
    // stops or starts a member. Checking here as well lets the command fail before it has changed anything.
    private static EtcdHostException? OfNextStart(ClusterFacts facts, ChangeRequest request)
    {
        NextStartRule.Check? check = request.Operation switch
        {
            ClusterOperation.RotateCa => (hostName, topology, member, host)
                => NextStartRule.Refusal(hostName, topology, member, host) ?? OfCertificatePaths(hostName, topology, member),
            ClusterOperation.Upgrade => NextStartRule.Refusal,
            ClusterOperation.Install or ClusterOperation.ChangeMember => NextStartRule.WithNewManifest,
            ClusterOperation.UninstallCluster => NextStartRule.ForRemoval,
            ClusterOperation.ScheduleBackups => NextStartRule.DataElsewhere,
            _ => null,
        };
        return facts.Hosts.Where(h => request.IsTarget(h.Member)).Select(h => check?.Invoke(h.HostName, facts.Topology, h.Member, h.Etcd))
            .FirstOrDefault(refusal => refusal is not null);
    }

    private static EtcdHostException? OfCertificatePaths(string hostName, EtcdTopology topology, EtcdMember member)
        => member.HasDefaultPaths(topology) ? null : new(
            EtcdError.CertificatesDirectoryMismatch, hostName,
            string.Join(", ", CertificatePaths.Flags.Keys.Select(file => member.PathOf(topology, file)).Distinct()),
            topology.CertificatesDirectory);
}
