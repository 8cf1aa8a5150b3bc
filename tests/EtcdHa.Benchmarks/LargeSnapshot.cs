using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Benchmarks;

/// <summary>Writes a snapshot of any size, with keys like those of Kubernetes. etcd itself would take minutes.</summary>
internal sealed class LargeSnapshot : IDisposable
{
    private const int PageLength = 4096;
    private const int HeaderLength = 16;
    private const int ValueLength = 1200;
    private const int EntriesOnPage = 3;
    private const int ChildrenOnPage = 100;

    private readonly FileStream _file;
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private ulong _next;

    private LargeSnapshot(string path) => _file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.None, 1 << 20);

    public static void Write(string path, long length)
    {
        using var snapshot = new LargeSnapshot(path);
        snapshot.Write((ulong)(length / PageLength));
    }

    public void Dispose()
    {
        _hash.Dispose();
        _file.Dispose();
    }

    private static byte[] Revision(ulong main)
    {
        byte[] key = new byte[17];
        BinaryPrimitives.WriteUInt64BigEndian(key, main);
        key[8] = (byte)'_';
        return key;
    }

    // mvccpb.KeyValue with a key and a value.
    private static byte[] Record(ulong revision, byte[] noise)
    {
        byte[] key = Encoding.ASCII.GetBytes($"/registry/pods/default/web-{revision:x10}");
        int start = (int)(revision * 7919 % ValueLength);
        return [0x0a, (byte)key.Length, .. key, 0x2a, 0x80 | (ValueLength & 0x7f), ValueLength >> 7, .. noise.AsSpan(start, ValueLength)];
    }

    private void Write(ulong leaves)
    {
        byte[] noise = RandomNumberGenerator.GetBytes(2 * ValueLength);

        // The root page comes last, and the meta pages refer to it, so count the pages first.
        ulong pages = 3 + leaves;
        for (ulong level = leaves; level > 1; level = (level + ChildrenOnPage - 1) / ChildrenOnPage)
        {
            pages += (level + ChildrenOnPage - 1) / ChildrenOnPage;
        }

        WriteMeta(pages, 1);
        WriteMeta(pages, 0);
        List<(byte[] Key, ulong Page)> children = [];
        for (ulong revision = 2; (ulong)children.Count < leaves;)
        {
            (byte[], byte[])[] entries =
                [.. Enumerable.Range(0, EntriesOnPage).Select(_ => (Revision(revision), Record(revision++, noise)))];
            children.Add((entries[0].Item1, _next));
            WriteLeaf(entries, areBuckets: false);
        }

        while (children.Count > 1)
        {
            children = [.. children.Chunk(ChildrenOnPage).ToArray().Select(chunk => (chunk[0].Key, WriteBranch(chunk)))];
        }

        byte[] keys = new byte[HeaderLength];
        BinaryPrimitives.WriteUInt64LittleEndian(keys, children[0].Page);
        byte[] empty = new byte[2 * HeaderLength];
        empty[HeaderLength + 8] = 2;
        WriteLeaf([("key"u8.ToArray(), keys), ("meta"u8.ToArray(), empty)], areBuckets: true);
        _file.Write(_hash.GetHashAndReset());
    }

    private void WriteMeta(ulong pages, ulong transaction)
    {
        byte[] page = new byte[PageLength];
        Span<byte> meta = page.AsSpan(HeaderLength);
        BinaryPrimitives.WriteUInt32LittleEndian(meta, 0xED0CDAED);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[4..], 2);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[8..], PageLength);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[16..], pages - 1);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[32..], ulong.MaxValue);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[40..], pages);
        BoltMeta.Renumber(page, transaction);
        Write(page, 4, 0);
    }

    private void WriteLeaf((byte[] Key, byte[] Value)[] entries, bool areBuckets)
    {
        byte[] page = new byte[PageLength];
        int end = HeaderLength + (entries.Length * 16);
        for (int i = 0; i < entries.Length; i++)
        {
            int start = HeaderLength + (i * 16);
            Span<byte> element = page.AsSpan(start);
            BinaryPrimitives.WriteInt32LittleEndian(element, areBuckets ? 1 : 0);
            BinaryPrimitives.WriteInt32LittleEndian(element[4..], end - start);
            BinaryPrimitives.WriteInt32LittleEndian(element[8..], entries[i].Key.Length);
            BinaryPrimitives.WriteInt32LittleEndian(element[12..], entries[i].Value.Length);
            entries[i].Key.CopyTo(page, end);
            entries[i].Value.CopyTo(page, end + entries[i].Key.Length);
            end += entries[i].Key.Length + entries[i].Value.Length;
        }

        Write(page, 2, entries.Length);
    }

    private ulong WriteBranch((byte[] Key, ulong Page)[] children)
    {
        byte[] page = new byte[PageLength];
        int end = HeaderLength + (children.Length * 16);
        for (int i = 0; i < children.Length; i++)
        {
            int start = HeaderLength + (i * 16);
            Span<byte> element = page.AsSpan(start);
            BinaryPrimitives.WriteInt32LittleEndian(element, end - start);
            BinaryPrimitives.WriteInt32LittleEndian(element[4..], children[i].Key.Length);
            BinaryPrimitives.WriteUInt64LittleEndian(element[8..], children[i].Page);
            children[i].Key.CopyTo(page, end);
            end += children[i].Key.Length;
        }

        return Write(page, 1, children.Length);
    }

    private ulong Write(byte[] page, ushort kind, int count)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(page, _next);
        BinaryPrimitives.WriteUInt16LittleEndian(page.AsSpan(8), kind);
        BinaryPrimitives.WriteUInt16LittleEndian(page.AsSpan(10), (ushort)count);
        _hash.AppendData(page);
        _file.Write(page);
        return _next++;
    }
}
