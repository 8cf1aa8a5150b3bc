using System.Text;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Tests.Staging;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;

namespace EtcdHa.Core.Tests.Documents.Snapshots;

/// <summary>
/// The files of a real etcd after requests like an API server's: about 1,400 objects, with deletions, conflicts and compactions.
/// </summary>
internal sealed class WrittenDatabase
{
    private const int Page = 4096;
    private const int WritesPerSecond = 5;

    private readonly Random _random = new(1);
    private readonly Dictionary<int, long> _revisions = [];
    private readonly byte[] _fiveSecondsAgo;
    private readonly byte[] _thirtySecondsAgo;
    private readonly long _lease;
    private int _created;

    public WrittenDatabase(string program)
    {
        using TemporaryFolder folder = new();
        using PlainEtcd etcd = new(program, folder["data"]);
        etcd.Ctl("user", "add", "ada:secret");
        _lease = etcd.Leases.LeaseGrant(new() { TTL = 3600 }).ID;
        while (_created < 1400)
        {
            Write(etcd, _created++);
        }

        // Like an API server, each compaction goes up to the revision at the previous one.
        for (int round = 0; round < 3; round++)
        {
            long revision = _revisions.Values.Max();
            Work(etcd, seconds: 80);
            etcd.Kv.Compact(new() { Revision = revision, Physical = true });
        }

        _thirtySecondsAgo = Copy("snap/db");
        Work(etcd, seconds: 25);
        _fiveSecondsAgo = Copy("snap/db");
        Work(etcd, seconds: 5);
        Keys = etcd.ReadAll();
        Database = Copy("snap/db");
        Log = Copy("wal/0000000000000000-0000000000000000.wal");

        // A hash makes etcd commit. etcd locks its files against .NET, but not against cp.
        byte[] Copy(string file)
        {
            etcd.Ctl("endpoint", "hashkv");
            PlainEtcd.Run("cp", folder[$"data/member/{file}"], folder["copy"]);
            return File.ReadAllBytes(folder["copy"]);
        }
    }

    public byte[] Database { get; }

    public byte[] Log { get; }

    public Dictionary<string, KeyValue> Keys { get; }

    /// <summary>The value of each successful write, by its revision.</summary>
    public Dictionary<long, ByteString> History { get; } = [];

    public byte[] Damaged(string kind, int seed)
    {
        Random random = new(seed);
        byte[] bytes = [.. Database];
        int pages = (int)BoltMeta.Find(new MemoryStream(bytes))!.PageCount;
        if (kind == "tail")
        {
            return bytes[..(pages * Page / 10 * 9)];
        }

        byte[] earlier = kind switch { "5 s" => _fiveSecondsAgo, "30 s" => _thirtySecondsAgo, _ => [] };
        Array.Resize(ref earlier, bytes.Length);
        IEnumerable<int> lost = kind switch
        {
            "meta" => [0, 1],
            "ten pages" => Enumerable.Range(0, 10).Select(_ => random.Next(2, pages)),
            _ => Enumerable.Range(0, pages).Where(_ => random.Next(2) == 0),
        };
        foreach (int page in lost)
        {
            Array.Copy(earlier, page * Page, bytes, page * Page, Page);
        }

        return bytes;
    }

    private static byte[] Field(int number, byte[] content)
        => [(byte)((number << 3) | 2), .. new KeyValue { Key = ByteString.CopyFrom(content) }.ToByteArray()[1..]];

    private void Work(PlainEtcd etcd, int seconds)
    {
        for (int i = 0; i < seconds * WritesPerSecond; i++)
        {
            int kind = _random.Next(10);
            int number = kind switch { 0 => _created++, < 5 => _random.Next(_created), _ => _random.Next(8) };
            Write(etcd, number, deletes: kind == 1, conflicts: kind == 2);
        }
    }

    private void Write(PlainEtcd etcd, int number, bool deletes = false, bool conflicts = false)
    {
        string type = ((string[])["pods", "secrets", "example.com/widgets", "events"])[number % 4];
        var key = ByteString.CopyFromUtf8($"/registry/{type}/shop/object-{number}");
        long expected = _revisions.GetValueOrDefault(number);
        TxnRequest request = new()
        {
            Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = expected } },
            Success = { deletes ? new() { RequestDeleteRange = new() { Key = key } } : Put() },
        };
        long revision = etcd.Kv.Txn(request).Header.Revision;
        _revisions[number] = deletes ? 0 : revision;
        if (!deletes)
        {
            History[revision] = request.Success[0].RequestPut.Value;
        }

        if (conflicts)
        {
            request.Success[0] = Put();
            Assert.False(etcd.Kv.Txn(request).Succeeded);
        }

        RequestOp Put()
            => new() { RequestPut = new() { Key = key, Value = ByteString.CopyFrom(Value(number)), Lease = number % 4 == 3 ? _lease : 0 } };
    }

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
