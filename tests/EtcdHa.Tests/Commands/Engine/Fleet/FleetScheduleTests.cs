using System.Reflection;
using EtcdHa.Commands;

namespace EtcdHa.Tests.Commands;

/// <summary>The schedule completes a request synchronously if the cluster need not wait, so these tests depend on no timing.</summary>
public sealed class FleetScheduleTests() : CommandTest
{
    private FleetSchedule _schedule = new(new(10, 1, ChangesClusters: true, StopsOnError: false));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cluster_beyond_the_throttle_limit_starts_when_another_ends()
    {
        _schedule = new(new(2, 1, ChangesClusters: true, StopsOnError: false));
        FleetSchedule.Turn[] turns = Start(2);
        Task<bool> third = _schedule.StartAsync(Turn("third"), Token);

        Assert.False(third.IsCompleted);
        End(turns[1]);
        Assert.True(await third.Guarded());
    }

    [Theory]
    [InlineData(1, 0, 1)]
    [InlineData(1, 1, 2)]
    [InlineData(1, 3, 4)]
    [InlineData(3, 0, 3)]
    public void Parallel_changes_start_at_the_failure_limit_and_each_success_allows_one_more(int limit, int successes, int parallel)
    {
        _schedule = new(new(10, limit, ChangesClusters: true, StopsOnError: false));
        FleetSchedule.Turn[] turns = Start(10);
        foreach (FleetSchedule.Turn turn in turns[..successes])
        {
            Assert.True(Confirm(turn).IsCompleted);
            End(turn);
        }

        Assert.Equal(parallel, turns[successes..].Count(turn => Confirm(turn).IsCompleted));
    }

    [Fact]
    public void An_unchanged_or_declined_cluster_is_not_a_successful_change()
    {
        FleetSchedule.Turn[] turns = Start(4);
        End(turns[0]);
        Assert.True(_schedule.ConfirmAsync(turns[1], () => Task.FromResult(false), Token).IsCompleted);
        End(turns[1]);

        Assert.Equal([true, false], turns[2..].Select(turn => Confirm(turn).IsCompleted));
    }

    [Fact]
    public async Task A_cluster_prompts_only_after_the_earlier_clusters()
    {
        FleetSchedule.Turn[] turns = Start(2);
        Task<bool?> second = Confirm(turns[1]);

        Assert.False(second.IsCompleted);
        End(turns[0]);
        Assert.True(await second.Guarded());
    }

    [Fact]
    public async Task A_failure_while_the_prompt_is_open_skips_the_confirmed_cluster()
    {
        FleetSchedule.Turn[] turns = Start(2);
        TaskCompletionSource<bool> answer = new();
        Task<bool?> first = _schedule.ConfirmAsync(turns[0], () => answer.Task, Token);
        _schedule.Fail(turns[1]);
        answer.SetResult(true);

        Assert.Null(await first.Guarded());
    }

    [Fact]
    public async Task A_cluster_that_is_being_changed_may_prompt_again_after_the_failure_limit_is_reached()
    {
        FleetSchedule.Turn[] turns = Start(2);
        await Confirm(turns[0]);
        _schedule.Fail(turns[1]);

        Assert.True(await Confirm(turns[0]));
    }

    [Theory]
    [InlineData("192.0.2.2", "a", true, false, false)]
    [InlineData("192.0.2.2 -SshTarget host-a", "b", true, false, false)]
    [InlineData("192.0.2.2 -SshTarget HOST-A:22", "b", true, false, false)]
    [InlineData("192.0.2.1 -SshTarget alias-of-a", "b", true, true, false)]
    [InlineData("192.0.2.1 -SshTarget (New-EtcdSshTarget host-a -JumpHost other-site)", "b", true, true, true)]
    [InlineData("192.0.2.2", "b", true, true, true)]
    [InlineData("192.0.2.1 -SshTarget host-a", "a", false, true, true)]
    public void Clusters_that_share_a_host_or_a_staging_folder_wait_for_each_other(
        string member, string staging, bool changes, bool starts, bool isConfirmed)
    {
        _schedule = new(new(10, 10, changes, StopsOnError: false));
        FleetSchedule.Turn first = TurnOf("New-EtcdMember a 192.0.2.1 -SshTarget host-a | New-EtcdTopology", "a", changes);
        FleetSchedule.Turn second = TurnOf($"New-EtcdMember b {member} | New-EtcdTopology", staging, changes);
        Assert.True(_schedule.StartAsync(first, Token).IsCompleted && Confirm(first).IsCompleted);

        Assert.Equal(starts, _schedule.StartAsync(second, Token).IsCompleted);
        Assert.Equal(isConfirmed, starts && Confirm(second).IsCompleted);
    }

    [Fact]
    public void Clusters_that_share_a_control_plane_host_wait_for_each_other()
    {
        Assert.True(_schedule.StartAsync(TurnOf("New-EtcdTopology a=192.0.2.1 -ControlPlane 192.0.2.9", "a", true), Token).IsCompleted);
        Assert.False(_schedule.StartAsync(TurnOf("New-EtcdTopology b=192.0.2.2 -ControlPlane 192.0.2.9", "b", true), Token).IsCompleted);
    }

    private static FleetSchedule.Turn Turn(string name) => new(name, new HashSet<string>(), new HashSet<string>());

    private FleetSchedule.Turn TurnOf(string script, string staging, bool changes)
    {
        EtcdTopology topology = One<EtcdTopology>(script);

        // This project cannot reference the core, so the SSH target resolver is created by reflection.
        MethodInfo turnOf = typeof(FleetResources).GetMethod(nameof(FleetResources.TurnOf))!;
        ConstructorInfo resolver = turnOf.GetParameters()[2].ParameterType.GetConstructors().Single();
        object? environment = resolver.GetParameters()[0].ParameterType.GetMethod("Current")!.Invoke(null, null);
        object targets = resolver.Invoke([environment, null, CancellationToken.None]);
        return (FleetSchedule.Turn)turnOf.Invoke(null, [new FleetCluster(topology, topology.Members, staging), staging, targets, changes])!;
    }

    private FleetSchedule.Turn[] Start(int count)
    {
        FleetSchedule.Turn[] turns = [.. Enumerable.Range(0, count).Select(i => Turn($"c{i}"))];
        Assert.All(turns, turn => Assert.True(_schedule.StartAsync(turn, Token).IsCompleted));
        return turns;
    }

    private Task<bool?> Confirm(FleetSchedule.Turn turn) => _schedule.ConfirmAsync(turn, () => Task.FromResult(true), Token);

    private void End(FleetSchedule.Turn turn) => _schedule.End(turn, () => { });
}
