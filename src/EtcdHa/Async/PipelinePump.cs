using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Security;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Async;

/// <summary>
/// The core of this folder, which connects asynchronous code to PowerShell. It runs a cmdlet's work on the thread pool, and forwards each
/// PowerShell call in order to the pipeline thread, the only thread on which PowerShell allows it.
/// </summary>
/// <param name="work">Cancelled whenever the work must stop.</param>
/// <param name="stop">Cancelled by Ctrl+C. The work never receives this token, so its callbacks cannot delay the response.</param>
internal sealed class PipelinePump(PSCmdlet cmdlet, Predicate<object?> tryCollect, CancellationTokenSource work, CancellationToken stop)
    : IPipeline
{
    /// <summary>How long the work may keep running after Ctrl+C. The prompt must return within 2 s.</summary>
    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1.5);

    /// <summary>How long the work may clean up after the pipeline has ended early, as with Select-Object -First.</summary>
    public static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How long a cmdlet may run without reporting progress before a generic progress bar is shown.</summary>
    public static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(1);

    private const int WaitActivityId = 0x45544343;

    // A null item means that the work has ended. Never disposed, because work that ignored its cancellation may still add to it.
    private readonly BlockingCollection<Action?> _calls = [];
    private readonly Dictionary<int, ProgressRecord> _openActivities = [];
    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly Stopwatch _prompting = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _lastWaitReport = Stopwatch.GetTimestamp();
    private volatile bool _closed;

    /// <inheritdoc cref="AsyncCmdlet.UndoTimeout"/>
    public Func<TimeSpan?> UndoTimeout { get; init; } = () => null;

    /// <summary>Cancels the stop token if the operator has pressed Ctrl+C. It is called on the pipeline thread.</summary>
    public required Action CheckForStop { get; init; }

    public TimeSpan PromptTime
    {
        get
        {
            lock (_prompting)
            {
                return _prompting.Elapsed;
            }
        }
    }

    /// <summary>Runs the work and waits until it ends. Call this method on the pipeline thread.</summary>
    /// <exception cref="PipelineStoppedException">The command was stopped.</exception>
    public void Run(Func<IPipeline, CancellationToken, Task> asyncWork)
    {
        // Task.Run keeps the work from inheriting the pipeline thread's SynchronizationContext or task scheduler.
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
            CheckForStop();
            EndEarly(task);
            CompleteActivities();
            if (e is OperationCanceledException && stop.IsCancellationRequested)
            {
                throw new PipelineStoppedException();
            }

            throw;
        }

        _closed = true;
        _ended.TrySetResult();
        CompleteActivities();
        if (!task.IsCompletedSuccessfully)
        {
            ReportFailure(task);
        }
    }

    public void WriteObject(object? value)
    {
        if (!tryCollect(value))
        {
            Post(() => cmdlet.WriteObject(value));
        }
    }

    public void WriteFile(string path) => Post(() => FilePaths.Write(cmdlet, path));

    public void WriteError(ErrorRecord error) => Post(() => cmdlet.Report(error));

    public void WriteWarning(Message text)
        => Post(() => cmdlet.Warn(text.WithProse((line, _) => TerminalText.Cut(line, 2 * TerminalText.MaxSentence))));

    public void WriteHost(Message text, string source) => Post(() => cmdlet.Show(text, source));

    public void WriteVerbose(string text) => Post(() => cmdlet.WriteVerbose(TerminalText.Line(text, TerminalText.MaxSentence)));

    public void WriteDebug(string text) => Post(() => cmdlet.WriteDebug(TerminalText.Sanitize(text)));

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

    public Task<bool> ShouldProcessAsync(string target, string action)
        => InvokeOnPipelineThread(() => cmdlet.ConfirmChange(target, action));

    public Task<bool> ShouldProcessAsync(string description, string question, string caption)
        => InvokeOnPipelineThread(() => cmdlet.ConfirmChange(description, question, caption));

    public Task<bool?> AskAsync(string caption, string question)
        => InvokeOnPipelineThread(() => Timed(() => cmdlet.Ask(caption, question)));

    public async Task<SecureString?> PromptForSecretAsync(string question)
    {
        // A login can outlast its cmdlet, and the logins of the next cmdlet would wait for its prompt forever.
        Task<SecureString?> answer = InvokeOnPipelineThread(() => Timed(() => cmdlet.PromptForSecret(question)));
        await Task.WhenAny(answer, _ended.Task);
        return answer.IsCompleted ? await answer : null;
    }

    public Task DrainAsync() => InvokeOnPipelineThread(() => true);

    public Task<string?> CallAsync(object command, string argument) => InvokeOnPipelineThread(() => cmdlet.Call(command, argument));

    [DoesNotReturn]
    public void ThrowTerminatingError(ErrorRecord error) => throw new TerminatingErrorException(error);

    // During a long wait, shows a generic progress bar unless the cmdlet has its own.
    private Action? NextCall()
    {
        Action? call;
        do
        {
            CheckForStop();
            if (Stopwatch.GetElapsedTime(_lastWaitReport) >= QuietTime && _openActivities.Keys.All(id => id == WaitActivityId))
            {
                _lastWaitReport = Stopwatch.GetTimestamp();
                string status = $"Running for {(int)Stopwatch.GetElapsedTime(_start).TotalSeconds} s";
                var record = new ProgressRecord(WaitActivityId, cmdlet.MyInvocation.MyCommand.Name, status);
                _openActivities[WaitActivityId] = record;
                cmdlet.WriteProgress(record);
            }
        }
        while (!_calls.TryTake(out call, (int)QuietTime.TotalMilliseconds / 4, stop));

        return call;
    }

    private T Timed<T>(Func<T> prompt)
    {
        lock (_prompting)
        {
            _prompting.Start();
        }

        try
        {
            return prompt();
        }
        finally
        {
            lock (_prompting)
            {
                _prompting.Stop();
            }
        }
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
        // Without this option, the awaiting code would resume on the pipeline thread.
        var answer = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        // Queued calls no longer run after a cancellation, so the task would otherwise never complete.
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

    // A task that does not stop in time is left running, and its exceptions and PowerShell calls are ignored.
    private void EndEarly(Task task)
    {
        // Cancel asynchronously, so that a hanging callback, such as a socket that does not close, cannot block the pipeline thread.
        _ = work.CancelAsync();
        Task ended = task.ContinueWith(
            t => _ = t.Exception, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        try
        {
            ended.Wait(UndoTimeout() ?? CleanUpTimeout, stop);
        }
        catch (OperationCanceledException)
        {
            ended.Wait(UndoTimeout() ?? StopTimeout, CancellationToken.None);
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
                // A stopped pipeline accepts no more calls, and PowerShell clears the remaining bars itself.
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
            // The user did not cancel, so this is an internal timeout. The cmdlet must not appear to have succeeded.
            cmdlet.Terminate(ErrorRecords.From(new TimeoutException(e.Message, e), null));
        }
        catch (Exception e)
        {
            cmdlet.Terminate(ErrorRecords.From(e, null));
        }
    }
}
