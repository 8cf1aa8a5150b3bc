using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Security;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Async;

/// <summary>Runs asynchronous work on the thread pool while the pipeline thread carries out, in order, every PowerShell call the work
/// makes. PowerShell allows these calls on the pipeline thread only.</summary>
/// <param name="work">Cancelled when the work must stop, for any reason.</param>
/// <param name="stop">Cancelled by Ctrl+C. Only the pump listens to it, so no callback of the work can delay it.</param>
internal sealed class PipelinePump(AsyncCmdlet cmdlet, CancellationTokenSource work, CancellationToken stop) : IPipeline
{
    /// <summary>How long the work can continue after Ctrl+C. The prompt must return within 2 s.</summary>
    public static readonly TimeSpan StopTime = TimeSpan.FromSeconds(1.5);

    /// <summary>How long work may clean up after the pipeline ended early (an error, Select-Object -First).</summary>
    public static readonly TimeSpan CleanUpTime = TimeSpan.FromSeconds(10);

    /// <summary>How long the work may run without progress of its own before the pump shows progress for it.</summary>
    public static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(1);

    private const int WaitActivityId = 0x45544343;

    // A null item means that the work has ended. The collection is never disposed, because abandoned work can still use it.
    private readonly BlockingCollection<Action?> _calls = [];
    private readonly Dictionary<int, ProgressRecord> _openActivities = [];
    private readonly long _start = Stopwatch.GetTimestamp();
    private long _lastWaitReport = Stopwatch.GetTimestamp();
    private volatile bool _closed;

