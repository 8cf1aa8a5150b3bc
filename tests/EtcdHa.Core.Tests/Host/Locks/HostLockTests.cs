using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Host.Locks;

/// <summary>Tests the lock and the journal of a host with the real scripts.</summary>
[Integration]
public sealed class HostLockTests
{
    private const string First = "20261126T100000Z-aaaaaaaa";
    private const string Second = "20261126T100001Z-bbbbbbbb";
    private const string Lock = "/run/etcdha/lock";
    private const string Journal = "/var/lib/etcdha/run";
    private const string UntilWoken = "until [ -e /etc/wake ]; do sleep 0.2; done";

    private static readonly LockTimes Short = new(TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(1));

    private readonly List<string> _warnings = [];

    private OperationLog Log => new(_ => { }, _warnings.Add);

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task The_first_change_acquires_the_lock_and_closing_the_session_releases_it(string shell)
    {
        DateTimeOffset before = DateTimeOffset.UtcNow;
        await using TestHost host = await TestHost.CreateAsync(shell);
        await using (HostSession session = await host.OpenAsync(First))
        {
            await PlaceAsync(session, "/etc/a", "1");
            await PlaceAsync(session, "/etc/b", "2");
            Assert.Contains(
                $"run|{First}\nowner|ada@ws1\npid|4711\ncommand|Copy-EtcdMemberFiles\ncluster|infra0,infra1,infra2\n",
                host.Read(Lock),
                StringComparison.Ordinal);
            Assert.Equal(EtcdRunState.Running, Assert.Single(await RunsAsync(host)).State);
        }

        Assert.False(File.Exists(host[Lock]));
        Assert.False(File.Exists(host[Journal]));
        EtcdRunJournal run = Assert.Single(await RunsAsync(host));
        Assert.Equal((First, EtcdRunState.Completed, "ada@ws1", 4711), (run.RunId, run.State, run.Owner, run.ProcessId));
        Assert.Equal(["place files", "place files"], run.Steps.Select(s => s.Action));
        Assert.All(run.Steps, s => Assert.True(s.Succeeded));
        Assert.InRange(run.StartedAt, before.AddSeconds(-2), DateTimeOffset.UtcNow.AddSeconds(2));
        Assert.Null(run.StepInFlight);
        Assert.Equal("0:0 700 directory", host.Stat("/var/lib/etcdha"));
        Assert.Equal("0:0 700 directory", host.Stat("/run/etcdha"));
    }

    [Fact]
    public async Task A_journal_that_cannot_be_written_stops_a_run_only_before_its_first_change()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using (HostSession session = await host.OpenAsync(First))
        {
            await PlaceAsync(session, "/etc/a", "1");
            Directory.CreateDirectory(host[Journal + ".new"]);
            await PlaceAsync(session, "/etc/b", "2");
        }

