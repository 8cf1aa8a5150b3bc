using System.Runtime.InteropServices;
using System.Text;

namespace EtcdHa.Core.Documents.Snapshots.Salvage;

/// <summary>A request in the write-ahead log to change one key. The log records neither its revision, nor whether it succeeded.</summary>
/// <param name="Index">The Raft index.</param>
internal sealed record LoggedWrite(long Index)
{
    /// <summary>
    /// The mod_revision that the key had to have, which is 0 for a creation. Null if the request had no such condition. Every write of
    /// an object by an API server has one.
    /// </summary>
    public long? Expected { get; init; }

    public bool HasOtherCondition { get; init; }

    public long Lease { get; init; }

    /// <summary>The file with the value; null for a deletion.</summary>
    public FileWindow? File { get; init; }

    public long Offset { get; init; }

    public int Length { get; init; }

    /// <summary>The CRC-32C of the value.</summary>
    public uint Checksum { get; init; }

    public bool IsDeletion => File is null;

    public ReadOnlySpan<byte> ReadValue() => File!.Read(Offset, Length);
}

/// <summary>
/// The writes in the intact records of a write-ahead log, without their values. The field numbers are those of raftpb.Entry and of
/// etcdserverpb.InternalRaftRequest.
/// </summary>
internal sealed class WriteLog
{
    // Kubernetes deletes no ranges, and nests no transactions.
    private const int MaxRanges = 100;
    private const int MaxNesting = 8;

    private readonly Dictionary<string, List<LoggedWrite>> _writes = new(StringComparer.Ordinal);
    private readonly Queue<(string From, string To, LoggedWrite Write)> _ranges = [];
    private long _index;

    /// <param name="files">Seekable streams, in the order of their file names.</param>
    public WriteLog(IEnumerable<Stream> files, CancellationToken cancellationToken)
    {
        foreach (Stream file in files)
        {
            IsEndDamaged = !Read(new(file, readAhead: 64 << 10), cancellationToken);
        }
    }

    public bool IsEmpty => _index == 0;

    /// <summary>The Raft index from which no entry is missing. Damage leaves a gap, and so does a snapshot from the leader.</summary>
    public long CompleteFrom { get; private set; }

    public bool IsEndDamaged { get; }

    public IEnumerable<string> Keys => _writes.Keys;

    /// <summary>Returns the writes of a key, oldest first.</summary>
    public IReadOnlyList<LoggedWrite> Of(string key)
    {
        IReadOnlyList<LoggedWrite> own = _writes.TryGetValue(key, out List<LoggedWrite>? found) ? found : Array.Empty<LoggedWrite>();
        return _ranges.Count == 0 ? own : [.. own.Concat(RangesWith(key)).OrderBy(write => write.Index)];
    }

    /// <summary>Returns the last write after a state of a key, leaving out those that must have failed; null if there is none.</summary>
    /// <param name="revision">The key's last known revision; 0 if there is none.</param>
    /// <param name="exists">Whether the key existed at that revision; null if unknown.</param>
    public static LoggedWrite? LastAfter(IEnumerable<LoggedWrite> writes, long revision, bool? exists)
    {
        LoggedWrite? last = null;
        foreach (LoggedWrite write in writes)
        {
            bool hasFailed = write.Expected == 0 ? exists == true : write.Expected < revision || (write.Expected > 0 && exists == false);
            if (!hasFailed)
            {
                last = write;
                revision = Math.Max(revision, write.Expected + 1 ?? 0);

                // The log does not name the keys that expire with a lease.
                exists = write.Lease == 0 ? !write.IsDeletion : null;
            }
        }

        return last;
    }

    private IEnumerable<LoggedWrite> RangesWith(string key) =>
        from range in _ranges
        where string.CompareOrdinal(key, range.From) >= 0 && (range.To == "\0" || string.CompareOrdinal(key, range.To) < 0)
        select range.Write;

