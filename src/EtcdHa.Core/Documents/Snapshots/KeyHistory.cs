using System.Collections;
using System.Numerics;
using System.Text;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>
/// Analyzes the etcd keys in a snapshot at a given revision. Counts the keys, and finds the newest stored version of each key.
/// </summary>
internal sealed class KeyHistory
{
    // The maximum number of slots in the hash table that tracks a snapshot's etcd keys. It limits the table to 24 MB. If the keys do not
    // fit into the table, the snapshot is read in several passes.
    private const int MaxSlots = 1 << 21;

    private static readonly byte[] UidKey = Encoding.UTF8.GetBytes(ClusterUid.Key);

    private readonly Stream _snapshot;
    private readonly long _revision;
    private readonly CancellationToken _cancellationToken;

    // Marks the outdated versions of the snapshot's etcd keys, with one bit per stored version. A version is outdated if its key was later
    // deleted or overwritten.
    private readonly BitArray _outdated;

    // Whether the snapshot contains an etcd key whose name is empty. Restoring a snapshot with --bump-revision writes such a key. etcd
    // indexes and compacts this key, but does not show it to clients.
    private bool _hasEmptyKey;

    /// <summary>Reads an etcd snapshot, and determines which keys exist at the given revision.</summary>
    /// <param name="snapshot">A seekable stream with the snapshot.</param>
    /// <param name="entries">An upper bound for the number of entries in the snapshot.</param>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public KeyHistory(Stream snapshot, long revision, long entries, CancellationToken cancellationToken)
    {
        (_snapshot, _revision, _cancellationToken) = (snapshot, revision, cancellationToken);
        _outdated = new BitArray(checked((int)entries));

        // Size the hash table for the snapshot's etcd keys so that at least a quarter of its slots stay free. If the keys do not fit into
        // the largest allowed table, split the keys into groups, and read the snapshot once for each group.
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

    /// <summary>The number of etcd keys that exist in the snapshot at the revision that was passed to the constructor.</summary>
    public long Keys { get; private set; }

    /// <summary>The value of <see cref="ClusterUid.Key"/>; null if that key is missing or invalid.</summary>
    public string? Uid { get; private set; }

    /// <summary>
    /// Computes the hash of the snapshot's keys and values in the same way as etcd's HashKV call (mvcc/hash.go). The hash covers the data
    /// up to the etcd revision that was passed to the constructor.
    /// </summary>
    /// <param name="compactRevision">The compact revision of the member whose hash will be compared with the result; null if that member
    /// has never compacted its data. The caller must supply this value, because the member may have compacted its data after the snapshot
    /// was taken.</param>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public uint Hash(long? compactRevision)
    {
        var hash = new Crc32C();
        hash.Append("key"u8);
        Read((number, key, value) =>
        {
            // Skip compacted key versions that are still in the database file, because etcd's HashKV call skips them and the two hashes
            // must match. However, if every key has been deleted, HashKV includes the compacted versions, so this method includes them too.
            (long revision, bool isDeletion) = EtcdEntry.ReadRevision(key);
            bool isCompacted = (revision <= compactRevision && _outdated[number] && (Keys > 0 || _hasEmptyKey))
                || (revision == compactRevision && isDeletion);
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

    // Finds the newest version of each etcd key in the snapshot, and stores the results in a hash table of two parallel arrays. The array
    // "hashes" holds the hash of each key. The array "newest" holds the position of the key's newest version in the snapshot, or -1 if the
    // key was deleted.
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
                Keys -= entry.Key.IsEmpty ? 0 : 1;
            }

            hashes[slot] = hash;
            newest[slot] = entry.IsDeletion ? -1 : number;
            _outdated[number] = entry.IsDeletion;
            Keys += entry.IsDeletion || entry.Key.IsEmpty ? 0 : 1;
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

            visit(number++, key, value);
        });
    }
}