        Assert.Equal("2", host.Read("/etc/b"));
        await using HostSession second = await host.OpenAsync(Second);
        await Assert.ThrowsAnyAsync<EtcdHaException>(() => PlaceAsync(second, "/etc/c", "3"));
        Assert.False(File.Exists(host["/etc/c"]));
    }

    [Fact]
    public async Task A_run_that_changes_nothing_takes_no_lock_and_leaves_no_trace()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/a", "1", "600");
        string before = host.Snapshot();

        await using (HostSession session = await host.OpenAsync(First))
        {
            await PlaceAsync(session, "/etc/a", "1");
            await session.CleanUpInterruptedRunAsync(TestContext.Current.CancellationToken);
        }

        Assert.Equal(before, host.Snapshot());
        Assert.Empty(Directory.GetFileSystemEntries(host["/run/"]));
        Assert.Single(host.Traffic);
    }

    [Fact]
    public async Task A_run_that_locks_a_host_without_running_a_step_is_recorded_as_completed()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using (HostSession first = await host.OpenAsync(First))
        {
            await first.AcquireLockAsync(TestContext.Current.CancellationToken);
        }

        EtcdRunJournal run = Assert.Single(await RunsAsync(host));
        Assert.Equal((First, EtcdRunState.Completed), (run.RunId, run.State));
        await using HostSession second = await host.OpenAsync(Second, log: Log);
        await PlaceAsync(second, "/etc/a", "1");
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_read_only_session_cannot_change_a_host()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using HostSession session = await host.OpenAsync(null);

        await Assert.ThrowsAsync<InvalidOperationException>(() => PlaceAsync(session, "/etc/a", "1"));
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task A_second_run_fails_immediately_and_names_the_lock_holder(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        await using HostSession first = await host.OpenAsync(First);
        await PlaceAsync(first, "/etc/a", "1");
        await using HostSession second = await host.OpenAsync(Second);

        EtcdLockException error = await Assert.ThrowsAsync<EtcdLockException>(() => PlaceAsync(second, "/etc/b", "2"));

        Assert.Equal("HostLocked", error.ErrorId);
        Wording.Approve(error.Message, Wording.Time);
        Wording.Approve(error.RecommendedAction, Wording.Time);
        Assert.Equal((First, EtcdRunState.Running), (error.Holder!.RunId, error.Holder.State));
        Assert.Equal(40, (error.Holder.ExpiresAt - error.Holder.LastHeartbeat)!.Value.TotalSeconds);
        Assert.False(File.Exists(host["/etc/b"]));
        await PlaceAsync(first, "/etc/c", "3");
    }

    [Fact]
    public async Task Exactly_one_of_many_concurrent_runs_gets_the_lock_and_the_others_name_it()
    {
        await using TestHost host = await TestHost.CreateAsync();
        HostSession[] sessions = [.. await Task.WhenAll(Enumerable.Range(0, 8).Select(i => host.OpenAsync($"run-{i}")))];

        EtcdLockException?[] errors = await Task.WhenAll(sessions.Select(async (s, i) =>
        {
            try
            {
                await s.AcquireLockAsync(TestContext.Current.CancellationToken);
                return null;
            }
            catch (EtcdLockException e)
            {
                return e;
            }
        }));

        int winner = Array.FindIndex(errors, e => e is null);
        Assert.Equal(7, errors.Count(e => e is not null));
        Assert.All(errors.OfType<EtcdLockException>(), e => Assert.Equal(("HostLocked", $"run-{winner}"), (e.ErrorId, e.Holder?.RunId)));
        await Task.WhenAll(sessions.Select(s => s.DisposeAsync().AsTask()));
        Assert.False(File.Exists(host[Lock]));
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task An_expired_lock_is_taken_over_with_a_warning_and_a_cleanup_and_the_old_run_stops(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        await using HostSession first = await host.OpenAsync(First, Short);
        await PlaceAsync(first, "/etc/a", "1");
        Directory.CreateDirectory(host["/etc/.etcdha.left"]);
        File.AppendAllText(host[Journal], "step|1764150000|restart the kubelet\n");
        await using HostSession second = await host.OpenAsync(Second, log: Log);

        await EventuallyAsync(() => PlaceAsync(second, "/etc/b", "2"));

        string warning = Assert.Single(_warnings);
        Assert.Matches(@"'restart the kubelet'.* 2025-", warning);
        Wording.Approve(warning, Wording.Time);
        Assert.Empty(host.StagingDirectories);
        EtcdLockException error = await Assert.ThrowsAsync<EtcdLockException>(() => PlaceAsync(first, "/etc/c", "3"));
        Assert.Equal(("HostLockLost", Second), (error.ErrorId, error.Holder!.RunId));
        Assert.Contains("ada@ws1 (process 4711", error.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(host["/etc/c"]));
        Assert.Equal([Second, First], (await RunsAsync(host)).OrderByDescending(r => r.RunId).Select(r => r.RunId));
        Assert.Equal(EtcdRunState.Interrupted, (await RunsAsync(host)).Single(r => r.RunId == First).State);
    }

    [Fact]
    public async Task Leftovers_of_an_interrupted_run_are_removed_even_if_no_change_is_needed()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using HostSession first = await host.OpenAsync(First, Short);
        await PlaceAsync(first, "/etc/a", "1");
        Directory.CreateDirectory(host["/etc/.etcdha.left"]);
        File.Delete(host[Lock]);
        await using HostSession second = await host.OpenAsync(Second, log: Log);

        await PlaceAsync(second, "/etc/a", "1");
        await second.CleanUpInterruptedRunAsync(TestContext.Current.CancellationToken);

        Wording.Approve(Assert.Single(_warnings), Wording.Time);
        Assert.Empty(host.StagingDirectories);
    }

    [Fact]
    public async Task A_lock_is_not_taken_over_while_a_step_runs_even_if_its_workstation_is_gone()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using HostSession first = await host.OpenAsync(First, Short);
        Task<RemoteOutput> step = first.ChangeAsync(
            "sleep", $": > /etc/started; {UntilWoken}; echo slept > /etc/slept", HangGuard.Never, TestContext.Current.CancellationToken);
        await HangGuard.UntilAsync(() => File.Exists(host["/etc/started"]));
        await Task.Delay(2100, TestContext.Current.CancellationToken);
        await using HostSession second = await host.OpenAsync(Second, log: Log);

        EtcdLockException error = await Assert.ThrowsAsync<EtcdLockException>(() => PlaceAsync(second, "/etc/b", "2"));

        Assert.Equal("HostLocked", error.ErrorId);
        Assert.True(error.Holder!.IsStepRunning);
        Wording.Approve(error.RecommendedAction, Wording.Time);
        host.Write("/etc/wake", "");
        await step;
        await EventuallyAsync(() => PlaceAsync(second, "/etc/b", "2"));
        Assert.Equal("slept\n", host.Read("/etc/slept"));
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/busybox")]
    public async Task Breaking_a_lock_waits_for_a_short_step_and_then_stops_its_run(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        await using HostSession first = await host.OpenAsync(First);

        EtcdRunJournal? broken = await BreakDuringAsync(host, first, "sleep 2; [ -e /run/etcdha/lock ]");

        Assert.Equal((First, false), (broken!.RunId, broken.IsStepRunning));
        Assert.Equal("HostLockLost", (await Assert.ThrowsAsync<EtcdLockException>(() => PlaceAsync(first, "/etc/a", "1"))).ErrorId);
    }

    [Theory]
    [InlineData(UntilWoken, First)]
    [InlineData($"until [ -e /etc/waiting ]; do sleep 0.01; done; sed -i s/{First}/{Second}/ {Lock}", Second)]
    public async Task A_lock_is_not_broken_if_its_step_keeps_running_or_another_run_acquires_it(string step, string holder)
    {
        await using TestHost host = await TestHost.CreateAsync();

        // The script that breaks the lock waits for the step in pauses of 0.25 seconds.
        host.Install("sleep", "[ $1 != 0.25 ] || { : > /etc/waiting; set -- 0.05; }; exec /usr/bin/sleep $1");
        await using HostSession first = await host.OpenAsync(First);

        EtcdLockException error = await Assert.ThrowsAsync<EtcdLockException>(() => BreakDuringAsync(host, first, step));

        Assert.Equal(("HostLocked", holder), (error.ErrorId, error.Holder!.RunId));
        Assert.True(File.Exists(host[Lock]));
    }

    [Fact]
    public async Task A_heartbeat_keeps_the_lock_between_two_steps()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using HostSession first = await host.OpenAsync(First, new LockTimes(TimeSpan.FromMilliseconds(300), HangGuard.Limit));
        await PlaceAsync(first, "/etc/a", "1");

        // The lock has now expired, and only a heartbeat renews it.
        TestHost.Run("sed", "-i", "s/^beat|.*/beat|-1000/", host[Lock]);
        await HangGuard.UntilAsync(() => !host.Read(Lock).Contains("beat|-", StringComparison.Ordinal));
        await using HostSession second = await host.OpenAsync(Second);

        Assert.Equal("HostLocked", (await Assert.ThrowsAsync<EtcdLockException>(() => PlaceAsync(second, "/etc/b", "2"))).ErrorId);
        await PlaceAsync(first, "/etc/c", "3");
    }

    [Fact]
    public async Task The_release_waits_for_a_heartbeat_that_has_started_and_does_not_cancel_it()
    {
        TaskCompletionSource started = new();
        TaskCompletionSource answered = new();
        int scripts = 0;
        bool wasCancelled = false;
        FakeSshTransport transport = new(async (command, token) =>
        {
            if (Interlocked.Increment(ref scripts) == 2)
            {
                started.SetResult();
                await answered.Task;
                wasCancelled = token.IsCancellationRequested;
            }

            return FakeSshTransport.Framed(command, 0, HostLockScript.StartMarker + "\n", "");
        });
        RemoteShell shell = new(transport, "infra0", new RemoteSudo(EtcdSudoMode.Auto, null));
        await using HostLock held = new(() => shell, TestHost.RunOf(First, new LockTimes(TimeSpan.FromMilliseconds(50), HangGuard.Limit)));
        await held.AcquireAsync(TestContext.Current.CancellationToken);
        await started.Task.WaitAsync(HangGuard.Limit, TestContext.Current.CancellationToken);

        Task released = held.ReleaseAsync();
        await Task.Delay(100, TestContext.Current.CancellationToken);
        answered.SetResult();
        await released;

        Assert.False(wasCancelled);
    }

    [Fact]
    public async Task A_rejected_sudo_password_is_not_retried_by_a_heartbeat_or_the_release()
    {
        bool isWrong = false;
        int refused = 0;
        FakeSshTransport transport = new((command, _) =>
        {
            refused += isWrong ? 1 : 0;
            return Task.FromResult(isWrong
                ? new SshExecResult(1, null, default, "Sorry, try again.\n"u8.ToArray())
                : FakeSshTransport.Framed(command, 0, HostLockScript.StartMarker + "\n", ""));
        });
        RemoteShell shell = new(transport, "infra0", new RemoteSudo(EtcdSudoMode.Auto, Secrets.Secure("changed meanwhile")));
        await using (HostLock held = new(
            () => shell, TestHost.RunOf(First, new LockTimes(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(3)))))
        {
            await held.AcquireAsync(TestContext.Current.CancellationToken);
            isWrong = true;
            await HangGuard.UntilAsync(() => refused > 0);
            await Task.Delay(300, TestContext.Current.CancellationToken);
        }

        Assert.Equal(1, refused);
    }

    [Fact]
    public async Task A_host_reboot_clears_the_lock_and_stops_the_run_that_held_it()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using HostSession first = await host.OpenAsync(First);
        await PlaceAsync(first, "/etc/a", "1");
        Directory.Delete(host["/run/etcdha"], recursive: true);

        EtcdLockException error = await Assert.ThrowsAsync<EtcdLockException>(() => PlaceAsync(first, "/etc/b", "2"));
        Assert.Equal("HostLockLost", error.ErrorId);
        Wording.Approve(error.Message, Wording.Time);

        await using HostSession second = await host.OpenAsync(Second, log: Log);
        await PlaceAsync(second, "/etc/b", "2");
        Wording.Approve(Assert.Single(_warnings), Wording.Time);
    }

    [Fact]
    public async Task A_file_that_another_run_changed_after_the_observation_is_not_overwritten()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using HostSession late = await host.OpenAsync(Second);
        FileItem item = Item("/etc/a", "of the second");
        HostState state = await late.ObserveAsync([item], TestContext.Current.CancellationToken);
        await using (HostSession quick = await host.OpenAsync(First))
        {
            await PlaceAsync(quick, "/etc/a", "of the first");
        }

        EtcdLockException error = await Assert.ThrowsAsync<EtcdLockException>(
            () => late.PlaceAsync(ItemComparer.Compare([item], state), state, TestContext.Current.CancellationToken));

        Assert.Equal("HostChangedConcurrently", error.ErrorId);
        Assert.Equal("of the first", host.Read("/etc/a"));
    }

    [Fact]
    public async Task The_next_run_warns_about_a_cancelled_step()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using (HostSession first = await host.OpenAsync(First))
        {
            await CancelStepAsync(host, first);
        }

        Assert.False(File.Exists(host[Lock]));
        EtcdRunJournal run = Assert.Single(await RunsAsync(host));
        Assert.Equal((EtcdRunState.Stopped, "wait"), (run.State, run.StepInFlight!.Action));
        await using HostSession second = await host.OpenAsync(Second, log: Log);
        await PlaceAsync(second, "/etc/a", "1");
        Wording.Approve(Assert.Single(_warnings), Wording.Time);
        Assert.Single(await RunsAsync(host), r => r.State == EtcdRunState.Stopped);
    }

    [Fact]
    public async Task Cancelling_a_step_releases_the_lock_before_the_session_is_closed()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using HostSession first = await host.OpenAsync(First);

        await CancelStepAsync(host, first);

        // The session is still open, so the cancellation must have released the lock.
        await HangGuard.UntilAsync(() => !File.Exists(host[Lock]));
    }

    [Fact]
    public async Task A_run_that_reconnects_continues_in_the_same_journal()
    {
        await using TestHost host = await TestHost.CreateAsync();
        for (int i = 0; i < 2; i++)
        {
            await using HostSession session = await host.OpenAsync(First, log: Log);
            await PlaceAsync(session, "/etc/a", $"{i}");
        }

        EtcdRunJournal run = Assert.Single(await RunsAsync(host));
        Assert.Equal((EtcdRunState.Completed, 2), (run.State, run.Steps.Count));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_failed_step_marks_its_run_as_failed_and_the_next_run_gives_no_warning()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using (HostSession first = await host.OpenAsync(First))
        {
            RemoteOutput output = await first.ChangeAsync(
                "fail", "echo out; echo err >&2; exit 7", TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
            Assert.Equal((7, "out\n", "err\n"), (output.ExitCode, output.Text, output.ErrorText));
        }

        EtcdRunJournal run = Assert.Single(await RunsAsync(host));
        Assert.Equal((EtcdRunState.Failed, "fail"), (run.State, run.StepInFlight!.Action));
        await using HostSession second = await host.OpenAsync(Second, log: Log);
        await PlaceAsync(second, "/etc/a", "1");
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task File_content_never_appears_in_the_lock_or_the_journal()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using (HostSession session = await host.OpenAsync(First))
        {
            await PlaceAsync(session, "/etc/a", "s3cret");
            Assert.DoesNotContain("s3cret", Everything(host), StringComparison.Ordinal);
        }

        Assert.DoesNotContain("s3cret", Everything(host), StringComparison.Ordinal);
        Assert.DoesNotContain("czNjcmV0", Everything(host), StringComparison.Ordinal);

        static string Everything(TestHost host) => string.Concat(
            new[] { "/run/etcdha", "/var/lib/etcdha" }
                .SelectMany(d => Directory.GetFiles(host[d], "*", SearchOption.AllDirectories))
                .Select(File.ReadAllText));
    }

    [Fact]
    public async Task A_journal_that_cannot_be_written_stops_the_run_before_anything_is_changed()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Around("mount -t tmpfs -o ro tmpfs /var/lib");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => PlaceAsync(host.Session, "/etc/a", "1"));

        Assert.Equal("HostFileSystemReadOnly", error.ErrorId);
        Assert.False(File.Exists(host["/etc/a"]));
    }

    [Fact]
    public async Task A_missing_flock_is_reported()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Around("mount --bind /dev/null /usr/bin/flock");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => PlaceAsync(host.Session, "/etc/a", "1"));

        Assert.Equal("RemoteToolNotFound", error.ErrorId);
        Wording.Mentions(error.Message, "flock", "util-linux", TestHost.HostName);
    }

    [Fact]
    public async Task The_journal_keeps_the_newest_20_runs_and_tolerates_truncated_lines()
    {
        await using TestHost host = await TestHost.CreateAsync();
        for (int i = 0; i < 23; i++)
        {
            host.Write($"/var/lib/etcdha/runs/old-{i:d2}", $"run|old-{i:d2}\nowner|a@b\nsince|{i}\nstep|zz|x\ndo", "600");
            TestHost.Run("touch", "-d", $"@{1000 + i}", host[$"/var/lib/etcdha/runs/old-{i:d2}"]);
        }

        await using (HostSession session = await host.OpenAsync(First))
        {
            await PlaceAsync(session, "/etc/a", "1");
        }

        IReadOnlyList<EtcdRunJournal> runs = await RunsAsync(host);
        Assert.Equal(20, runs.Count);
        Assert.Equal(First, runs[0].RunId);
        Assert.All(runs.Skip(1), r => Assert.Equal(EtcdRunState.Interrupted, r.State));
    }

    private static FileItem Item(string path, string content)
        => new(path, Encoding.UTF8.GetBytes(content), HostItem.RootOwner, 0x180, "/etc");

    private static async Task PlaceAsync(HostSession session, string path, string content)
    {
        FileItem item = Item(path, content);
        HostState state = await session.ObserveAsync([item], TestContext.Current.CancellationToken);
        await session.PlaceAsync(ItemComparer.Compare([item], state), state, TestContext.Current.CancellationToken);
    }

    private static async Task<IReadOnlyList<EtcdRunJournal>> RunsAsync(TestHost host)
    {
        await using HostSession session = await host.OpenAsync(null);
        return await HostRuns.ReadAsync(session, TestContext.Current.CancellationToken);
    }

    private static async Task<EtcdRunJournal?> BreakDuringAsync(TestHost host, HostSession holder, string script)
    {
        await using HostSession session = await host.OpenAsync(null);
        Task<RemoteOutput> step = holder.ChangeAsync("wait", script, HangGuard.Limit, TestContext.Current.CancellationToken);
        while (!step.IsCompleted && !File.Exists(host[Lock]))
        {
            await Task.Delay(20, TestContext.Current.CancellationToken);
        }

        try
        {
            return await HostRuns.BreakLockAsync(session, TestContext.Current.CancellationToken);
        }
        finally
        {
            host.Write("/etc/wake", "");
            (await step).ThrowIfFailed();
        }
    }

    private static async Task CancelStepAsync(TestHost host, HostSession session)
    {
        using var stop = new CancellationTokenSource();
        Task step = session.ChangeAsync("wait", ": > /etc/started; sleep 600", HangGuard.Never, stop.Token);
        await HangGuard.UntilAsync(() => File.Exists(host["/etc/started"]));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => step.Guarded());
    }

    private static async Task EventuallyAsync(Func<Task> attempt)
    {
        using var limit = new CancellationTokenSource(HangGuard.Limit);
        while (true)
        {
            try
            {
                await attempt();
                return;
            }
            catch (EtcdLockException e) when (e.ErrorId == "HostLocked" && !limit.IsCancellationRequested)
            {
                await Task.Delay(200, TestContext.Current.CancellationToken);
            }
        }
    }
}
