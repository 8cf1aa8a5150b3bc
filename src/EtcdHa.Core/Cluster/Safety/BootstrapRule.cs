using EtcdHa.Core.Spec.Topology;
using static EtcdHa.Core.Cluster.Safety.ClusterOperation;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>
/// The safety checks that prevent an existing cluster from being bootstrapped again as a new, empty cluster. If members of an existing
/// cluster have lost their data, only a restore is allowed to start those members.
/// </summary>
internal static class BootstrapRule
{
    /// <summary>
    /// Returns an error if the current command could start a quorum of members that have no etcd data. Those members would elect a leader
    /// and form an empty cluster. Clients could not distinguish the empty cluster from the real one, because both have the same cluster ID
    /// and certificates.
    /// </summary>
    public static EtcdHaException? OfQuorum(ClusterFacts facts, ChangeRequest request)
    {
        InspectedHost[] empty = [.. facts.WithoutData];
        InspectedHost[] startable = request.Operation switch
        {
            // The four operations below do not write an etcd manifest, so they cannot start etcd on a host that has neither a manifest nor
            // a running etcd. On any other host, they might start etcd by fixing the problem that kept etcd from starting.
            CopyFiles or ReplaceFiles or ConfigureKubelet or RenewCertificates => [.. empty.Where(h => h.Etcd.MayRun)],
            Stop when request.Targets.All(target => empty.Any(h => h.Member == target)) => [],
            AddMember or RemoveMember or RepairMember when facts.MemberList is not null => [],
            Auxiliary or ConfigureClients or ScheduleBackups or UninstallCluster or Restore or Migrate => [],
            _ => empty,
        };
        if (!facts.IsBootstrapped || (startable.Length < facts.Majority && !startable.Any(h => CanBootstrap(h, startable))))
        {
            return null;
        }

        string names = string.Join(", ", startable.Select(h => h.Member));
        return (EtcdHaException?)NotMounted(startable)
            ?? new EtcdClusterException(EtcdError.BootstrapRefused, facts.ClusterId, names, facts.Staged.Path) { Subject = facts.Topology };
    }

    /// <summary>
    /// Returns an error if the current command would install the etcd manifest for a member that has lost its data. Raft requires every
    /// member to remember its votes and its log. A member that has lost its data must therefore be removed from the cluster, and added
    /// again with a new member ID.
    /// </summary>
    public static EtcdHaException? OfMember(ClusterFacts facts, ChangeRequest request)
    {
        // Among the members that the command would change, find one that has lost its etcd data. Skip members that have never started,
        // because they had no data to lose. A member that has never started has no client URLs in etcd's member list.
        InspectedHost? lost = facts.WithoutData.FirstOrDefault(
            h => request.IsTarget(h.Member) && facts.EntryAt(h.Member) is not { ClientUrls.Count: 0 });
        return facts.IsBootstrapped && request.Operation is Install && lost is not null
            ? NotMounted([lost])
            ?? new EtcdHostException(EtcdError.MemberDataMissing, lost.HostName, lost.Member.Name) { Subject = lost.Member }
            : null;
    }

    // Returns an error if a host's etcd data is missing only because a file system is not mounted. This case needs its own error: the data
    // is not lost, so the operator must not be advised to restore the cluster or repair the member.
    private static EtcdHostException? NotMounted(IEnumerable<InspectedHost> hosts)
        => hosts.Select(h => h.Etcd.MissingMount?.Refusal(h.HostName, h.Member)).FirstOrDefault(refusal => refusal is not null);

    // Checks whether the hosts without etcd data could bootstrap a new, empty cluster. Bootstrapping needs a majority of the members in the
    // --initial-cluster flag of the given host's manifest. That flag omits members that joined the cluster later, so this majority can be
    // smaller than the current cluster's quorum.
    private static bool CanBootstrap(InspectedHost host, InspectedHost[] empty)
    {
        if (host.Etcd.Settings is not { } settings || settings[InitialClusterState.Flag] != InitialClusterState.New)
        {
            return false;
        }

        string[] first = [.. (settings["initial-cluster"] ?? "").Split(',').Select(entry => entry.Split('=')[0]).Distinct()];
        return empty.Count(h => first.Contains(h.Member.Name)) > first.Length / 2;
    }
}