    /// <summary>Runs the work to its end. Called on the pipeline thread.</summary>
    /// <exception cref="PipelineStoppedException">The command was stopped.</exception>
    public void Run(Func<IPipeline, CancellationToken, Task> asyncWork)
    {
        // Task.Run: no SynchronizationContext and no pipeline-thread scheduler reaches the work.
        Task task = Task.Run(() => asyncWork(this, work.Token), CancellationToken.None);
        _ = task.ContinueWith(
            _ => _calls.Add(null), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        try
        {
            while (NextCall() is { } call)
            {
                call();
            }
        }
        catch (Exception e)
        {
            _closed = true;
            EndEarly(task);
            CompleteActivities();
            if (e is OperationCanceledException && stop.IsCancellationRequested)
            {
                throw new PipelineStoppedException();
            }

            throw;
        }

        _closed = true;
        CompleteActivities();
        if (!task.IsCompletedSuccessfully)
        {
            ReportFailure(task);
        }
    }

    public void WriteObject(object? value) => Post(() => cmdlet.WriteObject(value));

    public void WriteFile(string path) => Post(() => FilePaths.Write(cmdlet, path));

    public void WriteError(ErrorRecord error) => Post(() => cmdlet.WriteError(error));

    public void WriteWarning(string text) => Post(() => cmdlet.WriteWarning(text));

    public void WriteVerbose(string text) => Post(() => cmdlet.WriteVerbose(text));

    public void WriteDebug(string text) => Post(() => cmdlet.WriteDebug(text));

    public void WriteInformation(InformationRecord record) => Post(() => cmdlet.WriteInformation(record));

    public void WriteProgress(ProgressRecord record) => Post(() =>
    {
        if (record.RecordType == ProgressRecordType.Completed)
        {
            _openActivities.Remove(record.ActivityId);
        }
        else
        {
            if (_openActivities.Remove(WaitActivityId, out ProgressRecord? wait))
            {
                cmdlet.WriteProgress(new(WaitActivityId, wait.Activity, "Done") { RecordType = ProgressRecordType.Completed });
            }

            _openActivities[record.ActivityId] = record;
        }

        cmdlet.WriteProgress(record);
    });

    public Task<bool> ShouldProcessAsync(string target, string action) => InvokeOnPipelineThread(() => cmdlet.ShouldProcess(target, action));

    public Task<bool> ShouldProcessAsync(string description, string question, string caption)
        => InvokeOnPipelineThread(() => cmdlet.ShouldProcess(description, question, caption));

    public Task<SecureString?> PromptForSecretAsync(string question) => InvokeOnPipelineThread(() => cmdlet.PromptForSecret(question));

    public Task<string?> CallAsync(object command, string argument) => InvokeOnPipelineThread(() => cmdlet.Call(command, argument));

    [DoesNotReturn]
    public void ThrowTerminatingError(ErrorRecord error) => throw new TerminatingErrorException(error);

    // Any long wait shows progress, also in work that reports none itself.
    private Action? NextCall()
    {
        Action? call;
        do
        {
            if (Stopwatch.GetElapsedTime(_lastWaitReport) >= QuietTime && _openActivities.Keys.All(id => id == WaitActivityId))
            {
                _lastWaitReport = Stopwatch.GetTimestamp();
                string status = $"Running for {(int)Stopwatch.GetElapsedTime(_start).TotalSeconds} s";
                cmdlet.WriteProgress(_openActivities[WaitActivityId] = new(WaitActivityId, cmdlet.MyInvocation.MyCommand.Name, status));
            }
        }
        while (!_calls.TryTake(out call, (int)QuietTime.TotalMilliseconds / 2, stop));

        return call;
    }

    private void Post(Action call)
    {
        if (!_closed)
        {
            _calls.Add(call);
        }
    }

    private Task<T> InvokeOnPipelineThread<T>(Func<T> question)
    {
        // Run continuations asynchronously, so that the work does not continue on the pipeline thread.
        var answer = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        // If the work is cancelled, cancel the prompt too, because it will never be answered.
        CancellationTokenRegistration registration = work.Token.Register(() => answer.TrySetCanceled(work.Token));
        Post(() =>
        {
            try
            {
                answer.TrySetResult(question());
            }
            catch
            {
                answer.TrySetCanceled(CancellationToken.None);
                throw;
            }
            finally
            {
                registration.Unregister();
            }
        });
        return answer.Task;
    }

    // Cancels the work and gives it time to clean up. Work that does not stop is abandoned: its exception is observed and its pipeline
    // calls are ignored.
    private void EndEarly(Task task)
    {
        // Asynchronously: a callback that hangs (a socket that will not close) must not hold the pipeline thread.
        _ = work.CancelAsync();
        Task ended = task.ContinueWith(
            t => _ = t.Exception, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        try
        {
            ended.Wait(CleanUpTime, stop);
        }
        catch (OperationCanceledException)
        {
            ended.Wait(StopTime, CancellationToken.None);
        }
    }

    private void CompleteActivities()
    {
        foreach (ProgressRecord open in _openActivities.Values)
        {
            try
            {
                cmdlet.WriteProgress(new ProgressRecord(open.ActivityId, open.Activity, "Ended")
                {
                    ParentActivityId = open.ParentActivityId,
                    RecordType = ProgressRecordType.Completed,
                });
            }
            catch (PipelineStoppedException)
            {
                // A stopped pipeline accepts no more calls; the host clears its own progress then.
                break;
            }
        }

        _openActivities.Clear();
    }

    private void ReportFailure(Task task)
    {
        try
        {
            task.GetAwaiter().GetResult();
        }
        catch (TerminatingErrorException e)
        {
            cmdlet.Terminate(e.Error);
        }
        catch (PipelineStoppedException)
        {
            throw;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            throw new PipelineStoppedException();
        }
        catch (OperationCanceledException e)
        {
            // An unrequested cancellation is an untranslated timeout. Report it, or the command would appear to have succeeded.
            cmdlet.Terminate(ErrorRecords.From(new TimeoutException(e.Message, e), null));
        }
        catch (Exception e)
        {
            cmdlet.Terminate(ErrorRecords.From(e, null));
        }
    }
}