    // Returns whether the last record is intact. Each record has its checksum, so the ones after a damaged record can be verified.
    private bool Read(FileWindow file, CancellationToken cancellationToken)
    {
        uint checksum = 0;
        long offset = 0;
        bool isIntact = false;
        while (WalRecord.ReadHeader(file.Read(offset, WalRecord.HeaderLength)) is ( > 0 and var length, var padding))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (length > BoltDatabase.MaxPageLength)
            {
                return false;
            }

            offset += WalRecord.HeaderLength;
            ReadOnlySpan<byte> bytes = file.Read(offset, (int)length);
            WalRecord record = new(bytes);
            isIntact = record.Type == WalRecord.CrcType || record.Follows(checksum);
            if (isIntact && record.Type == WalRecord.EntryType)
            {
                ReadEntry(bytes, record.Data, new(ProtobufReader.Find(record.Data, 3).Number) { File = file, Offset = offset });
            }

            checksum = record.Checksum;
            offset += length + padding;
        }

        return isIntact;
    }

    private void ReadEntry(ReadOnlySpan<byte> record, ReadOnlySpan<byte> entry, LoggedWrite write)
    {
        CompleteFrom = write.Index > _index + 1 ? write.Index : CompleteFrom;
        _index = write.Index;
        bool changesMembers = ProtobufReader.Find(entry, 1).Number != 0;
        ReadOnlySpan<byte> request = ProtobufReader.Find(entry, 4).Bytes;

        // Only a request of the v3 API has this header.
        if (!changesMembers && ProtobufReader.Find(request, 100).Field != 0)
        {
            ReadRequest(record, request, write, depth: 0);
        }
    }

    // The fields for a put, a deletion and a transaction are consecutive, both in a request and in an operation of a transaction.
    private void ReadRequest(ReadOnlySpan<byte> record, ReadOnlySpan<byte> request, LoggedWrite write, int depth, string? compared = null)
    {
        int put = depth == 0 ? 4 : 2;
        for (ProtobufReader operation = new(request); operation.Next();)
        {
            if (operation.Field == put + 2 && depth < MaxNesting)
            {
                ReadTransaction(record, operation.Bytes, write, depth + 1);
            }
            else if (operation.Field == put || operation.Field == put + 1)
            {
                string key = Encoding.Latin1.GetString(ProtobufReader.Find(operation.Bytes, 1).Bytes);
                LoggedWrite own = key == compared ? write with { HasOtherCondition = false } : write with { Expected = null };
                Add(record, operation.Bytes, key, operation.Field == put ? own : own with { File = null });
            }
        }
    }

    private void ReadTransaction(ReadOnlySpan<byte> record, ReadOnlySpan<byte> transaction, LoggedWrite write, int depth)
    {
        const int Success = 2;
        string? compared = null;
        for (ProtobufReader part = new(transaction); part.Next();)
        {
            if (part.Field >= Success)
            {
                ReadRequest(record, part.Bytes, write, depth, part.Field == Success ? compared : null);
                continue;
            }

            bool isEqualModRevision = ProtobufReader.Find(part.Bytes, 1).Number == 0 && ProtobufReader.Find(part.Bytes, 2).Number == 2;
            compared = isEqualModRevision && !write.HasOtherCondition
                ? Encoding.Latin1.GetString(ProtobufReader.Find(part.Bytes, 3).Bytes)
                : null;
            write = write with { Expected = ProtobufReader.Find(part.Bytes, 6).Number, HasOtherCondition = true };
        }
    }

    private void Add(ReadOnlySpan<byte> record, ReadOnlySpan<byte> operation, string key, LoggedWrite write)
    {
        ReadOnlySpan<byte> valueOrEnd = ProtobufReader.Find(operation, 2).Bytes;
        if (write.IsDeletion && !valueOrEnd.IsEmpty)
        {
            _ranges.Enqueue((key, Encoding.Latin1.GetString(valueOrEnd), write));
            if (_ranges.Count > MaxRanges)
            {
                _ranges.Dequeue();
            }

            return;
        }

        _ = record.Overlaps(valueOrEnd, out int position);
        ref List<LoggedWrite>? writes = ref CollectionsMarshal.GetValueRefOrAddDefault(_writes, key, out _);
        writes ??= [];
        writes.Add(write.IsDeletion ? write : write with
        {
            Offset = write.Offset + position,
            Length = valueOrEnd.Length,
            Checksum = Crc32C.Of(valueOrEnd),
            Lease = ProtobufReader.Find(operation, 3).Number,
        });
    }
}
