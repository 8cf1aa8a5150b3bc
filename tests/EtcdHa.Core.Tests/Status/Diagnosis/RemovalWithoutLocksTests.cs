using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The printed removal of a member passes no guard, so the diagnosis must not offer it for a member that may be alive.</summary>
public sealed class RemovalWithoutLocksTests
{
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Dead = Up with { Pod = Pod.Exited, IsReachable = false };

    [Fact]
    public void A_removal_is_printed_if_the_healthy_voters_are_a_majority_and_half_of_the_hosts_are_lost()
        => Assert.True(PrintsRemoval(ModelFacts.Of(new([Up, Up, Dead, Dead with { Role = Role.Learner }]))));

    [Fact]
    public void No_removal_is_printed_if_the_quorum_shows_that_an_unreachable_voter_is_alive()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Dead, Dead]));
        EtcdQuorum healthy = ModelFacts.Of(new([Up, Up, Up])).Quorum;
        IEnumerable<EtcdQuorumMember> cutOff =
            healthy.Members.Zip(facts.Quorum.Members, (listed, seen) => seen with { Id = listed.Id }).Skip(1);
        facts = facts.With(facts.View with { Quorum = healthy with { Members = [healthy.Members[0], .. cutOff] } });

        Assert.False(PrintsRemoval(facts));
    }

    private static bool PrintsRemoval(StatusFacts facts)
        => ClusterStatus.Of(facts).NextSteps.Any(step => step.Kind == EtcdActionKind.Remove);
}
