using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>
/// Prevents an existing cluster from being bootstrapped again as an empty one. Only a restore may start members that have lost their data.
/// </summary>
internal static class BootstrapRule
{
    /// <summary>
    /// Refuses a command that could start a quorum of members without data. They would form an empty cluster that clients could not
    /// distinguish from the real one, because it has the same cluster ID and certificates.
    /// </summary>
    public static EtcdHaException? QuorumRefusal(ClusterFacts facts, ChangeRequest request)
    {
        if (!facts.IsBootstrapped)
        {
            return request.Operation is Install ? GuessedListRefusal(facts) : null;
        }

        HostFacts[] empty = [.. facts.Roles.WithoutData];
        HostFacts[] startable = request.Operation switch
        {
            // These operations write no manifest. They can start etcd only where it is installed, by fixing what kept it from starting.
            CopyFiles or ReplaceFiles or ConfigureKubelet or RenewCertificates => [.. empty.Where(h => h.Etcd.MayRun)],
            Stop when request.Targets.All(target => empty.Any(h => h.Member == target)) => [],
            AddMember or RemoveMember or RepairMember when facts.MemberList is not null => [],
            Auxiliary or ConfigureClients or ScheduleBackups or UninstallCluster or Restore or Migrate => [],
            _ => empty,
        };

        bool couldFormCluster =
            startable.Length >= facts.Majority || startable.Any(host => CanBootstrap(host, startable) && !StartsByItself(host));
        if (!couldFormCluster)
        {
            return null;
        }

        if (DiskFault(startable) is { } fault)
        {
            return fault;
        }

        string names = string.Join(", ", startable.Select(h => h.Member));
        return new EtcdClusterException(EtcdError.BootstrapRefused, facts.ClusterId, names) { Subject = facts.Topology };

        // The node of kubeadm init bootstraps without any other member. Refusing to start the others would only keep the quorum lost.
        bool StartsByItself(HostFacts host)
        {
            bool listsOnlyItself = host.Etcd.Settings is { } settings && InitialClusterFlag.MembersOf(settings).Count == 1;
            return facts.Topology.ManagedBy == EtcdManager.Kubeadm && listsOnlyItself && !request.IsTarget(host.Member);
        }
    }

    /// <summary>
    /// Refuses to install the manifest of a member that has lost its data. Raft requires a member to remember its votes and its log, so the
    /// member must be removed, and added again with a new ID.
    /// </summary>
    public static EtcdHaException? MemberRefusal(ClusterFacts facts, ChangeRequest request)
    {
        // A member without client URLs in the member list has never started, so it had no data to lose.
        HostFacts? lost = facts.Roles.WithoutData.FirstOrDefault(
            h => request.IsTarget(h.Member) && facts.Membership.EntryAt(h.Member) is not { ClientUrls.Count: 0 });
        if (!facts.IsBootstrapped || request.Operation is not Install || lost is null)
        {
            return null;
        }

        return DiskFault([lost])
            ?? new EtcdHostException(EtcdError.MemberDataMissing, lost.HostName, lost.Member.Name) { Subject = lost.Member };
    }

    // The installation would replace the hosts' lists with the guess, and so start a smaller cluster than the operator has configured.
    private static EtcdClusterException? GuessedListRefusal(ClusterFacts facts)
    {
        EtcdTopology topology = facts.Topology;
        if (!topology.MemberListGuessed)
        {
            return null;
        }

        string[] others = [.. OldPeers.InConfigurations(facts).Select(peer => peer.Address).Where(IsUnlisted).Distinct()];
        return others.Length == 0
            ? null
            : new(EtcdError.BootstrapMemberListGuessed, topology, TerminalText.List(others, MostHosts.MaxAddresses)) { Subject = topology };

        bool IsUnlisted(string host) => !topology.HasMemberAt(host);
    }

    // Data that is unreadable or not mounted is not lost, so the operator must not be advised to restore or repair.
    private static EtcdHostException? DiskFault(IEnumerable<HostFacts> hosts) => hosts
        .Select(h => h.Etcd.ReadFailure?.Refusal(h.HostName, h.Member) ?? h.Etcd.MissingMount?.Refusal(h.HostName, h.Member))
        .FirstOrDefault(refusal => refusal is not null);

    // A bootstrap needs a majority of the manifest's --initial-cluster. That flag omits members that joined later, so this majority can be
    // smaller than the current quorum.
    private static bool CanBootstrap(HostFacts host, HostFacts[] empty) => host.AllSettings.Any(settings => CanBootstrap(settings, empty));

    private static bool CanBootstrap(EtcdCommandLine settings, HostFacts[] empty)
    {
        // kubeadm init leaves out the flag, and etcd's default is "new".
        if (settings[InitialClusterState.Flag] == InitialClusterState.Existing)
        {
            return false;
        }

        IReadOnlyList<EtcdClusterMember> first = InitialClusterFlag.MembersOf(settings);
        return empty.Count(host => first.Any(entry => entry.Name == host.Member.Name)) > first.Count / 2;
    }
}
