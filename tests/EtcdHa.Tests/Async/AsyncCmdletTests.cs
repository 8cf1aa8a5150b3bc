using System.Collections.Concurrent;
using System.Management.Automation;
using System.Security;
using EtcdHa.Async;
using EtcdHa.Errors;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Async;

public sealed class AsyncCmdletTests : IDisposable
{
    private readonly PowerShellSession _session = new(
        import: false, typeof(InvokePumpCommand), typeof(SendPumpCommand), typeof(TraceThreadCommand), typeof(SelectFirstCommand));

    public void Dispose() => _session.Dispose();

    [Fact]
    public void Writes_from_many_threads_arrive_in_order_on_one_thread()
    {
        var threads = new ConcurrentBag<int>();
        _session.Runspace.SessionStateProxy.SetVariable("threads", threads);
        ScriptResult result = Run("Invoke-Pump $probe | Trace-Thread $threads", async (pipeline, _) =>
        {
            for (int i = 0; i < 500; i++)
            {
                pipeline.WriteObject(i);
                await Task.Yield();
            }
        });
        Assert.Equal(Enumerable.Range(0, 500), result.RequireNoErrors().As<int>());
        Assert.Single(threads.Distinct());
    }

    [Fact]
    public void Draining_waits_for_a_slow_consumer()
    {
        var consumed = new ConcurrentQueue<int>();
        _session.Runspace.SessionStateProxy.SetVariable("consumed", consumed);
        int count = 0;
        ScriptResult result = Run(
            "Invoke-Pump $probe | ForEach-Object { [Threading.Thread]::Sleep(20); $consumed.Enqueue($_) }", async (pipeline, _) =>
            {
                pipeline.WriteObjects([1, 2, 3]);
                await pipeline.DrainAsync();
                count = consumed.Count;
            });
        result.RequireNoErrors();
        Assert.Equal(3, count);
    }

    [Fact]
    public void Every_stream_receives_what_is_written_to_it()
    {
        ScriptResult result = Run("$DebugPreference = 'Continue'; Invoke-Pump $probe -Verbose", (pipeline, _) =>
        {
            pipeline.WriteVerbose("verbose");
            pipeline.WriteDebug("debug");
            pipeline.WriteWarning("warning");
            pipeline.WriteHost("information", "test");
            pipeline.WriteProgress(new ProgressRecord(7, "activity", "status") { RecordType = ProgressRecordType.Completed });
            pipeline.WriteError(ErrorRecords.From(new EtcdTopologyException(EtcdError.SshTargetInvalid, "x"), "x"));
            return Task.CompletedTask;
        });
        Assert.Contains("verbose", result.Verbose);
        Assert.Contains("debug", result.Debug);
        Assert.Contains("warning", result.Warnings);
        Assert.Equal("information", Assert.Single(result.Information).ToString());
        Assert.Single(result.Progress, record => record.ActivityId == 7);
        Assert.Equal("SshTargetInvalid,EtcdHa.Tests.Async.InvokePumpCommand", Assert.Single(result.Errors).FullyQualifiedErrorId);
    }

    [Integration]
    [Fact]
    public void A_user_command_receives_its_argument_and_its_failure_is_reported()
    {
        object[] commands =
        [
            ScriptBlock.Create("\"got $($args[0])\"; $global:got = $args[0]"),
            "Join-Path",
            ScriptBlock.Create("sh -c 'exit 3'; sh -c 'exit 0'"),
            "false",
            ScriptBlock.Create("throw 'no room'"), ScriptBlock.Create("Write-Error 'no way'; 'went on'"), "no-such-program",
        ];
        var problems = new List<string?>();
        ScriptResult result = Run(
            "function Join-Path { \"$args\" }; $null = sh -c 'exit 9'; Invoke-Pump $probe -Verbose; $got", async (pipeline, _) =>
            {
                foreach (object command in commands)
                {
                    problems.Add(await pipeline.CallAsync(command, "/a b"));
                }
            });
        Assert.Equal([null, null], problems[..2]);
        Assert.Contains("exit code: 3", problems[2], StringComparison.Ordinal);
        Assert.Contains("exit code: 1", problems[3], StringComparison.Ordinal);
        Assert.Equal(["no room", "no way"], problems[4..6]);
        Assert.Contains("no-such-program", problems[^1], StringComparison.Ordinal);
        Assert.Equal("/a b", result.Output.Single().ToString());
    }

