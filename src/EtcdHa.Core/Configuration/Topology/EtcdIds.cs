using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Computes the member IDs and the cluster ID that etcd assigns at a bootstrap (NewMember and genID in server/etcdserver/api/membership).
/// The ID of a member that joins later cannot be computed, because it depends on the current time.
/// </summary>
internal static class EtcdIds
{
    /// <summary>etcd's default of <c>--initial-cluster-token</c>.</summary>
    public const string DefaultToken = "etcd-cluster";

    /// <summary>The IDs cannot be computed until the topology's token has been generated.</summary>
    public static bool AreKnown(EtcdTopology topology) => topology is not { InitialClusterToken: null, InitialClusterTokenGenerated: true };

    /// <summary>
    /// A custom token makes the IDs unique. With etcd's default token, two clusters on the same addresses get the same IDs.
    /// </summary>
    public static bool AreUnique(EtcdTopology topology) => topology.InitialClusterToken is not (null or DefaultToken);

    /// <summary>The ID is the first 8 bytes, big-endian, of the SHA-1 of the sorted peer URLs and the token.</summary>
    /// <param name="peerUrls">The member's peer URLs, as they appear in <c>--initial-cluster</c>.</param>
    /// <param name="token">The value of <c>--initial-cluster-token</c>, or null for etcd's default token.</param>
    public static ulong MemberId(IEnumerable<string> peerUrls, string? token)
    {
        string hashed = string.Concat(peerUrls.Order(StringComparer.Ordinal)) + (token ?? DefaultToken);
        return FirstEightBytesOfHash(Encoding.UTF8.GetBytes(hashed));
    }

    public static ulong MemberId(EtcdTopology topology, EtcdMember member) =>
        MemberId([member.PeerUrl(topology)], topology.InitialClusterToken);

    /// <summary>
    /// Computes a cluster ID: the first 8 bytes of the SHA-1 of the member IDs in ascending order, each as 8 big-endian bytes.
    /// </summary>
    public static ulong ClusterId(IEnumerable<ulong> memberIds)
    {
        ulong[] sorted = [.. memberIds.Order()];
        byte[] bytes = new byte[8 * sorted.Length];
        for (int i = 0; i < sorted.Length; i++)
        {
            BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(8 * i), sorted[i]);
        }

        return FirstEightBytesOfHash(bytes);
    }

    /// <summary>Returns the recorded cluster ID, or else the ID that etcd will assign at the bootstrap.</summary>
    public static ulong ClusterId(EtcdTopology topology) => topology.ClusterId is { } id
        ? ulong.Parse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
        : ClusterId(topology.Members.Select(m => MemberId(topology, m)));

    /// <summary>Formats an ID as etcdctl does: lower-case hex without padding.</summary>
    public static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>Checks whether the text is a member ID or cluster ID as etcdctl prints it: lower-case hex without leading zeros.</summary>
    public static bool IsHex(string id)
        => ulong.TryParse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong value) && Hex(value) == id;

    [SuppressMessage("Security", "CA5350", Justification = "etcd derives its IDs with SHA-1. The hash has no security purpose.")]
    private static ulong FirstEightBytesOfHash(byte[] data) => BinaryPrimitives.ReadUInt64BigEndian(SHA1.HashData(data));
}
