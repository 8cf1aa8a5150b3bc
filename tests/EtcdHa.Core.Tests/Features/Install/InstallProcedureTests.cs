using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Transport.Ssh;

namespace EtcdHa.Core.Tests.Features.Install;

/// <summary>Plans really run on a host, the staging folder included.</summary>
[Integration]
public sealed class InstallProcedureTests
{
    [Fact]
    public async Task A_locked_host_is_not_observed_twice_without_a_change_between()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();

        await cluster.RunAsync(plan);

        IEnumerable<string> kinds = cluster.Host.Traffic.Skip(1).Select(t => new FakeCommand(t.Command, t.Input).Script!).Select(script
            => script.Contains("printf 'user|", StringComparison.Ordinal) ? "look "
            : script.Contains("printf 'step|", StringComparison.Ordinal) ? "change " : "");

        // The runner observes once for the confirmation and once under the locks. The last observation verifies the files.
        Assert.Equal("look look change change look change look change look ", string.Concat(kinds));
    }

    [Fact]
    public async Task A_stopped_kubelet_is_reported_as_the_cause_of_an_unhealthy_member()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdEndpointHealth row = new() { Endpoint = "", Member = cluster.Member, Healthy = false, Took = default, Error = "refused" };

        string why = await new UnhealthyReasons(cluster.Hosts).OfAsync(cluster.Topology, [row], default);

        Wording.Approve(why);
    }

    [Fact]
    public async Task A_plan_is_run_step_by_step_and_leaves_nothing_to_plan()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();

        EtcdRun run = await cluster.RunAsync(plan);

        Assert.Equal(EtcdRunOutcome.Completed, run.Outcome);
        Assert.Equal(plan.Steps.Select(s => s.Number), run.Steps.Select(r => r.Step.Number));
        Assert.All(run.Steps, r => Assert.Equal((EtcdPlanStepOutcome.Done, ""), (r.Outcome, r.Error)));
        Assert.All(run.Steps.Where(r => r.Step.Action == "Place file"), r => Assert.NotNull(r.Sha256));
        Assert.NotNull(run.Topology.InitialClusterToken);
        EtcdRunJournal journal = Assert.Single(WorkstationJournal.Read(cluster.StagingPath));
        Assert.Equal((EtcdRunState.Completed, 4), (journal.State, journal.Steps.Count(phase => phase.Succeeded)));
        cluster.Topology = run.Topology;
        Assert.Empty((await cluster.PlanAsync()).Steps);
    }

    [Fact]
    public async Task A_plan_that_is_empty_changes_nothing_and_is_unchanged()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Topology = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        string before = cluster.Host.Snapshot();

        EtcdRun run = await cluster.RunAsync(await cluster.PlanAsync());

        Assert.Equal((EtcdRunOutcome.Unchanged, 0), (run.Outcome, run.Steps.Count));
        Assert.Equal(before, cluster.Host.Snapshot());
    }

    [Fact]
    public async Task A_plan_that_was_run_is_run_again_without_a_change()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();
        await cluster.RunAsync(plan);
        string before = cluster.Host.Snapshot();

        EtcdRun again = await cluster.RunAsync(plan);

        Assert.Equal(EtcdRunOutcome.Unchanged, again.Outcome);
        Assert.All(again.Steps, r => Assert.Equal(EtcdPlanStepOutcome.AlreadyDone, r.Outcome));
        Assert.Equal(before, cluster.Host.Snapshot());
    }

    [Theory]
    [InlineData("/etc/kubernetes/manifests/etcd.yaml")]
    [InlineData("/etc/kubernetes/pki/etcd/server.key")]
    public async Task A_host_that_changed_since_is_refused_by_name_before_anything_is_touched(string path)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();
        cluster.Host.Write(path, "of somebody else\n", "644", "1000:1000");
        string before = cluster.Host.Snapshot();

        EtcdPlanException error = await Assert.ThrowsAsync<EtcdPlanException>(() => cluster.RunAsync(plan));

        Assert.Equal("PlanOutdated", error.ErrorId);
        Wording.Mentions(error.Message, $"infra0 (ubuntu@10.0.0.6): {path} ", "ubuntu:ubuntu 0644");
        Wording.Approve(error.Message);
        Assert.Equal(before, cluster.Host.Snapshot());
        Assert.False(Directory.Exists(cluster.StagingPath));
    }

    // As whoever may write the file could: what is done is changed and not what is shown, or the other way round.
    [Fact]
    public async Task A_plan_that_was_edited_is_refused_before_anything_is_touched()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();
        string before = cluster.Host.Snapshot();
        EtcdPlan Steps(Func<EtcdPlanStep, EtcdPlanStep> edit) => plan with { Steps = [.. plan.Steps.Select(edit)] };
        EtcdPlanHost other = plan.Hosts[0] with { HostName = "ubuntu@10.0.0.9" };
        EtcdTopology evil = plan.Topology with { ImageRepository = "evil.example" };
        (EtcdPlan Edited, int Looks)[] edits =
        [
            (plan with { Topology = evil }, 0),
            (Steps(s => s with { After = s.After with { Sha256 = null } }) with { Topology = evil }, 0),
            (Steps(s => s with { Diff = s.Diff.Replace("10.0.0.6", "10.0.0.7", StringComparison.Ordinal) }), 0),
            (Steps(s => s.Target == MemberSteps.ManifestPath ? s with { After = s.After with { Sha256 = null } } : s), 1),
            (plan with { Topology = plan.Topology with { Kubelet = new() { ConfigPath = "/etc/kubernetes/other.yaml" } } }, 0),
            (Steps(s => s with { HostName = s.HostName is null ? null : other.HostName }) with { Hosts = [other] }, 1),
        ];
        foreach ((EtcdPlan edited, int allFacts) in edits)
        {
            int traffic = cluster.Host.Traffic.Count;
            Assert.Equal("PlanOutdated", (await Assert.ThrowsAsync<EtcdPlanException>(() => cluster.RunAsync(edited))).ErrorId);
            Assert.Equal(allFacts > 0, cluster.Host.Traffic.Count > traffic);
        }

        Assert.Equal(before, cluster.Host.Snapshot());
        Assert.False(Directory.Exists(cluster.StagingPath));
    }

    [Fact]
    public async Task A_file_that_was_valid_at_planning_and_changed_later_is_drift()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Topology = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        EtcdPlan plan = await cluster.PlanAsync();
        File.Delete(cluster.Host["/etc/kubernetes/pki/etcd/peer.crt"]);

        EtcdPlanException error = await Assert.ThrowsAsync<EtcdPlanException>(() => cluster.RunAsync(plan));

        Wording.Approve(error.Message);
    }

    [Fact]
    public async Task A_staging_folder_that_changed_since_is_drift()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Topology = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        File.Delete(cluster.Host[MemberSteps.ManifestPath]);
        EtcdPlan plan = await cluster.PlanAsync();
        await File.AppendAllTextAsync(new StagingFolder(cluster.StagingPath).KubeadmConfigPath(cluster.Member), "# changed\n", TestContext.Current.CancellationToken);

        EtcdPlanException error = await Assert.ThrowsAsync<EtcdPlanException>(() => cluster.RunAsync(plan));

        Assert.Contains("workstation: ", error.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(cluster.Host[MemberSteps.ManifestPath]));
    }

    // Every step in turn, none skipped: the workstation ends just before it, or just after it, and the same plan is run again.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_run_that_ends_at_each_step_in_turn_is_finished_by_running_the_same_plan_again(bool after)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();
        foreach (int number in Tier.Sample(plan.Steps.Select(s => s.Number), 5))
        {
            bool reached = false;
            void Cut(string line)
            {
                if (line.StartsWith($"Step {number} {(after ? "has ended (Done)" : "is starting")}", StringComparison.Ordinal))
                {
                    reached = true;
                    throw new EtcdClusterException(EtcdError.EtcdMemberListFailed, "workstation", "switched off");
                }
            }

            Assert.True(await Record.ExceptionAsync(() => cluster.RunAsync(plan, Cut)) is null or EtcdClusterException);
            cluster.Failures.Clear();

            // What was placed together with an earlier step is done when its turn comes.
            Assert.True(reached || after, $"step {number} was not reached");
            Assert.Empty(cluster.Host.StagingDirectories);
        }

        EtcdRun last = await cluster.RunAsync(plan);
        Assert.Contains(last.Outcome, (EtcdRunOutcome[])[EtcdRunOutcome.Completed, EtcdRunOutcome.Unchanged]);
        cluster.Topology = last.Topology;
        Assert.Empty((await cluster.PlanAsync()).Steps);
        Assert.InRange(plan.Steps.Count, 20, 40);
    }

    [Soak]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task A_run_can_end_at_every_step(bool after) => A_run_that_ends_at_each_step_in_turn_is_finished_by_running_the_same_plan_again(after);

    [Fact]
    public async Task Fault02_A_host_that_fails_half_way_has_its_steps_told_apart_and_the_next_run_goes_on_there()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();
        cluster.Host.Install("mv", "case $* in *server.key*) echo 'mv: No space left on device' >&2; exit 1 ;; esac; exec /usr/bin/mv \"$@\"");

        EtcdRun run = await cluster.RunAsync(plan);

        Assert.Equal(EtcdRunOutcome.Failed, run.Outcome);
        Assert.StartsWith("infra0: ", run.Reason, StringComparison.Ordinal);
        Assert.Equal("HostDiskFull", Assert.IsType<EtcdHostException>(cluster.Failures[cluster.Member]).ErrorId);
        Assert.All(run.Steps.Where(r => r.Step.Component is EtcdComponent.StagingFolder or EtcdComponent.Kubelet), r => Assert.Equal(EtcdPlanStepOutcome.Done, r.Outcome));
        Assert.All(run.Steps.Where(r => r.Step.Component == EtcdComponent.Files), r => Assert.Equal((EtcdPlanStepOutcome.Failed, "HostDiskFull"), (r.Outcome, r.ErrorId)));
        Assert.All(run.Steps.Where(r => r.Step.Component == EtcdComponent.StaticPod), r => Assert.Equal((EtcdPlanStepOutcome.Skipped, null), (r.Outcome, r.ErrorId)));
        Assert.False(File.Exists(cluster.Host[MemberSteps.ManifestPath]));

        cluster.Host.Install("mv", "exec /usr/bin/mv \"$@\"");
        cluster.Failures.Clear();
        EtcdRun next = await cluster.RunAsync(plan);
        Assert.Equal(EtcdRunOutcome.Completed, next.Outcome);
        Assert.Empty(cluster.Failures);
        cluster.Topology = next.Topology;
        Assert.Empty((await cluster.PlanAsync()).Steps);
    }

    [Fact]
    public async Task A_run_that_is_stopped_says_so_to_the_journal()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();
        using var stop = new CancellationTokenSource();
        void Stop(string line)
        {
            if (line.EndsWith("server.key", StringComparison.Ordinal))
            {
                stop.Cancel();
            }
        }

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cluster.RunAsync(plan, Stop, cancellationToken: stop.Token));

        Assert.Equal(EtcdRunState.Stopped, WorkstationJournal.Read(cluster.StagingPath)[0].State);
        Assert.Equal(EtcdRunOutcome.Completed, (await cluster.RunAsync(plan)).Outcome);
    }

    [Fact]
    public async Task A_host_that_another_run_has_locked_leaves_everything_as_it_is()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        EtcdPlan plan = await cluster.PlanAsync();
        await cluster.Host.Session.AcquireLockAsync(TestContext.Current.CancellationToken);
        string before = cluster.Host.Snapshot();

        await Assert.ThrowsAsync<EtcdLockException>(() => cluster.RunAsync(plan));

        Assert.Equal(before, cluster.Host.Snapshot());
        Assert.False(Directory.Exists(cluster.StagingPath));
    }
}
