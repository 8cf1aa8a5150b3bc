using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using Etcdserverpb;
using Google.Protobuf;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>One member's answer to a read of <see cref="ClusterUid.Key"/>.</summary>
/// <param name="Uid">Null if the member lacks the key.</param>
/// <param name="Revision">The member's current revision.</param>
internal sealed record UidKey(string? Uid, long Revision)
{
    /// <summary>The revision that created the key on this member; zero without the key.</summary>
    public long CreateRevision { get; init; }

    /// <summary>The hash of the member's data at that revision. Read only if the members' data differs; null if unknown.</summary>
    public uint? HashAtCreation { get; init; }

    /// <summary>Checks whether members already had different data when they got the key.</summary>
    public static bool DifferInOrigin(IReadOnlyList<UidKey> keys)
        => keys.DistinctBy(key => key.CreateRevision).Count() > 1
            || keys.Select(key => key.HashAtCreation).OfType<uint>().Distinct().Count() > 1;

    /// <param name="needsQuorum">Whether the read is linearizable. Its revision is then at least as high as any that was served.</param>
    public static EtcdCall<UidKey> Read(bool needsQuorum) => new(
        EtcdError.ClusterUidUnavailable, "get", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            var request = new RangeRequest { Key = ByteString.CopyFromUtf8(ClusterUid.Key), Serializable = !needsQuorum };
            RangeResponse answer = await connection.Kv.RangeAsync(request, cancellationToken: limit);
            return new(ClusterUid.Parse(answer.Kvs.FirstOrDefault()?.Value.ToStringUtf8()), answer.Header.Revision)
            {
                CreateRevision = answer.Kvs.FirstOrDefault()?.CreateRevision ?? 0,
            };
        });

    public static EtcdCall<UidKey> Write(string uid) => new(
        EtcdError.ClusterUidUnavailable, "put", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            var request = new PutRequest { Key = ByteString.CopyFromUtf8(ClusterUid.Key), Value = ByteString.CopyFromUtf8(uid) };
            return new(uid, (await connection.Kv.PutAsync(request, cancellationToken: limit)).Header.Revision);
        });

    /// <summary>Reads the key from each healthy voter.</summary>
    /// <param name="failed">Receives the error of each member that is left out of the result.</param>
    public static Task<IReadOnlyDictionary<EtcdMember, UidKey>> ReadAllAsync(
        IEtcdClusterClient etcd, EtcdQuorum quorum, Action<string> failed, CancellationToken cancellationToken)
    {
        EtcdMember[] voters =
            [.. quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving).Select(m => m.Member).OfType<EtcdMember>()];
        return ReadAllAsync(etcd, quorum.Topology, voters, failed, cancellationToken);
    }

    /// <param name="failed">Receives the error of each member that is left out of the result.</param>
    public static async Task<IReadOnlyDictionary<EtcdMember, UidKey>> ReadAllAsync(
        IEtcdClusterClient etcd, EtcdTopology topology, EtcdMember[] voters, Action<string> failed, CancellationToken cancellationToken)
    {
        UidKey?[] keys = await Task.WhenAll(voters.Select(async member =>
        {
            try
            {
                return await etcd.CallAsync(topology, member, Read(needsQuorum: true), cancellationToken);
            }
            catch (Exception e) when (e is EtcdClusterException or EtcdSshException)
            {
                failed(e.Message);
                return null;
            }
        }));
        return voters.Zip(keys).Where(pair => pair.Second is not null).ToDictionary(pair => pair.First, pair => pair.Second!);
    }
}
