using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>
/// The member and cluster that own the data on a host, found by comparing the data's IDs with those computed from the topology.
/// </summary>
/// <param name="Text">Describes the owner, with the IDs. Empty if the host has no data.</param>
internal sealed record DataOwnership(EtcdDataOwner Owner, string Text)
{
    /// <summary>
    /// Whether the member list in the data identified the owner. Computed IDs are wrong for a member that was added, repaired or moved
    /// after the bootstrap.
    /// </summary>
    public bool IsListed { get; init; }

    public static DataOwnership Of(EtcdTopology topology, EtcdMember member, DataDirectoryState found)
    {
        if (found is { ReadFailure: { } failure, Metadata: null })
        {
            return new(EtcdDataOwner.Unknown, $"{failure.Path} cannot be read: {failure.Error}");
        }

        if (!found.HasMember)
        {
            return new(EtcdDataOwner.None, "");
        }

        if (found.Metadata is not { } ids)
        {
            return new(EtcdDataOwner.Unknown, found.WrittenAt is null
                ? $"the data is missing: {found.Path} has no write-ahead log, so etcd has not joined a cluster, or the log was deleted"
                : $"{found.Path} holds the data of an unidentified member: no write-ahead log file can be read");
        }

        string whose = $"member {EtcdIds.Hex(ids.MemberId)} of cluster {EtcdIds.Hex(ids.ClusterId)}";
        string holds = $"{found.Path} holds the data of {whose}{Written(found)}";
        if (topology.ClusterId is null && !EtcdIds.AreKnown(topology))
        {
            return new(
                EtcdDataOwner.Unknown,
                holds + "; the data's cluster cannot be identified, because the topology has no initial-cluster-token yet");
        }

        string clusterId = EtcdIds.Hex(EtcdIds.ClusterId(topology));
        if (!BootstrapIds.IsBootstrappedBy(topology, ids.ClusterId))
        {
            return new(EtcdDataOwner.AnotherCluster, $"{holds}; the topology's cluster ID is {clusterId}{OtherBootstrap(topology, ids)}");
        }

        if (ids.MemberId == EtcdIds.MemberId(topology, member))
        {
            return new(EtcdDataOwner.ThisMember, $"{holds}: {member.Name}'s own data{SharedIds(topology)}");
        }

        if (found.IsListedAt(member.PeerUrl(topology)))
        {
            return new(EtcdDataOwner.ThisMember, $"{holds}: this is {member.Name}'s own data, according to the member list stored with it")
            {
                IsListed = true,
            };
        }

        return new(EtcdDataOwner.ThisCluster, $"{holds}: the cluster ID matches the topology, but {WhichMember(topology, member, ids)}");
    }

    private static string Written(DataDirectoryState found) => found.WrittenAt is { } at
        ? string.Create(CultureInfo.InvariantCulture, $", last written {at.UtcDateTime:yyyy-MM-dd HH:mm} UTC")
        : "";

    private static string OtherBootstrap(EtcdTopology topology, WalMetadata ids)
        => topology.InitialClusterToken is not null && EtcdIds.ClusterId(topology with { InitialClusterToken = null }) == ids.ClusterId
            ? " (the data is from a cluster that had the same members but used etcd's default initial-cluster-token)"
            : "";

    // Two clusters with the same addresses and token have the same IDs, and the kubeadm guide sets no token.
    private static string SharedIds(EtcdTopology topology) => EtcdIds.AreUnique(topology)
        ? ""
        : "; the data could also be from an older cluster on the same addresses, because the initial-cluster-token is not unique";

    private static string WhichMember(EtcdTopology topology, EtcdMember member, WalMetadata ids)
        => topology.Members.FirstOrDefault(m => EtcdIds.MemberId(topology, m) == ids.MemberId) is { } other
            ? $"the data belongs to member {other.Name}, not to member {member.Name}"
            : $"the member ID in the data is not the original ID of {member.Name} ({EtcdIds.Hex(EtcdIds.MemberId(topology, member))}). "
                + "The data was written by a member that either joined after the cluster was created or had a different peer URL";
}
