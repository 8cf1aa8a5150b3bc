using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Etcdserverpb;
using Google.Protobuf;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>Reads etcd's data from the bbolt buckets of a snapshot. The bucket layout is defined in etcd's server/storage/schema.</summary>
internal sealed class SnapshotContent
{
    // etcd's JSON starts property names with a lower-case letter, and spells "URLs" in capitals.
    private static readonly JsonSerializerOptions AnyCase = new() { PropertyNameCaseInsensitive = true };

    private readonly List<EtcdSnapshotMember> _members = [];
    private readonly List<string> _removed = [];
    private readonly List<EtcdSnapshotAlarm> _alarms = [];
    private EtcdSnapshot _snapshot;
    private Crc32C _hash = new();
    private long _entries;
    private long _leases;
    private long? _revision;

    private SnapshotContent(EtcdSnapshot snapshot) => _snapshot = snapshot;

    /// <summary>
    /// Reads the whole database in one pass, and returns a copy of <paramref name="snapshot"/> with the values that were read.
    /// </summary>
    /// <param name="file">A seekable stream.</param>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public static EtcdSnapshot Read(Stream file, EtcdSnapshot snapshot, CancellationToken cancellationToken)
    {
        var database = new BoltDatabase(file, cancellationToken);
        var content = new SnapshotContent(snapshot);
        foreach (BoltDatabase.Bucket bucket in BucketsOf(database))
        {
            content._hash.Append(Encoding.Latin1.GetBytes(bucket.Name));
            database.Read(bucket, (key, value) => content.Add(bucket.Name, key, value));
        }

        long inUse = database.LengthRead;
        database.CheckFreePages();
        return content._snapshot with
        {
            Revision = content._revision ?? 0,
            Entries = content._entries,
            DatabaseSize = database.Length,
            DatabaseSizeInUse = inUse,
            StatusHash = content._hash.Value,
            Members = content._members,
            RemovedMembers = content._removed,
            Alarms = content._alarms,
            Leases = content._leases,
            IsAuthEnabled = content._snapshot.IsAuthEnabled ?? false,
        };
    }

    /// <summary>Reads only the few pages that hold the database's revision, Raft index and Raft term.</summary>
    /// <exception cref="SnapshotDamageException">One of these pages is damaged.</exception>
    public static DataPosition ReadPosition(Stream file, CancellationToken cancellationToken)
    {
        var database = new BoltDatabase(file, cancellationToken);
        var content = new SnapshotContent(new() { Path = "", Length = file.Length, Sha256 = "" });
        foreach (BoltDatabase.Bucket bucket in BucketsOf(database).Where(b => b.Name is "key" or "meta"))
        {
            database.Read(bucket, (key, value) => content.Add(bucket.Name, key, value), onlyEnd: bucket.Name == "key");
        }

        return DataPosition.Of(content._snapshot with { Revision = content._revision });
    }

    /// <summary>Reads only the member list.</summary>
    /// <exception cref="SnapshotDamageException">One of its pages is damaged.</exception>
    public static StoredMembers ReadMembers(Stream file, CancellationToken cancellationToken)
    {
        var database = new BoltDatabase(file, cancellationToken);
        var content = new SnapshotContent(new() { Path = "", Length = file.Length, Sha256 = "" });
        foreach (BoltDatabase.Bucket bucket in BucketsOf(database).Where(b => b.Name is "members" or "members_removed"))
        {
            database.Read(bucket, (key, value) => content.Add(bucket.Name, key, value));
        }

        return new(content._members, content._removed);
    }

    /// <summary>Reads only the etcd version that the data needs; null if the database has none.</summary>
    /// <exception cref="SnapshotDamageException">One of its pages is damaged.</exception>
    public static string? ReadVersion(Stream file, CancellationToken cancellationToken)
    {
        var database = new BoltDatabase(file, cancellationToken);
        var content = new SnapshotContent(new() { Path = "", Length = file.Length, Sha256 = "" });
        foreach (BoltDatabase.Bucket bucket in BucketsOf(database).Where(b => b.Name is "cluster" or "meta"))
        {
            database.Read(bucket, (key, value) => content.Add(bucket.Name, key, value));
        }

        return content._snapshot.StorageVersion ?? content._snapshot.ClusterVersion;
    }

