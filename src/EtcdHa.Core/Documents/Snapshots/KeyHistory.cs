using System.Collections;
using System.Numerics;
using System.Text;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>Counts the keys in a snapshot at a given revision, and finds the newest version of each.</summary>
internal sealed class KeyHistory
{
    // Limits the hash table to 24 MB. If the keys do not fit, the snapshot is read in several passes.
    private const int MaxSlots = 1 << 21;

    private static readonly byte[] UidKey = Encoding.UTF8.GetBytes(ClusterUid.Key);

    private readonly Stream _snapshot;
    private readonly long _revision;

    // One bit per stored version, set if the key was later deleted or overwritten.
    private readonly BitArray _outdated;

    private CancellationToken _cancellationToken;

    // A restore with --bump-revision writes a key with an empty name. etcd indexes and compacts that key, but hides it from clients.
    private bool _hasEmptyKey;

    /// <param name="snapshot">A seekable stream with the snapshot.</param>
    /// <param name="entries">An upper bound for the number of entries in the snapshot.</param>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public KeyHistory(Stream snapshot, long revision, long entries, CancellationToken cancellationToken)
    {
        _snapshot = snapshot;
        _revision = revision;
        _cancellationToken = cancellationToken;
        _outdated = new BitArray(checked((int)entries));

        // Keep at least a quarter of the slots free. If the keys do not fit the largest table, read the snapshot once per group of keys.
        int slots = (int)Math.Min(MaxSlots, Math.Max(4, BitOperations.RoundUpToPowerOf2((ulong)entries * 2)));
        int parts = (int)(entries / (slots / 4 * 3L)) + 1;
        ulong[] hashes = new ulong[slots];
        int[] newest = new int[slots];
        for (int part = 0; part < parts; part++)
        {
            Array.Clear(hashes);
            Find(part, parts, hashes, newest);
        }
    }

    private delegate void EntryAction(int number, ReadOnlySpan<byte> revision, ReadOnlySpan<byte> record);

    /// <summary>The number of keys that exist at the revision.</summary>
    public long Keys { get; private set; }

    /// <summary>The value of <see cref="ClusterUid.Key"/>; null if that key is missing or invalid.</summary>
    public string? Uid { get; private set; }

    /// <summary>Returns the same keys, for reads that another token ends. The snapshot is not read again.</summary>
    public KeyHistory Until(CancellationToken cancellationToken)
    {
        var copy = (KeyHistory)MemberwiseClone();
        copy._cancellationToken = cancellationToken;
        return copy;
    }

    /// <summary>Hashes the keys and values up to the revision, as etcd's HashKV does (mvcc/hash.go).</summary>
    /// <param name="compactRevision">The compact revision of the member to compare with, which may have compacted since the snapshot was
    /// taken. Null if it has never compacted.</param>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public uint Hash(long? compactRevision)
    {
        var hash = new Crc32C();
        hash.Append("key"u8);
        Read((number, key, value) =>
        {
            // Like HashKV, skip compacted versions that are still in the file, unless every key has been deleted.
            (long revision, bool isDeletion) = EtcdEntry.ReadRevision(key);
            bool hasKeys = Keys > 0 || _hasEmptyKey;
            bool isCompactedVersion = revision <= compactRevision && _outdated[number] && hasKeys;
            bool isCompacted = isCompactedVersion || (revision == compactRevision && isDeletion);
            if (revision <= _revision && !isCompacted)
            {
                hash.Append(key);
                hash.Append(value);
            }
        });
        return hash.Value;
    }

    /// <summary>Returns the keys that are needed to decrypt the current values.</summary>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public IReadOnlySet<EncryptionKey> EncryptionKeys()
    {
        HashSet<EncryptionKey> keys = [];
        Read((number, revision, record) =>
        {
            if (!_outdated[number] && EncryptionKey.Of(new EtcdEntry(revision, record).Value) is { } key)
            {
                keys.Add(key);
            }
        });
        return keys;
    }

