using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Snapshots;
using Etcdserverpb;
using Google.Protobuf;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Lists the keys in one member's own data, without their values. Every listing is at the revision of the first one.</summary>
internal sealed class MemberKeys(IEtcdClusterClient etcd, EtcdTopology topology, EtcdMember member)
{
    // A page must fit in one answer. The key of a Kubernetes object is rarely longer than 200 bytes.
    private const int PageSize = 2500;

    private static readonly ByteString Zero = ByteString.CopyFrom(0);

    // 0 asks etcd for the current revision.
    private long _revision;

    /// <summary>Returns the current value of one key; null if the key does not exist.</summary>
    /// <exception cref="EtcdClusterException"><c>KeyListFailed</c>.</exception>
    public Task<ByteString?> ValueAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8(key.Text), Serializable = true };
        EtcdCall<ByteString?> call = new(
            EtcdError.KeyListFailed, "get", EtcdHealthClient.DefaultCommandTimeout,
            async (connection, limit) => (await connection.Kv.RangeAsync(request, cancellationToken: limit)).Kvs.FirstOrDefault()?.Value);
        return etcd.CallAsync(topology, member, call, cancellationToken);
    }

    /// <summary>A <see cref="KeyReader"/>.</summary>
    /// <exception cref="EtcdClusterException"><c>KeyListFailed</c>.</exception>
    public async Task ReadAsync(KeyVisitor visit, CancellationToken cancellationToken)
    {
        // A range end of one zero byte means all keys from the first one on.
        var request = new RangeRequest { Key = Zero, RangeEnd = Zero, Limit = PageSize, KeysOnly = true, Serializable = true };
        EtcdCall<RangeResponse> call = new(
            EtcdError.KeyListFailed, "get", TimeSpan.FromSeconds(15),
            async (connection, limit) => await connection.Kv.RangeAsync(request, cancellationToken: limit));
        while (true)
        {
            request.Revision = _revision;
            RangeResponse page = await etcd.CallAsync(topology, member, call, cancellationToken);
            _revision = _revision == 0 ? page.Header.Revision : _revision;
            foreach (Mvccpb.KeyValue entry in page.Kvs)
            {
                visit(entry.Key.Span, entry.ModRevision);
            }

            if (!page.More || page.Kvs.Count == 0)
            {
                return;
            }

            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }
}
