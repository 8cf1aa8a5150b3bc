using EtcdHa.Core.Spec.Topology;
using static EtcdHa.Core.Cluster.Safety.ClusterOperation;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>
/// The safety checks that prevent an existing cluster from being bootstrapped a second time. Once a cluster has been bootstrapped, only a
/// restore may start members that have lost their data.
/// </summary>
internal static class BootstrapRule
{
    /// <summary>
    /// Returns an error if the current command could start so many members without etcd data that they form a quorum. Those members would
    /// elect a leader with an empty Raft log. Clients would then see an empty cluster, and could not tell it from the real cluster by its
    /// ID or certificates.
    /// </summary>
    public static EtcdHaException? OfQuorum(ClusterFacts facts, ChangeRequest request)
    {
        InspectedHost[] empty = [.. facts.WithoutData];
        InspectedHost[] startable = request.Operation switch
        {
            // The four operations below write no etcd manifest, so they cannot start etcd on a host without a manifest. On a host with a
            // manifest, they can start etcd indirectly, by fixing the problem that kept it from starting. For these operations, count only
            // the hosts that have a manifest or a running etcd.
            CopyFiles or ReplaceFiles or ConfigureKubelet or RenewCertificates => [.. empty.Where(h => h.Etcd.MayRun)],
            Stop when request.Targets.All(target => empty.Any(h => h.Member == target)) => [],
            AddMember or RemoveMember or RepairMember when facts.MemberList is not null => [],
            Auxiliary or ConfigureClients or ScheduleBackups or UninstallCluster or Restore => [],
            _ => empty,
        };
        if (!facts.IsBootstrapped || (startable.Length < facts.Quorum && !startable.Any(h => CanBootstrap(h, startable))))
        {
            return null;
        }

        string names = string.Join(", ", startable.Select(h => h.Member));
        return (EtcdHaException?)NotMounted(startable)
            ?? new EtcdClusterException(EtcdError.BootstrapRefused, facts.ClusterId, names, facts.Staged.Path) { Subject = facts.Topology };
    }

    /// <summary>
    /// Returns an error if the command would install the manifest of a member that has lost its data. Raft requires a member to remember
    /// its votes and its log, so such a member must be removed and added again with a new ID.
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

    // Returns an error if a host has no etcd data only because a file system is not mounted. The data is not lost in that case, so the
    // usual advice to restore or repair would be wrong.
    private static EtcdHostException? NotMounted(IEnumerable<InspectedHost> hosts)
        => hosts.Select(h => h.Etcd.MissingMount?.Refusal(h.HostName, h.Member)).FirstOrDefault(refusal => refusal is not null);

    // Checks whether the hosts without etcd data could bootstrap a new, empty cluster. To do so, they must be a majority of the members in
    // the --initial-cluster flag of the given host's manifest. That flag omits members that were added later, so such a majority can be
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
