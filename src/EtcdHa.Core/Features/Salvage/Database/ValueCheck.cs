using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>
/// Decides whether a stored value is sound, unverified or damaged. bbolt has no checksums. A page is written as a whole, but a value
/// that spans pages can have parts of different writes.
/// </summary>
internal sealed class ValueCheck(DamagedDatabase database, LoggedHistory history)
{
    // A page that is cut short by the end of the value may be zeros by chance.
    private const int MinZeros = 64;

    private static readonly byte[] Zeros = new byte[16];

    private PageScan Scan => database.Scan;

    /// <summary>Returns the best of the copies of one version; null if all are damaged.</summary>
    public KeptVersion? ChooseBest(string key, IEnumerable<FoundVersion> copies)
    {
        KeptVersion? best = null;
        foreach (FoundVersion copy in copies)
        {
            KeptVersion? usable = Check(key, copy);
            if (usable is StoredVersion { Doubt: null } sound)
            {
                // A copy on a free page may be forged, so it does not replace a usable one in an undamaged tree.
                if (best is StoredVersion served && database.IsIntact && database.Tree.Has(served.Found) && Differ(served, sound))
                {
                    return served with { Doubt = SalvageNote.CopiesDiffer };
                }

                return sound;
            }

            best ??= usable;
        }

        return best;
    }

    private static bool Differ(StoredVersion one, StoredVersion other)
    {
        byte[] first = one.ReadMessage().ToArray();
        return !other.ReadMessage().SequenceEqual(first);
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

    private static bool HasFieldsOf(ReadOnlySpan<byte> message, KeyContent content)
        => content.Lease == ProtobufReader.Find(message, EtcdEntry.LeaseField).Number
            && content.Version == ProtobufReader.Find(message, EtcdEntry.VersionField).Number
            && content.Created.Revision.Allows(ProtobufReader.Find(message, EtcdEntry.CreateRevisionField).Number);

    private KeptVersion? Check(string key, FoundVersion version)
    {
        KeyState? logged = history.FindChange(key, version.Revision);
        FilePart place = Scan.MessageOf(version);
        ReadOnlySpan<byte> message = place.Read();
        StoredVersion stored = new(version, place, ProtobufReader.Find(message, EtcdEntry.LeaseField).Number);
        bool isComplete = message.Length == version.Length && IsKeyValue(message);
        if (database.HasChecksum)
        {
            return stored;
        }

        if (logged is { Write: LoggedPut put, Content: { Value: { } loggedValue } content } && (put.Value is not null || history.IsWhole))
        {
            // A log that begins later may rest on an outdated version for the other fields.
            bool hasSameFields = history.IsWhole ? HasFieldsOf(message, content) : stored.Lease == (put.Lease ?? stored.Lease);
            bool hasSameValue = ProtobufReader.Find(message, EtcdEntry.ValueField).Bytes.SequenceEqual(loggedValue.Read());
            return isComplete && hasSameFields && hasSameValue ? stored : LoggedVersion.Of(key, logged, version.SubRevision);
        }

        if (isComplete && HasValueOf(version, history.Log.WritesOf(key)))
        {
            return stored;
        }

        ReadOnlySpan<byte> value = ProtobufReader.Find(message, EtcdEntry.ValueField).Bytes;
        if (!isComplete || Scan.IsCut(version) || ValueFormat.IsBroken(ProtobufReader.Find(message, EtcdEntry.KeyField).Bytes, value))
        {
            return null;
        }

        // The log has the write of every later revision, even if it does not show which one that is.
        if (version.Revision > history.CompleteAfter && !history.Log.WritesOf(key).Any(write => write is LoggedPut { Value: null }))
        {
            return null;
        }

        // A disk can also write only some sectors of a page.
        if (Scan.KeyPages.GetValueOrDefault(version.Leaf) is { Last: null })
        {
            return stored with { Doubt = SalvageNote.PageDamaged };
        }

        int intact = Scan.BytesOnFirstPage(version);
        if (intact == version.Length)
        {
            return value.IndexOf(Zeros) >= 0 ? stored with { Doubt = SalvageNote.HasZeros } : stored;
        }

        return stored with { Doubt = HasPageOfZeros(message[intact..]) ? SalvageNote.HasZeros : SalvageNote.SpansPages };
    }

    private bool HasValueOf(FoundVersion version, IEnumerable<LoggedWrite> writes)
        => writes.Any() && writes.Select(LogAnchors.FingerprintOf).Contains(LogAnchors.FingerprintOf(Scan, version));

    private bool HasPageOfZeros(ReadOnlySpan<byte> pages)
    {
        for (; pages.Length >= MinZeros; pages = pages[Math.Min(pages.Length, Scan.PageSize)..])
        {
            if (!pages[..Math.Min(pages.Length, Scan.PageSize)].ContainsAnyExcept((byte)0))
            {
                return true;
            }
        }

        return false;
    }
}
