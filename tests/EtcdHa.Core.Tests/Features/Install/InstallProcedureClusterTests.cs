using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Install;

/// <summary>Installations on three hosts: what runs in parallel, what runs in sequence, and what is skipped after a failure.</summary>
[Integration]
public sealed class InstallProcedureClusterTests
{
    private readonly List<string> _placed = [];

    [Fact]
    public async Task Members_that_run_are_restarted_one_at_a_time_the_leader_last()
    {
        await using TestCluster cluster = await RunningAsync();
        EtcdPlan plan = await ChangedAsync(cluster);

        Assert.Equal((3, true), (plan.Steps.Count(s => s.RestartsEtcd), plan.KeepsQuorum));
        Wording.Approve(plan.Steps.Where(s => s.RestartsEtcd).Select(s => $"{s.Member}: {s.QuorumEffect}"));
        EtcdOperation run = await cluster.RunAsync(plan, health: new FakeHealth { Leader = "infra0" });

        Assert.Equal(EtcdRunOutcome.Completed, run.Outcome);
        Assert.Equal(["infra1", "infra2", "infra0"], _placed);
    }

    [Fact]
    public async Task A_plan_that_would_restart_members_with_different_data_is_refused_before_the_confirmation()
    {
        await using TestCluster cluster = await RunningAsync();
        EtcdPlan plan = await ChangedAsync(cluster);
        var health = new FakeHealth { Hash = (member, _) => new(member.Name == "infra0" ? 1u : 2u, 0, 1) };

        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => cluster.RunAsync(plan, health: health, atPrompt: () => Assert.Fail("The plan was offered.")));

