using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Staging;
using Microsoft.Extensions.Time.Testing;

namespace EtcdHa.Core.Tests.Engine;

public sealed class RunnerTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<string> _calls = [];

    private ClusterContext Context
        => new(
            Make.Topology(),
            _folder["staging"],
            new ClusterHosts(null!, member => new(member.Address, 22, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, TimeSpan.Zero)),
            new FakeHealth());

    [Fact]
    public async Task All_preconditions_come_before_the_confirmation_and_again_under_the_locks()
    {
        EtcdOperation run =
            await RunAsync(_ => [Changing("a"), Changing("b") with { Preconditions = [Step("check b")], Verify = Step("verify b") }]);

        Assert.Equal(["observe", "check b", "confirm", "lock", "observe", "check b", "apply a", "apply b", "verify b"], _calls);
        Assert.Equal(EtcdRunOutcome.Completed, run.Outcome);
        EtcdRunJournal journal = Assert.Single(WorkstationJournal.Read(_folder["staging"]));
        Assert.Equal((EtcdRunState.Completed, 2), (journal.State, journal.Steps.Count(step => step.Succeeded)));
    }

    [Fact]
    public async Task The_reported_time_begins_before_the_runner_and_leaves_out_the_prompt()
    {
        var clock = new FakeTimeProvider();
        ClusterContext context = Context.WithRun();
        context = context with { Run = context.Run with { Timer = new(clock) } };
        clock.Advance(TimeSpan.FromSeconds(10));

        EtcdOperation? run = await Runner.RunAsync(
            context, run => new Listed(run, () => Plan([Changing("a")])), AnswerLaterAsync, TestContext.Current.CancellationToken);

        Assert.Equal(TimeSpan.FromSeconds(10), run!.Duration);

        Task<bool> AnswerLaterAsync(PlanPrompt plan)
        {
            clock.Advance(TimeSpan.FromMinutes(5));
            return Task.FromResult(true);
        }
    }

    [Fact]
    public async Task Preconditions_that_fail_are_reported_together_and_nothing_is_locked_or_written()
    {
        EtcdOperation run = await RunAsync(context =>
        [
            Changing("a") with { Preconditions = [Fail(EtcdError.ClusterHasQuorum)] },
            Changing("b") with { Preconditions = [_ => ReportHost(context)] },
        ]);

        Assert.Equal(["ClusterHasQuorum", "MemberAlreadyHealthy"], run.ErrorIds());
        Assert.Equal(EtcdRunOutcome.Refused, run.Outcome);
        Assert.Equal(["observe"], _calls);
        Assert.False(Directory.Exists(_folder["staging"]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_phase_that_throws_or_reports_a_failed_host_stops_the_run_and_completed_phases_are_listed(bool throws)
    {
        EtcdOperation run = await RunAsync(context =>
        [
            Changing("a"),
            Changing("b") with
            {
                Apply = throws ? Fail(EtcdError.MemberAlreadyHealthy) : _ => ReportHost(context),
                Verify = Step("verify b"),
                OnFailure = Step("undo b"),
            },
            Changing("c"),
        ]);

        Assert.Equal(["apply a", "undo b"], _calls.TakeLast(2));
        Assert.Equal(
            [EtcdPhaseOutcome.Completed, EtcdPhaseOutcome.Failed, EtcdPhaseOutcome.NotStarted], run.Phases.Select(phase => phase.Outcome));
        Assert.Equal((EtcdRunOutcome.Failed, true), (run.Outcome, run.Quorum?.HasQuorum));
        Assert.Equal(EtcdRunState.Failed, WorkstationJournal.Read(_folder["staging"])[0].State);
    }

    [Fact]
    public async Task A_change_that_was_not_confirmed_is_refused_and_one_that_is_no_longer_needed_is_left_out()
    {
        EtcdOperation grown = await RunAsync(_ => [Changing("a"), Changing("b").When(_calls.Contains("confirm"))]);
        _calls.Clear();
        EtcdOperation shrunk = await RunAsync(_ => [Changing("a"), Changing("b").When(!_calls.Contains("confirm"))]);

        Assert.Equal((EtcdRunOutcome.Refused, "PlanChanged"), (grown.Outcome, Assert.Single(grown.ErrorIds())));
        Assert.Equal((EtcdRunOutcome.Completed, "a"), (shrunk.Outcome, Assert.Single(shrunk.Phases).Id));
    }

    [Fact]
    public async Task With_nothing_to_change_there_is_no_prompt_and_no_lock()
    {
        EtcdOperation run = await RunAsync(_ => [Changing("a").When(false)]);

        Assert.Equal(EtcdRunOutcome.Unchanged, run.Outcome);
        Assert.Equal(["observe"], _calls);
    }

    [Fact]
    public async Task A_host_that_was_left_out_makes_the_run_an_error_after_all_phases()
    {
        Failure leftOut = new(new EtcdClusterException(EtcdError.MemberAlreadyHealthy, "infra1"));

        EtcdOperation run =
            await Context.RunAsync(context => new Listed(context, () => Plan([Changing("a")]) with { LeftOut = [leftOut] }));

        Assert.Equal((EtcdRunOutcome.Partial, "MemberAlreadyHealthy", "apply a"), (run.Outcome, Assert.Single(run.ErrorIds()), _calls[^1]));
    }

    [Fact]
    public async Task An_error_that_must_not_stop_the_run_fails_its_phase_and_the_next_phase_runs()
    {
        EtcdOperation run = await RunAsync(context =>
        [
            Changing("a") with
            {
                Verify = token => Task.Run(
                    () => context.Events.Incomplete(new EtcdClusterException(EtcdError.MemberAlreadyHealthy, "infra0")), token),
            },
            Changing("b"),
        ]);

        Assert.Equal([EtcdPhaseOutcome.Failed, EtcdPhaseOutcome.Completed], run.Phases.Select(phase => phase.Outcome));
        Assert.Equal((EtcdRunOutcome.Partial, "MemberAlreadyHealthy"), (run.Outcome, Assert.Single(run.ErrorIds())));
    }

    [Fact]
    public async Task A_host_that_was_left_out_is_also_reported_when_a_precondition_fails()
    {
        Failure leftOut = new(new EtcdClusterException(EtcdError.MemberAlreadyHealthy, "infra1"));
        Phase refused = Changing("a") with { Preconditions = [Fail(EtcdError.ClusterHasQuorum)] };

        EtcdOperation run = await Context.RunAsync(context => new Listed(context, () => Plan([refused]) with { LeftOut = [leftOut] }));

        Assert.Equal(["ClusterHasQuorum", "MemberAlreadyHealthy"], run.ErrorIds());
    }

    [Theory]
    [InlineData(true, EtcdRunOutcome.Partial)]
    [InlineData(false, EtcdRunOutcome.Failed)]
    public async Task A_phase_can_continue_without_a_failed_host_until_a_later_phase_cannot(bool canContinue, EtcdRunOutcome expected)
    {
        Task RequireAllHosts()
        {
            if (!canContinue)
            {
                throw new HostsFailedException();
            }

            return Task.CompletedTask;
        }

        EtcdOperation run = await RunAsync(context =>
        [
            Changing("a") with { Apply = _ => ReportHost(context), ContinuesWithoutFailedHosts = true },
            Changing("b") with { Apply = _ => RequireAllHosts() },
            Changing("c"),
        ]);

        Assert.Equal(
            (expected, "MemberAlreadyHealthy", canContinue), (run.Outcome, Assert.Single(run.ErrorIds()), _calls.Contains("apply c")));
    }

    [Fact]
    public async Task With_nothing_to_change_only_the_phases_that_are_always_verified_run_and_can_fail()
    {
        EtcdOperation run = await RunAsync(_ =>
        [
            new("a", "Check it") { Verify = Step("verify a") },
            new("b", "Check it") { Verify = Fail(EtcdError.ClusterHasQuorum), IsAlwaysVerified = true },
        ]);

        Assert.Equal((EtcdRunOutcome.Failed, "b"), (run.Outcome, Assert.Single(run.Phases).Id));
        Assert.Equal(["observe"], _calls);
        Assert.False(Directory.Exists(_folder["staging"]));
    }

    [Fact]
    public async Task After_Ctrl_C_no_further_phase_starts_and_the_staging_folder_is_unlocked()
    {
        using var stop = new CancellationTokenSource();
        Phase[] phases = [Changing("a") with { Apply = _ => stop.CancelAsync(), OnFailure = Step("undo a") }, Changing("b")];

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Runner.RunAsync(
                Context.WithRun(), context => new Listed(context, () => Plan(phases)), _ => Task.FromResult(true), stop.Token));

        Assert.Equal("observe", _calls[^1]);
        Assert.Equal(EtcdRunState.Stopped, WorkstationJournal.Read(_folder["staging"])[0].State);
        Assert.False(StagingLock.IsHeld(_folder["staging"]));
    }

    [Fact]
    public async Task WhatIf_gets_the_phases_their_hosts_and_the_point_of_no_return_and_changes_nothing()
    {
        string shown = "";
        Phase[] phases =
        [
            new("check", "Check it") { Verify = Step("verify") },
            Changing("swap") with { Pending = Change.OnHosts(["infra0", "infra1"], "stop etcd"), IsPointOfNoReturn = true },
        ];

        Task<bool> Decline(string plan)
        {
            shown = plan;
            return Task.FromResult(false);
        }

        Assert.Null(await Context.RunAsync(context => new Listed(context, () => Plan(phases)), Decline));

        Assert.Equal(
            """
            Test.
            Cluster members: infra0 (ubuntu@10.0.0.6), infra1 (ubuntu@10.0.0.7), infra2 (ubuntu@10.0.0.8)

             1. check: Check it
             2. swap: Change it
                  infra0, infra1: stop etcd
                  This phase is the POINT OF NO RETURN.

            """.ReplaceLineEndings("\n"),
            shown);
        Assert.Equal(["observe"], _calls);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task A_failure_says_that_nothing_was_changed_once_and_only_if_that_is_true(bool isPrecondition, int expected)
    {
        PhaseAction fail = Fail(EtcdError.QuorumRecoverable);
        Phase failing = isPrecondition ? Changing("b") with { Preconditions = [fail] } : Changing("b") with { Apply = fail };

        string message = ProcedureText.Failure(await RunAsync(_ => [Changing("a"), failing]));

        Assert.Equal(expected, message.Split(ProcedureText.NothingChanged).Length - 1);
    }

    [Fact]
    public async Task An_error_names_an_idle_phase_only_if_it_has_failed()
    {
        Phase idle = Changing("b") with { WasIdle = () => true };

        EtcdOperation run = await RunAsync(_ => [Changing("a"), idle, idle with { Id = "c", Apply = Fail(EtcdError.QuorumRecoverable) }]);

        Wording.Mentions(ProcedureText.Failure(run), "Completed phases: a. Failed phase: c.");
        Assert.Equal(["a", "b", "c"], run.Phases.Select(phase => phase.Id));
    }

    public void Dispose() => _folder.Dispose();

    private static PhaseAction Fail(EtcdError error) => _ => throw new EtcdClusterException(error, "infra0");

    private static Task ReportHost(ClusterContext context)
    {
        context.Events.HostFailed(context.Topology.Members[0], new EtcdClusterException(EtcdError.MemberAlreadyHealthy, "infra0"));
        return Task.CompletedTask;
    }

    private PhaseAction Step(string name) => _ =>
    {
        _calls.Add(name);
        return Task.CompletedTask;
    };

    private Phase Changing(string id) => new(id, "Change it") { Pending = Change.OnCluster(id), Apply = Step($"apply {id}") };

    private ProcedurePlan Plan(Phase[] phases)
    {
        _calls.Add("observe");
        return new("Test", phases) { Lock = Step("lock") };
    }

    private Task<EtcdOperation> RunAsync(Func<ClusterContext, Phase[]> phases) => Context.RunAsync(
        context => new Listed(context, () => Plan(phases(context))),
        _ =>
        {
            _calls.Add("confirm");
            return Task.FromResult(true);
        });

    private sealed class Listed(ClusterContext context, Func<ProcedurePlan> plan) : Procedure(context)
    {
        public override Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken) => Task.FromResult(plan());
    }
}
