using System.Management.Automation;
using EtcdHa.Async;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Async;

public sealed class HostFanOutTests : IDisposable
{
    private readonly PowerShellSession _session = new(import: true, typeof(InvokePumpCommand), typeof(SelectFirstCommand));

    public void Dispose() => _session.Dispose();

    [Fact]
    public void A_failed_host_gives_an_error_that_names_it_and_the_other_hosts_continue()
    {
        ScriptResult result = Run(["a0", "b1", "c2"], 3, (output, host, _, _) =>
        {
            if (host == "b1")
            {
                throw new EtcdCertificateException(EtcdError.EtcdCaCertificateInvalid);
            }

            output.Write(host);
            return Task.CompletedTask;
        });
        Assert.Equal(["a0", "c2"], result.As<string>().Order());
        ErrorRecord error = Assert.Single(result.Errors);
        Wording.Approve(error.ErrorDetails.Message);
        Assert.Equal("b1", error.TargetObject);
        Assert.Null(result.Terminating);
    }

    [Fact]
    public void Output_keeps_the_input_order_whichever_host_finishes_first()
    {
        var isDone = new TaskCompletionSource();
        ScriptResult result = Run(["slow", "fast", "failed", "last"], 4, async (output, host, _, token) =>
        {
            if (host == "slow")
            {
                await isDone.Task.WaitAsync(HangGuard.Limit, token);
            }

            output.Write(host);
            output.Write(host + " again");
            isDone.TrySetResult();
            if (host == "failed")
            {
                throw new EtcdStagingException(EtcdError.PathNotFound, host);
            }
        });
        Assert.Equal(
            ["slow", "slow again", "fast", "fast again", "failed", "failed again", "last", "last again"], result.As<string>());
    }

    [Fact]
    public void Output_of_a_host_is_written_while_later_hosts_are_still_running()
    {
        var isSeen = new TaskCompletionSource();
        ScriptResult result = Run(["first", "second"], 2, async (output, host, _, token) =>
        {
            if (host == "second")
            {
                await isSeen.Task.WaitAsync(HangGuard.Limit, token);
            }

            output.Write(host);
            isSeen.TrySetResult();
        });
        Assert.Equal(["first", "second"], result.RequireNoErrors().As<string>());
    }

    [Fact]
    public void The_number_of_concurrent_hosts_equals_the_throttle_limit()
    {
        int now = 0;
        int most = 0;
        Run([.. Enumerable.Range(0, 12).Select(i => $"h{i}")], 3, async (_, _, _, token) =>
        {
            int running = Interlocked.Increment(ref now);
            InterlockedMax(ref most, running);
            await HangGuard.UntilAsync(() => Volatile.Read(ref most) >= 3);

            // Gives a fourth host the chance to start.
            await Task.Delay(50, token);
            Interlocked.Decrement(ref now);
        }).RequireNoErrors();
        Assert.Equal(3, most);
    }

    [Fact]
    public void An_unrequested_cancellation_is_a_timeout_error_for_its_host() =>
        Assert.IsType<TimeoutException>(
            Assert.Single(Run(["a"], 1, (_, _, _, _) => throw new TaskCanceledException("inner")).Errors).Exception);

    [Fact]
    public void Stopping_the_pipeline_early_cancels_the_running_hosts()
    {
        int started = 0;
        int cancelled = 0;
        ScriptResult result = Run(["a", "b", "c"], 3, async (output, host, _, token) =>
        {
            Interlocked.Increment(ref started);
            if (host == "a")
            {
                // A host that has not started when the pipeline ends is never started, so it is not cancelled either.
                await HangGuard.UntilAsync(() => Volatile.Read(ref started) == 3);
                output.Write(host);
            }

            try
            {
                await Task.Delay(Timeout.Infinite, token);
            }
            catch (OperationCanceledException)
            {
                Interlocked.Increment(ref cancelled);
                throw;
            }
        }, " | Select-First");
        Assert.Equal(["a"], result.RequireNoErrors().As<string>());
        Assert.Equal(3, cancelled);
    }

    [Fact]
    public void Progress_has_one_parent_and_one_child_per_host_and_all_are_completed()
    {
        ScriptResult result = Run(["a", "b"], 2, (_, host, progress, _) =>
        {
            progress.Report("Connecting");
            if (host == "b")
            {
                throw new EtcdStagingException(EtcdError.PathNotFound, "b");
            }

            return Task.CompletedTask;
        });
        int parent = result.Progress.First(p => p.Activity == "Test").ActivityId;
        Assert.Equal(["a", "b"], result.Progress.Where(p => p.ParentActivityId == parent).Select(p => p.Activity).Distinct().Order());
        Assert.All(
            result.Progress.GroupBy(p => p.ActivityId), activity => Assert.Equal(ProgressRecordType.Completed, activity.Last().RecordType));
    }

    [Fact]
    public void Progress_of_a_host_is_shown_at_most_ten_times_per_second()
    {
        var clock = new SteppedClock();
        ScriptResult result = Run((pipeline, _) =>
        {
            using HostProgress.Child host = new HostProgress(pipeline, "Test", 1, clock).Start("a");
            for (int i = 0; i < 100; i++)
            {
                clock.Milliseconds += 10;
                host.Report($"step {i}");
            }

            return Task.CompletedTask;
        });
        int shown = result.Progress.Count(p => p.Activity == "a" && p.RecordType == ProgressRecordType.Processing);
        Assert.InRange(shown, 9, 11);
    }

    private static void InterlockedMax(ref int target, int value)
    {
        int seen = Volatile.Read(ref target);
        while (value > seen)
        {
            int before = Interlocked.CompareExchange(ref target, value, seen);
            seen = before == seen ? value : before;
        }
    }

    private ScriptResult Run(
        string[] hosts, int throttleLimit, Func<HostOutput, string, IProgress<string>, CancellationToken, Task> work, string then = "")
        => Run(
            (pipeline, token) => HostFanOut.RunAsync(
                pipeline, "Test", hosts, host => host, throttleLimit, (host, output, ct) => work(output, host, output.Progress, ct), token),
            then);

    private ScriptResult Run(Func<IPipeline, CancellationToken, Task> work, string then = "")
    {
        _session.Runspace.SessionStateProxy.SetVariable("probe", new PumpProbe { Work = work });
        return _session.Invoke("Invoke-Pump $probe" + then);
    }

    private sealed class SteppedClock : TimeProvider
    {
        public long Milliseconds { get; set; }

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => Milliseconds;
    }
}
