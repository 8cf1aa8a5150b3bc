namespace EtcdHa.Core.Host.Locks;

/// <summary>Measures a command from its first connection, without the time at the confirmation prompt.</summary>
internal sealed class RunTimer(TimeProvider clock)
{
    private readonly long _start = clock.GetTimestamp();
    private TimeSpan _paused;

    public DateTimeOffset StartedAt { get; } = clock.GetUtcNow();

    public TimeSpan Elapsed => clock.GetElapsedTime(_start) - _paused;

    /// <summary>Does not count the time that the operator takes to answer.</summary>
    public async Task<bool> AskAsync(Func<Task<bool>> question)
    {
        long asked = clock.GetTimestamp();
        bool answer = await question();
        _paused += clock.GetElapsedTime(asked);
        return answer;
    }
}