    // The lab's StopTests press Ctrl+C end to end. Here the work never ends, so a Ctrl+C that waited for it would hang.
    [Fact]
    public void Ctrl_C_waits_less_than_two_seconds_for_the_work_to_stop() => Assert.InRange(PipelinePump.StopTimeout.TotalSeconds, 0, 1.5);

    [Fact]
    public void Ctrl_C_does_not_wait_for_a_task_that_ignores_cancellation()
    {
        var never = new TaskCompletionSource();
        Stopped stopped = StopWhileRunning((_, _) => never.Task);
        Assert.Equal(PSInvocationState.Stopped, stopped.State);
        Assert.True(stopped.Probe.WasCancelled());
        Assert.Empty(stopped.Errors);
    }

    [Fact]
    public void Ctrl_C_does_not_wait_for_a_task_that_blocks_its_thread()
    {
        using var never = new ManualResetEventSlim();
        Stopped stopped = StopWhileRunning((_, _) =>
        {
            never.Wait(HangGuard.Never, CancellationToken.None);
            return Task.CompletedTask;
        });
        never.Set();
        Assert.Equal(PSInvocationState.Stopped, stopped.State);
    }

    [Fact]
    public void A_callback_that_hangs_on_cancellation_does_not_delay_Ctrl_C()
    {
        using var never = new ManualResetEventSlim();
        Stopped stopped = StopWhileRunning(async (_, token) =>
        {
            using CancellationTokenRegistration hung = token.Register(() => never.Wait(HangGuard.Never, CancellationToken.None));
            await Task.Delay(Timeout.Infinite, CancellationToken.None);
        });
        never.Set();
        Assert.Equal(PSInvocationState.Stopped, stopped.State);
    }

    [Theory]
    [InlineData("1 | Invoke-Pump $probe")]
    [InlineData("1, 2 | Select-First | Invoke-Pump $probe")]
    public void Ctrl_C_is_noticed_also_after_an_earlier_command_has_ended_the_input(string script)
    {
        Stopped stopped = StopWhileRunning((_, token) => Task.Delay(Timeout.Infinite, token), script);

        Assert.True(stopped.Probe.WasInterrupted);
    }

    [Fact]
    public void A_task_that_honours_cancellation_leaves_no_error()
    {
        // Repeat, because the end of the work races with the stop.
        for (int i = 0; i < 50; i++)
        {
            Stopped stopped = StopWhileRunning((_, token) => Task.Delay(Timeout.Infinite, token));
            Assert.Equal(PSInvocationState.Stopped, stopped.State);
            Assert.Empty(stopped.Errors);
        }
    }

