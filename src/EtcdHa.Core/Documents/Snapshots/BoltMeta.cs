using System.Buffers.Binary;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>
/// The metadata of a bbolt database, etcd's file format. The first two pages each hold a copy. bbolt updates them alternately, so one stays
/// valid if a write is interrupted.
/// </summary>
/// <param name="Root">The page that lists the buckets.</param>
/// <param name="Freelist">The first page of the freelist. Null if there is none, as in the files that etcd writes.</param>
/// <param name="PageCount">The number of pages, including the two meta pages.</param>
internal sealed record BoltMeta(int PageSize, ulong Root, ulong? Freelist, ulong PageCount, ulong Transaction)
{
    private const int SmallestPage = 1 << 10;
    private const int LargestPage = 1 << 16;
    private const int HeaderLength = 16;
    private const int SummedLength = 56;
    private const uint Magic = 0xED0CDAED;
    private const uint Version = 2;

    /// <summary>Whether Repair-EtcdDatabase has written the file.</summary>
    public bool IsSalvaged { get; init; }

    // The mark follows the metadata. So it stays with a copied file, but not with a restored cluster: bbolt's first write clears it.
    private static ReadOnlySpan<byte> SalvageMark => "salvaged by EtcdHa"u8;

    /// <summary>Returns the newest valid meta page, or null if neither is valid.</summary>
    public static BoltMeta? Find(Stream stream)
    {
        BoltMeta? found = ReadAt(stream, 0);
        for (int size = SmallestPage; size <= LargestPage; size *= 2)
        {
            // As in bbolt, the page size is only guessed if the first meta page is invalid.
            if (found is not null && found.PageSize != size)
            {
                continue;
            }

            if (ReadAt(stream, size) is { } second && second.PageSize == size && !(found?.Transaction > second.Transaction))
            {
                found = second;
            }
        }

        return found;
    }

    /// <summary>Returns null if no valid meta page is at this byte position.</summary>
    public static BoltMeta? ReadAt(Stream stream, long position)
    {
        Span<byte> bytes = stackalloc byte[HeaderLength + SummedLength + sizeof(ulong) + SalvageMark.Length];
        stream.Position = position;
        if (stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) < bytes.Length)
        {
            return null;
        }

        ReadOnlySpan<byte> meta = bytes[HeaderLength..];
        uint pageSize = BinaryPrimitives.ReadUInt32LittleEndian(meta[8..]);
        bool hasHeader = BinaryPrimitives.ReadUInt32LittleEndian(meta) == Magic
            && BinaryPrimitives.ReadUInt32LittleEndian(meta[4..]) == Version;
        bool checksumMatches = BinaryPrimitives.ReadUInt64LittleEndian(meta[SummedLength..]) == Fnv1a.Hash(meta[..SummedLength]);
        bool hasValidPageSize = uint.IsPow2(pageSize) && pageSize is >= SmallestPage and <= LargestPage;
        if (!hasHeader || !checksumMatches || !hasValidPageSize)
        {
            return null;
        }

        ulong freelist = BinaryPrimitives.ReadUInt64LittleEndian(meta[32..]);
        return new BoltMeta(
            (int)pageSize,
            BinaryPrimitives.ReadUInt64LittleEndian(meta[16..]),
            freelist == ulong.MaxValue ? null : freelist,
            BinaryPrimitives.ReadUInt64LittleEndian(meta[40..]),
            BinaryPrimitives.ReadUInt64LittleEndian(meta[48..]))
        {
            IsSalvaged = meta.EndsWith(SalvageMark),
        };
    }

    /// <param name="id">0 or 1.</param>
    public byte[] ToPage(ulong id)
    {
        byte[] page = new byte[PageSize];
        BinaryPrimitives.WriteUInt64LittleEndian(page, id);
        BinaryPrimitives.WriteUInt16LittleEndian(page.AsSpan(8), (ushort)BoltPage.Kinds.Meta);
        Span<byte> meta = page.AsSpan(HeaderLength);
        BinaryPrimitives.WriteUInt32LittleEndian(meta, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[4..], Version);
        BinaryPrimitives.WriteInt32LittleEndian(meta[8..], PageSize);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[16..], Root);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[32..], Freelist ?? ulong.MaxValue);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[40..], PageCount);
        (IsSalvaged ? SalvageMark : []).CopyTo(meta[(SummedLength + sizeof(ulong))..]);
        Renumber(page, Transaction);
        return page;
    }

    /// <summary>Writes a new transaction ID into a valid meta page, and updates the page's checksum.</summary>
    public static void Renumber(Span<byte> page, ulong transaction)
    {
        Span<byte> meta = page[HeaderLength..];
        BinaryPrimitives.WriteUInt64LittleEndian(meta[48..], transaction);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[SummedLength..], Fnv1a.Hash(meta[..SummedLength]));
    }
}
