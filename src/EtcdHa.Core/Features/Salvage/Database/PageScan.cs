using System.Buffers.Binary;
using System.Collections;
using System.Runtime.InteropServices;
using System.Text;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>One stored version of a key. Only its beginning has been read, so the rest may be damaged.</summary>
/// <param name="Leaf">The page that lists the entry.</param>
/// <param name="Offset">The position of the mvccpb.KeyValue message in the file.</param>
/// <param name="CreateRevision">0 for a tombstone.</param>
internal readonly record struct FoundVersion(long Revision, int SubRevision, int Leaf, long Offset, int Length, long CreateRevision)
{
    public bool IsDeletion => CreateRevision == 0;
}

/// <summary>A page of the bucket <c>key</c>, which may be a free page with outdated content.</summary>
/// <param name="First">Its first revision.</param>
/// <param name="Last">Its last revision; null if an entry is unreadable.</param>
/// <param name="Children">Null for a leaf.</param>
internal sealed record KeyPage(long First, long? Last, (long First, long Page)[]? Children = null);

/// <summary>Finds etcd's entries on every page that has its own page ID, whether or not the tree leads there. It keeps no value.</summary>
internal sealed class PageScan
{
    private const int MaxRootPages = 4;

    // The numeric fields between the key and the value, with their tags.
    private const int MaxNumbersLength = 48;

    private readonly FileWindow _pages;
    private readonly FileWindow _overflow;
    private readonly FileWindow _values;
    private readonly BitArray _hasHeader;
    private long _keyBytes;

    /// <param name="file">A seekable stream with any content.</param>
    public PageScan(Stream file, CancellationToken cancellationToken)
    {
        _pages = new(file, readAhead: 1 << 20);
        _overflow = new(file, readAhead: 512);
        _values = new(file, readAhead: 4 << 10);
        Meta = BoltMeta.Find(file);

        // bbolt uses the page size of the kernel.
        PageSize = Meta?.PageSize ?? ((int[])[4 << 10, 16 << 10, 64 << 10]).MaxBy(CountHeaders);
        _hasHeader = new(checked((int)(file.Length / PageSize)) + 1);
        for (int id = 2; id < _hasHeader.Length; id++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ReadPage(id);
        }
    }

    /// <summary>Null if both meta pages are damaged.</summary>
    public BoltMeta? Meta { get; }

    public int PageSize { get; }

    /// <summary>The versions of each key, in no order. Here and in the rest of this folder, a key has one character per byte.</summary>
    public Dictionary<string, List<FoundVersion>> Versions { get; private set; } = new(StringComparer.Ordinal);

    public IEnumerable<(string Key, FoundVersion Version)> Entries
        => Versions.SelectMany(key => key.Value, (key, version) => (key.Key, version));

    public Dictionary<long, KeyPage> KeyPages { get; private set; } = [];

    /// <summary>Each page that lists the buckets, and the page at which its bucket <c>key</c> starts; 0 if that is empty.</summary>
    public Dictionary<long, long> Roots { get; private set; } = [];

    /// <summary>The records of the leases, including revoked ones.</summary>
    public Dictionary<long, byte[]> Leases { get; } = [];

    /// <summary>The revisions between neighbors on a leaf. Only a compaction removes them, and only if their keys have changed.</summary>
    public List<(long From, long To, long Leaf)> Compacted { get; private set; } = [];

    public long HighestRevision { get; private set; }

