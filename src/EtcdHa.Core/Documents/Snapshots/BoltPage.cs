using System.Buffers.Binary;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>A page of a bbolt database with those that continue it, and its elements, one after another. What does not fit in it or is not
/// in order ends it.</summary>
internal ref struct BoltPage
{
    public const int HeaderLength = 16;

    private const int ElementLength = 16;
    private readonly ReadOnlySpan<byte> _from;
    private readonly ReadOnlySpan<byte> _to;
    private int _next;
    private long _end;

    /// <param name="from">No key is less than this.</param>
    /// <param name="to">All keys are less than this; empty: no bound.</param>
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
        Freelist = 16,
    }

    public ulong Id { get; }
    public ReadOnlySpan<byte> Bytes { get; }
    public readonly Kinds Kind => (Kinds)BinaryPrimitives.ReadUInt16LittleEndian(Bytes[8..]);
    public readonly int Count => BinaryPrimitives.ReadUInt16LittleEndian(Bytes[10..]);

    /// <summary>The element's key; of a branch, the first one below the child.</summary>
    public ReadOnlySpan<byte> Key { get; private set; }

    /// <summary>The value in a leaf.</summary>
    public ReadOnlySpan<byte> Value { get; private set; }

    /// <summary>The page a branch leads to.</summary>
    public ulong Child { get; private set; }

    /// <summary>True when the value in a leaf is a bucket.</summary>
    public bool IsBucket { get; private set; }

    /// <summary>Goes on to the next element.</summary>
    /// <exception cref="SnapshotDamageException">It does not fit, or is not in order.</exception>
    public bool Next()
    {
        if (_next == Count)
        {
            return false;
        }

        int start = HeaderLength + (_next * ElementLength);
        if (start + ElementLength > Bytes.Length)
        {
            throw SnapshotDamageException.Malformed(Id, "has more elements than room");
        }

        ReadOnlySpan<byte> element = Bytes[start..];
        (uint first, uint second, uint third, uint fourth) = (
            BinaryPrimitives.ReadUInt32LittleEndian(element), BinaryPrimitives.ReadUInt32LittleEndian(element[4..]),
            BinaryPrimitives.ReadUInt32LittleEndian(element[8..]), BinaryPrimitives.ReadUInt32LittleEndian(element[12..]));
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
        return isOrdered ? true : throw new SnapshotDamageException(
            EtcdSnapshotFault.KeysUnordered, $"page {Id} has keys that are not in order")
        {
            Page = (long)Id,
        };
    }

    // Each element has its bytes after those of the one before, so that a page is read once whatever it says.
    private ReadOnlySpan<byte> Take(long start, uint length)
    {
        if (start < _end || start + length > Bytes.Length)
        {
            throw SnapshotDamageException.Malformed(Id, "names bytes that are not its own");
        }

        _end = start + length;
        return Bytes.Slice((int)start, (int)length);
    }
}
