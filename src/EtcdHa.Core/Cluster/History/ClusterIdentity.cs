using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.History;

/// <summary>Whether a host, a backup or a snapshot belongs to a cluster.</summary>
internal enum Ownership
{
    /// <summary>Only the operator can know. A name or an address is no evidence, because people reuse them.</summary>
    Unknown,

    Ours,

    Foreign,
}

/// <summary>What a topology, a host, a backup or a snapshot has recorded about its cluster.</summary>
internal sealed record ClusterIdentity(string? Uid)
{
    /// <summary>The current cluster ID, followed by the IDs from before a restore.</summary>
    public IReadOnlyList<string> ClusterIds { get; init; } = [];

    /// <summary>The fingerprints of the CA certificates.</summary>
    public IReadOnlyList<string> Cas { get; init; } = [];

    /// <summary>Values that no other cluster has: the fingerprints of peer certificates, a unique token, and IDs made from it.</summary>
    public IReadOnlyList<string> UniqueValues { get; init; } = [];

    /// <summary>The IDs that an earlier cluster with the same fixed token had too. They identify a host's data, but no snapshot.</summary>
    public IReadOnlyList<string> RepeatableIds { get; init; } = [];

    private bool IsOfSnapshot { get; init; }

    /// <summary>The value with which the operator names this cluster in -SourceCluster.</summary>
    public string Name => Uid ?? (ClusterIds.Count > 0 ? ClusterIds[0] : "unknown");

    /// <param name="ca">The CA file in the staging folder.</param>
    /// <param name="peers">The peer certificates in the staging folder.</param>
    public static ClusterIdentity Of(EtcdTopology topology, PlacedCertificate? ca = null, IEnumerable<PlacedCertificate>? peers = null)
    {
        string[] ids = topology.ClusterId is not null || EtcdIds.AreKnown(topology) ? [EtcdIds.Hex(EtcdIds.ClusterId(topology))] : [];
        string[] fromToken = [];
        if (EtcdIds.AreUnique(topology))
        {
            IEnumerable<string> memberIds = topology.Members.Select(member => EtcdIds.Hex(EtcdIds.MemberId(topology, member)));
            fromToken = [topology.InitialClusterToken!, .. ids, .. memberIds];
        }

        return new(topology.ClusterUid)
        {
            ClusterIds = ids,
            Cas = [.. ca?.Fingerprints ?? []],
            RepeatableIds = InitialClusterToken.IsRandom(topology.InitialClusterToken) ? [] : fromToken,
            UniqueValues = [.. fromToken, .. (peers ?? []).SelectMany(peer => peer.Fingerprints.Take(1))],
        };
    }

    /// <param name="clusterId">The ID in the host's data; null if it has none.</param>
    /// <param name="records">The host's records. Only the record of <paramref name="clusterId"/> gives the UID, because a host that was
    /// reused by hand keeps its old records.</param>
    public static ClusterIdentity FromHost(
        string? clusterId, IReadOnlyList<ClusterRecord> records, PlacedCertificate? ca, PlacedCertificate? peer)
    {
        string[] ids = clusterId is null ? [] : [clusterId];
        return new(records.FirstOrDefault(record => record.ClusterId == clusterId)?.Uid)
        {
            ClusterIds = [.. ids, .. records.Select(record => record.ClusterId)],
            Cas = [.. ca?.Fingerprints ?? []],
            UniqueValues = [.. ids, .. peer?.Fingerprints.Take(1) ?? []],
        };
    }

