namespace EtcdHa.Async;

/// <summary>
/// The base class of cmdlets that do asynchronous work. A derived class overrides <c>ProcessRecordAsync</c> or <c>EndProcessingAsync</c>,
/// or the synchronous <c>ProcessRecord</c> to collect input. The asynchronous methods run on the thread pool and must call PowerShell only
/// through <see cref="IPipeline"/>. Ctrl+C cancels their token and returns the prompt within 2 s.
/// </summary>
public abstract class AsyncCmdlet : PSCmdlet, IDisposable
{
    // Never disposed, because the Ctrl+C handler may still use them while the cmdlet ends. They have no timer or wait handle to leak.
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _work = new();

    /// <summary>Whether the operator has pressed Ctrl+C.</summary>
    private protected bool IsInterrupted => _stop.IsCancellationRequested;

    /// <summary>The token that the asynchronous methods receive, for objects that are created outside them.</summary>
    private protected CancellationToken WorkToken => _work.Token;

    /// <summary>Null unless this is a Test- cmdlet, which sets it before its first input.</summary>
    private protected TestVerdict? Verdict { get; set; }

    /// <summary>How long to wait after Ctrl+C for work that must undo a change first; null if there is no such change.</summary>
    private protected virtual TimeSpan? UndoTimeout => null;

    /// <summary>Runs <c>ProcessRecordAsync</c>. An override that only collects input need not call this method.</summary>
    protected override void ProcessRecord() => Run(ProcessRecordAsync);

    /// <summary>Runs <c>EndProcessingAsync</c>.</summary>
    protected override void EndProcessing() => Run(async (pipeline, cancellationToken) =>
    {
        await EndProcessingAsync(pipeline, cancellationToken);
        Verdict?.WriteTo(pipeline);
    });

    /// <summary>Cancels the work without waiting for it. PowerShell calls this method on another thread after Ctrl+C.</summary>
    protected override void StopProcessing()
    {
        // Mark the cmdlet as stopped first. Otherwise, the cancellation would be reported as a failure.
        _stop.Cancel();

        // Cancel asynchronously, so that a hanging cancellation callback cannot block Ctrl+C.
        _ = _work.CancelAsync();
    }

    /// <summary>Cancels any remaining work. PowerShell calls this method when the command ends, even if the pipeline ends early.</summary>
    public void Dispose()
    {
        Dispose(true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Cancels the work. May be called more than once.</summary>
    protected virtual void Dispose(bool disposing) => _ = _work.CancelAsync();

    /// <summary>Runs for each input object, on the thread pool. Call PowerShell only through <paramref name="pipeline"/>.</summary>
    private protected virtual Task ProcessRecordAsync(IPipeline pipeline, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Runs after the last input object, on the thread pool. Call PowerShell only through <paramref name="pipeline"/>.</summary>
    private protected virtual Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Returns true if the cmdlet keeps an output object, to write it later. Called on any thread.</summary>
    private protected virtual bool TryCollect(object? output) => Verdict?.TryCollect(output) == true;

    private void Run(Func<IPipeline, CancellationToken, Task> work)
        => new PipelinePump(this, TryCollect, _work, _stop.Token) { UndoTimeout = () => UndoTimeout, CheckForStop = CheckForStop }
            .Run(work);

    // After an earlier Select-Object -First has ended the input, PowerShell no longer calls StopProcessing.
    private void CheckForStop()
    {
        if (Stopping)
        {
            StopProcessing();
        }
    }
}
