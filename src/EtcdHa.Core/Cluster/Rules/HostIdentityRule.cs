using EtcdHa.Core.Cluster.Facts;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>Prevents a command from changing the wrong host. The IDs in the host's data must be those of the target member.</summary>
internal static class HostIdentityRule
{
    public static EtcdHaException? Refusal(ClusterFacts facts, ChangeRequest request)
        => facts.Hosts.Where(h => request.IsTarget(h.Member)).Select(h => TargetRefusal(facts, request.Operation, h))
            .FirstOrDefault(refusal => refusal is not null);

    public static EtcdHostException? ForeignHostRefusal(ClusterFacts facts, HostFacts host)
    {
        if (facts.Roles.Of(host) != HostRole.Foreign)
        {
            return null;
        }

        return new(EtcdError.HostBelongsToOtherCluster, host.HostName, host.Member.Name, Describe(host)) { Subject = host.Member };
    }

    private static EtcdHostException? TargetRefusal(ClusterFacts facts, ClusterOperation operation, HostFacts host)
    {
        HostRole role = facts.Roles.Of(host);
        if (role == HostRole.Foreign)
        {
            // A removal or a repair is needed to take the member out of this cluster's member list. Neither may connect to that host.
            return operation is RemoveMember or RepairMember ? null : ForeignHostRefusal(facts, host);
        }

        bool acceptsLeftover = operation is Auxiliary or Stop or UninstallCluster or RemoveMember or RepairMember or Restore;
        if (role == HostRole.Leftover && host.IsInstalled && !acceptsLeftover)
        {
            return Mismatch(facts, host);
        }

        if (role == HostRole.Member && IsOtherMember(facts, host))
        {
            return Mismatch(facts, host);
        }

        return null;
    }

    private static bool IsOtherMember(ClusterFacts facts, HostFacts host)
    {
        if (facts.MemberList is { } list && facts.Membership.EntryAt(host.Member) is { } expected)
        {
            return expected.Id != host.MemberId && list.Any(entry => entry.Id == host.MemberId);
        }

        // Without an entry in the member list, only the name in the host's settings shows which member it is.
        string? name = host.Etcd.Settings?["name"];
        return name != host.Member.Name && facts.Topology.Members.Any(other => other.Name == name);
    }

    private static EtcdHostException Mismatch(ClusterFacts facts, HostFacts host)
        => new(EtcdError.HostIdentityMismatch, host.HostName, host.Member.Name, Describe(host), facts.Refresh) { Subject = host.Member };

    /// <summary>Describes the etcd member that is installed on a host.</summary>
    public static string Describe(HostFacts host) => $"member {host.Etcd.Settings?["name"] ?? host.MemberId ?? "default"}"
        + (host.ClusterId is null ? "" : $" (member ID {host.MemberId}, cluster ID {host.ClusterId})");
}
