using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using Etcdserverpb;
using Google.Protobuf;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>How much data a member has. An operator compares it with the other side of a break or a split.</summary>
internal sealed record ServedData(long Revision, long Keys)
{
    /// <summary>Works without a quorum, and reads no value.</summary>
    public static EtcdCall<ServedData> Read { get; } = new(
        EtcdError.ClusterUidUnavailable, "get", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            // A range from and to the zero byte stands for all keys.
            ByteString all = ByteString.CopyFrom(0);
            var request = new RangeRequest { Key = all, RangeEnd = all, CountOnly = true, Serializable = true };
            RangeResponse answer = await connection.Kv.RangeAsync(request, cancellationToken: limit);
            return new(answer.Header.Revision, answer.Count);
        });

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Plural.Of(Keys, "key")} at revision {Revision}");
}