    /// <summary>Returns the ID in a record of the bucket <c>lease</c>; null for any other record.</summary>
    public static long? LeaseOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        long id = key.Length == sizeof(long) && value.Length < MaxNumbersLength ? BinaryPrimitives.ReadInt64BigEndian(key) : 0;
        return id != 0 && ProtobufReader.Find(value, 1).Number == id && ProtobufReader.IsValid(value) ? id : null;
    }

    /// <summary>The number of bytes of the message that were written together with its revision.</summary>
    public int BytesOnFirstPage(FoundVersion version)
    {
        long end = (((version.Offset - EtcdEntry.RevisionLength) / PageSize) + 1) * PageSize;
        return (int)Math.Clamp(end - version.Offset, 0, version.Length);
    }

    /// <summary>Checks whether a part of the message is beyond the end of the file, or on a page that has other content.</summary>
    public bool IsCut(FoundVersion version) => version.Offset + version.Length > _pages.Length || HeadersIn(version).Any();

    /// <summary>Returns the place of the mvccpb.KeyValue message.</summary>
    public FilePart MessageOf(FoundVersion version) => new(_values, version.Offset, version.Length);

    /// <summary>Returns the pages inside the message that begin with a page header.</summary>
    public IEnumerable<long> HeadersIn(FoundVersion version)
    {
        long end = Math.Min(version.Offset + version.Length, _pages.Length);
        for (long page = (version.Offset / PageSize) + 1; page * PageSize < end; page++)
        {
            if (_hasHeader[(int)page])
            {
                yield return page;
            }
        }
    }

    /// <summary>Returns a scan of only some pages.</summary>
    /// <param name="isAlsoKept">Selects single versions on the other pages.</param>
    public PageScan Keep(Func<long, bool> isKept, Func<FoundVersion, bool>? isAlsoKept = null)
    {
        var part = (PageScan)MemberwiseClone();
        part.KeyPages = KeyPages.Where(page => isKept(page.Key)).ToDictionary();
        part.Roots = Roots.Where(page => isKept(page.Key)).ToDictionary();
        part.Compacted = Compacted.FindAll(gap => isKept(gap.Leaf));
        part.Versions = new(StringComparer.Ordinal);
        part.HighestRevision = part.KeyPages.Values.Where(page => page.Children is null).Max(page => page.Last) ?? 0;
        Predicate<FoundVersion> isInPart = version => isKept(version.Leaf) || isAlsoKept?.Invoke(version) == true;
        foreach ((string key, List<FoundVersion> versions) in Versions.Where(key => key.Value.Exists(isInPart)))
        {
            part.Versions[key] = versions.TrueForAll(isInPart) ? versions : versions.FindAll(isInPart);
            part.HighestRevision = Math.Max(part.HighestRevision, part.Versions[key].Max(version => version.Revision));
        }

        return part;
    }

    private static bool HasHeader(ReadOnlySpan<byte> page, long id) => page.Length >= BoltPage.HeaderLength
        && BinaryPrimitives.ReadInt64LittleEndian(page) == id
        && new BoltPage(0, page, [], []).Kind is BoltPage.Kinds.Leaf or BoltPage.Kinds.Branch or BoltPage.Kinds.Freelist;

    // No cluster reaches a revision of 2^56, or has 2^24 changes in one transaction.
    private static long? RevisionIn(ReadOnlySpan<byte> key)
        => key is [0, _, _, _, _, _, _, _, (byte)'_', 0, 0, 0, 0, 0, _, _, _, .. [] or [(byte)'t']]
            ? BinaryPrimitives.ReadInt64BigEndian(key)
            : null;

    private int CountHeaders(int size) => Enumerable.Range(2, (int)Math.Min(_pages.Length / size, 1 << 14))
        .Count(id => HasHeader(_overflow.Read((long)id * size, BoltPage.HeaderLength), id));

    private void ReadPage(int id)
    {
        long offset = (long)id * PageSize;
        ReadOnlySpan<byte> bytes = _pages.Read(offset, MaxRootPages * PageSize);
        _hasHeader[id] = HasHeader(bytes, id);
        if (!_hasHeader[id])
        {
            return;
        }

        BoltPage page = new((ulong)id, bytes, [], []);
        try
        {
            if (page.Kind == BoltPage.Kinds.Branch)
            {
                ReadBranch(page);
            }
            else if (bytes[BoltPage.HeaderLength..] is [1, 0, 0, 0, ..])
            {
                ReadRoot(page, offset);
            }
            else
            {
                ReadLeaf(page, offset);
            }
        }
        catch (SnapshotDamageException)
        {
            // If the tree needs this page, KeyTree finds that it is missing.
        }
    }

    private void ReadBranch(BoltPage page)
    {
        List<(long First, long Page)> children = [];
        while (page.Next() && RevisionIn(page.Key) is { } revision)
        {
            children.Add((revision, (long)page.Child));
        }

        if (children.Count > 0 && children.Count == page.Count)
        {
            KeyPages[(long)page.Id] = new(children[0].First, children[^1].First, [.. children]);
        }
    }

    // A small bucket is stored inline, after its header.
    private void ReadRoot(BoltPage page, long offset)
    {
        while (page.Next() && page is { IsBucket: true, Value.Length: >= BoltPage.HeaderLength })
        {
            long root = BinaryPrimitives.ReadInt64LittleEndian(page.Value);
            ReadOnlySpan<byte> inline = page.Value[BoltPage.HeaderLength..];
            if (inline.Length > BoltPage.HeaderLength && page.Bytes.Overlaps(inline, out int position))
            {
                ReadLeaf(new(page.Id, inline, [], []), offset + position);
                root = (long)page.Id;
            }

            if (page.Key.SequenceEqual("key"u8))
            {
                Roots[(long)page.Id] = root;
            }
        }
    }

    // BoltPage would stop at the first damaged entry, although the entries on the leaf's other pages may be intact.
    private void ReadLeaf(BoltPage page, long offset)
    {
        long? first = null;
        long? previous = null;
        bool isComplete = true;
        int end = BoltPage.HeaderLength + (page.Count * BoltPage.ElementLength);
        for (int at = BoltPage.HeaderLength; at < end && end <= page.Bytes.Length; at += BoltPage.ElementLength)
        {
            long position = at + BinaryPrimitives.ReadUInt32LittleEndian(page.Bytes[(at + 4)..]);
            int keyLength = BinaryPrimitives.ReadInt32LittleEndian(page.Bytes[(at + 8)..]);
            int length = BinaryPrimitives.ReadInt32LittleEndian(page.Bytes[(at + 12)..]);
            bool isPlausible = keyLength is > 0 and <= EtcdEntry.RevisionLength + 1 && length is >= 0 and <= BoltDatabase.MaxPageLength;
            long? revision = isPlausible ? ReadEntry(page, offset, position, keyLength, length) : null;

            // An entry on a later page of the leaf may be from another write.
            if (revision > previous + 1 && position < PageSize)
            {
                Compacted.Add((previous!.Value + 1, revision.Value - 1, (long)page.Id));
            }

            isComplete &= revision is not null;
            HighestRevision = Math.Max(HighestRevision, revision ?? 0);
            first ??= revision;
            previous = revision;
        }

        if (first is not null)
        {
            KeyPages[(long)page.Id] = new(first.Value, isComplete ? previous : null);
        }
    }

    // Returns null for an entry of another bucket, and for one whose beginning is damaged.
    private long? ReadEntry(BoltPage page, long offset, long position, int keyLength, int length)
    {
        ReadOnlySpan<byte> head = Read(page.Bytes, MaxNumbersLength);
        if (head.Length < keyLength)
        {
            return null;
        }

        if (LeaseOf(head[..keyLength], head[keyLength..]) is { } lease)
        {
            Leases[lease] = head[keyLength..].ToArray();
        }

        // A restore with --bump-revision writes an empty message.
        long? revision = RevisionIn(head[..keyLength]);
        if (revision is null || length == 0)
        {
            return revision;
        }

        // The keys of a crafted file could overlap, and so need more memory than the file's size.
        ProtobufReader key = new(head[keyLength..]);
        _ = key.Next();
        if (key.Field != EtcdEntry.KeyField || key.Number <= 0 || key.Number > Math.Min(length, _pages.Length - _keyBytes))
        {
            return null;
        }

        _keyBytes += key.Number;
        head = Read(page.Bytes, key.Start + (int)key.Number + MaxNumbersLength);
        ReadOnlySpan<byte> message = head[keyLength..];
        long created = ProtobufReader.Find(message, EtcdEntry.CreateRevisionField).Number;
        bool isValid = keyLength > EtcdEntry.RevisionLength
            ? key.Start + key.Number == length && message.Length == length
            : created > 0 && ProtobufReader.Find(message, EtcdEntry.ModRevisionField).Number == revision;
        if (!isValid)
        {
            return null;
        }

        string name = Encoding.Latin1.GetString(ProtobufReader.Find(message, EtcdEntry.KeyField).Bytes);
        ref List<FoundVersion>? versions = ref CollectionsMarshal.GetValueRefOrAddDefault(Versions, name, out _);
        versions ??= new(capacity: 1);
        int sub = BinaryPrimitives.ReadInt32BigEndian(head[13..]);
        versions.Add(new(revision.Value, sub, (int)page.Id, offset + position + keyLength, length, created));
        return revision;

        ReadOnlySpan<byte> Read(ReadOnlySpan<byte> loaded, int messageBytes)
        {
            int count = keyLength + Math.Min(length, messageBytes);
            return position + count <= loaded.Length ? loaded.Slice((int)position, count) : _overflow.Read(offset + position, count);
        }
    }
}
