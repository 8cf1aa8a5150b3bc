using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>A logged write whose result is in the database. So it has succeeded, and its revision is known.</summary>
internal sealed record LogAnchor(LoggedWrite Write, long Revision);

/// <summary>Matches the versions in a database with the writes in its log.</summary>
internal static class LogAnchors
{
    /// <summary>Returns the anchors in the order of the log, one for each request at most.</summary>
    public static LogAnchor[] Find(PageScan scan, WriteLog log, CancellationToken cancellationToken)
    {
        List<LogAnchor> matches = [];
        foreach (string key in log.Keys)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (scan.Versions.TryGetValue(key, out List<FoundVersion>? versions))
            {
                matches.AddRange(Match(scan, versions, log.WritesOf(key)));
            }
        }

        HashSet<LoggedWrite> forgeable =
            [.. log.Parts.Where(part => part.MayBeForged).SelectMany(part => part.Requests).SelectMany(request => request.Writes)];
        matches.RemoveAll(match => forgeable.Contains(match.Write));
        return KeepConsistent(matches);
    }

    /// <summary>Returns what a write and its result have in common.</summary>
    public static (int Length, uint Checksum)? FingerprintOf(LoggedWrite write) => write switch
    {
        LoggedDeletion => (-1, 0),
        LoggedPut { Value: { } value } put => (value.Length, put.Checksum),
        _ => null,
    };

    /// <inheritdoc cref="FingerprintOf(LoggedWrite)"/>
    public static (int Length, uint Checksum) FingerprintOf(PageScan scan, FoundVersion version)
    {
        if (version.IsDeletion)
        {
            return (-1, 0);
        }

        ReadOnlySpan<byte> value = ProtobufReader.Find(scan.MessageOf(version).Read(), EtcdEntry.ValueField).Bytes;
        return (value.Length, Crc32C.Of(value));
    }

    // A value that was written twice does not show which write has which revision.
    private static IEnumerable<LogAnchor> Match(PageScan scan, List<FoundVersion> versions, IReadOnlyList<LoggedWrite> writes)
    {
        bool repeatsValues = writes.Any(write => write is LoggedPut { Value: null });
        if (repeatsValues)
        {
            yield break;
        }

        ILookup<(int, uint)?, LoggedWrite> byValue = writes.ToLookup(FingerprintOf);
        foreach (FoundVersion version in versions)
        {
            LoggedWrite[] same = [.. byValue[FingerprintOf(scan, version)].Take(2)];
            if (same.Length != 1)
            {
                continue;
            }

            // A deletion without a condition may have found nothing, because the key had expired.
            LoggedWrite write = same[0];
            bool mayHaveFoundNothing = write is LoggedDeletion && write.Expected is null or <= 0;
            bool isLaterThanVersion = write.Expected >= version.Revision;
            if (!mayHaveFoundNothing && !isLaterThanVersion)
            {
                yield return new(write, version.Revision);
            }
        }
    }

    // The same value may also have been written before the log began. Each entry raises the revision by one at most, so the true
    // matches are the longest sequence in which the index minus the revision never falls.
    private static LogAnchor[] KeepConsistent(List<LogAnchor> matches)
    {
        LogAnchor[] sorted =
        [
            .. matches.DistinctBy(match => (match.Write.Index, match.Revision)).OrderBy(match => (match.Revision, -match.Write.Index)),
        ];
        List<int> endOfLength = [];
        int[] previous = new int[sorted.Length];
        for (int i = 0; i < sorted.Length; i++)
        {
            int length = CountNotAbove(Lead(i));
            previous[i] = length == 0 ? -1 : endOfLength[length - 1];
            if (length == endOfLength.Count)
            {
                endOfLength.Add(i);
            }
            else
            {
                endOfLength[length] = i;
            }
        }

        Stack<LogAnchor> longest = [];
        for (int i = endOfLength.LastOrDefault(-1); i >= 0; i = previous[i])
        {
            longest.Push(sorted[i]);
        }

        return [.. longest];

        long Lead(int i) => sorted[i].Write.Index - sorted[i].Revision;

        int CountNotAbove(long lead)
        {
            int low = 0;
            for (int high = endOfLength.Count; low < high;)
            {
                int middle = (low + high) / 2;
                if (Lead(endOfLength[middle]) <= lead)
                {
                    low = middle + 1;
                }
                else
                {
                    high = middle;
                }
            }

            return low;
        }
    }
}
