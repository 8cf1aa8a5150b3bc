using EtcdHa.Core.Spec.Topology;
using static EtcdHa.Core.Cluster.Safety.ClusterOperation;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>A cluster is bootstrapped once. After that, only a restore may start members that have no data.</summary>
internal static class BootstrapRule
{
    /// <summary>Refuses a command while members without data could form a quorum. They would elect a leader with an empty log, and
    /// clients would get an empty cluster with the same ID and valid certificates.</summary>
    public static EtcdHaException? OfQuorum(ClusterFacts facts, ChangeRequest request)
    {
        InspectedHost[] empty = [.. facts.WithoutData];
        InspectedHost[] startable = request.Operation switch
        {
            // These commands write no manifest, but they can fix whatever keeps an existing manifest from starting.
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

    /// <summary>Refuses to write the manifest of a member that has lost its data. Raft requires a member to remember its votes and its
    /// log, so such a member must be removed and added again with a new ID.</summary>
    public static EtcdHaException? OfMember(ClusterFacts facts, ChangeRequest request)
    {
        // A member publishes its client URLs at its first start. A member without client URLs is still being bootstrapped.
        InspectedHost? lost = facts.WithoutData.FirstOrDefault(
            h => request.IsTarget(h.Member) && facts.EntryAt(h.Member) is not { ClientUrls.Count: 0 });
        return facts.IsBootstrapped && request.Operation is Install && lost is not null
            ? NotMounted([lost])
            ?? new EtcdHostException(EtcdError.MemberDataMissing, lost.HostName, lost.Member.Name) { Subject = lost.Member }
            : null;
    }

    // If the file system is merely not mounted, the data is not lost, and the advice to restore or repair would be wrong.
    private static EtcdHostException? NotMounted(IEnumerable<InspectedHost> hosts)
        => hosts.Select(h => h.Etcd.MissingMount?.Refusal(h.HostName, h.Member)).FirstOrDefault(refusal => refusal is not null);

    // A manifest from the bootstrap lists only the original members. If the cluster has grown since, their quorum is smaller than today's.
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
