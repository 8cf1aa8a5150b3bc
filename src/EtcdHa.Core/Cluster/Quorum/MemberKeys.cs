using System.Diagnostics;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Snapshots;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Lists the keys in one member's own data, without their values. Every listing is at the revision of the first one.</summary>
internal sealed class MemberKeys(IEtcdClusterClient etcd, EtcdTopology topology, EtcdMember member)
{
    // A page must fit in one answer. The key of a Kubernetes object is rarely longer than 200 bytes.
    private const int MinPageSize = 2500;
    private const int MaxPageSize = 25_000;
    private const int ValuePageSize = 256;
    private const int ValueRangeSize = 10_000;

    // Pages share a connection for this time. A new one costs two round trips, and several more until TCP has gained speed.
    private static readonly TimeSpan SharingTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(15);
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

    /// <summary>Returns the keys with which the current values below a prefix are encrypted. This transfers those values.</summary>
    /// <exception cref="EtcdClusterException"><c>KeyListFailed</c>.</exception>
    public async Task<IReadOnlySet<EncryptionKey>> EncryptionKeysAsync(string prefix, CancellationToken cancellationToken)
    {
        ByteString first = prefix.Length == 0 ? Zero : ByteString.CopyFromUtf8(prefix);
        ByteString end = prefix.Length == 0 ? Zero : ByteString.CopyFrom([.. first.Span, byte.MaxValue]);
        List<ByteString> bounds = await BoundsAsync(first, end, cancellationToken);
        HashSet<EncryptionKey> found = [];
        foreach ((ByteString from, ByteString to) in bounds.Zip(bounds.Skip(1)))
        {
            var request = new RangeRequest { Key = from, RangeEnd = to, Limit = ValuePageSize, Serializable = true };
            await ReadPagesAsync(request, Add, cancellationToken);
        }

        return found;

        void Add(Mvccpb.KeyValue entry)
        {
            if (EncryptionKey.Of(entry.Value.Span) is { } key)
            {
                found.Add(key);
            }
        }
    }

    /// <summary>A <see cref="KeyReader"/>.</summary>
    /// <exception cref="EtcdClusterException"><c>KeyListFailed</c>.</exception>
    public Task ReadAsync(KeyVisitor visit, CancellationToken cancellationToken)
        => ListAsync(Zero, Zero, entry => visit(entry.Key.Span, entry.ModRevision), cancellationToken);

    // Pages of values are small, and etcd counts the rest of the range for each. So they are read in ranges of a fixed number of keys.
    private async Task<List<ByteString>> BoundsAsync(ByteString first, ByteString end, CancellationToken cancellationToken)
    {
        List<ByteString> bounds = [first];
        long count = 0;
        await ListAsync(first, end, Count, cancellationToken);
        return [.. bounds, end];

        void Count(Mvccpb.KeyValue entry)
        {
            if (++count % ValueRangeSize == 0)
            {
                bounds.Add(entry.Key);
            }
        }
    }

    // A range end of one zero byte means all keys from the first one on.
    private Task ListAsync(ByteString first, ByteString end, Action<Mvccpb.KeyValue> visit, CancellationToken cancellationToken)
        => ReadPagesAsync(
            new() { Key = first, RangeEnd = end, Limit = MinPageSize, KeysOnly = true, Serializable = true }, visit, cancellationToken);

    private async Task ReadPagesAsync(RangeRequest request, Action<Mvccpb.KeyValue> visit, CancellationToken cancellationToken)
    {
        EtcdCall<bool> readPages = new(EtcdError.KeyListFailed, "get", SharingTime + PageTimeout, async (connection, limit) =>
        {
            long start = Stopwatch.GetTimestamp();
            while (await ReadPageAsync(connection, request, visit, limit))
            {
                if (Stopwatch.GetElapsedTime(start) > SharingTime)
                {
                    return true;
                }
            }

            return false;
        });
        bool hasMore = true;
        while (hasMore)
        {
            hasMore = await etcd.CallAsync(topology, member, readPages, cancellationToken);
        }
    }

    // Returns whether another page follows, and moves the request to that page.
    private async Task<bool> ReadPageAsync(
        EtcdConnection connection, RangeRequest request, Action<Mvccpb.KeyValue> visit, CancellationToken cancellationToken)
    {
        request.Revision = _revision;
        RangeResponse page;
        try
        {
            page = await connection.Kv.RangeAsync(request, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.ResourceExhausted && request.Limit > 1)
        {
            // The values did not fit in one answer.
            request.Limit = Math.Max(1, request.Limit / 4);
            return true;
        }

        // etcd counts all remaining keys for each page. With a fixed size, its work would grow with the square of their number.
        long size = request.KeysOnly ? Math.Clamp(page.Count / 10, MinPageSize, MaxPageSize) : ValuePageSize;
        request.Limit = Math.Min(size, 2 * request.Limit);
        _revision = _revision == 0 ? page.Header.Revision : _revision;
        foreach (Mvccpb.KeyValue entry in page.Kvs)
        {
            visit(entry);
        }

        if (!page.More || page.Kvs.Count == 0)
        {
            return false;
        }

        request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        return true;
    }
}
