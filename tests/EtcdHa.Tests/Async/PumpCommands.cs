using System.Collections.Concurrent;
using System.Management.Automation;
using EtcdHa.Async;

namespace EtcdHa.Tests.Async;

/// <summary>Gives a test cmdlet its work, and records what happened to the cmdlet.</summary>
public sealed class PumpProbe
{
    public bool WasInterrupted { get; set; }

    internal Func<IPipeline, CancellationToken, Task> Work { get; init; } = (_, _) => Task.CompletedTask;

    public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource Cancelled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource Disposed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The token's callbacks can run after the command has returned.
    public bool WasCancelled() => SpinWait.SpinUntil(() => Cancelled.Task.IsCompleted, HangGuard.Limit);
}

/// <summary>Runs the work of a probe.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "Pump", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
public sealed class InvokePumpCommand : AsyncCmdlet
{
    [Parameter(Mandatory = true, Position = 0)]
    public PumpProbe Probe { get; set; } = new();

    [Parameter(ValueFromPipeline = true)]
    public object? InputObject { get; set; }

    private protected override async Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        // The registration is not disposed, because the work may finish before this callback runs.
        cancellationToken.Register(() => Probe.Cancelled.TrySetResult());
        Probe.Started.TrySetResult();
        await Probe.Work(pipeline, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        Probe.WasInterrupted = IsInterrupted;
        Probe.Disposed.TrySetResult();
    }
}

/// <summary>Passes each input object on from its own task, to test nested pumps.</summary>
[Cmdlet(VerbsCommunications.Send, "Pump")]
public sealed class SendPumpCommand : AsyncCmdlet
{
    [Parameter(ValueFromPipeline = true)]
    public object? InputObject { get; set; }

    private protected override async Task ProcessRecordAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        await Task.Yield();
        pipeline.WriteObject(InputObject);
    }
}

/// <summary>Records the thread on which each object arrives.</summary>
[Cmdlet(VerbsDiagnostic.Trace, "Thread")]
public sealed class TraceThreadCommand : PSCmdlet
{
    [Parameter(ValueFromPipeline = true)]
    public object? InputObject { get; set; }

    [Parameter(Mandatory = true, Position = 0)]
    public ConcurrentBag<int> Threads { get; set; } = [];

    protected override void ProcessRecord()
    {
        Threads.Add(Environment.CurrentManagedThreadId);
        WriteObject(InputObject);
    }
}

/// <summary>Takes the first object and stops the pipeline with StopUpstreamCommandsException, as Select-Object -First does.</summary>
[Cmdlet(VerbsCommon.Select, "First")]
public sealed class SelectFirstCommand : PSCmdlet
{
    private static readonly Type StopUpstream =
        typeof(PSCmdlet).Assembly.GetType("System.Management.Automation.StopUpstreamCommandsException", throwOnError: true)!;

    [Parameter(ValueFromPipeline = true)]
    public object? InputObject { get; set; }

    protected override void ProcessRecord()
    {
        WriteObject(InputObject);
        throw (Exception)Activator.CreateInstance(StopUpstream, this)!;
    }
}
