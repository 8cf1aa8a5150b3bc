using System.Text;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>A page that lists etcd's buckets. Every transaction writes a new one, so the free pages have several older ones.</summary>
internal sealed class RootPage(Stream file, PageScan scan, long id, CancellationToken cancellationToken)
{
    // These limit the work for a crafted file.
    private const int MaxRead = 500;
    private const int MaxKept = 16;

    public long Id => id;

    /// <summary>0 if the data was never compacted.</summary>
    public long CompactRevision => Position.CompactRevision ?? 0;

    /// <summary>The last entry of the write-ahead log that was applied.</summary>
    public long Index => (long)(Position.ConsistentIndex ?? 0);

    public bool HasFinishedCompaction => Meta.Exists(record => record.Key.AsSpan().SequenceEqual("finishedCompactRev"u8)
        && record.Value.SequenceEqual(EtcdEntry.WriteRevision(CompactRevision, 0)));

    private List<(byte[] Key, byte[] Value)> Meta => field ??= Read("meta") ?? [];

    private EtcdSnapshot Position => field ??= SnapshotContent.Decode("meta", Meta);

    /// <summary>Returns the newest roots first. A restore resets the Raft index, so the compact revision counts more.</summary>
    public static RootPage[] AllOf(Stream file, PageScan scan, CancellationToken cancellationToken)
    {
        RootPage[] roots =
        [
            .. scan.Roots.Keys.OrderByDescending(page => (ulong)page == scan.Meta?.Root).Take(MaxRead)
                .Select(page => new RootPage(file, scan, page, cancellationToken)),
        ];
        return [.. roots.OrderByDescending(root => (root.CompactRevision, root.Index)).Take(MaxKept).Union(roots.Take(1))];
    }

    /// <summary>Returns the records of a bucket other than <c>key</c>; null if it is damaged.</summary>
    public List<(byte[] Key, byte[] Value)>? Read(string bucket)
    {
        List<(byte[] Key, byte[] Value)> records = [];
        try
        {
            BoltMeta meta = new(scan.PageSize, (ulong)id, Freelist: null, (ulong)(file.Length / scan.PageSize), Transaction: 0);
            BoltDatabase database = new(file, cancellationToken, meta);
            if (database.Buckets().FirstOrDefault(one => one.Name == bucket) is { } found)
            {
                database.Read(found, Add);
            }

            _ = SnapshotContent.Decode(bucket, records);
            return records;
        }
        catch (SnapshotDamageException)
        {
            return null;
        }

        // The page of a bucket may belong to another bucket by now.
        void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            bool belongs = bucket switch
            {
                "lease" => PageScan.LeaseOf(key, value) is not null,
                "members_removed" => value.SequenceEqual("removed"u8),
                "authUsers" or "authRoles" => ProtobufReader.Find(value, 1).Bytes.SequenceEqual(key) && ProtobufReader.IsValid(value),
                _ => Ascii.IsValid(key) && !key.Contains((byte)0),
            };
            if (!belongs)
            {
                throw SnapshotDamageException.Malformed((ulong)id, "leads to the records of another bucket");
            }

            records.Add((key.ToArray(), value.ToArray()));
        }
    }
}
