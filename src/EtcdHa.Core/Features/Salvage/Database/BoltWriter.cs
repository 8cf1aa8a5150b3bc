using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>Writes a new bbolt database without free pages, one bucket after another. It holds only the current leaf in memory.</summary>
internal sealed class BoltWriter
{
    private const int PageSize = 4096;

    // This many revisions fit on one branch page.
    private const int MaxElements = 120;

    private readonly BinaryWriter _output;
    private readonly byte[] _zeros = new byte[PageSize];
    private readonly SortedDictionary<string, ulong> _buckets = new(StringComparer.Ordinal);
    private readonly List<(int KeyLength, int ValueLength, ulong Child)> _elements = [];
    private readonly ArrayBufferWriter<byte> _data = new();
    private List<(byte[] FirstKey, ulong Page)> _level = [];
    private ulong _nextPage = 2;

    private BoltWriter(BinaryWriter output) => _output = output;

    private int Used => BoltPage.HeaderLength + (_elements.Count * BoltPage.ElementLength) + _data.WrittenCount;

    private int Unused => (PageSize - (Used % PageSize)) % PageSize;

    /// <summary>Writes a snapshot that is marked as salvaged.</summary>
    /// <param name="layOut">Adds entries with the same lengths as <paramref name="write"/>. The meta pages come first, and need the size.
    /// </param>
    public static void WriteSnapshot(Stream file, Action<BoltWriter> layOut, Action<BoltWriter> write)
    {
        BoltMeta meta = new BoltWriter(BinaryWriter.Null).WriteBuckets(layOut);
        using var hash = SHA256.Create();
        using (CryptoStream hashing = new(file, hash, CryptoStreamMode.Write, leaveOpen: true))
        using (BinaryWriter output = new(new BufferedStream(hashing, 1 << 18)))
        {
            output.Write(meta.ToPage(0));
            output.Write((meta with { Transaction = 1 }).ToPage(1));
            new BoltWriter(output).WriteBuckets(write);
        }

        file.Write(hash.Hash);
    }

    /// <summary>Adds an entry to the current bucket. The keys must be in ascending order.</summary>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        // Half-empty pages could make the database exceed its quota, so such a leaf gets another page instead.
        bool isFull = BoltPage.ElementLength + key.Length + value.Length > Unused && Unused <= Used / 8;
        if (isFull || _elements.Count == MaxElements)
        {
            WritePage(BoltPage.Kinds.Leaf);
        }

        Append(key, value);
    }

    public void EndBucket(string name)
    {
        WritePage(BoltPage.Kinds.Leaf);
        while (_level.Count > 1)
        {
            List<(byte[] FirstKey, ulong Page)> children = _level;
            _level = [];
            for (int i = 0; i < children.Count; i++)
            {
                Append(children[i].FirstKey, [], children[i].Page);

                // bbolt panics if it has to rebalance the only child of a branch.
                int left = children.Count - i - 1;
                if (left == 0 || (_elements.Count >= MaxElements && left > 1))
                {
                    WritePage(BoltPage.Kinds.Branch);
                }
            }
        }

        _buckets.Add(name, _level[0].Page);
        _level = [];
    }

    private BoltMeta WriteBuckets(Action<BoltWriter> write)
    {
        write(this);
        byte[] header = new byte[BoltPage.HeaderLength];
        foreach ((string name, ulong root) in _buckets)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(header, root);
            Append(Encoding.Latin1.GetBytes(name), header);
        }

        WritePage(BoltPage.Kinds.Leaf, hasBuckets: true);
        return new(PageSize, _level[0].Page, Freelist: null, _nextPage, Transaction: 0) { IsSalvaged = true };
    }

    private void Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong child = 0)
    {
        _elements.Add((key.Length, value.Length, child));
        _data.Write(key);
        _data.Write(value);
    }

    private void WritePage(BoltPage.Kinds kind, bool hasBuckets = false)
    {
        int pages = (Used + Unused) / PageSize;
        _output.Write(_nextPage);
        _output.Write((ushort)kind);
        _output.Write((ushort)_elements.Count);
        _output.Write(pages - 1);

        // The position of a key is relative to its element.
        int position = _elements.Count * BoltPage.ElementLength;
        foreach ((int keyLength, int valueLength, ulong child) in _elements)
        {
            if (kind == BoltPage.Kinds.Branch)
            {
                _output.Write(position);
                _output.Write(keyLength);
                _output.Write(child);
            }
            else
            {
                _output.Write(hasBuckets ? 1 : 0);
                _output.Write(position);
                _output.Write(keyLength);
                _output.Write(valueLength);
            }

            position += keyLength + valueLength - BoltPage.ElementLength;
        }

        _output.Write(_data.WrittenSpan);
        _output.Write(_zeros, 0, Unused);
        _level.Add((_data.WrittenSpan[.._elements.FirstOrDefault().KeyLength].ToArray(), _nextPage));
        _nextPage += (ulong)pages;
        _elements.Clear();
        _data.ResetWrittenCount();
    }
}