        Assert.Equal("DataInconsistent", error.ErrorId);
        Assert.Empty(_placed);
    }

    [Fact]
    public async Task When_the_cluster_does_not_become_healthy_again_no_further_member_is_touched()
    {
        await using TestCluster cluster = await RunningAsync();
        string[] before = [.. cluster.Topology.Members.Select(m => cluster[m.Name].Read(MemberItems.ManifestPath))];
        EtcdPlan plan = await ChangedAsync(cluster);

        EtcdOperation run = await cluster.RunAsync(
            plan, health: new FakeHealth { Leader = "infra0", IsHealthy = (_, m) => _placed.Count == 0 || m.Name != "infra1" });

        // The rollback of its manifest restarts infra1 a second time.
        Assert.Equal(["infra1", "infra1"], _placed);
        Assert.Equal(EtcdRunOutcome.Failed, run.Outcome);
        Assert.Equal("MemberRestartTimeout", Assert.IsType<EtcdTimeoutException>(Cause(cluster).Value).ErrorId);
        Assert.Equal(before, cluster.Topology.Members.Select(m => cluster[m.Name].Read(MemberItems.ManifestPath)));
        Assert.Equal(2, run.ErrorIds().Count(id => id == "MemberSkipped"));
    }

    [Fact]
    [Soak]
    public async Task The_run_fails_if_the_kubelet_never_restarts_etcd_even_though_the_old_process_is_healthy()
    {
        await using TestCluster cluster = await RunningAsync(hasKubelets: false);
        string[] before = [.. cluster.Topology.Members.Select(m => cluster[m.Name].Read(MemberItems.ManifestPath))];

        EtcdOperation run = await cluster.RunAsync(await ChangedAsync(cluster));

        Assert.Equal(EtcdRunOutcome.Failed, run.Outcome);
        (EtcdMember member, Exception error) = Cause(cluster);
        Assert.Equal(("infra1", "MemberRestartTimeout"), (member.Name, Assert.IsType<EtcdTimeoutException>(error).ErrorId));
        Assert.Equal(before, cluster.Topology.Members.Select(m => cluster[m.Name].Read(MemberItems.ManifestPath)));
    }

    [Fact]
    public async Task An_unhealthy_member_is_restarted_first_and_no_other_is_changed_until_it_is_healthy()
    {
        await using TestCluster cluster = await RunningAsync();
        EtcdPlan plan = await ChangedAsync(cluster);

        EtcdOperation run =
            await cluster.RunAsync(plan, health: new FakeHealth { IsHealthy = (query, m) => query == 0 || m.Name != "infra2" });

        Assert.Equal(["infra2"], _placed);
        Assert.Equal(EtcdRunOutcome.Failed, run.Outcome);
        Assert.Equal("MemberRestartTimeout", Assert.IsType<EtcdTimeoutException>(Cause(cluster).Value).ErrorId);
    }

    // For example, after a quota of a few bytes was set: all endpoints respond, but every write fails.
    [Fact]
    public async Task A_new_alarm_rolls_back_the_manifest_and_no_other_member_is_changed()
    {
        await using TestCluster cluster = await RunningAsync();
        EtcdPlan plan = await ChangedAsync(cluster);

        await cluster.RunAsync(plan, health: new FakeHealth { Alarms = () => _placed.Count > 0 ? ["NOSPACE"] : [] });

        Assert.Equal(["infra1", "infra1"], _placed);
        EtcdTimeoutException error = Assert.IsType<EtcdTimeoutException>(Cause(cluster).Value);
        Assert.Equal("ManifestRolledBack", error.ErrorId);
        Assert.Contains("NOSPACE", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [Soak]
    [InlineData("infra2", null)] // Another host fails, so the quorum needs the changed member.
    [InlineData(null, "3.99.0")] // The old etcd version could not start again.
    public async Task A_healthy_member_keeps_its_new_manifest_if_a_rollback_would_be_unsafe(string? dies, string? version)
    {
        await using TestCluster cluster = await RunningAsync();
        EtcdPlan plan = await ChangedAsync(cluster);

        await cluster.RunAsync(plan, health: new FakeHealth
        {
            IsHealthy = (_, m) => _placed.Count == 0 || m.Name != dies,
            Alarms = () => _placed.Count > 0 && dies is null ? ["NOSPACE"] : [],
            ClusterVersion = version,
        });

        Assert.Equal(["infra1"], _placed);
        Assert.Equal("MemberRestartTimeout", Assert.IsType<EtcdTimeoutException>(Cause(cluster).Value).ErrorId);
    }

    [Fact]
    public async Task A_plan_is_refused_if_a_member_fails_during_the_prompt_and_the_quorum_would_be_lost()
    {
        await using TestCluster cluster = await RunningAsync();
        cluster.Chosen = [cluster.Topology.Members[0]];
        EtcdPlan plan = await ChangedAsync(cluster);

        string down = "";
        EtcdPlanException error = await Assert.ThrowsAsync<EtcdPlanException>(
            () => cluster.RunAsync(plan, health: new FakeHealth { IsHealthy = (_, m) => m.Name != down }, atPrompt: () => down = "infra2"));

        Assert.Equal("PlanOutdated", error.ErrorId);
        Wording.Approve(error.Message);
        Assert.Empty(_placed);
    }

    [Fact]
    public async Task The_plan_for_a_single_member_warns_of_quorum_loss_and_runs_if_the_loss_is_allowed()
    {
        await using TestCluster cluster = await RunningAsync(1);
        EtcdPlan plan = await ChangedAsync(cluster);

        Assert.False(plan.KeepsQuorum);
        Assert.Contains("QUORUM IS LOST", plan.Summary, StringComparison.Ordinal);
        Wording.Approve(Assert.Single(plan.Steps, s => s.RestartsEtcd).QuorumEffect);
        Assert.Equal(EtcdRunOutcome.Completed, (await cluster.RunAsync(plan, mayLoseQuorum: true)).Outcome);
        Assert.Equal(["infra0"], _placed);
    }

    [Fact]
    public async Task A_host_that_fails_does_not_keep_a_majority_from_starting_and_is_finished_by_the_next_run()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        cluster.StartKubelets(_placed);
        EtcdPlan plan = await cluster.PlanAsync();
        Fail(cluster["infra2"]);

        EtcdOperation run = await cluster.RunAsync(plan);

        Assert.Equal(EtcdRunOutcome.Partial, run.Outcome);
        Assert.Equal(["infra0", "infra1"], _placed.Order());
        Assert.Equal(["infra2"], cluster.Failures.Keys.Select(m => m.Name));
        cluster["infra2"].Uninstall("mv");
        cluster.Failures.Clear();
        Assert.Equal(EtcdRunOutcome.Completed, (await cluster.RunAsync(plan)).Outcome);
        Assert.Equal("infra2", _placed[^1]);
    }

    [Fact]
    public async Task A_guide_cmdlet_restarts_running_members_one_at_a_time_and_has_a_result_for_each()
    {
        await using TestCluster cluster = await RunningAsync();
        await ChangedAsync(cluster);

        EtcdOperation run = await cluster.RunAsync(
            context => new ComponentProcedure(context, cluster.Request(), new StaticPodComponent { IsAlone = true }),
            health: new FakeHealth { Leader = "infra0" });

        Assert.Equal(["infra1", "infra2", "infra0"], _placed);
        Assert.Equal(_placed, run.Details.Cast<EtcdStaticPod>().Select(pod => pod.Member.Name));
        Assert.False(cluster.Prompts[^1].IsRoutine);
    }

    [Fact]
    public async Task A_guide_cmdlet_replaces_the_CA_of_a_running_member_through_the_quorum_guard()
    {
        await using TestCluster cluster = await RunningAsync();
        const string Path = "/etc/kubernetes/pki/etcd/ca.crt";
        string ca = cluster["infra1"].Read(Path);
        await File.WriteAllTextAsync(cluster["infra1"][Path], "another CA", TestContext.Current.CancellationToken);

        EtcdOperation run = await cluster.RunAsync(
            context => new ComponentProcedure(context, cluster.Request(), new FilesComponent { ReplacesCa = true }));

        Assert.Empty(cluster.Failures);
        Assert.Equal((EtcdRunOutcome.Completed, ca), (run.Outcome, cluster["infra1"].Read(Path)));
        Assert.False(cluster.Prompts[^1].IsRoutine);
    }

    [Fact]
    public async Task A_guide_cmdlet_names_the_running_members_that_it_skips_after_another_host_has_failed()
    {
        await using TestCluster cluster = await RunningAsync(hasKubelets: false);
        cluster.StopEtcd("infra0");
        File.Delete(cluster["infra0"][MemberItems.ManifestPath]);
        await ChangedAsync(cluster);
        cluster["infra0"].Install("mv", "case $* in *etcd.yaml*) exit 1 ;; esac; exec /usr/bin/mv \"$@\"");

        await cluster.RunAsync(context => new ComponentProcedure(context, cluster.Request(), new StaticPodComponent { IsAlone = true }));

        Assert.Equal("infra0", Cause(cluster).Key.Name);
        Assert.Equal(["infra0", "infra1", "infra2"], cluster.Failures.Keys.Select(member => member.Name).Order());
    }

    [Fact]
    public async Task A_guide_cmdlet_that_changes_nothing_is_routine_and_has_a_result_for_each_member()
    {
        await using TestCluster cluster = await RunningAsync();

        EtcdOperation run = await cluster.RunAsync(context => new ComponentProcedure(context, cluster.Request(), new KubeletComponent()));

        Assert.Equal(
            [EtcdChange.Unchanged, EtcdChange.Unchanged, EtcdChange.Unchanged],
            run.Details.Cast<EtcdKubeletService>().Select(row => row.Status));
        Assert.True(cluster.Prompts[^1].IsRoutine);
    }

    [Fact]
    public async Task The_prompts_of_a_first_installation_and_of_a_changed_flag_fit_one_window_and_end_with_the_risks()
    {
        await using TestCluster cluster = await RunningAsync();

        await cluster.RunAsync(await ChangedAsync(cluster));

        Assert.All(cluster.Prompts, prompt => Assert.InRange(prompt.Brief.Split('\n').Length, 5, 26));
        Wording.Approve(cluster.Prompts.Select(prompt => prompt.Brief));
    }

    [Fact]
    public async Task A_rolling_change_logs_and_journals_each_member_with_its_time()
    {
        await using TestCluster cluster = await RunningAsync();
        cluster.Notices.Clear();

        await cluster.RunAsync(await ChangedAsync(cluster), health: new FakeHealth { Leader = "infra0" });

        string[] order = ["infra1", "infra2", "infra0"];
        Assert.Equal(3, cluster.Notices.Count);
        Assert.All(order.Zip(cluster.Notices), pair => Assert.Matches($"^{Wording.Time}Z {pair.First}: update-members: Comp", pair.Second));
        Assert.Equal(
            order,
            WorkstationJournal.Read(cluster.StagingPath)[0].Steps.Where(step => step is { Action: "update-members", Succeeded: true })
                .Select(step => step.HostName));

        // Version 0.1.0 would take a line of one of its own kinds for a phase.
        Assert.Equal(
            ["turn", "turn-done"],
            File.ReadLines(Path.Combine(cluster.StagingPath, WorkstationJournal.FileName)).Select(JournalLine.Read)
                .Where(line => line!.Host == "infra1").Select(line => line!.Kind));
    }

    [Fact]
    public async Task The_journal_names_the_member_at_which_a_rolling_change_has_failed()
    {
        await using TestCluster cluster = await RunningAsync();
        EtcdPlan plan = await ChangedAsync(cluster);

        await cluster.RunAsync(
            plan, health: new FakeHealth { Leader = "infra0", IsHealthy = (_, member) => _placed.Count == 0 || member.Name != "infra1" });

        Assert.Matches($"^{Wording.Time}Z infra1: update-members: Failed", cluster.Notices[^1]);
        Assert.Equal("update-members on infra1", $"{WorkstationJournal.Read(cluster.StagingPath)[0].StepInFlight}");
    }

    [Fact]
    public async Task A_preview_describes_the_work_once()
    {
        await using TestCluster cluster = await RunningAsync();

        await cluster.RunAsync(await ChangedAsync(cluster));

        Assert.All(cluster.Prompts, prompt => Assert.Equal(1, prompt.Full.Split(MemberItems.ManifestPath).Length - 1));
        Wording.Approve(cluster.Prompts.Select(prompt => prompt.Full));
    }

    [Fact]
    public async Task A_plan_names_the_key_of_the_CA_only_if_it_copies_that_key()
    {
        await using TestCluster cluster = await RunningAsync();

        await cluster.RunAsync(await ChangedAsync(cluster));

        Wording.Mentions(cluster.Prompts[0].Full, "infra0: copy the CA's private key");
        Assert.DoesNotContain("private key", cluster.Prompts[1].Brief, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_prompt_says_in_words_that_a_flag_is_added()
    {
        await using TestCluster cluster = await RunningAsync();

        await cluster.RunAsync(await ChangedAsync(cluster));

        Assert.Matches("added: +--quota-backend-bytes=", cluster.Prompts[^1].Brief);
    }

    [Fact]
    public async Task The_preview_and_the_prompt_name_a_new_SAN_and_a_changed_flag_once_and_have_no_advisory()
    {
        await using TestCluster cluster = await RunningAsync();
        cluster.Topology = cluster.Topology with { ServerCertSans = ["etcd.example.com"] };

        await cluster.RunAsync(await ChangedAsync(cluster));

        Assert.All([cluster.Prompts[^1].Brief, cluster.Prompts[^1].Full], text =>
        {
            Assert.Single(text.Split('\n'), line => line.Contains("etcd.example.com", StringComparison.Ordinal));
            Assert.Single(text.Split('\n'), line => line.Contains("quota-backend-bytes", StringComparison.Ordinal));
            Assert.DoesNotContain("GHSA", text, StringComparison.Ordinal);
            Assert.StartsWith("Apply the topology", text, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task A_new_cluster_with_an_unhealthy_member_is_not_reported_as_installed()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        EtcdPlan plan = await cluster.PlanAsync();
        var health = new FakeHealth
        {
            IsHealthy = (_, member) => member.Name != "infra2",
            EditRow = row => row with { ClusterId = EtcdIds.Hex(EtcdIds.ClusterId(plan.Topology)) },
        };

        await Assert.ThrowsAsync<EtcdTimeoutException>(() => cluster.RunAsync(plan, health: health));

        Assert.Contains("has a quorum, but not all members", cluster.Notices[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_cluster_is_not_started_on_a_minority()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        cluster.StartKubelets(_placed);
        EtcdPlan plan = await cluster.PlanAsync();
        Fail(cluster["infra1"]);
        Fail(cluster["infra2"]);

        EtcdOperation run = await cluster.RunAsync(plan);

        Assert.Empty(_placed);
        Assert.Equal(EtcdRunOutcome.Failed, run.Outcome);
        Wording.Approve(cluster.Warnings.Last());
    }

    private static KeyValuePair<EtcdMember, Exception> Cause(TestCluster cluster)
        => Assert.Single(cluster.Failures, failure => failure.Value is not EtcdHaException { ErrorId: "MemberSkipped" });

    private static void Fail(TestHost host)
        => host.Install("mv", "case $* in *server.key*) echo 'mv: No space left on device' >&2; exit 1 ;; esac; exec /usr/bin/mv \"$@\"");

    private async Task<TestCluster> RunningAsync(int members = 3, bool hasKubelets = true)
    {
        TestCluster cluster = await TestCluster.CreateAsync(members);
        cluster.Topology = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            cluster.StartEtcd(member.Name);
        }

        if (hasKubelets)
        {
            cluster.StartKubelets(_placed);
        }

        return cluster;
    }

    private static async Task<EtcdPlan> ChangedAsync(TestCluster cluster)
    {
        cluster.Topology = cluster.Topology with { ExtraArgs = [new EtcdNameValue("quota-backend-bytes", "4294967296")] };
        return await cluster.PlanAsync();
    }
}