    /// <summary>Returns the current value of a key; null if the key does not exist.</summary>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public byte[]? ValueOf(byte[] key)
    {
        byte[]? value = null;
        Read((number, revision, record) =>
        {
            var entry = new EtcdEntry(revision, record);
            value = !_outdated[number] && entry.Key.SequenceEqual(key) ? entry.Value.ToArray() : value;
        });
        return value;
    }

    /// <summary>Visits each key that exists at the revision.</summary>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public void ReadCurrent(KeyVisitor visit) => Read((number, revision, record) =>
    {
        var entry = new EtcdEntry(revision, record);
        if (IsCurrent(number, entry))
        {
            visit(entry.Key, entry.Revision);
        }
    });

    /// <summary>Visits the Kubernetes objects that exist at the revision. Only the values of matching keys are copied.</summary>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public void ReadObjects(Func<ObjectKey, bool> matches, Action<StoredObject> visit) => Read((number, revision, record) =>
    {
        var entry = new EtcdEntry(revision, record);
        if (IsCurrent(number, entry) && ObjectKey.Parse(entry.Key) is { } key && matches(key))
        {
            visit(new(key, Mvccpb.KeyValue.Parser.ParseFrom(record)));
        }
    });

    /// <summary>Adds up the current and the old versions of all keys.</summary>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public KeyUsage Usage()
    {
        var usage = new KeyUsage();
        Read((number, revision, record) =>
        {
            var entry = new EtcdEntry(revision, record);
            if (!entry.Key.IsEmpty)
            {
                usage.Add(entry.Key, revision.Length + record.Length, _outdated[number]);
            }
        });
        return usage;
    }

    private bool IsCurrent(int number, EtcdEntry entry) => !_outdated[number] && !entry.Key.IsEmpty && entry.Revision <= _revision;

    // Fills a hash table of two parallel arrays. "newest" holds the position of each key's newest version, or -1 if the key was deleted.
    private void Find(int part, int parts, ulong[] hashes, int[] newest)
    {
        Read((number, revision, record) =>
        {
            var entry = new EtcdEntry(revision, record);
            ulong hash = Math.Max(1, Fnv1a.Hash(entry.Key));
            if (entry.Revision > _revision || (int)((hash >> 32) % (ulong)parts) != part)
            {
                return;
            }

            int slot = (int)hash & (hashes.Length - 1);
            while (hashes[slot] != 0 && hashes[slot] != hash)
            {
                slot = (slot + 1) & (hashes.Length - 1);
            }

            if (hashes[slot] == hash && newest[slot] >= 0)
            {
                _outdated[newest[slot]] = true;
                if (!entry.Key.IsEmpty)
                {
                    Keys--;
                }
            }

            hashes[slot] = hash;
            newest[slot] = entry.IsDeletion ? -1 : number;
            _outdated[number] = entry.IsDeletion;
            if (!entry.IsDeletion && !entry.Key.IsEmpty)
            {
                Keys++;
            }

            _hasEmptyKey |= entry.Key.IsEmpty;
            if (entry.Key.SequenceEqual(UidKey))
            {
                Uid = ClusterUid.Parse(Encoding.UTF8.GetString(entry.Value));
            }
        });
    }

    private void Read(EntryAction visit)
    {
        var database = new BoltDatabase(_snapshot, _cancellationToken);
        BoltDatabase.Bucket keys = database.Buckets().FirstOrDefault(b => b.Name == "key")
            ?? throw new SnapshotDamageException(
                EtcdSnapshotFault.NotEtcd, "the file is a bbolt database, but not an etcd database: it has no bucket named 'key'");
        int number = 0;
        database.Read(keys, (key, value) =>
        {
            if (number == _outdated.Length)
            {
                throw new SnapshotDamageException(EtcdSnapshotFault.ChecksumMismatch, "the file changed while it was being read");
            }

            visit(number, key, value);
            number++;
        });
    }
}
