using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Salvage.Database;
using Mvccpb;

namespace EtcdHa.Core.Tests.Features.Salvage;

/// <summary>The result of a salvage in memory.</summary>
internal sealed class SalvagedFile
{
    public SalvagedFile(byte[] database, byte[]? log = null, int? cluster = null, int clusterCount = 2)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        IReadOnlyList<DatabaseSalvage> clusters =
            DatabaseSalvage.Read(new MemoryStream(database, writable: false), log is null ? [] : [new MemoryStream(log)], token);
        Assert.Equal(cluster is null ? 1 : clusterCount, clusters.Count);
        Salvage = clusters[(cluster ?? 1) - 1];
        Salvage.Choose(isExcluded: null, token);
        using MemoryStream file = new();
        if (Salvage.Keys > 0)
        {
            Salvage.Write(file, token);
            Snapshot = SnapshotReader.Read(file, "", token);
            Assert.Equal((EtcdSnapshotIntegrity.Salvaged, Salvage.Keys), (Snapshot.Integrity, (int?)Snapshot.Keys));
        }

        Bytes = file.ToArray();
        Keys = Salvage.Keys > 0 ? KeysIn(Bytes) : [];
        States = Salvage.Findings.ToLookup(finding => finding.Key, finding => finding.State);
    }

    public DatabaseSalvage Salvage { get; }

    /// <summary>Null if no key was found.</summary>
    public EtcdSnapshot? Snapshot { get; }

    public byte[] Bytes { get; }

    public Dictionary<string, KeyValue> Keys { get; }

    public ILookup<string, EtcdSalvageState> States { get; }

    private HashSet<string> Doubts => field ??= [.. Salvage.Doubts.Select(doubt => doubt.Key)];

    /// <summary>Checks whether a key has a finding that asks for attention, or a doubt.</summary>
    public bool IsInDoubt(string key) => States[key].Any(state => state != EtcdSalvageState.FromLog) || Doubts.Contains(key);

    public bool IsFromLog(string key) => States[key].Contains(EtcdSalvageState.FromLog);

    public static Dictionary<string, KeyValue> KeysIn(byte[] intact)
    {
        Dictionary<string, KeyValue> last = [];
        BoltDatabase database = new(new MemoryStream(intact), CancellationToken.None);
        database.Read(database.Buckets().Single(bucket => bucket.Name == "key"), (_, record) =>
        {
            KeyValue entry = KeyValue.Parser.ParseFrom(record);
            last[entry.Key.ToStringUtf8()] = entry;
        });
        return last.Where(pair => pair.Value.CreateRevision > 0).ToDictionary();
    }
}
