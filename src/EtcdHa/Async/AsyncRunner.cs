namespace EtcdHa.Async;

/// <summary>Runs the asynchronous work of one cmdlet in a <see cref="PipelinePump"/>, and cancels it when the cmdlet stops.</summary>
internal sealed class AsyncRunner : IDisposable
{
    // Never disposed, because the Ctrl+C handler may still use them while the cmdlet ends. They have no timer or wait handle to leak.
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _work = new();

    /// <summary>Runs the work on the thread pool, and waits until it ends. Call this method on the pipeline thread.</summary>
    /// <param name="tryHold">Returns true if the cmdlet keeps an output object, to write it later. Called on any thread.</param>
    public void Run(PSCmdlet cmdlet, Func<IPipeline, CancellationToken, Task> work, Predicate<object?>? tryHold = null)
        => new PipelinePump(cmdlet, tryHold, _work, _stop.Token).Run(work);

    /// <summary>Cancels the work after Ctrl+C, without waiting for it.</summary>
    public void Stop()
    {
        // Mark the cmdlet as stopped first. Otherwise, the cancellation would be reported as a failure.
        _stop.Cancel();

        // Cancel asynchronously, so that a hanging cancellation callback cannot block Ctrl+C.
        _ = _work.CancelAsync();
    }

    /// <summary>Cancels any remaining work. May be called more than once.</summary>
    public void Dispose() => _ = _work.CancelAsync();
}
