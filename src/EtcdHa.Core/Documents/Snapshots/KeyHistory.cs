using System.Collections;
using System.Numerics;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>etcd's keys at one revision: how many there are, and which entries of the history are the newest of theirs.</summary>
internal sealed class KeyHistory
{
    // Keys that are told apart in one reading: 24 MB.
    private const int MostSlots = 1 << 21;

    private readonly Stream _snapshot;
    private readonly long _revision;
    private readonly CancellationToken _cancellationToken;

    // By the number of the entry: its key was deleted, or written again.
    private readonly BitArray _outdated;

    // A restore with --bump-revision writes an entry with an empty key. etcd indexes and compacts that entry, but no client sees it.
    private bool _hasEmptyKey;

    /// <param name="snapshot">The file; it can seek.</param>
    /// <param name="entries">How many entries it has; they may be fewer.</param>
    /// <exception cref="SnapshotDamageException">It is damaged.</exception>
    public KeyHistory(Stream snapshot, long revision, long entries, CancellationToken cancellationToken)
    {
        (_snapshot, _revision, _cancellationToken) = (snapshot, revision, cancellationToken);
        _outdated = new BitArray(checked((int)entries));

        // A quarter stays free at least. Where there is no room for all keys, each reading takes its part.
        int slots = (int)Math.Min(MostSlots, Math.Max(4, BitOperations.RoundUpToPowerOf2((ulong)entries * 2)));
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

    /// <summary>How many keys there are.</summary>
    public long Keys { get; private set; }

    /// <summary>The hash that a member tells of its data at this revision (etcd: mvcc/hash.go, HashKV).</summary>
    /// <param name="compactRevision">Up to where the member has compacted; it may be later than in the snapshot. Null: not at all.</param>
    /// <exception cref="SnapshotDamageException">The snapshot is damaged.</exception>
    public uint Hash(long? compactRevision)
    {
        var hash = new Crc32C();
        hash.Append("key"u8);
        Read((number, key, value) =>
        {
            // What a compaction takes away is left out, whether it is gone already or not. Without any key it takes nothing away.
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

    // A table of the keys' hashes, each with the number of its newest entry; -1: deleted.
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
        });
    }

    private void Read(EntryAction visit)
    {
        var database = new BoltDatabase(_snapshot, _cancellationToken);
        BoltDatabase.Bucket keys = database.Buckets().FirstOrDefault(b => b.Name == "key")
            ?? throw new SnapshotDamageException(EtcdSnapshotFault.NotEtcd, "it is a bbolt database without etcd's keys");
        int number = 0;
        database.Read(keys, (key, value) =>
        {
            if (number == _outdated.Length)
            {
                throw new SnapshotDamageException(EtcdSnapshotFault.SealBroken, "it is written to while it is read");
            }

            visit(number++, key, value);
        });
    }
}
