using static Etcdserverpb.Compare.Types;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>
/// Applies the requests of an unbroken stretch of the log as etcd does (server/etcdserver/txn), to learn their results and revisions.
/// Where a key or a lease is lost, the result is a guess. A request adds one revision at most, so the number of revisions between two
/// known ones confirms the guesses in between, or leaves them open.
/// </summary>
internal sealed class LogReplay
{
    private readonly ReplayedKeys _keys;
    private readonly List<ReplayedRequest> _replayed = [];
    private readonly Func<LoggedRequest, bool> _mayBeRefused;
    private ReplayedRequest _lastPinned;

    /// <param name="start">The last request that is not replayed. Its revision is known.</param>
    /// <param name="mayBeRefused">Checks whether an alarm or the authentication may have stopped a request.</param>
    private LogReplay(ReplayedRequest start, ReplayedKeys keys, Func<LoggedRequest, bool> mayBeRefused)
    {
        _keys = keys;
        _mayBeRefused = mayBeRefused;
        _lastPinned = start;
        _replayed.Add(start);
    }

    private ReplayedRequest Current => _replayed[^1];

    /// <summary>Returns a result for each request. Those that are still guesses may be wrong.</summary>
    /// <param name="start">The revision before the first request.</param>
    /// <param name="anchors">Those among <paramref name="requests"/>, in their order.</param>
    public static IReadOnlyList<ReplayedRequest> Run(
        DamagedDatabase database, WriteLog log, long start, IEnumerable<LoggedRequest> requests, IEnumerable<LogAnchor> anchors,
        CancellationToken cancellationToken)
    {
        // The database shows only the last state of both, which may be from before the log began.
        (long From, long To) alarms = log.Alarms ?? (0, database.HasAlarm ? long.MaxValue : 0);
        long authenticatedFrom = database.IsAuthEnabled && !log.BeginsEmpty ? 0 : log.FirstAuthentication;
        ReplayedRequest beginning = new(new(Index: 0, Term: 0, new LoggedRead()));
        beginning.Pin(start);
        ReplayedKeys keys = new(database, log, start) { IsAllKnown = log.BeginsEmpty && start == DamagedDatabase.EmptyRevision };
        LogReplay replay = new(beginning, keys, MayBeRefused);
        Queue<LogAnchor> ahead = new(anchors);
        foreach (LoggedRequest request in requests)
        {
            cancellationToken.ThrowIfCancellationRequested();
            _ = ahead.TryPeek(out LogAnchor? next);
            replay.Apply(request, next);
            if (next?.Write.Index == request.Index)
            {
                ahead.Dequeue();
            }
        }

        replay.CheckCounts();
        return replay._replayed[1..];

        // Leases also expire during an alarm.
        bool MayBeRefused(LoggedRequest request)
        {
            bool isDuringAlarm = request.Index > alarms.From && request.Index < alarms.To;
            bool isAuthenticated = request.Index > authenticatedFrom;
            return (isDuringAlarm && request.Operation is not LoggedRevocation) || (isAuthenticated && request.NeedsPermission);
        }
    }

    private static bool Satisfies(CompareResult result, int order) => result switch
    {
        CompareResult.Equal => order == 0,
        CompareResult.NotEqual => order != 0,
        CompareResult.Greater => order > 0,
        _ => order < 0,
    };

    private static void CheckCount(ReplayedRequest from, List<ReplayedRequest> between, ReplayedRequest to)
    {
        long added = to.Revision.Likely - from.Revision.Likely;
        Estimate replayed = to.Total - from.Total;

        // With guesses in both directions, two errors could cancel each other out.
        bool isConfirmed = added == replayed.Likely && (added == replayed.Low || added == replayed.High);
        to.BreaksHistory |= !replayed.Allows(added);
        if (!isConfirmed)
        {
            return;
        }

        foreach (ReplayedRequest request in between)
        {
            request.Revision = Estimate.Exactly((from.Revision + (request.Total - from.Total)).Likely);
            request.IsGuess &= request.WritesEitherWay;
        }
    }

