using Google.Protobuf;
using Mvccpb;

namespace EtcdHa.Core.Documents.Snapshots.Salvage;

/// <summary>A version of a key whose value is not known to be damaged.</summary>
/// <param name="Logged">The write in the log that has the value; null if there is none.</param>
/// <param name="Doubt">Why the value is unverified; null if it is sound.</param>
internal sealed record UsableVersion(FoundVersion Found, long Lease, LoggedWrite? Logged, string? Doubt = null)
{
    /// <summary>Whether the value in the database is torn, and that of <see cref="Logged"/> takes its place.</summary>
    public bool IsFromLog { get; init; }
}

/// <summary>
/// Decides whether a stored value is sound, unverified or damaged. bbolt has no checksums. A page is written as a whole, but a value
/// that spans pages can have parts of different writes.
/// </summary>
internal sealed class ValueCheck(Stream file, PageScan scan, WriteLog log)
{
    // A shorter value may also have been written before the log began.
    private const int UniqueLength = 64;

    private static readonly byte[] Zeros = new byte[16];

    private readonly FileWindow _file = new(file, readAhead: 4 << 10);
    private (long From, long To)? _logged;

    /// <summary>Whether the file is a snapshot that matches its checksum.</summary>
    public required bool HasChecksum { get; init; }

    /// <summary>Whether the tree is damaged, so that zeros in a Kubernetes object are a lost page rather than its content.</summary>
    public required bool IsFileDamaged { get; init; }

    /// <summary>Returns the best of the copies of one version; null if all are damaged.</summary>
    public UsableVersion? Best(IEnumerable<FoundVersion> copies, IReadOnlyList<LoggedWrite> writes)
    {
        UsableVersion? best = null;
        foreach (FoundVersion copy in copies)
        {
            UsableVersion? usable = Check(copy, writes);
            if (usable is { Doubt: null })
            {
                return usable;
            }

            best = best is null || usable is { IsFromLog: true } ? usable : best;
        }

        return best;
    }

    /// <summary>Returns the mvccpb.KeyValue message. It is valid until the next call of any method.</summary>
    public ReadOnlySpan<byte> Read(UsableVersion version)
    {
        ReadOnlySpan<byte> message = _file.Read(version.Found.Offset, version.Found.Length);
        if (!version.IsFromLog)
        {
            return message;
        }

        return new KeyValue
        {
            Key = ByteString.CopyFrom(ProtobufReader.Find(message, EtcdEntry.KeyField).Bytes),
            CreateRevision = version.Found.CreateRevision,
            ModRevision = version.Found.Revision,
            Version = ProtobufReader.Find(message, KeyValue.VersionFieldNumber).Number,
            Value = ByteString.CopyFrom(version.Logged!.ReadValue()),
            Lease = version.Lease,
        }.ToByteArray();
    }

    // The reader has the declared length of the value even if the file ends before it.
    private static ProtobufReader ValueIn(ReadOnlySpan<byte> message)
    {
        ProtobufReader fields = new(message);
        bool hasMore = true;
        while (hasMore && fields.Field != EtcdEntry.ValueField)
        {
            hasMore = fields.Next();
        }

        return fields.Field == EtcdEntry.ValueField ? fields : default;
    }

    // etcd panics on a field with another wire type than it expects, so the message must have exactly the fields that etcd writes.
    private static bool IsKeyValue(ReadOnlySpan<byte> message)
    {
        ProtobufReader fields = new(message);
        for (int expected = EtcdEntry.KeyField; fields.Next(); expected = fields.Field + 1)
        {
            bool isInOrder = fields.Field == expected || (expected, fields.Field) == (EtcdEntry.ValueField, EtcdEntry.LeaseField);
            bool hasBytes = fields.Field is EtcdEntry.KeyField or EtcdEntry.ValueField;
            if (!isInOrder || fields.Field > EtcdEntry.LeaseField || fields.Number == 0 || hasBytes == fields.Bytes.IsEmpty)
            {
                return false;
            }
        }

        return !fields.IsMalformed;
    }

    private static IEnumerable<LoggedWrite> MayHaveWritten(FoundVersion version, long length, IReadOnlyList<LoggedWrite> writes)
        => writes.Where(write => !write.IsDeletion && write.Length == length && !(write.Expected >= version.Revision));

