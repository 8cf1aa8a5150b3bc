using System.Buffers.Binary;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>
/// Enumerates the entries in one page of etcd's bbolt database, including the page's overflow pages. Throws if an entry is out of bounds or
/// if the keys are not sorted.
/// </summary>
internal ref struct BoltPage
{
    public const int HeaderLength = 16;
    public const int ElementLength = 16;
    private readonly ReadOnlySpan<byte> _from;
    private readonly ReadOnlySpan<byte> _to;
    private int _next;
    private long _end;

    /// <param name="from">The inclusive lower bound for the page's keys.</param>
    /// <param name="to">The exclusive upper bound for the page's keys, or empty for no bound.</param>
    public BoltPage(ulong id, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
    {
        Id = id;
        Bytes = bytes;
        _from = from;
        _to = to;
        _end = HeaderLength + (Count * ElementLength);
    }

    [Flags]
    public enum Kinds : ushort
    {
        Branch = 1,
        Leaf = 2,
        Meta = 4,
        Freelist = 16,
    }

    public ulong Id { get; }
    public ReadOnlySpan<byte> Bytes { get; }
    public readonly Kinds Kind => (Kinds)BinaryPrimitives.ReadUInt16LittleEndian(Bytes[8..]);
    public readonly int Count => BinaryPrimitives.ReadUInt16LittleEndian(Bytes[10..]);

    /// <summary>The current element's key. In a branch page, this is the first key in the child's subtree.</summary>
    public ReadOnlySpan<byte> Key { get; private set; }

    /// <summary>Set only for leaf pages.</summary>
    public ReadOnlySpan<byte> Value { get; private set; }

    /// <summary>The page that the current element points to. Set only for branch pages.</summary>
    public ulong Child { get; private set; }

    /// <summary>Whether the current element of a leaf page is a nested bucket.</summary>
    public bool IsBucket { get; private set; }

    /// <exception cref="SnapshotDamageException">The element is out of bounds or out of order.</exception>
    public bool Next()
    {
        if (_next == Count)
        {
            return false;
        }

        int start = HeaderLength + (_next * ElementLength);
        if (start + ElementLength > Bytes.Length)
        {
            throw SnapshotDamageException.Malformed(Id, "declares more entries than the database page can hold");
        }

        ReadOnlySpan<byte> element = Bytes[start..];
        uint first = BinaryPrimitives.ReadUInt32LittleEndian(element);
        uint second = BinaryPrimitives.ReadUInt32LittleEndian(element[4..]);
        uint third = BinaryPrimitives.ReadUInt32LittleEndian(element[8..]);
        uint fourth = BinaryPrimitives.ReadUInt32LittleEndian(element[12..]);
        ReadOnlySpan<byte> previous = Key;
        if (Kind == Kinds.Branch)
        {
            Key = Take(start + (long)first, second);
            Child = BinaryPrimitives.ReadUInt64LittleEndian(element[8..]);
        }
        else
        {
            IsBucket = first == 1;
            Key = Take(start + (long)second, third);
            Value = Take(_end, fourth);
        }

        bool isOrdered = (_next == 0 ? Key.SequenceCompareTo(_from) >= 0 : Key.SequenceCompareTo(previous) > 0)
            && (_to.IsEmpty || Key.SequenceCompareTo(_to) < 0);
        _next++;
        if (!isOrdered)
        {
            throw new SnapshotDamageException(EtcdSnapshotFault.KeysUnordered, $"the keys in database page {Id} are not in sorted order")
            {
                Page = (long)Id,
            };
        }

        return true;
    }

    // The range must not overlap the previous one. Otherwise, a corrupt page could make the reader process the same bytes repeatedly.
    private ReadOnlySpan<byte> Take(long start, uint length)
    {
        if (start < _end || start + length > Bytes.Length)
        {
            throw SnapshotDamageException.Malformed(Id, "contains a database entry with an invalid offset or length");
        }

        _end = start + length;
        return Bytes.Slice((int)start, (int)length);
    }
}
