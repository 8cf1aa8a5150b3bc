namespace EtcdHa.Core.Host.Sessions;

/// <summary>
/// A polling loop whose timeout starts when it is created. It always checks at least once, and the timeout never interrupts a check.
/// </summary>
/// <param name="timeout">Zero checks only once. <see cref="TimeSpan.MaxValue"/> polls until cancellation.</param>
internal sealed class Poll(TimeProvider clock, TimeSpan timeout, TimeSpan interval)
{
    private readonly long _start = clock.GetTimestamp();

    public TimeSpan Elapsed => clock.GetElapsedTime(_start);

    public bool IsExpired => Elapsed >= timeout;

    /// <summary>
    /// Returns the last result of <paramref name="observe"/>. A timeout does not throw, so the caller must check the result.
    /// </summary>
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

    /// <summary>Waits for one polling interval and returns true. Returns false at once if the timeout has expired.</summary>
    public async Task<bool> NextAsync(CancellationToken cancellationToken)
    {
        if (IsExpired)
        {
            return false;
        }

        await PauseAsync(cancellationToken);
        return true;
    }

    /// <summary>Waits for one polling interval without checking the timeout. The caller must check <see cref="IsExpired"/>.</summary>
    public Task PauseAsync(CancellationToken cancellationToken) => PauseAsync(interval, cancellationToken);

    public Task PauseAsync(TimeSpan pause, CancellationToken cancellationToken) => Task.Delay(pause, clock, cancellationToken);
}