    private static LoggedWrite? WithValue(FoundVersion version, ReadOnlySpan<byte> value, IReadOnlyList<LoggedWrite> writes)
    {
        if (writes.Count == 0)
        {
            return null;
        }

        uint checksum = Crc32C.Of(value);
        return MayHaveWritten(version, value.Length, writes).LastOrDefault(write => write.Checksum == checksum);
    }

    // Of several requests that expect the same revision, only the first one can have succeeded.
    private static LoggedWrite? OnlySuccessful(FoundVersion version, LoggedWrite[] similar)
    {
        if (version.Revision > version.CreateRevision && similar.All(write => write.Expected is not null))
        {
            return similar.MaxBy(write => write.Expected);
        }

        return similar.DistinctBy(write => write.Checksum).Count() == 1 ? similar[^1] : null;
    }

    private UsableVersion? Check(FoundVersion version, IReadOnlyList<LoggedWrite> writes)
    {
        _logged ??= LoggedRevisions();
        ReadOnlySpan<byte> message = _file.Read(version.Offset, version.Length);
        ProtobufReader value = ValueIn(message);
        bool isComplete = message.Length == version.Length && IsKeyValue(message);
        UsableVersion usable =
            new(version, ProtobufReader.Find(message, EtcdEntry.LeaseField).Number, WithValue(version, value.Bytes, writes));
        if (HasChecksum || (isComplete && usable.Logged is not null))
        {
            return usable;
        }

        int intact = scan.BytesOnFirstPage(version);
        bool isLogged = version.Revision > _logged.Value.From && version.Revision < _logged.Value.To;
        bool isBroken = !isComplete || scan.IsCut(version)
            || ValueFormat.IsBroken(ProtobufReader.Find(message, EtcdEntry.KeyField).Bytes, value.Bytes);
        if (intact == version.Length)
        {
            string? doubt = value.Bytes.IndexOf(Zeros) >= 0 ? "the value has zeros, which may be a lost sector" : null;
            return isBroken ? null : usable with { Doubt = isLogged ? "the write-ahead log has a different value" : doubt };
        }

        if (isLogged)
        {
            byte[] start = message[value.Start..Math.Clamp(intact, value.Start, message.Length)].ToArray();
            LoggedWrite[] similar = [.. MayHaveWritten(version, value.Number, writes).Where(write => write.ReadValue().StartsWith(start))];
            if (similar.Length > 0)
            {
                return OnlySuccessful(version, similar) is { } write
                    ? new(version, write.Lease, write, "the value was torn, and was taken from the write-ahead log") { IsFromLog = true }
                    : null;
            }
        }

        bool hasZeros = !isBroken && HasPageOfZeros(message[intact..]);
        if (isBroken || (hasZeros && IsFileDamaged && value.Bytes.StartsWith("k8s"u8)))
        {
            return null;
        }

        return usable with { Doubt = hasZeros ? "the value has a page of zeros" : "the value spans pages, and no checksum covers it" };
    }

    private bool HasPageOfZeros(ReadOnlySpan<byte> pages)
    {
        for (; pages.Length >= UniqueLength; pages = pages[Math.Min(pages.Length, scan.PageSize)..])
        {
            if (!pages[..Math.Min(pages.Length, scan.PageSize)].ContainsAnyExcept((byte)0))
            {
                return true;
            }
        }

        return false;
    }

    // etcd syncs a request to the log before it applies it. So the log has the write of every revision after one that it is seen to have.
    private (long From, long To) LoggedRevisions()
    {
        long from = long.MaxValue;
        long to = log.IsEndDamaged ? 0 : long.MaxValue;
        foreach (string key in log.Keys.Where(key => scan.Versions.GetValueOrDefault(key) is [_, ..]))
        {
            FoundVersion newest = scan.Versions[key].MaxBy(version => version.Revision);
            if ((newest.Revision < from || newest.Revision > to)
                && WithValue(newest, ValueIn(_file.Read(newest.Offset, newest.Length)).Bytes, log.Of(key)) is { } write
                && write is { HasOtherCondition: false, Length: >= UniqueLength } && write.Index >= log.CompleteFrom)
            {
                from = Math.Min(from, newest.Revision);
                to = Math.Max(to, newest.Revision);
            }
        }

        return (from, to);
    }
}
