using System.Globalization;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>Whose the data is that was found on a member's host, by the IDs the topology founds.</summary>
/// <param name="Text">The same in words, with the IDs; empty when there is no data.</param>
internal sealed record DataOwnership(EtcdDataOwner Owner, string Text)
{
    /// <summary>True if the member was added, repaired or moved, and was recognized by the member list in its data.</summary>
    public bool IsListed { get; init; }

    public static DataOwnership Of(EtcdTopology topology, EtcdMember member, DataDirectoryState found)
    {
        if (!found.HasMember)
        {
            return new(EtcdDataOwner.None, "");
        }

        if (found.Metadata is not { } ids)
        {
            string why = found.WrittenAt is null
                ? "it has no write-ahead log, as etcd leaves it that failed in its very first start, or as a damaged member's"
                : "no file of its write-ahead log can be read";
            return new(EtcdDataOwner.Unknown, $"{found.Path} holds the data of a member, and whose it is cannot be told: {why}");
        }

        string whose = $"member {EtcdIds.Hex(ids.MemberId)} of cluster {EtcdIds.Hex(ids.ClusterId)}";
        string holds = $"{found.Path} holds the data of {whose}{Written(found)}";
        if (topology.ClusterId is null && !EtcdIds.AreKnown(topology))
        {
            return new(
                EtcdDataOwner.Unknown,
                holds + "; the topology's initial-cluster-token is still to be made, so there is nothing to compare it with");
        }

        string founded = EtcdIds.Hex(EtcdIds.ClusterId(topology));
        return !BootstrapIds.IsBootstrappedBy(topology, ids.ClusterId)
            ? new(EtcdDataOwner.AnotherCluster, $"{holds}; the topology founds cluster {founded}{OtherBootstrap(topology, ids)}")
            : ids.MemberId == EtcdIds.MemberId(topology, member)
                ? new(EtcdDataOwner.ThisMember, $"{holds}: {member.Name}'s own{SharedIds(topology)}")
            : found.IsListedAt(member.PeerUrl(topology))
                ? new(EtcdDataOwner.ThisMember, $"{holds}: {member.Name}'s own, by the member list in the data") { IsListed = true }
            : new(EtcdDataOwner.ThisCluster, $"{holds}: the topology's cluster, but {WhichMember(topology, member, ids)}");
    }

    private static string Written(DataDirectoryState found) => found.WrittenAt is { } at
        ? string.Create(CultureInfo.InvariantCulture, $", last written {at.UtcDateTime:yyyy-MM-dd HH:mm} UTC")
        : "";

    private static string OtherBootstrap(EtcdTopology topology, WalMetadata ids)
        => topology.InitialClusterToken is not null && EtcdIds.ClusterId(topology with { InitialClusterToken = null }) == ids.ClusterId
            ? " (the same members with etcd's default token founded that one)"
            : "";

    // The page's own build has no token, and so has every build on the same addresses the same IDs.
    private static string SharedIds(EtcdTopology topology) => EtcdIds.AreUnique(topology)
        ? ""
        : "; without an initial-cluster-token of its own an older cluster on the same addresses has the same IDs";

    private static string WhichMember(EtcdTopology topology, EtcdMember member, WalMetadata ids)
        => topology.Members.FirstOrDefault(m => EtcdIds.MemberId(topology, m) == ids.MemberId) is { } other
            ? $"the data of {other.Name}, not of {member.Name}"
            : $"not the ID {member.Name} was founded with, {EtcdIds.Hex(EtcdIds.MemberId(topology, member))}: "
                + "it was added later, or its peer URL was another one";
}
