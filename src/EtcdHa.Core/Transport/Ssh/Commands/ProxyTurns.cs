namespace EtcdHa.Core.Transport.Ssh.Commands;

/// <summary>
/// Lets the first proxy of a ProxyCommand line start alone. It may prompt on the terminal, and then leaves a session or a token that the
/// others use. The wait is limited, because the first host may be dead.
/// </summary>
internal sealed class ProxyTurns
{
    private readonly TaskCompletionSource _firstEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _starts;

    public TimeSpan HeadStart { get; init; } = TimeSpan.FromSeconds(10);

    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Increment(ref _starts) > 1)
        {
            await _firstEnded.Task.WaitAsync(HeadStart, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            Release();
        }
    }

    /// <summary>Call it when a proxy has reached its host, or has exited.</summary>
    public void Release() => _firstEnded.TrySetResult();
}
