using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Cluster.Rules;

public sealed class AnsweringMemberTests
{
    private const EtcdError Running = EtcdError.RestoreLostMemberRunning;

    [Theory]
    [InlineData(EtcdManager.EtcdHa)]
    [InlineData(EtcdManager.Systemd)]
    public void A_restore_is_refused_while_a_lost_member_answers_or_listens(EtcdManager manager)
    {
        Assert.NotEqual(Running, Refusal(Facts(UnreachableState.Gone, manager))?.Id);
        Assert.NotEqual(Running, Refusal(Facts(UnreachableState.Unchecked, manager))?.Id);
        Assert.Equal(Running, Refusal(Facts(UnreachableState.Listening, manager))?.Id);
        Assert.Equal(Running, Refusal(Facts(UnreachableState.Answering, manager))?.Id);
    }

    [Fact]
    public void The_address_in_LostMember_overrides_an_open_port_but_not_an_answer_from_the_cluster()
    {
        StatusFacts listening = Facts(UnreachableState.Listening);
        string address = listening.Topology.Members[1].Address;

        EtcdHaException refusal = Refusal(listening)!;

        Assert.Contains($"{address}:2380", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"-LostMember: {address}", refusal.RecommendedAction, StringComparison.Ordinal);
        Assert.NotEqual(Running, Refusal(listening, address)?.Id);
        Assert.Equal(Running, Refusal(Facts(UnreachableState.Answering), address)?.Id);
    }

    [Fact]
    public void A_printed_restore_warns_about_a_member_that_could_not_be_checked()
    {
        Assert.Contains("may still run", Instructions(UnreachableState.Unchecked), StringComparison.Ordinal);
        Assert.DoesNotContain("may still run", Instructions(UnreachableState.Gone), StringComparison.Ordinal);

        static string Instructions(UnreachableState state)
        {
            StatusFacts facts = Facts(state, EtcdManager.Systemd);
            return ManagerRule.Instructions(facts, Request(facts)).ToString();
        }
    }

    [Fact]
    public void A_printed_rollback_is_refused_while_a_lost_member_answers_although_the_cluster_has_a_quorum()
    {
        StatusFacts facts = ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, ModelHost.Healthy with { IsReachable = false }]));
        facts = facts with
        {
            Topology = facts.Topology with { ManagedBy = EtcdManager.Systemd },
            UnreachableStates = new Dictionary<string, UnreachableState> { ["infra2"] = UnreachableState.Answering },
        };
        RestoreRequest rollback = new([.. facts.Topology.Members.Take(2)]) { RollsBack = true, LostMembers = ["infra2"] };

        Assert.Equal(Running, rollback.Refusal(facts)?.Id);
    }

    private static StatusFacts Facts(UnreachableState second, EtcdManager manager = EtcdManager.EtcdHa)
    {
        ModelHost exited = ModelHost.Healthy with { Pod = Pod.Exited };
        ModelHost dead = exited with { IsReachable = false };
        StatusFacts facts = ModelFacts.Of(new([exited, dead, dead]));
        return facts with
        {
            Topology = facts.Topology with { ManagedBy = manager },
            UnreachableStates = new Dictionary<string, UnreachableState> { [facts.Topology.Members[1].Name] = second },
        };
    }

    private static RestoreRequest Request(StatusFacts facts)
    {
        EtcdMember survivor = facts.Topology.Members[0];
        return new([survivor]) { Survivor = survivor.Name, OnlyMember = survivor.Name };
    }

    private static EtcdHaException? Refusal(StatusFacts facts, params string[] lost)
        => (Request(facts) with { LostMembers = lost }).Refusal(facts);
}
