namespace EtcdHa.Async;

/// <summary>
/// The base class of cmdlets that do asynchronous work. A derived class overrides <c>ProcessRecordAsync</c> or <c>EndProcessingAsync</c>,
/// or the synchronous <c>ProcessRecord</c> to collect input. The asynchronous methods run on the thread pool and must call PowerShell only
/// through <see cref="IPipeline"/>. Ctrl+C cancels their token and returns the prompt within 2 s.
/// </summary>
public abstract class AsyncCmdlet : PSCmdlet, IDisposable
{
    private readonly AsyncRunner _runner = new();

    /// <summary>Runs <c>ProcessRecordAsync</c>. An override that only collects input need not call this method.</summary>
    protected override void ProcessRecord() => _runner.Run(this, ProcessRecordAsync);

    /// <summary>Runs <c>EndProcessingAsync</c>.</summary>
    protected override void EndProcessing() => _runner.Run(this, EndProcessingAsync);

    /// <summary>Cancels the work without waiting for it. PowerShell calls this method on another thread after Ctrl+C.</summary>
    protected override void StopProcessing() => _runner.Stop();

    /// <summary>Cancels any remaining work. PowerShell calls this method when the command ends, even if the pipeline ends early.</summary>
    public void Dispose()
    {
        Dispose(true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Cancels the work. May be called more than once.</summary>
    protected virtual void Dispose(bool disposing) => _runner.Dispose();

    /// <summary>Runs for each input object, on the thread pool. Call PowerShell only through <paramref name="pipeline"/>.</summary>
    private protected virtual Task ProcessRecordAsync(IPipeline pipeline, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Runs after the last input object, on the thread pool. Call PowerShell only through <paramref name="pipeline"/>.</summary>
    private protected virtual Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken) => Task.CompletedTask;
}
