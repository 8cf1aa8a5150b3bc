using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Engine;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>The staging folder's lock and journal.</summary>
public sealed class WorkstationJournalTests
{
    private static readonly DateTimeOffset At = new(2026, 11, 26, 10, 42, 27, TimeSpan.Zero);

    [Fact]
    public void Only_one_process_at_a_time_can_lock_a_staging_folder()
    {
        using var folder = new TemporaryFolder();
        using (StagingLock? first = StagingLock.TryTake(folder["staging"]))
        {
            Assert.NotNull(first);
            Assert.Null(StagingLock.TryTake(folder["staging"]));
        }

        using StagingLock? next = StagingLock.TryTake(folder["staging"]);
        Assert.True(next!.IsExclusive);
        Assert.True(StagingLock.IsHeld(folder["staging"]));
    }

    [Integration]
    [Fact]
    public void An_unwritable_staging_path_is_an_access_error_and_not_a_lock_conflict()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Needs /proc, which even root cannot write to.");
        Assert.StartsWith(
            "StagingAccess",
            Assert.Throws<EtcdStagingException>(() => StagingLock.TryTake("/proc/etcdha-staging")).ErrorId,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_locked_staging_folder_is_not_removed_and_keeps_its_lock()
    {
        using var folder = new TemporaryFolder();
        var staging = new StagingFolder(folder["staging"]);
        staging.Files.WriteText(staging.TopologyPath, "x");
        using (StagingLock? held = StagingLock.TryTake(staging.Path))
        {
            Assert.Equal("StagingLocked", Assert.Throws<EtcdLockException>(() => staging.Remove()).ErrorId);
            Assert.Equal("StagingLocked", Assert.Throws<EtcdLockException>(() => staging.RemoveKeys(keepCaKey: false)).ErrorId);
            Assert.Null(StagingLock.TryTake(staging.Path));
        }

        Assert.Equal([staging.TopologyPath, Path.Combine(staging.Path, ".gitignore"), staging.Path], staging.Remove().Removed);
    }

    // Windows refuses to open a file for reading that another handle may write to, unless the reader allows that, too.
    [Fact]
    public void A_journal_is_read_while_a_run_writes_it_and_written_while_it_is_read()
    {
        using var folder = new TemporaryFolder();
        string staging = folder["staging"];
        using WorkstationJournal journal = WorkstationJournal.Open(staging);
        journal.Add(Line("run", "one"));
        using FileStream reader =
            new(Path.Combine(staging, WorkstationJournal.FileName), FileMode.Open, FileAccess.Read, StagingFiles.Shared);
        using WorkstationJournal second = WorkstationJournal.Open(staging);
        second.Add(Line("noted", "one"));

        Assert.True(WorkstationJournal.WasInterruptionReported(staging, "one"));
        Assert.Equal(FileShare.ReadWrite | FileShare.Delete, StagingFiles.Shared);
    }

    [Fact]
    public void The_journal_lists_runs_newest_first_even_after_a_truncated_line()
    {
        using var folder = new TemporaryFolder();
        string staging = folder["staging"];
        using (WorkstationJournal journal = WorkstationJournal.Open(staging))
        {
            journal.Add(
                Line("run", "one") with { Owner = "ada@ws1", ProcessId = 4711, Command = "Install-EtcdCluster", Cluster = "infra0" });
            journal.Add(Line("step", "one") with { Number = 1, Action = "Write the topology: t" });
            journal.Add(Line("done", "one") with { Number = 1, Outcome = nameof(EtcdPhaseOutcome.Completed) });
            journal.Add(Line("step", "one") with { Number = 2, Host = "ubuntu@10.0.0.6", Action = "Place file: /etc/a" });
        }

        File.AppendAllText(Path.Combine(staging, WorkstationJournal.FileName), "{\"kind\":\"do");
        using (WorkstationJournal journal = WorkstationJournal.Open(staging))
        {
            journal.Add(Line("run", "two") with { Owner = "ada@ws2" });
            journal.Add(Line("end", "two") with { Outcome = nameof(EtcdRunOutcome.Completed) });
        }

        IReadOnlyList<EtcdRunJournal> runs = WorkstationJournal.Read(staging);

        Assert.Equal([("two", EtcdRunState.Completed), ("one", EtcdRunState.Interrupted)], runs.Select(r => (r.RunId, r.State)));
        Assert.Equal(("ada@ws1", 4711, At), (runs[1].Owner, runs[1].ProcessId, runs[1].StartedAt));
        Assert.Equal([("workstation", true), ("ubuntu@10.0.0.6", false)], runs[1].Steps.Select(s => (s.HostName, s.Succeeded)));
        Assert.Equal("Place file: /etc/a on ubuntu@10.0.0.6", runs[1].StepInFlight!.ToString());
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(staging, WorkstationJournal.FileName)));
        }
    }

    [Integration]
    [Fact]
    public async Task A_run_is_journaled_phase_by_phase_and_a_run_without_changes_is_not_journaled()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();
        cluster.Topology = (await cluster.RunAsync(plan)).Topology;

        EtcdRunJournal written = Assert.Single(WorkstationJournal.Read(cluster.StagingPath));
        Assert.Equal((EtcdRunState.Completed, 6), (written.State, written.Steps.Count));
        Assert.All(written.Steps, s => Assert.True(s.Succeeded, s.ToString()));
        string text = await File.ReadAllTextAsync(
            Path.Combine(cluster.StagingPath, WorkstationJournal.FileName), TestContext.Current.CancellationToken);
        Assert.DoesNotContain("PRIVATE KEY", text, StringComparison.Ordinal);
        Assert.False(File.Exists(cluster.Host["/run/etcdha/lock"]));

        EtcdPlan none = await cluster.PlanAsync();
        Assert.True(none.IsEmpty, none.Summary);
        await cluster.RunAsync(none);

        Assert.Equal(
            text,
            await File.ReadAllTextAsync(
                Path.Combine(cluster.StagingPath, WorkstationJournal.FileName), TestContext.Current.CancellationToken));
    }

    [Integration]
    [Fact]
    public async Task A_second_run_from_the_same_staging_folder_is_refused_before_a_host_is_changed()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();
        string before = cluster.Host.Snapshot();
        using StagingLock? held = StagingLock.TryTake(cluster.StagingPath);

        EtcdLockException error = await Assert.ThrowsAsync<EtcdLockException>(() => cluster.RunAsync(plan));

        Assert.Equal("StagingLocked", error.ErrorId);
        Assert.Equal(before, cluster.Host.Snapshot());
    }

    private static JournalLine Line(string kind, string runId) => new() { Kind = kind, RunId = runId, At = At };
}
