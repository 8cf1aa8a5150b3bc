using EtcdHa.Core.Documents.Snapshots;
using Google.Protobuf;
using static Etcdserverpb.AlarmRequest.Types;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>
/// Reads the intact records of a write-ahead log. The field numbers are those of raftpb.Entry, raftpb.HardState, walpb.Snapshot and
/// etcdserverpb.Metadata.
/// </summary>
internal sealed class WalReader
{
    // Limits the work for a crafted file, in which every position can look like the start of a large record.
    private const int MaxSearchedLength = 64 << 10;

    // etcd begins the next file as soon as one has this length. Source: wal.SegmentSizeBytes.
    private const int FullFileLength = 64_000_000;

    private readonly CancellationToken _cancellationToken;
    private readonly HashSet<string> _keys = new(StringComparer.Ordinal);
    private readonly List<List<LoggedRequest>> _parts = [[]];
    private readonly HashSet<int> _searchedParts = [];
    private uint _checksum;
    private long _index;
    private bool _isBroken;
    private bool _beginsEmpty;
    private bool _isFileFull;

    // A search can find records that a client has forged inside a value. They cannot go on for longer than that value.
    private long _bytesUntilTrusted;
    private long _commit;
    private long _lastMemberChange;
    private (long From, long To)? _alarms;
    private bool _isOutOfSpace;
    private long _firstAuthentication = long.MaxValue;

    private WalReader(CancellationToken cancellationToken) => _cancellationToken = cancellationToken;

    /// <param name="files">Seekable streams with any content, in the order of their file names.</param>
    /// <param name="isMember">Checks whether the database knows a member ID.</param>
    public static WriteLog Read(IEnumerable<Stream> files, Func<ulong, bool> isMember, CancellationToken cancellationToken)
    {
        FileWindow[] windows = [.. files.Select(file => new FileWindow(file, readAhead: 64 << 10))];
        WalMetadata[] owners =
            [.. windows.Select(file => WalMetadata.Read(file.Read(0, WalMetadata.HeadLength))).OfType<WalMetadata>().Distinct()];
        if (owners.Length > 1)
        {
            return WriteLog.Unused("its files are from different members or clusters");
        }

        if (owners.Any(owner => !isMember(owner.MemberId)))
        {
            return WriteLog.Unused("it is from a member that the database does not list");
        }

        WalReader reader = new(cancellationToken);
        foreach (FileWindow file in windows)
        {
            reader.ReadFile(file);
        }

        return new(reader._parts.Select((requests, i) => new LogPart(requests, MayBeForged: reader._searchedParts.Contains(i))))
        {
            Owner = owners.Length == 1 ? owners[0] : null,
            BeginsEmpty = reader._beginsEmpty,
            IsEndDamaged = reader._isBroken || reader._isFileFull,
            Commit = reader._commit,
            LastMemberChange = reader._lastMemberChange,
            Alarms = reader._alarms,
            FirstAuthentication = reader._firstAuthentication,
        };
    }

    // Returns no bytes unless a well-formed record starts at the offset.
    private static ReadOnlySpan<byte> ReadRecord(FileWindow file, long offset, int maxLength, out long next)
    {
        (long length, int padding) = WalRecord.ReadHeader(file.Read(offset, WalRecord.HeaderLength));
        next = offset + WalRecord.HeaderLength + length + padding;
        if (length == 0 || length > maxLength || next % WalRecord.HeaderLength != 0)
        {
            return [];
        }

        ReadOnlySpan<byte> bytes = file.Read(offset + WalRecord.HeaderLength, (int)length);
        return new WalRecord(bytes).Type == 0 ? [] : bytes;
    }

