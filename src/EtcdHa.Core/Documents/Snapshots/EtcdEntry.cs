using System.Buffers.Binary;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>
/// One entry in the <c>key</c> bucket of etcd's database. An entry records the change to one etcd key at one revision (see mvcc/revision.go
/// and mvccpb.KeyValue in etcd's source).
/// </summary>
internal readonly ref struct EtcdEntry
{
    private const int RevisionLength = 17;
    private const int WireVarint = 0;
    private const int WireBytes = 2;
    private const ulong KeyField = 1;
    private const ulong ValueField = 5;

    /// <exception cref="SnapshotDamageException">The entry's revision or content is malformed.</exception>
    public EtcdEntry(ReadOnlySpan<byte> revision, ReadOnlySpan<byte> record)
    {
        (Revision, IsDeletion) = ReadRevision(revision);

        // The protobuf message may be empty: a restore with --bump-revision writes one to raise the revision.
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

                ulong field = tag >> 3;
                if (field == KeyField)
                {
                    Key = record[..(int)number];
                }
                else if (field == ValueField)
                {
                    Value = record[..(int)number];
                }

                record = record[(int)number..];
            }
        }
    }

    public long Revision { get; }

    /// <summary>The key as an etcd client sees it, such as <c>/registry/pods/default/web</c>.</summary>
    public ReadOnlySpan<byte> Key { get; }

    public ReadOnlySpan<byte> Value { get; }

    /// <summary>Whether the entry is a tombstone.</summary>
    public bool IsDeletion { get; }

    /// <summary>A stored revision is the main revision, an underscore and the sub-revision. A final <c>t</c> marks a deletion.</summary>
    /// <exception cref="SnapshotDamageException">The bytes are not a valid revision.</exception>
    public static (long Main, bool IsDeletion) ReadRevision(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length is not (RevisionLength or RevisionLength + 1) || bytes[8] != '_')
        {
            throw Malformed();
        }

        long main = BinaryPrimitives.ReadInt64BigEndian(bytes);
        bool isDeletion = bytes.Length > RevisionLength && bytes[RevisionLength] == 't';
        return main >= 0 ? (main, isDeletion) : throw Malformed();
    }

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

    private static SnapshotDamageException Malformed()
        => new(EtcdSnapshotFault.RecordMalformed, "an etcd key-value entry in the snapshot cannot be decoded");
}
