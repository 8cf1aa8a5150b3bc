using System.Collections.Concurrent;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Tests.Features.Salvage;
using EtcdHa.Core.Tests.Staging;
using Google.Protobuf;
using Mvccpb;

namespace EtcdHa.Core.Tests.Documents.Snapshots;

/// <summary>The files of a real etcd with three compactions behind it, what it has stored, and the ways to damage the files.</summary>
internal sealed class WrittenDatabase
{
    public const int Page = 4096;

    private static readonly ConcurrentDictionary<(string, bool), Lazy<WrittenDatabase>> Written = [];

    private readonly byte[] _fiveSecondsAgo;
    private readonly byte[] _thirtySecondsAgo;

    private WrittenDatabase(string program, bool isKubernetes)
    {
        using TemporaryFolder folder = new();
        using PlainEtcd etcd = new(program, folder["data"]);
        etcd.Ctl("user", "add", "ada:secret");
        using CancellationTokenSource watching = new();
        Task history = etcd.RecordWritesAsync(Stored, watching.Token);
        KubernetesRequests apiServer = new(etcd, seed: 0);
        RandomRequests other = new(etcd, seed: 1);
        if (isKubernetes)
        {
            apiServer.CreateDefaults();
            apiServer.Create(1400);
        }

        for (int round = 0; round < 3; round++)
        {
            if (isKubernetes)
            {
                apiServer.WorkAndCompact(seconds: 80);
            }
            else
            {
                other.Send(600);
                other.Compact();
            }
        }

        _thirtySecondsAgo = etcd.ReadDatabase();
        Work(seconds: 25);
        _fiveSecondsAgo = etcd.ReadDatabase();
        Work(seconds: 5);
        Keys = etcd.ReadAll();
        Database = etcd.ReadDatabase();
        Log = etcd.ReadLog();
        watching.Cancel();
        history.GetAwaiter().GetResult();

        void Work(int seconds)
        {
            if (isKubernetes)
            {
                apiServer.Work(seconds);
            }
            else
            {
                other.Send(seconds * 8);
            }
        }
    }

    public static string[] KindsOfDamage =>
        ["5 s", "30 s", "30 s, in sectors", "last 30 s", "meta", "branches", "ten pages", "256 KiB", "tail", "bit flips", "empty"];

    public static string[] KindsOfLog => ["complete", "recent", "gap", "hole", "end zeroed", "none"];

    public byte[] Database { get; }

    public byte[] Log { get; }

    public Dictionary<string, KeyValue> Keys { get; }

    /// <summary>The key and the value of each successful write.</summary>
    public HashSet<(string Key, ByteString Value)> Stored { get; } = [];

    /// <summary>Has about 1,400 objects from <see cref="KubernetesRequests"/>, or else <see cref="RandomRequests"/>.</summary>
    public static WrittenDatabase Of(string version, bool isKubernetes = true)
        => Written.GetOrAdd((PlainEtcd.ProgramOf(version), isKubernetes), key => new(() => new(key.Item1, key.Item2))).Value;

    /// <summary>Returns the position of each record.</summary>
    public static List<int> RecordsIn(byte[] log)
    {
        List<int> starts = [];
        for (int at = 0; WalRecord.ReadHeader(log.AsSpan(at)) is ( > 0 and var length, var padding); at += 8 + (int)length + padding)
        {
            starts.Add(at);
        }

        return starts;
    }

    /// <summary>Returns the numbers of the branch pages, also of the free ones.</summary>
    public static int[] BranchesIn(byte[] database)
        => [.. Enumerable.Range(0, database.Length / Page).Where(page => BitConverter.ToInt16(database, (page * Page) + 8) == 1)];

    /// <summary>A recent log has the last 40 % of the records, like that of a cluster whose older files were removed.</summary>
    public static byte[]? Cut(byte[] log, string kind)
    {
        List<int> records = RecordsIn(log);
        int recent = records[records.Count / 10 * 6];
        return kind switch
        {
            "complete" => log,
            "recent" => [.. log[..records[2]], .. log[recent..]],
            "gap" => [.. log[..(recent + 12)], (byte)(log[recent + 12] ^ 1), .. log[(recent + 13)..]],
            "hole" => [.. log[..(recent + 100)], .. new byte[3 * Page], .. log[(recent + 100 + (3 * Page))..]],
            "end zeroed" => [.. log[..records[^120]], .. new byte[Page]],
            _ => null,
        };
    }

    public byte[] Damaged(string kind, int seed)
    {
        Random random = new(seed);
        byte[] bytes = [.. Database];
        int pages = (int)BoltMeta.Find(new MemoryStream(bytes))!.PageCount;
        switch (kind)
        {
            case "empty":
                return [];
            case "last 30 s":
                return _thirtySecondsAgo;
            case "tail":
                return bytes[..(pages * Page / 100 * random.Next(85, 96))];
            case "bit flips":
                for (int i = 0; i < 20; i++)
                {
                    // Half of them hit the beginning of an entry, with its revision and its key.
                    byte[] key = Keys.Values.ElementAt(random.Next(Keys.Count)).ToByteArray();
                    int at = Database.AsSpan().IndexOf(key) - 17 + random.Next(i % 2 == 0 ? Math.Min(70, key.Length) : key.Length);
                    bytes[at] ^= (byte)(1 << random.Next(8));
                }

                return bytes;
        }

        byte[] earlier = kind switch { "5 s" => _fiveSecondsAgo, "30 s" or "30 s, in sectors" => _thirtySecondsAgo, _ => [] };
        Array.Resize(ref earlier, bytes.Length);
        int unit = kind == "30 s, in sectors" ? 512 : Page;
        IEnumerable<int> lost = kind switch
        {
            "meta" => [0, 1],
            "branches" => BranchesIn(Database),
            "ten pages" => Enumerable.Range(0, 10).Select(_ => random.Next(2, pages)),
            "256 KiB" => Enumerable.Range(random.Next(2, Math.Max(3, pages - 64)), Math.Min(64, pages / 4)),
            _ => Enumerable.Range(0, pages * Page / unit).Where(_ => random.Next(2) == 0),
        };
        foreach (int part in lost)
        {
            Array.Copy(earlier, part * unit, bytes, part * unit, unit);
        }

        return bytes;
    }
}
