using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The members' data differs, and no majority has the UID key.</summary>
public sealed class DisputedDataTests
{
    private const string KeepOld = "Restore-EtcdCluster '/prod/etcd.yaml' -FromMember infra0 -ClusterName prod -Rollback";
    private const string DiscardOld = "Repair-EtcdMember '/prod/etcd.yaml' -Member infra0 -AllowDataLoss";

    [Theory]
    [InlineData(3, true, DiscardOld)]
    [InlineData(3, false, DiscardOld)]
    [InlineData(5, true, "Restore-EtcdCluster '/prod/etcd.yaml' -FromMember infra2 -ClusterName prod -Rollback")]
    [InlineData(5, false, "Restore-EtcdCluster '/prod/etcd.yaml' -FromMember infra2 -ClusterName prod -Rollback")]
    public void The_status_shows_the_key_counts_and_has_a_command_for_each_answer(int size, bool isMajorityAhead, string keepNew)
    {
        EtcdClusterStatus status = ClusterStatus.Of(WithEmptiedMajority(size, isMajorityAhead));

        Assert.Matches("399 keys.*113 keys", Assert.Single(status.Findings, finding => finding.IsProblem).Evidence);
        Assert.Equal([KeepOld, keepNew], status.NextSteps.Select(step => step.Command));
        Assert.All(status.NextSteps, step => Assert.Equal(EtcdActionCondition.DataIsUnwanted, step.Condition));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(3, false)]
    [InlineData(5, true)]
    public void A_member_with_the_old_data_is_neither_repaired_nor_replaced_nor_removed(int size, bool isMajorityAhead)
        => RequireRefusals(WithEmptiedMajority(size, isMajorityAhead));

    [Fact]
    public void If_the_members_do_not_agree_on_a_leader_each_answer_is_a_restore()
    {
        StatusFacts facts = WithEmptiedMajority();

        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(facts.With(facts.View with { Leader = null })).NextSteps;

        Assert.Equal(["infra0", "infra1"], steps.Take(2).Select(step => step.Parameters["FromMember"]));
    }

    [Theory]
    [InlineData(100, KeepOld)]
    [InlineData(5, DiscardOld)]
    public void The_first_step_keeps_the_data_of_the_minority_unless_that_is_almost_empty(long keys, string first)
    {
        StatusFacts facts = WithEmptiedMajority();
        facts = facts with { Served = new Dictionary<string, ServedData>(facts.Data.Sizes) { ["infra0"] = new(500, keys) } };

        Assert.Equal(first, ClusterStatus.Of(facts).NextSteps[0].Command);
    }

    [Fact]
    public void The_UID_key_of_a_second_old_member_does_not_speak_for_the_majority()
    {
        StatusFacts facts = WithEmptiedMajority(5);
        facts = facts with
        {
            UidKeys = facts.Data.Keys.ToDictionary(
                key => key.Key, key => key.Key.Name is "infra0" or "infra1" ? new UidKey(ModelFacts.Uid, 500) : key.Value),
        };

        RequireRefusals(facts);
    }

    [Theory]
    [InlineData(2, 7u, false)]
    [InlineData(2, null, false)]
    [InlineData(5, null, true)]
    [InlineData(2, 8u, true)]
    public void The_UID_key_speaks_for_the_majority_only_if_all_members_had_the_same_data_when_they_got_it(
        long createRevision, uint? hash, bool isDisputed)
    {
        StatusFacts facts = WithEmptiedMajority();
        UidKey ofOld = new(ModelFacts.Uid, 500) { CreateRevision = 2, HashAtCreation = 7 };
        UidKey ofOthers = new(ModelFacts.Uid, 600) { CreateRevision = createRevision, HashAtCreation = hash };
        facts = facts with { UidKeys = facts.Data.Keys.ToDictionary(key => key.Key, key => key.Key.Name == "infra0" ? ofOld : ofOthers) };

        Assert.Equal(isDisputed, facts.Data.HasDisputedData(facts.Topology.Members[0]));
    }

    [Fact]
    public void A_member_that_exits_because_its_data_differs_is_a_side()
    {
        const string Log = "8e9e05c52164694d found data inconsistency with peers";
        ModelHost exited = ModelHost.Healthy with { Pod = Pod.Exited };
        StatusFacts facts = ModelFacts.Of(new([exited, ModelHost.Healthy, ModelHost.Healthy]));
        facts = facts with
        {
            Hosts =
            [
                .. facts.Hosts.Select(host => host with { Records = [], HasUidKey = false, LogErrors = host.Etcd.IsRunning ? "" : Log }),
            ],
            Snapshots = [],
            UidKeys = facts.Data.Keys.ToDictionary(key => key.Key, _ => new UidKey(null, 900)),
        };

        RequireRefusals(facts);
        Assert.Equal([DiscardOld, KeepOld], ClusterStatus.Of(facts).NextSteps.Select(step => step.Command).Order());
    }

    private static void RequireRefusals(StatusFacts facts)
    {
        EtcdMember old = facts.Topology.Members[0];
        EtcdMember moved = old with { Address = "10.0.0.99" };
        ChangeRequest[] requests =
        [
            new RepairMemberRequest(old, old), new RepairMemberRequest(old, moved), new RemoveMemberRequest(old),
            new UninstallRequest([old], EndsCluster: false),
        ];

        Assert.All(requests, request => Assert.Equal("MemberDataDisputed", request.Refusal(facts)?.ErrorId));
    }
}
