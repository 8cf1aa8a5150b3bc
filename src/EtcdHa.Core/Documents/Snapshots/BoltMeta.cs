using System.Buffers.Binary;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>What a bbolt database says of itself. It says so on its first two pages in turn, so that one is whole when writing the other
/// was cut.</summary>
/// <param name="Root">The page that names the buckets.</param>
/// <param name="Freelist">The first page that lists free ones; null where they are not written down, as etcd has it.</param>
/// <param name="PageCount">How many pages there are, these two included.</param>
internal sealed record BoltMeta(int PageSize, ulong Root, ulong? Freelist, ulong PageCount, ulong Transaction)
{
    private const int SmallestPage = 1 << 10;
    private const int LargestPage = 1 << 16;
    private const int HeaderLength = 16;
    private const int SummedLength = 56;
    private const uint Magic = 0xED0CDAED;
    private const uint Version = 2;

    /// <returns>The newer one that is whole; null when neither is.</returns>
    public static BoltMeta? Find(Stream stream)
    {
        BoltMeta? found = ReadAt(stream, 0);
        for (int size = SmallestPage; size <= LargestPage; size *= 2)
        {
            if (ReadAt(stream, size) is { } second && second.PageSize == size && !(found?.Transaction > second.Transaction))
            {
                found = second;
            }
        }

        return found;
    }

    /// <returns>What a page that begins there says; null when it is none of the two, or not whole.</returns>
    public static BoltMeta? ReadAt(Stream stream, long position)
    {
        Span<byte> bytes = stackalloc byte[HeaderLength + SummedLength + sizeof(ulong)];
        stream.Position = position;
        if (stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) < bytes.Length)
        {
            return null;
        }

        ReadOnlySpan<byte> meta = bytes[HeaderLength..];
        uint pageSize = BinaryPrimitives.ReadUInt32LittleEndian(meta[8..]);
        bool isValid = BinaryPrimitives.ReadUInt32LittleEndian(meta) == Magic
            && BinaryPrimitives.ReadUInt32LittleEndian(meta[4..]) == Version
            && BinaryPrimitives.ReadUInt64LittleEndian(meta[SummedLength..]) == Fnv1a.Hash(meta[..SummedLength])
            && uint.IsPow2(pageSize) && pageSize is >= SmallestPage and <= LargestPage;
        ulong freelist = BinaryPrimitives.ReadUInt64LittleEndian(meta[32..]);
        return !isValid ? null : new BoltMeta(
            (int)pageSize,
            BinaryPrimitives.ReadUInt64LittleEndian(meta[16..]),
            freelist == ulong.MaxValue ? null : freelist,
            BinaryPrimitives.ReadUInt64LittleEndian(meta[40..]),
            BinaryPrimitives.ReadUInt64LittleEndian(meta[48..]));
    }

    /// <summary>Gives a page that is whole another transaction.</summary>
    public static void Renumber(Span<byte> page, ulong transaction)
    {
        Span<byte> meta = page[HeaderLength..];
        BinaryPrimitives.WriteUInt64LittleEndian(meta[48..], transaction);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[SummedLength..], Fnv1a.Hash(meta[..SummedLength]));
    }
}