    private void Apply(LoggedRequest request, LogAnchor? nextAnchor)
    {
        ReplayedRequest previous = Current;
        ReplayedRequest current = new(request);
        _replayed.Add(current);
        _keys.Reached = RevisionAfter(previous).Low;
        LoggedWrite? anchored = nextAnchor?.Write.Index == request.Index ? nextAnchor.Write : null;
        List<LoggedWrite> writes = [];
        Choose(request.Operation, anchored, writes);
        if (anchored is null && !writes.TrueForAll(IsValid))
        {
            writes.Clear();
        }

        current.MayBeRefused |= writes.Count > 0 && _mayBeRefused(request);
        current.IsGuess |= current.MayBeRefused;

        // The database can show that no revision is left for this request.
        Estimate before = RevisionAfter(previous);
        bool hasRoom = anchored is not null || before.Low + 1 < (nextAnchor?.Revision ?? long.MaxValue);
        if (current.IsGuess && !hasRoom)
        {
            writes.Clear();
        }

        current.IsGuess &= hasRoom && anchored is null;
        Estimate added = request.Operation is LoggedRevocation revocation ? Revoke(revocation.Lease, hasRoom) : Write(writes);
        if (anchored is not null)
        {
            added = Estimate.Exactly(1);
        }

        current.AddsRevision = added.Likely == 1;
        current.Total = previous.Total + added;
        current.Revision = before + Estimate.Exactly(added.Likely);
        _keys.IsAllKnown &= added.IsExact;
        if (anchored is not null)
        {
            Pin(current, nextAnchor!.Revision);
        }
    }

    private Estimate RevisionAfter(ReplayedRequest request) => _lastPinned.Revision + (request.Total - _lastPinned.Total);

    private void Pin(ReplayedRequest request, long revision)
    {
        request.Pin(revision);
        if (request.Request.Index > _lastPinned.Request.Index)
        {
            _lastPinned = request;
        }
    }

    // Like etcd, it evaluates all conditions before the first write.
    private void Choose(LoggedOperation operation, LoggedWrite? anchored, List<LoggedWrite> writes)
    {
        switch (operation)
        {
            case LoggedWrite write:
                writes.Add(write);
                break;
            case LoggedGrant grant:
                _keys.Grant(grant.Lease);
                break;
            case LoggedRead:
                Current.IsGuess = true;
                break;
            case LoggedTransaction transaction:
                // Other conditions can depend on versions and keys that are lost without a trace.
                Current.IsGuess |= transaction.Conditions.Count > 0 && !Current.Request.IsOptimisticWrite && !_keys.IsAllKnown;
                bool succeeds = transaction.Conditions.All(IsMet);
                if (transaction.Writes.Contains(anchored))
                {
                    bool hasSucceeded = transaction.Success.Any(inner => inner.Writes.Contains(anchored));
                    Current.BreaksHistory |= hasSucceeded != succeeds && !Current.IsGuess;
                    succeeds = hasSucceeded;
                }

                foreach (LoggedOperation inner in succeeds ? transaction.Success : transaction.Failure)
                {
                    Choose(inner, anchored, writes);
                }

                break;
        }
    }

    // Every key in the range must meet the condition. An empty range counts as one key that does not exist.
    private bool IsMet(LoggedCondition condition)
    {
        IEnumerable<string> existing = _keys.In(condition.Keys).Where(key => _keys[key].Content is not null);
        return existing.DefaultIfEmpty(condition.Keys.Key).All(key => IsMet(condition, _keys[key]));
    }

    private bool IsMet(LoggedCondition condition, KeyState state)
    {
        // An API server expects only a revision that it has read. So this confirms the key's last write, and shows its revision.
        if (Current.Request.IsOptimisticWrite && state.Content is not null && state.Modified.Revision.Allows(condition.Number))
        {
            // If no logged write has led to this state, the key may have been deleted since the client read it.
            Current.IsGuess |= state.Write is null && state.IsGuess;
            if (state.Modified is ReplayedRequest last)
            {
                Pin(last, condition.Number);
            }

            return true;
        }

        if (condition.ExpectsRevision && state.HasLeft(condition.Number))
        {
            return false;
        }

        Current.IsGuess |= state.IsGuess;
        if (state.Content is not { } content)
        {
            return condition.Target != CompareTarget.Value && Satisfies(condition.Result, 0L.CompareTo(condition.Number));
        }

        if (condition.Target == CompareTarget.Value)
        {
            return content.Value is not { } value || Satisfies(condition.Result, value.Read().SequenceCompareTo(condition.Value));
        }

        Estimate actual = condition.Target switch
        {
            CompareTarget.Mod => state.Modified.Revision,
            CompareTarget.Create => content.Created.Revision,
            CompareTarget.Version => Estimate.Exactly(content.Version),
            _ => Estimate.Exactly(content.Lease),
        };

        // If a client has read a later revision than the key can have, the replay may have missed a write.
        bool isAhead = condition.ExpectsRevision && condition.Number > actual.High && !state.Modified.IsPinned && !_keys.IsAllKnown;
        Current.IsGuess |= isAhead;
        return Satisfies(condition.Result, actual.Likely.CompareTo(condition.Number));
    }

