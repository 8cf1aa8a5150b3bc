namespace EtcdHa.Commands;

/// <summary>
/// Decides when each cluster of a pipeline may start, and when it may be changed. Clusters start and ask for confirmation in pipeline
/// order. A cluster waits only for earlier clusters, so the clusters cannot deadlock.
/// </summary>
internal sealed class FleetSchedule(FleetOptions options)
{
    private readonly object _lock = new();
    private readonly List<Turn> _active = [];
    private readonly List<string> _failed = [];
    private TaskCompletionSource _changed = NewSignal();
    private int _successfulChanges;

    /// <summary>The names of the failed clusters, in the order in which they failed.</summary>
    public IReadOnlyList<string> Failed => Locked<string[]>(() => [.. _failed]);

    public bool IsChanging => Locked(() => _active.Exists(turn => turn.IsChanging));

    private bool IsHalted => _failed.Count >= options.FailureLimit;

    // A change that fails everywhere reaches no more clusters than the failure limit. Each success lets one more change run in parallel.
    private long ParallelChanges => (long)options.FailureLimit - _failed.Count + _successfulChanges;

    /// <summary>Waits until the cluster may start. Call this method for one cluster at a time, in pipeline order.</summary>
    /// <returns>False if the failure limit is reached.</returns>
    public Task<bool> StartAsync(Turn turn, CancellationToken cancellationToken) => WaitAsync(
        () => IsHalted || (_active.Count < options.ThrottleLimit && !_active.Exists(other => other.Resources.Overlaps(turn.Resources))),
        () =>
        {
            if (IsHalted)
            {
                return false;
            }

            _active.Add(turn);
            return true;
        },
        cancellationToken);

    /// <summary>Waits for the cluster's turn, and then asks for confirmation.</summary>
    /// <returns>The answer; null if the failure limit was reached before the cluster's first change.</returns>
    public async Task<bool?> ConfirmAsync(Turn turn, Func<Task<bool>> ask, CancellationToken cancellationToken)
    {
        if (turn.HasAsked)
        {
            return await ask();
        }

        bool mayAsk = await WaitAsync(
            () => MustSkip() || (_active.TakeWhile(other => other != turn).All(other => other.HasAsked) && HasCapacity()),
            () =>
            {
                turn.IsChanging = options.ChangesClusters && !IsHalted;
                return !MustSkip();
            },
            cancellationToken);
        bool isConfirmed = mayAsk && await ask();

        // Check the limit again, because another cluster may have failed while the prompt was open.
        return Update<bool?>(() =>
        {
            turn.HasAsked = true;
            turn.IsChanging &= isConfirmed && !IsHalted;
            bool isSkipped = !mayAsk || (isConfirmed && MustSkip());
            return isSkipped ? null : isConfirmed;
        });

        bool MustSkip() => options.ChangesClusters && IsHalted;

        bool HasCapacity() => _active.Count(other => other.IsChanging) < ParallelChanges
            && !_active.Exists(other => other.IsChanging && other.Addresses.Overlaps(turn.Addresses));
    }

    /// <summary>Counts the cluster toward the failure limit. A cluster counts once.</summary>
    public void Fail(Turn turn) => Update(() =>
    {
        if (!turn.HasFailed)
        {
            _failed.Add(turn.Name);
            turn.HasFailed = true;
        }
    });

    /// <summary>Frees the cluster's place.</summary>
    /// <param name="ended">Runs before any waiting cluster continues.</param>
    public void End(Turn turn, Action ended) => Update(() =>
    {
        if (turn is { IsChanging: true, HasFailed: false })
        {
            _successfulChanges++;
        }

        _active.Remove(turn);
        ended();
    });

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task<bool> WaitAsync(Func<bool> isReady, Func<bool> enter, CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task changed;
            lock (_lock)
            {
                if (isReady())
                {
                    return enter();
                }

                changed = _changed.Task;
            }

            await changed.WaitAsync(cancellationToken);
        }
    }

    private void Update(Action change) => Update(() =>
    {
        change();
        return true;
    });

    private T Update<T>(Func<T> change) => Locked(() =>
    {
        _changed.SetResult();
        _changed = NewSignal();
        return change();
    });

    private T Locked<T>(Func<T> action)
    {
        lock (_lock)
        {
            return action();
        }
    }

    /// <summary>One cluster's place in the schedule. Only the schedule sets the properties.</summary>
    /// <param name="resources">Clusters that share a resource are not in progress at the same time.</param>
    /// <param name="addresses">Clusters that share an address are not changed at the same time.</param>
    internal sealed class Turn(string name, IReadOnlySet<string> resources, IReadOnlySet<string> addresses)
    {
        public string Name => name;
        public IReadOnlySet<string> Resources => resources;
        public IReadOnlySet<string> Addresses => addresses;
        public bool HasAsked { get; set; }
        public bool IsChanging { get; set; }
        public bool HasFailed { get; set; }
    }
}
