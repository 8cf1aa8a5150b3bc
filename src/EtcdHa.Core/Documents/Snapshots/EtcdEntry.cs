using System.Buffers.Binary;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>An entry of the bucket <c>key</c>: what became of one key at one revision (etcd: mvcc/revision.go, mvccpb.KeyValue).</summary>
internal readonly ref struct EtcdEntry
{
    private const int RevisionLength = 17;
    private const int WireVarint = 0;
    private const int WireBytes = 2;

    /// <exception cref="SnapshotDamageException">It is none of etcd's.</exception>
    public EtcdEntry(ReadOnlySpan<byte> revision, ReadOnlySpan<byte> record)
    {
        (Revision, IsDeletion) = ReadRevision(revision);

        // Empty after a restore with --bump-revision: it only raises the revision.
        while (!record.IsEmpty)
        {
            ulong tag = Varint(ref record);
            ulong number = (tag & 7) is WireVarint or WireBytes ? Varint(ref record) : throw Malformed();
            if ((tag & 7) == WireBytes)
            {
                if (number > (ulong)record.Length)
                {
                    throw Malformed();
                }

                Key = tag >> 3 == 1 ? record[..(int)number] : Key;
                record = record[(int)number..];
            }
        }
    }

    public long Revision { get; }

    /// <summary>The user's key.</summary>
    public ReadOnlySpan<byte> Key { get; }

    /// <summary>True when the key was deleted.</summary>
    public bool IsDeletion { get; }

    /// <summary>Reads a revision as etcd writes it: main, underscore, sub, a mark of a deletion.</summary>
    /// <exception cref="SnapshotDamageException">It is none.</exception>
    public static (long Main, bool IsDeletion) ReadRevision(ReadOnlySpan<byte> bytes)
        => bytes.Length is RevisionLength or RevisionLength + 1 && bytes[8] == '_'
            && BinaryPrimitives.ReadInt64BigEndian(bytes) is >= 0 and var main
            ? (main, bytes.Length > RevisionLength && bytes[RevisionLength] == 't')
            : throw Malformed();

    private static ulong Varint(ref ReadOnlySpan<byte> bytes)
    {
        ulong value = 0;
        for (int i = 0; i < bytes.Length && i < 10; i++)
        {
            value |= (ulong)(bytes[i] & 0x7f) << (7 * i);
            if (bytes[i] < 0x80)
            {
                bytes = bytes[(i + 1)..];
                return value;
            }
        }

        throw Malformed();
    }

    private static SnapshotDamageException Malformed() => new(EtcdSnapshotFault.RecordMalformed, "a key's record cannot be read");
}
