using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>Protects a member that may have data which the running members have lost. Their UID keys show such a loss.</summary>
internal static class LostDataRule
{
    /// <summary>What <see cref="StartRefusal"/> and <see cref="RemovalRefusal"/> need if a member <see cref="IsDownWithData"/>.</summary>
    public const FactParts Parts = FactParts.UidKeys | FactParts.Faults;

    public static bool IsDownWithData(ClusterFacts facts, EtcdMember member)
        => facts.HasQuorum && !facts.IsHealthy(member) && facts.HostOf(member) is { } host && facts.Roles.HasOwnData(host);

    /// <summary>A member that starts would apply the others' writes on top of the only copy of the old data.</summary>
    public static EtcdClusterException? StartRefusal(ClusterFacts facts, EtcdMember member)
    {
        if (facts.Data.WouldMixData(member))
        {
            return Disputed(facts, member);
        }

        return facts.Membership.EntryAt(member) is null ? null : UnknownRefusal(facts, member);
    }

    /// <summary>For an operation that gives up the member's data.</summary>
    public static EtcdClusterException? RemovalRefusal(ClusterFacts facts, EtcdMember member)
        => facts.Data.HasDisputedData(member) ? Disputed(facts, member) : UnknownRefusal(facts, member);

    /// <summary>Returns the error for a part of the facts without which a loss of data would go unnoticed.</summary>
    public static EtcdClusterException NotRead(EtcdTopology topology, string reason)
        => new(EtcdError.DataComparisonFailed, topology, reason.TrimEnd('.'))
        {
            Advice = "Nothing was changed. Run the command again. If it fails again, Get-EtcdCluster shows why.",
        };

    private static EtcdClusterException Disputed(ClusterFacts facts, EtcdMember member)
    {
        if (facts.Data.IsOnDisputedSide(member) || facts.Data.KeepsLostData(member))
        {
            return new(EtcdError.MemberDataDisputed, member.Name) { Subject = member };
        }

        return NotRead(facts.Topology, $"the running members have lost data, and the database of {member} could not be read");
    }

    private static EtcdClusterException? UnknownRefusal(ClusterFacts facts, EtcdMember member)
    {
        string? reason = facts.UidKeys switch
        {
            IReadOnlyDictionary<EtcdMember, UidKey> => null,

            // No second attempt would succeed, so a refusal would keep the member down for good. In an alarm, the databases decide.
            Failed failed when facts.View.IsCorrupt || EtcdAuth.IsDenial(failed.Reason) => null,
            Failed failed => failed.Reason,
            NotRequested => "the running members were not asked",
        };
        if (reason is null || !IsDownWithData(facts, member))
        {
            return null;
        }

        return NotRead(facts.Topology, $"{member} may have data that the others have lost, and {reason}");
    }
}
