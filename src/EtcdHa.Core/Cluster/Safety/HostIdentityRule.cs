using static EtcdHa.Core.Cluster.Safety.ClusterOperation;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>Prevents a command from changing the wrong host. The IDs in the host's data must be those of the target member.</summary>
internal static class HostIdentityRule
{
    public static EtcdHaException? Refusal(ClusterFacts facts, ChangeRequest request)
        => facts.Hosts.Where(h => request.IsTarget(h.Member)).Select(h => OfTarget(facts, request.Operation, h))
            .FirstOrDefault(refusal => refusal is not null);

    public static EtcdHostException? OfForeignHost(ClusterFacts facts, HostFacts host) => facts.RoleOf(host) == HostRole.Foreign
        ? new EtcdHostException(EtcdError.HostBelongsToOtherCluster, host.HostName, host.Member.Name, Describe(host))
        {
            Subject = host.Member,
        }
        : null;

    private static EtcdHostException? OfTarget(ClusterFacts facts, ClusterOperation operation, HostFacts host)
        => facts.RoleOf(host) switch
        {
            // A removal or a repair is needed to take the member out of this cluster's member list. Neither may connect to the foreign
            // host.
            HostRole.Foreign => operation is RemoveMember or RepairMember ? null : OfForeignHost(facts, host),
            HostRole.Leftover when host.IsInstalled
                && operation is not (Auxiliary or Stop or UninstallCluster or RemoveMember or RepairMember or Restore)
                => Mismatch(facts, host),
            HostRole.Member when IsOtherMember(facts, host) => Mismatch(facts, host),
            _ => null,
        };

    private static bool IsOtherMember(ClusterFacts facts, HostFacts host) => facts.EntryAt(host.Member) is { } counted
        ? counted.Id != host.MemberId && facts.MemberList!.Any(entry => entry.Id == host.MemberId)
        : facts.Topology.Members.Any(other => other.Name != host.Member.Name && other.Name == host.Etcd.Settings?["name"]);

    private static EtcdHostException Mismatch(ClusterFacts facts, HostFacts host)
        => new(EtcdError.HostIdentityMismatch, host.HostName, host.Member.Name, Describe(host), facts.Refresh) { Subject = host.Member };

    /// <summary>Describes the etcd member that is installed on a host.</summary>
    public static string Describe(HostFacts host) => $"member {host.Etcd.Settings?["name"] ?? host.MemberId ?? "default"}"
        + (host.ClusterId is null ? "" : $" (member ID {host.MemberId}, cluster ID {host.ClusterId})");
}