    /// <summary>Decodes the records of one bucket other than <c>key</c>.</summary>
    /// <exception cref="SnapshotDamageException">A record is malformed.</exception>
    public static EtcdSnapshot Decode(string bucket, IEnumerable<(byte[] Key, byte[] Value)> records)
    {
        var content = new SnapshotContent(new() { Path = "", Length = 0, Sha256 = "" });
        foreach ((byte[] key, byte[] value) in records)
        {
            content.Add(bucket, key, value);
        }

        return content._snapshot with { Members = content._members };
    }

    private static IReadOnlyList<BoltDatabase.Bucket> BucketsOf(BoltDatabase database)
    {
        IReadOnlyList<BoltDatabase.Bucket> buckets = database.Buckets();
        if (!buckets.Any(b => b.Name == "key") || !buckets.Any(b => b.Name == "meta"))
        {
            throw new SnapshotDamageException(EtcdSnapshotFault.NotEtcd, "the file is a bbolt database, but not an etcd database");
        }

        return buckets;
    }

    private static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    private static string Text(ReadOnlySpan<byte> bytes) => TerminalText.Line(Encoding.UTF8.GetString(bytes));

    private void Add(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _entries++;
        _hash.Append(key);
        _hash.Append(value);
        if (bucket == "key")
        {
            _revision = EtcdEntry.ReadRevision(key).Main;
            return;
        }

        try
        {
            AddRecord(bucket, Text(key), key, value);
        }
        catch (Exception e) when (e is JsonException or InvalidProtocolBufferException or ArgumentOutOfRangeException)
        {
            throw new SnapshotDamageException(EtcdSnapshotFault.RecordMalformed, $"a record in database bucket '{bucket}' cannot be read");
        }
    }

    private void AddRecord(string bucket, string name, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        switch (bucket, name)
        {
            case ("lease", _):
                _leases++;
                break;
            case ("alarm", _):
                AlarmMember alarm = AlarmMember.Parser.ParseFrom(key);
                _alarms.Add(new(Hex(alarm.MemberID), alarm.Alarm.ToString().ToUpperInvariant()));
                break;
            case ("members", _):
                Member member = JsonSerializer.Deserialize<Member>(value, AnyCase) ?? throw new JsonException();
                _members.Add(new(name, TerminalText.Line(member.Name ?? ""))
                {
                    PeerUrls = [.. member.PeerUrls?.OfType<string>().Select(url => TerminalText.Line(url)) ?? []],
                    ClientUrls = [.. member.ClientUrls?.OfType<string>().Select(url => TerminalText.Line(url)) ?? []],
                    IsLearner = member.IsLearner,
                });
                break;
            case ("members_removed", _):
                _removed.Add(name);
                break;
            case ("auth", "authEnabled"):
                _snapshot = _snapshot with { IsAuthEnabled = value is [1] };
                break;
            case ("cluster", "clusterVersion"):
                _snapshot = _snapshot with { ClusterVersion = Text(value) };
                break;
            case ("meta", "storageVersion"):
                _snapshot = _snapshot with { StorageVersion = Text(value) };
                break;
            case ("meta", "consistent_index"):
                _snapshot = _snapshot with { ConsistentIndex = BinaryPrimitives.ReadUInt64BigEndian(value) };
                break;
            case ("meta", "term"):
                _snapshot = _snapshot with { Term = BinaryPrimitives.ReadUInt64BigEndian(value) };
                break;
            case ("meta", "scheduledCompactRev"):
                _snapshot = _snapshot with { CompactRevision = EtcdEntry.ReadRevision(value).Main };
                break;
        }
    }

    private sealed record Member(string? Name, string[]? PeerUrls, string[]? ClientUrls, bool IsLearner);
}