    // One invalid put fails its whole transaction.
    private bool IsValid(LoggedWrite write)
    {
        if (write is not LoggedPut put)
        {
            return true;
        }

        if (put.Value is null || put.Lease is null)
        {
            // What the key keeps may be from an outdated version.
            Current.IsGuess |= !_keys.IsAllKnown;
            Current.WritesEitherWay |= !_keys.IsAllKnown;
            if (_keys[put.Keys.Key].Content is null)
            {
                return false;
            }
        }

        bool? hasLease = put.Lease is null or 0 ? true : _keys.HasLease(put.Lease.Value);
        Current.MayBeRefused |= hasLease is null;
        return hasLease != false;
    }

    // Returns the number of revisions that the request adds.
    private Estimate Write(List<LoggedWrite> writes)
    {
        ReplayedRequest current = Current;
        List<(string Key, KeyState State)> changes = [];
        bool adds = false;
        bool surelyAdds = false;
        bool mayAdd = current.IsGuess;
        foreach (LoggedWrite write in writes)
        {
            mayAdd |= !write.Keys.IsSingleKey && !_keys.IsAllKnown;
            foreach (string key in _keys.In(write.Keys))
            {
                // The deletion of a key that does not exist adds no revision.
                KeyState before = _keys[key];
                bool isChange = write is LoggedPut || before.Content is not null;
                adds |= isChange;
                surelyAdds |= isChange && (write is LoggedPut || write.Expected > 0 || !before.IsGuess);
                mayAdd |= isChange || before.IsGuess;
                if (isChange || before.IsGuess)
                {
                    KeyContent? content = write is LoggedPut put ? ContentAfter(put, before) : null;
                    _keys[key] = new(current, content) { Write = write, IsGuess = current.IsGuess };
                    changes.Add((key, _keys[key]));
                }
            }
        }

        current.Changes = [.. changes];
        if (current.IsGuess)
        {
            LoggedWrite[] others = [.. current.Request.Writes.Except(writes)];
            current.WritesEitherWay |= adds && others.Length > 0;
            foreach (string key in others.SelectMany(write => _keys.In(write.Keys)))
            {
                _keys[key] = _keys[key] with { IsGuess = true };
            }
        }

        bool isCertain = surelyAdds && !current.IsGuess;
        return new(Low: isCertain ? 1 : 0, Likely: adds ? 1 : 0, High: mayAdd ? 1 : 0);
    }

    private KeyContent ContentAfter(LoggedPut put, KeyState state)
    {
        KeyContent before = state.Content ?? new(Current, Version: 0, Lease: 0, Value: null);
        return new(before.Created, before.Version + 1, put.Lease ?? before.Lease, put.Value ?? before.Value);
    }

    // Returns the number of revisions that the request adds, which is 0 for a lease without keys.
    private Estimate Revoke(long lease, bool hasRoom)
    {
        if (_mayBeRefused(Current.Request))
        {
            _keys.DoubtLease(lease);
            return new(Low: 0, Likely: 0, High: hasRoom ? 1 : 0);
        }

        Current.EndedLease = lease;
        string[] keys = [.. _keys.AttachedTo(lease)];
        bool hasKey = keys.Any(key => !_keys[key].IsGuess);
        bool isLikelyUsed = keys.Length > 0 || !_keys.WasGranted(lease);
        bool isKnownUnused = !hasRoom || _keys.IsAllKnown || _keys.HasLease(lease) == false;
        _keys.Revoke(lease, Current);
        foreach (string key in keys)
        {
            _keys[key] = new(Current, Content: null) { IsGuess = _keys[key].IsGuess };
        }

        if (hasKey || isKnownUnused)
        {
            return Estimate.Exactly(hasKey ? 1 : 0);
        }

        return new(Low: 0, Likely: isLikelyUsed ? 1 : 0, High: 1);
    }

    private void CheckCounts()
    {
        ReplayedRequest from = _replayed[0];
        List<ReplayedRequest> between = [];
        foreach (ReplayedRequest request in _replayed.Skip(1))
        {
            if (!request.IsPinned)
            {
                between.Add(request);
                continue;
            }

            CheckCount(from, between, request);
            request.IsGuess &= request.WritesEitherWay;
            between.Clear();
            from = request;
        }

        // The last known revision may have become known only after these requests.
        foreach (ReplayedRequest request in between)
        {
            request.Revision = RevisionAfter(request);
        }
    }
}