    [Fact]
    public async Task After_the_pipeline_stops_writes_are_ignored_and_prompts_are_cancelled()
    {
        var release = new TaskCompletionSource();
        var late = new TaskCompletionSource<Task<bool>>();
        Stopped stopped = StopWhileRunning(async (pipeline, _) =>
        {
            await release.Task;
            pipeline.WriteObject("late");
            pipeline.WriteWarning("late");
            Task<bool> question = pipeline.ShouldProcessAsync("host", "act");
            late.SetResult(question);
        });
        release.SetResult();
        Task<bool> answer = await late.Task.WaitAsync(HangGuard.Limit);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => answer.WaitAsync(HangGuard.Limit));
        Assert.Empty(stopped.Errors);
    }

    [Fact]
    public void A_downstream_command_that_stops_early_cancels_the_work_and_disposes_the_cmdlet()
    {
        var probe = new PumpProbe
        {
            Work = async (pipeline, token) =>
            {
                pipeline.WriteObject("first");
                await Task.Delay(Timeout.Infinite, token);
            },
        };
        ScriptResult result = Run("Invoke-Pump $probe | Select-First", probe);
        Assert.Equal("first", result.RequireNoErrors().As<string>().Single());
        Assert.True(probe.WasCancelled());
        Assert.True(probe.Disposed.Task.IsCompleted);
    }

    [Fact]
    public void Work_can_clean_up_after_a_downstream_command_stops_the_pipeline()
    {
        bool cleaned = false;
        Run("Invoke-Pump $probe | Select-First", async (pipeline, token) =>
        {
            pipeline.WriteObject("first");
            try
            {
                await Task.Delay(Timeout.Infinite, token);
            }
            finally
            {
                await Task.Delay(200, CancellationToken.None);
                cleaned = true;
            }
        }).RequireNoErrors();
        Assert.True(cleaned);
    }

    [Fact]
    public void ErrorAction_Stop_cancels_the_work()
    {
        var probe = new PumpProbe
        {
            Work = async (pipeline, token) =>
            {
                pipeline.WriteError(ErrorRecords.From(new EtcdTopologyException(EtcdError.SshTargetInvalid, "x"), "x"));
                await Task.Delay(Timeout.Infinite, token);
            },
        };
        ScriptResult result = Run("Invoke-Pump $probe -ErrorAction Stop", probe);
        Assert.IsType<ActionPreferenceStopException>(result.Terminating);
        Assert.True(probe.WasCancelled());
    }

    [Fact]
    public void ShouldProcess_returns_false_only_with_WhatIf()
    {
        bool? answer = null;
        Run("Invoke-Pump $probe -WhatIf", async (pipeline, _) => answer = await pipeline.ShouldProcessAsync("infra0", "Place file"))
            .RequireNoErrors();
        Assert.False(answer);
        Run("Invoke-Pump $probe", async (pipeline, _) => answer = await pipeline.ShouldProcessAsync("infra0", "Place file"))
            .RequireNoErrors();
        Assert.True(answer);
    }

    [Fact]
    public void A_long_wait_shows_progress_although_the_work_reports_none()
    {
        ScriptResult result = Run("Invoke-Pump $probe", (_, token) => Task.Delay(TimeSpan.FromSeconds(3), token)).RequireNoErrors();
        Assert.Equal("Invoke-Pump", result.Progress[0].Activity);
        Assert.Equal(ProgressRecordType.Completed, result.Progress[^1].RecordType);
    }

    [Fact]
    public void Prompts_from_parallel_tasks_are_each_shown_and_answered()
    {
        bool[] answers = [];
        Run("Invoke-Pump $probe -Confirm", async (pipeline, _) => answers = await Task.WhenAll(
            Enumerable.Range(0, 20).Select(i => Task.Run(() => pipeline.ShouldProcessAsync($"file {i}", "Overwrite"))))).RequireNoErrors();
        Assert.Equal(Enumerable.Repeat(true, 20), answers);
        Assert.Equal(20, _session.Host.Questions.Distinct().Count());
    }

    [Fact]
    public void A_secret_prompt_returns_the_input_or_null_if_the_host_is_not_interactive()
    {
        List<int?> lengths = [];
        _session.Host.Secrets.Enqueue("four");
        _session.Host.Secrets.Enqueue("");
        Run("Invoke-Pump $probe", async (pipeline, _) =>
        {
            for (int i = 0; i < 3; i++)
            {
                using SecureString? secret = await pipeline.PromptForSecretAsync("Passphrase of /key");
                lengths.Add(secret?.Length);
            }
        }).RequireNoErrors();
        Assert.Equal([4, 0, null], lengths);
        Assert.Equal(["Passphrase of /key: ", "Passphrase of /key: "], _session.Host.SecretQuestions);
    }

    [Fact]
    public void Nested_pumps_pass_objects_on_in_order()
    {
        ScriptResult result = Run("Invoke-Pump $probe | Send-Pump | Send-Pump", (pipeline, _) =>
        {
            for (int i = 0; i < 50; i++)
            {
                pipeline.WriteObject(i);
            }

            return Task.CompletedTask;
        });
        Assert.Equal(Enumerable.Range(0, 50), result.RequireNoErrors().As<int>());
    }

    [Fact]
    public void An_exception_terminates_the_command_with_its_error_ID_and_keeps_earlier_output()
    {
        ScriptResult result = Run("try { Invoke-Pump $probe } catch { $_ }", async (pipeline, _) =>
        {
            pipeline.WriteObject("before");
            await Task.Yield();
            throw new EtcdTopologyException(EtcdError.SshTargetInvalid, "x") { Subject = "x" };
        });
        Assert.Equal("before", result.Output[0].BaseObject);
        var error = (ErrorRecord)result.Output[1].BaseObject;
        Assert.Equal("SshTargetInvalid,EtcdHa.Tests.Async.InvokePumpCommand", error.FullyQualifiedErrorId);
        Assert.Equal("x", error.TargetObject);
        Assert.IsType<EtcdTopologyException>(error.Exception);
    }

    [Fact]
    public void A_script_catches_the_typed_exception_by_name()
    {
        ScriptResult result = Run(
            "try { Invoke-Pump $probe } catch [EtcdHa.EtcdTopologyException] { 'caught' }",
            (_, _) => throw new EtcdTopologyException(EtcdError.SshTargetInvalid, "x"));
        Assert.Equal("caught", result.RequireNoErrors().Text());
    }

    [Fact]
    public void ThrowTerminatingError_passes_the_given_error_record_to_the_caller()
    {
        ScriptResult result = Run("try { Invoke-Pump $probe } catch { $_ }", (pipeline, _) =>
        {
            pipeline.ThrowTerminatingError(
                new ErrorRecord(new InvalidOperationException("no"), "Chosen", ErrorCategory.ResourceBusy, "it"));
            return Task.CompletedTask;
        });
        var error = (ErrorRecord)result.Output.Single().BaseObject;
        Assert.Equal("Chosen,EtcdHa.Tests.Async.InvokePumpCommand", error.FullyQualifiedErrorId);
        Assert.Equal(ErrorCategory.ResourceBusy, error.CategoryInfo.Category);
    }

    [Fact]
    public void An_unrequested_cancellation_is_reported_as_a_timeout()
    {
        ScriptResult result = Run("try { Invoke-Pump $probe } catch { $_ }", (_, _) => throw new TaskCanceledException("inner timeout"));
        var error = (ErrorRecord)result.Output.Single().BaseObject;
        Assert.IsType<TimeoutException>(error.Exception);
    }

    [Fact]
    public void An_open_progress_activity_is_completed_when_the_work_fails()
    {
        ScriptResult result = Run("try { Invoke-Pump $probe } catch { }", (pipeline, _) =>
        {
            pipeline.WriteProgress(new ProgressRecord(7, "activity", "status"));
            throw new EtcdTopologyException(EtcdError.SshTargetInvalid, "x");
        });
        Assert.Equal(ProgressRecordType.Completed, result.Progress.Last(p => p.ActivityId == 7).RecordType);
    }

    // This happens when a command selects one member but also inspects the other hosts.
    [Fact]
    public void Progress_stays_at_100_percent_when_more_hosts_finish_than_were_expected()
    {
        ScriptResult result = Run("Invoke-Pump $probe", (pipeline, _) =>
        {
            var progress = new HostProgress(pipeline, "Removing", 1, TimeProvider.System);
            HostProgress.Child[] hosts = [.. new[] { "a", "b", "c" }.Select(progress.Start)];
            Assert.All(hosts, host => host.Dispose());
            progress.Complete();
            return Task.CompletedTask;
        });
        Assert.Null(result.Terminating);
        Assert.Equal("3 of 3 hosts done", result.Progress[^2].StatusDescription);
        Assert.Equal(100, result.Progress[^2].PercentComplete);
    }

    [Fact]
    public void No_synchronization_context_reaches_the_work()
    {
        SynchronizationContext? seen = new();
        Run("Invoke-Pump $probe", (_, _) =>
        {
            seen = SynchronizationContext.Current;
            return Task.CompletedTask;
        }).RequireNoErrors();
        Assert.Null(seen);
    }

    private ScriptResult Run(string script, Func<IPipeline, CancellationToken, Task> work) => Run(script, new PumpProbe { Work = work });

    private ScriptResult Run(string script, PumpProbe probe)
    {
        _session.Runspace.SessionStateProxy.SetVariable("probe", probe);
        return _session.Invoke(script);
    }

    private Stopped StopWhileRunning(Func<IPipeline, CancellationToken, Task> work, string script = "Invoke-Pump $probe")
    {
        var probe = new PumpProbe { Work = work };
        _session.Runspace.SessionStateProxy.SetVariable("probe", probe);
        using PowerShell shell = _session.Create(script);
        IAsyncResult running = shell.BeginInvoke();
        Assert.True(probe.Started.Task.Wait(HangGuard.Limit));
        HangGuard.Run(shell.Stop);
        Assert.Throws<PipelineStoppedException>(() => shell.EndInvoke(running));
        Assert.True(probe.Disposed.Task.Wait(HangGuard.Limit));
        return new Stopped(shell.InvocationStateInfo.State, [.. shell.Streams.Error], probe);
    }

    private sealed record Stopped(PSInvocationState State, IReadOnlyList<ErrorRecord> Errors, PumpProbe Probe);
}
