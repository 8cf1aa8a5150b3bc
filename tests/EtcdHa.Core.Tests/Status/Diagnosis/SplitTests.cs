using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Engine;
using static EtcdHa.EtcdActionCondition;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The first member leads a cluster of its own. Its member list has no other member.</summary>
public sealed class SplitTests
{
    private static readonly StatusFacts Healthy = ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, ModelHost.Healthy]));

    private static EtcdTopology Topology => Healthy.Topology;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_split_shows_both_sides_and_asks_which_to_keep(bool hasSameId)
    {
        StatusFacts facts = await ObserveAsync(hasSameId ? Topology.ClusterId! : "beef", othersHaveQuorum: true);

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        EtcdFinding split = Assert.Single(status.Findings, finding => finding.Actions.Count > 0);
        Assert.Equal((EtcdFindingId.SeparateClusters, EtcdFindingSeverity.Critical), (split.Id, split.Severity));
        Wording.Mentions(split.Evidence, "infra1, infra2: 40 keys at revision 200", "infra0: 3 keys at revision 900");
        Assert.Equal(("Repair-EtcdMember", "infra0"), (split.Actions[0].Cmdlet, split.Actions[0].Members.Single()));
        Assert.Contains("-FromMember infra0 -ClusterName prod -Rollback", split.Actions[1].Command, StringComparison.Ordinal);
        Assert.All(status.NextSteps, step => Assert.NotEqual(None, step.Condition));
        Assert.Equal(EtcdError.ClusterSplit, new ChangeRequest(ClusterOperation.Install, Topology.Members).Refusal(facts)?.Id);
    }

    [Fact]
    public async Task A_split_after_a_restore_says_which_side_is_restored_and_claims_no_loss()
    {
        StatusFacts facts = await ObserveAsync("beef", othersHaveQuorum: true);
        Timeline restored = new Timeline(Topology.ClusterId!).Next("beef", 0, TimelineOrigin.Fork, revision: 150);
        ExaminedHost first = facts.Hosts[0] with
        {
            Etcd = facts.Hosts[0].Etcd with { DataIds = new(MemberId: 1, ClusterId: 0xbeef) },
            Data = facts.Hosts[0].Data with { Metadata = new(MemberId: 1, ClusterId: 0xbeef) },
            Records = [new(restored, ModelFacts.Uid, 900)],
        };

        string text = StatusView.Of(ClusterStatus.Of(facts with { Hosts = [first, .. facts.Hosts.Skip(1)] })).ToString();

        Wording.Mentions(text, "infra0: 3 keys at revision 900, created by a restore");
        Assert.DoesNotContain("after the loss", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Members_that_name_different_leaders_during_an_election_are_not_split()
    {
        var etcd = new FakeHealth { EditRow = row => row with { ClusterId = Topology.ClusterId, LeaderId = row.MemberId } };

        Assert.False((await ObserveAsync(etcd)).Membership.IsSplit);
    }

    [Fact]
    public async Task A_running_member_that_the_quorum_has_never_removed_is_not_replaced_without_a_question()
    {
        StatusFacts facts = await ObserveAsync(Topology.ClusterId!, othersHaveQuorum: false);

        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(facts).NextSteps;

        Assert.Equal(Topology.Members.Skip(1), facts.ListVerdict.InDoubtWith(HostContent.OwnData));
        Assert.Contains("-FromMember infra1 ", steps[0].Command, StringComparison.Ordinal);
        Assert.All(steps, step => Assert.Equal(DataIsUnwanted, step.Condition));
    }

    [Theory]
    [InlineData(new string[0], true)]
    [InlineData(new[] { "2", "3" }, false)]
    public async Task Stopped_members_dispute_the_member_list_unless_the_cluster_has_removed_them(string[] removed, bool isDisputed)
    {
        StatusFacts facts = await ObserveAsync(new FakeHealth
        {
            Answers = member => member == Topology.Members[0],
            EditRow = row => row with { ClusterId = Topology.ClusterId },
            EditList = (_, list) => [list[0]],
        });

        facts = facts with { Hosts = [facts.Hosts[0].WithMembers(new([], removed)), .. facts.Hosts.Skip(1)] };

        Assert.Equal(isDisputed, facts.ListVerdict.Is(MemberListDoubt.Disputed));
    }

    [Fact]
    public async Task Starting_an_unreachable_host_comes_before_a_restore_without_it()
    {
        StatusFacts facts = await ObserveAsync(Topology.ClusterId!, othersHaveQuorum: false);

        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(facts with { Hosts = [.. facts.Hosts.Take(2)] }).NextSteps;

        Assert.Contains(steps, step => step.Condition.HasFlag(HostIsGone));
        Assert.Contains(steps.TakeWhile(step => !step.Condition.HasFlag(HostIsGone)), step => step.Condition.HasFlag(HostCanReturn));
    }

    [Fact]
    public async Task Unreachable_members_that_were_never_removed_leave_the_topology_only_if_they_are_gone()
    {
        StatusFacts facts = await ObserveAsync(new FakeHealth
        {
            Answers = member => member == Topology.Members[0],
            EditRow = row => row with { ClusterId = Topology.ClusterId, MemberId = "1", LeaderId = "1" },
            EditList = (_, list) => [list[0] with { Id = "1" }],
        });

        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(facts with { Hosts = [facts.Hosts[0]] }).NextSteps;

        Assert.Equal(HostIsGone, Assert.Single(steps, step => step.Cmdlet == "Import-EtcdCluster").Condition);
    }

    private static Task<StatusFacts> ObserveAsync(string firstId, bool othersHaveQuorum) => ObserveAsync(new FakeHealth
    {
        EditRow = row => row.Member == Topology.Members[0]
            ? row with { MemberId = "1", ClusterId = firstId, LeaderId = "1" }
            : row with
            {
                MemberId = row.Member == Topology.Members[1] ? "2" : "3",
                ClusterId = Topology.ClusterId,
                LeaderId = othersHaveQuorum ? "2" : null,
                Healthy = othersHaveQuorum,
                HasQuorum = othersHaveQuorum,
            },
        EditList =
            (member, list) => [.. list.Select((entry, i) => entry with { Id = $"{i + 1}" }).Take(member == Topology.Members[0] ? 1 : 3)],
    });

    private static async Task<StatusFacts> ObserveAsync(FakeHealth etcd)
    {
        ClusterView view =
            await new ClusterObserver(Topology, etcd, null, TimeProvider.System).ObserveAsync([], TestContext.Current.CancellationToken);
        return Healthy.With(view) with
        {
            Comparison = new NotRequested(),
            Served = new Dictionary<string, ServedData> { ["infra0"] = new(900, 3), ["infra1"] = new(200, 40) },
        };
    }
}
