using System.Runtime.InteropServices;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>A stretch of the log in which no entry is missing.</summary>
/// <param name="MayBeForged">Whether it was found by a search after damage, and is short enough to lie inside one value.</param>
internal sealed record LogPart(IReadOnlyList<LoggedRequest> Requests, bool MayBeForged);

/// <summary>The requests in a write-ahead log, without their values. <see cref="LoggedHistory"/> finds out what they did.</summary>
internal sealed record WriteLog
{
    // Kubernetes deletes no ranges.
    private const int MaxRanges = 100;

    private readonly Dictionary<string, List<LoggedWrite>> _writes = new(StringComparer.Ordinal);
    private readonly LoggedWrite[] _ranges;

    public WriteLog(IEnumerable<LogPart> parts)
    {
        Parts = [.. parts];
        IEnumerable<LoggedWrite> writes = Requests.SelectMany(request => request.Writes);
        _ranges = [.. writes.Where(write => !write.Keys.IsSingleKey).TakeLast(MaxRanges)];
        foreach (LoggedWrite write in writes.Where(write => write.Keys.IsSingleKey))
        {
            ref List<LoggedWrite>? own = ref CollectionsMarshal.GetValueRefOrAddDefault(_writes, write.Keys.Key, out _);
            own ??= [];
            own.Add(write);
        }
    }

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<LogPart> Parts { get; }

    public IEnumerable<LoggedRequest> Requests => Parts.SelectMany(part => part.Requests);

    /// <summary>The requests that etcd has certainly logged.</summary>
    public IEnumerable<LoggedRequest> TrustedRequests => Parts.Where(part => !part.MayBeForged).SelectMany(part => part.Requests);

    public bool IsEmpty => !Requests.Any();

    public IEnumerable<string> Keys => _writes.Keys;

    /// <summary>Why the files were set aside; null if they were not.</summary>
    public string? WhyUnused { get; private init; }

    /// <summary>Null if no file has an intact beginning.</summary>
    public WalMetadata? Owner { get; init; }

    /// <summary>Whether the first part begins with the bootstrap of an empty cluster.</summary>
    public bool BeginsEmpty { get; init; }

    public bool IsEndDamaged { get; init; }

    /// <summary>The highest index that the log records as committed. etcd writes that record only with the next entry.</summary>
    public long Commit { get; init; }

    public long LastMemberChange { get; init; }

    /// <summary>The indexes between which an alarm, such as NOSPACE, may have made etcd refuse writes; null if the log has none.</summary>
    public (long From, long To)? Alarms { get; init; }

    /// <summary>The index at which etcd's authentication was first enabled.</summary>
    public long FirstAuthentication { get; init; }

    /// <summary>Checks whether an alarm or an authentication that the log records may have stopped a request.</summary>
    public bool MayHaveRefused(LoggedRequest request)
    {
        bool isDuringAlarm = request.Index > Alarms?.From && request.Index < Alarms?.To;
        return isDuringAlarm || (request.Index > FirstAuthentication && request.NeedsPermission);
    }

    public static WriteLog Unused(string reason) => new(parts: []) { WhyUnused = reason };

    /// <summary>Returns the last write after a state of a key, leaving out those that must have failed; null if there is none.</summary>
    /// <param name="revision">The key's last known revision; 0 if there is none.</param>
    /// <param name="exists">Whether the key existed at that revision; null if unknown.</param>
    public static LoggedWrite? LastAfter(IEnumerable<LoggedWrite> writes, long revision, bool? exists)
    {
        LoggedWrite? last = null;
        foreach (LoggedWrite write in writes)
        {
            if (!MustHaveFailed(write, revision, exists))
            {
                last = write;
                revision = Math.Max(revision, write.Expected + 1 ?? 0);

                // The log does not name the keys that expire with a lease.
                exists = write is LoggedPut { Lease: not 0 } ? null : write is LoggedPut;
            }
        }

        return last;
    }

    /// <summary>Returns the writes of a key, oldest first.</summary>
    public IReadOnlyList<LoggedWrite> WritesOf(string key)
    {
        IReadOnlyList<LoggedWrite> own = _writes.TryGetValue(key, out List<LoggedWrite>? found) ? found : Array.Empty<LoggedWrite>();
        return _ranges.Length == 0 ? own : [.. own.Concat(_ranges.Where(range => range.Keys.Contains(key))).OrderBy(write => write.Index)];
    }

    /// <summary>Returns the log before a Raft term, and the log from that term on.</summary>
    public (WriteLog Before, WriteLog After) SplitAt(long term)
    {
        WriteLog before = Keep(request => request.Term < term) with { BeginsEmpty = BeginsEmpty && Parts[0].Requests.Count > 0 };
        WriteLog after = Keep(request => request.Term >= term) with { IsEndDamaged = IsEndDamaged };
        return (before, after);
    }

    private static bool MustHaveFailed(LoggedWrite write, long revision, bool? exists)
    {
        if (write.Expected is not { } expected)
        {
            return false;
        }

        if (expected == 0)
        {
            return exists == true;
        }

        return expected < revision || (expected > 0 && exists == false);
    }

    private WriteLog Keep(Func<LoggedRequest, bool> isKept)
        => new(Parts.Select(part => part with { Requests = [.. part.Requests.Where(isKept)] }).Where(part => part.Requests.Count > 0))
        {
            Owner = Owner,
            Commit = Commit,
            LastMemberChange = LastMemberChange,
            Alarms = Alarms,
            FirstAuthentication = FirstAuthentication,
        };
}
