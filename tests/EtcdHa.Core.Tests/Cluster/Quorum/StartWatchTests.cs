using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

public sealed class StartWatchTests
{
    private static readonly EtcdTopology Topology = Samples.Guide();
    private static readonly EtcdMember Member = Topology.Members[0];

    [Theory]
    [InlineData(true, null, null, true)]
    [InlineData(false, null, null, false)]
    [InlineData(true, "10:00 failed", "10:00 failed", false)]
    [InlineData(true, "10:00 failed", "10:01 failed", true)]
    public void A_wait_ends_only_for_a_final_cause_that_is_seen_or_logged_again(bool isFinal, string? first, string? second, bool ends)
    {
        var watch = new StartWatch(Topology, hosts: null!, TimeProvider.System);
        HostCause cause =
            new(EtcdFindingId.PodNotStarted, Member, "no sandbox", Effect.MayStartPod, "Fix it.")
            {
                Stops = [Member.Name],
                IsFinal = isFinal,
            };

        watch.Add(new([cause with { Occurrence = first }], []));
        Assert.Null(watch.FailureOf(Member));
        watch.Add(new([cause with { Occurrence = second }], []));

        Assert.Equal(ends, watch.FailureOf(Member) is not null);
        Wording.Mentions(watch.CauseOf(Member)!.Message, "no sandbox", "PodNotStarted");
    }

    [Theory]
    [InlineData(true, "10:01 panic", "panic", true)]
    [InlineData(true, "10:00 panic", "panic", false)]
    [InlineData(true, "10:01 closed", "closed", false)]
    [InlineData(false, "10:01 panic", "panic", false)]
    public void A_member_with_data_has_failed_only_if_it_exits_twice_in_the_same_way_after_a_change(
        bool followsChange, string secondExit, string message, bool ends)
    {
        var watch = new StartWatch(Topology, hosts: null!, TimeProvider.System) { FollowsChange = followsChange };
        Examination exited = new(Member, [], "panic") { HasData = true, LastExit = "10:00 panic", Messages = ["panic"] };

        watch.Add(new([], [exited]));
        watch.Add(new([], [exited with { LastExit = secondExit, Messages = [message] }]));

        Assert.Equal(ends, watch.FailureOf(Member) is not null);
    }
}
