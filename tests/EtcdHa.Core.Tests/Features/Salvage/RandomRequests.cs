using EtcdHa.Core.Tests.Documents.Snapshots;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using static Etcdserverpb.Compare.Types;

namespace EtcdHa.Core.Tests.Features.Salvage;

/// <summary>Sends everything to real etcd that Kubernetes does not use: ranges, nested transactions, and all kinds of conditions.</summary>
internal sealed class RandomRequests(PlainEtcd etcd, int seed)
{
    private const int Keys = 300;

    private readonly Random _random = new(seed);
    private long _revision = 1;

    public void Send(int count)
    {
        for (int i = 0; i < count; i++)
        {
            try
            {
                _revision = SendOne().Revision;
            }
            catch (RpcException e) when (e.StatusCode != StatusCode.Unavailable)
            {
                // etcd has logged most of the requests that it refuses.
            }
        }
    }

    public void Compact() => etcd.Kv.Compact(new() { Revision = _revision - 50, Physical = true });

    private static ByteString KeyOf(int number) => ByteString.CopyFromUtf8($"/app/{number:000}");

    private ResponseHeader SendOne() => _random.Next(40) switch
    {
        < 2 => etcd.Leases.LeaseGrant(new() { ID = Lease(), TTL = 3600 }).Header,
        2 => etcd.Leases.LeaseRevoke(new() { ID = Lease() }).Header,
        < 6 => etcd.Kv.DeleteRange(Deletion(_random.Next(Keys))).Header,
        < 20 => etcd.Kv.Put(Put(_random.Next(Keys))).Header,
        _ => etcd.Kv.Txn(Transaction(depth: 0)).Header,
    };

    private long Lease() => _random.Next(1, 12);

    private ByteString End(int key) => _random.Next(5) == 0 ? KeyOf(key + _random.Next(1, 4)) : ByteString.Empty;

    private ByteString Value() => ByteString.CopyFrom(
        _random.Next(4) == 0 ? [(byte)_random.Next(1, 3)] : _random.GetItems("abcdefghijklmnopqrstuvwxyz"u8, _random.Next(900)));

    private DeleteRangeRequest Deletion(int key) => new() { Key = KeyOf(key), RangeEnd = End(key) };

    private PutRequest Put(int key) => _random.Next(10) switch
    {
        0 => new() { Key = KeyOf(key), IgnoreValue = true },
        1 => new() { Key = KeyOf(key), Value = Value(), IgnoreLease = true },
        < 4 => new() { Key = KeyOf(key), Value = Value(), Lease = Lease() },
        _ => new() { Key = KeyOf(key), Value = Value() },
    };

    private TxnRequest Transaction(int depth)
    {
        int key = _random.Next(Keys);
        TxnRequest request = new();
        request.Compare.AddRange(Enumerable.Range(key, _random.Next(3)).Select(Condition));
        request.Success.AddRange(Enumerable.Range(key, _random.Next(1, 3)).Select(other => Operation(other, depth)));
        request.Failure.AddRange(Enumerable.Range(key, _random.Next(2)).Select(other => Operation(other, depth)));
        return request;
    }

    private RequestOp Operation(int key, int depth) => _random.Next(12) switch
    {
        0 when depth < 2 => new() { RequestTxn = Transaction(depth + 1) },
        1 => new() { RequestRange = new() { Key = KeyOf(key) } },
        < 4 => new() { RequestDeleteRange = Deletion(key) },
        _ => new() { RequestPut = Put(key) },
    };

    private Compare Condition(int key)
    {
        Mvccpb.KeyValue now = etcd.Kv.Range(new() { Key = KeyOf(key) }).Kvs.SingleOrDefault() ?? new();
        long error = _random.Next(3) == 0 ? _random.Next(-2, 3) : 0;
        Compare condition = _random.Next(5) switch
        {
            0 => new() { Target = CompareTarget.Version, Version = now.Version + error },
            1 => new() { Target = CompareTarget.Create, CreateRevision = now.CreateRevision + error },
            2 => new() { Target = CompareTarget.Value, Value = error == 0 ? now.Value : Value() },
            3 => new() { Target = CompareTarget.Lease, Lease = now.Lease + error },
            _ => new() { Target = CompareTarget.Mod, ModRevision = now.ModRevision + error },
        };
        condition.Key = KeyOf(key);
        condition.RangeEnd = End(key);
        condition.Result = _random.Next(2) == 0 ? CompareResult.Equal : (CompareResult)_random.Next(4);
        return condition;
    }
}
