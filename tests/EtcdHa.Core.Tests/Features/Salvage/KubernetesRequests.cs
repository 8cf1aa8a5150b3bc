using System.Text;
using EtcdHa.Core.Tests.Documents.Snapshots;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;

namespace EtcdHa.Core.Tests.Features.Salvage;

/// <summary>Sends requests like an API server's to real etcd: writes with conditions, conflicts, expiring leases and compactions.</summary>
internal sealed class KubernetesRequests(PlainEtcd etcd, int seed)
{
    private const int WritesPerSecond = 5;

    private static readonly string[] Defaults =
    [
        "ranges/serviceips", "namespaces/kube-system", "namespaces/kube-public", "namespaces/default",
        .. Enumerable.Range(0, 40).Select(i => $"clusterroles/system-{i}"), "priorityclasses/system-node-critical",
        .. Enumerable.Range(0, 20).Select(i => $"serviceaccounts/kube-system/controller-{i}"),
    ];

    private readonly Random _random = new(seed);
    private readonly Queue<long> _leases = [];
    private int _created = seed * 100_000;
    private long _compactions;

    private int First => seed * 100_000;

    public void CreateDefaults()
    {
        foreach (string key in Defaults.Select(name => $"/registry/{name}").Where(key => RevisionOf(key) == 0))
        {
            Send(key, expected: 0, Put(key, number: 0));
        }
    }

    public void Create(int count)
    {
        for (int i = 0; i < count; i++)
        {
            RenewLeases(i);
            Change(_created++);
        }
    }

    public void Work(int seconds)
    {
        for (int i = 0; i < seconds * WritesPerSecond; i++)
        {
            RenewLeases(i);
            int kind = _random.Next(10);
            int number = kind switch { 0 => _created++, < 5 => _random.Next(First, _created), _ => _random.Next(8) };
            Change(number, deletes: kind == 1, conflicts: kind == 2);
        }
    }

    /// <summary>Like an API server, it compacts up to the revision at which it began to work.</summary>
    public void WorkAndCompact(int seconds)
    {
        long revision = etcd.Kv.Range(new() { Key = ByteString.CopyFrom(0) }).Header.Revision;
        Work(seconds);
        var key = ByteString.CopyFromUtf8("compact_rev_key");
        var value = ByteString.CopyFromUtf8($"{revision}");
        TxnRequest request = new()
        {
            Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Version, Version = _compactions++ } },
            Success = { new RequestOp { RequestPut = new() { Key = key, Value = value } } },
        };
        etcd.Kv.Txn(request);
        etcd.Kv.Compact(new() { Revision = revision, Physical = true });
    }

    private static byte[] Field(int number, byte[] content)
        => [(byte)((number << 3) | 2), .. new KeyValue { Key = ByteString.CopyFrom(content) }.ToByteArray()[1..]];

    private static string KeyOf(int number)
        => $"/registry/{((string[])["pods", "secrets", "example.com/widgets", "events"])[number % 4]}/shop/object-{number}";

    private void RenewLeases(int write)
    {
        if (write % 100 == 0)
        {
            _leases.Enqueue(etcd.Leases.LeaseGrant(new() { TTL = 3600 }).ID);
        }

        if (_leases.Count > 12)
        {
            etcd.Leases.LeaseRevoke(new() { ID = _leases.Dequeue() });
        }
    }

    private long RevisionOf(string key)
        => etcd.Kv.Range(new() { Key = ByteString.CopyFromUtf8(key), KeysOnly = true }).Kvs.SingleOrDefault()?.ModRevision ?? 0;

    private void Change(int number, bool deletes = false, bool conflicts = false)
    {
        string key = KeyOf(number);
        long expected = RevisionOf(key);
        RequestOp deletion = new() { RequestDeleteRange = new() { Key = ByteString.CopyFromUtf8(key) } };
        if (!conflicts || expected == 0)
        {
            Send(key, expected, deletes ? deletion : Put(key, number));
            return;
        }

        // These fail: the creation of an object that exists, a write with an outdated revision, and a deletion with a wrong one.
        switch (_random.Next(3))
        {
            case 0:
                Send(key, expected: 0, Put(key, number));
                break;
            case 1:
                Send(key, expected, Put(key, number));
                Send(key, expected, Put(key, number));
                break;
            default:
                Send(key, expected + 1_000_000, deletion);
                break;
        }
    }

    private void Send(string key, long expected, RequestOp write)
    {
        var bytes = ByteString.CopyFromUtf8(key);
        etcd.Kv.Txn(new()
        {
            Compare = { new Compare { Key = bytes, Target = Compare.Types.CompareTarget.Mod, ModRevision = expected } },
            Success = { write },
            Failure = { new RequestOp { RequestRange = new() { Key = bytes } } },
        });
    }

    private RequestOp Put(string key, int number) => new()
    {
        RequestPut = new()
        {
            Key = ByteString.CopyFromUtf8(key),
            Value = ByteString.CopyFrom(key.Contains("/namespaces/") ? Namespace() : Value(number)),
            Lease = number % 4 == 3 ? _leases.Last() : 0,
        },
    };

    private byte[] Namespace()
        => Encoding.ASCII.GetBytes($$$"""{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"a","uid":"{{{_random.Next()}}}"}}""");

    // All versions of an object have the same length, which makes a torn one hard to notice.
    private byte[] Value(int number)
    {
        int length = number % 13 == 1 ? 9000 : 200 + (number * 37 % 1500);
        byte[] text = _random.GetItems("abcdefghijklmnopqrstuvwxyz"u8, length);
        byte[] cipher = new byte[length];
        _random.NextBytes(cipher);
        return (number % 4) switch
        {
            1 => [.. "k8s:enc:aescbc:v1:key1:"u8, .. cipher],
            2 => Encoding.ASCII.GetBytes($$"""{"apiVersion":"example.com/v1","spec":"{{Encoding.ASCII.GetString(text)}}"}"""),
            _ => [.. "k8s\0"u8, .. Field(1, Field(1, [.. "v1"u8])), .. Field(2, Field(2, text)), 0x1a, 0, 0x22, 0],
        };
    }
}