    private void ReadFile(FileWindow file)
    {
        // etcd never leaves a file without a record, so the entries of this one are lost.
        _isBroken |= ReadRecord(file, 0, WalMetadata.HeadLength, out _).IsEmpty;
        _bytesUntilTrusted = 0;
        for (long offset = 0; offset < file.Length;)
        {
            _cancellationToken.ThrowIfCancellationRequested();
            ReadOnlySpan<byte> bytes = ReadRecord(file, offset, BoltDatabase.MaxPageLength, out long next);
            if (bytes.IsEmpty)
            {
                offset = FindNextRecord(file, offset);
                continue;
            }

            // Each record has the checksum of all records so far, so those after a damaged one can be verified again.
            WalRecord record = new(bytes);
            bool isFirst = _index == 0 && record.Type == WalRecord.CrcType;
            if (isFirst || record.Follows(_checksum))
            {
                _ = bytes.Overlaps(record.Data, out int position);
                _bytesUntilTrusted = Math.Max(0, _bytesUntilTrusted - bytes.Length);
                Add(record, new(file, offset + WalRecord.HeaderLength + position, record.Data.Length));
            }
            else
            {
                _isBroken = true;
                _bytesUntilTrusted = _bytesUntilTrusted == 0 ? 0 : ForgedPages.MaxValueLength;
            }

            _checksum = record.Checksum;
            _isFileFull = next >= FullFileLength;
            offset = next;
        }
    }

    // etcd allocates each file in advance, so zeros up to its end are no damage.
    private long FindNextRecord(FileWindow file, long offset)
    {
        while (offset < file.Length)
        {
            _cancellationToken.ThrowIfCancellationRequested();
            ReadOnlySpan<byte> bytes = file.Read(offset, 4 << 10);
            if (!bytes.ContainsAnyExcept((byte)0))
            {
                offset += bytes.Length;
                continue;
            }

            _isBroken = true;
            _bytesUntilTrusted = ForgedPages.MaxValueLength;
            offset += WalRecord.HeaderLength;
            if (!ReadRecord(file, offset, MaxSearchedLength, out _).IsEmpty)
            {
                break;
            }
        }

        return offset;
    }

    private void Add(WalRecord record, FilePart data)
    {
        switch (record.Type)
        {
            case WalRecord.EntryType:
                AddEntry(record.Data, data);
                break;
            case WalRecord.StateType when _bytesUntilTrusted == 0:
                _commit = ProtobufReader.Find(record.Data, 3).Number;
                break;
            case WalRecord.SnapshotType:
                // A restore also begins at index 1, but with data. Only it takes a snapshot before the first election.
                _beginsEmpty &= ProtobufReader.Find(record.Data, 2).Number != 1;
                break;
        }
    }

    private void AddEntry(ReadOnlySpan<byte> entry, FilePart place)
    {
        long index = ProtobufReader.Find(entry, 3).Number;
        if (index <= 0)
        {
            _isBroken = true;
            return;
        }

        _beginsEmpty |= _index == 0 && index == 1;

        // A snapshot from the leader leaves a gap too.
        if (_index != 0 && (_isBroken || index > _index + 1))
        {
            _parts.Add([]);
            _isOutOfSpace = false;
        }

        // An alarm may be among the entries that a new leader replaces.
        _isOutOfSpace &= index > _index;
        _index = index;
        _isBroken = false;
        if (_bytesUntilTrusted > 0)
        {
            _searchedParts.Add(_parts.Count - 1);
        }
        else
        {
            _searchedParts.Remove(_parts.Count - 1);
        }

        // A new leader replaces the entries that it does not have.
        List<LoggedRequest> part = _parts[^1];
        while (part.Count > 0 && part[^1].Index >= index)
        {
            part.RemoveAt(part.Count - 1);
        }

        if (ProtobufReader.Find(entry, 1).Number != 0)
        {
            _lastMemberChange = index;
            return;
        }

        ProtobufReader data = ProtobufReader.Find(entry, 4);
        RequestParser parser = new(data.Bytes, new(place.File, place.Offset + data.Start, data.Bytes.Length), index, _keys);
        _alarms = parser.AlarmAction switch
        {
            AlarmAction.Activate => (_alarms?.From ?? index, long.MaxValue),
            AlarmAction.Deactivate => (_alarms?.From ?? 0, index),
            _ => _alarms,
        };

        // Other members can have the same alarm, so writes are certain to fail only until the first one is cleared.
        _isOutOfSpace = parser.RaisesNoSpaceAlarm || (_isOutOfSpace && parser.AlarmAction != AlarmAction.Deactivate);
        if (parser.EnablesAuthentication)
        {
            _firstAuthentication = Math.Min(_firstAuthentication, index);
        }

        try
        {
            LoggedRequest? request = parser.Parse(term: ProtobufReader.Find(entry, 2).Number);
            if (request is not null && !(_isOutOfSpace && request.NeedsSpace))
            {
                part.Add(request);
            }
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or InvalidDataException)
        {
            _isBroken = true;
        }
    }
}