    /// <param name="backup">The backup that the snapshot is part of, if any.</param>
    public static ClusterIdentity Of(EtcdSnapshot snapshot, EtcdBackup? backup)
    {
        // A snapshot has no cluster ID, but the ID follows from the member IDs until the membership changes.
        ulong[] members = [.. snapshot.Members.Select(m => m.Id).Where(EtcdIds.IsHex)
            .Select(id => ulong.Parse(id, NumberStyles.HexNumber, CultureInfo.InvariantCulture))];
        string id = backup?.ClusterId ?? EtcdIds.Hex(EtcdIds.ClusterId(members));

        // Anybody can edit backup.json, and a restore by hand brings the key of another cluster.
        bool hasTwoUids = backup?.ClusterUid is not null && snapshot.ClusterUid is not null && backup.ClusterUid != snapshot.ClusterUid;
        if (hasTwoUids)
        {
            return new(Uid: null) { ClusterIds = [id] };
        }

        // With etcd's default token, the IDs of the first members follow from their addresses alone.
        ulong[] unique = [.. members.Except(snapshot.Members.Select(m => EtcdIds.MemberId(m.PeerUrls, token: null)))];
        List<string> uniqueValues = [.. unique.Select(EtcdIds.Hex)];
        if (unique.Length == members.Length)
        {
            uniqueValues.Add(id);
        }

        return new(backup?.ClusterUid ?? snapshot.ClusterUid)
        {
            ClusterIds = [id],
            IsOfSnapshot = true,
            UniqueValues = uniqueValues,
        };
    }

    public static ClusterIdentity Of(EtcdBackup backup) => Of(backup.Snapshot, backup);

    public static ClusterIdentity Of(ScheduledBackup backup)
        => new(backup.Uid) { ClusterIds = [backup.ClusterId], UniqueValues = [backup.ClusterId] };

    /// <summary>
    /// Chooses the UID of the cluster that runs with an ID. The hosts' records come first, because they survive the loss of the data, and
    /// then etcd's key. The topology comes last, because another cluster may have taken over its addresses. If none of them has a UID, it
    /// is derived from the ID and the CA.
    /// </summary>
    /// <param name="caSha256">The fingerprint of the hosts' CA; null if unknown.</param>
    /// <param name="keys">The UIDs in the members' keys.</param>
    public static string ChooseUid(
        EtcdTopology topology, string clusterId, string? caSha256, IReadOnlyList<ClusterRecord> records, IEnumerable<string?> keys)
    {
        string derived = ClusterUid.Derive(clusterId, caSha256);
        string?[] known = [derived, topology.ClusterUid, .. records.Select(record => record.Uid)];
        string[] found =
        [
            .. records.Where(record => record.ClusterId == clusterId).OrderByDescending(record => record.Revision).Select(r => r.Uid),

            // A cluster that was filled by hand from a snapshot of another cluster has the other's key. Without a CA, the key is the only
            // evidence, and counts.
            .. keys.OfType<string>().Where(key => caSha256 is null || known.Contains(key)),
        ];
        bool isOnlyTopologyKnown = found.Length == 0 && topology.ClusterId == clusterId;
        if (topology.ClusterUid is { } expected && (found.Contains(expected) || isOnlyTopologyKnown))
        {
            return expected;
        }

        return found.FirstOrDefault() ?? derived;
    }

    /// <summary>Decides whether something belongs to this cluster. No other code answers this question.</summary>
    public Ownership Owns(ClusterIdentity found)
    {
        if (Uid is not null && found.Uid is not null)
        {
            return Uid == found.Uid ? Ownership.Ours : Ownership.Foreign;
        }

        if (HasSameIdAndCa(found))
        {
            return Ownership.Ours;
        }

        bool mayBeOfEarlierCluster = found.IsOfSnapshot && found.Uid is null;
        IEnumerable<string> unique = mayBeOfEarlierCluster ? UniqueValues.Except(RepeatableIds) : UniqueValues;
        return unique.Any(found.UniqueValues.Contains) ? Ownership.Ours : Ownership.Unknown;
    }

    /// <summary>Checks for a common cluster ID and CA.</summary>
    public bool HasSameIdAndCa(ClusterIdentity found)
    {
        if (ClusterIds.Any(found.ClusterIds.Contains) && Cas.Any(found.Cas.Contains))
        {
            return true;
        }

        // The first backup of a cluster derives its UID from the ID and the CA, and cannot record it in the topology.
        return found.Uid is not null && ClusterIds.Any(id => Cas.Any(ca => ClusterUid.Derive(id, ca) == found.Uid));
    }
}
