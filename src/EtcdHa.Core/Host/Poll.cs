namespace EtcdHa.Core.Host;

/// <summary>One wait for a state, with a timeout that starts when the poll is created. The state is always observed at least once, and
/// the timeout never interrupts an observation.</summary>
/// <param name="timeout">Zero observes once. <see cref="TimeSpan.MaxValue"/> waits until cancellation.</param>
/// <param name="interval">The pause between two observations.</param>
internal sealed class Poll(TimeProvider clock, TimeSpan timeout, TimeSpan interval)
{
    private readonly long _start = clock.GetTimestamp();

    public TimeSpan Elapsed => clock.GetElapsedTime(_start);

    public bool IsExpired => Elapsed >= timeout;

    /// <summary>Observes until the state is reached or the timeout expires.</summary>
    /// <returns>The last observation. The caller decides what a timeout means.</returns>
    public async Task<T> UntilAsync<T>(Func<Task<T>> observe, Func<T, bool> isReached, CancellationToken cancellationToken)
    {
        T state;
        do
        {
            state = await observe();
        }
        while (!isReached(state) && await NextAsync(cancellationToken));
        return state;
    }

    /// <summary>Pauses before the next observation, or returns false at once if the timeout has expired.</summary>
    public async Task<bool> NextAsync(CancellationToken cancellationToken)
    {
        if (IsExpired)
        {
            return false;
        }

        await PauseAsync(cancellationToken);
        return true;
    }

    /// <summary>Pauses, for a loop that checks <see cref="IsExpired"/> itself.</summary>
    public Task PauseAsync(CancellationToken cancellationToken) => PauseAsync(interval, cancellationToken);

    /// <summary>Pauses for a given time instead of the polling interval.</summary>
    public Task PauseAsync(TimeSpan pause, CancellationToken cancellationToken) => Task.Delay(pause, clock, cancellationToken);
}
