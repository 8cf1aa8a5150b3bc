using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Cluster.Rules;

/// <summary>The last member is down, and the others have a quorum.</summary>
public sealed class LostDataRuleTests
{
    private static readonly StatusFacts OneDown =
        ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, ModelHost.Healthy with { Pod = Pod.Stopped }]));

    private static readonly EtcdMember Down = OneDown.Topology.Members[2];

    private static readonly Dictionary<string, ChangeRequest> Requests = new()
    {
        ["start"] = new StartRequest([Down]),
        ["repair"] = new RepairMemberRequest(Down, Down),
        ["remove"] = new RemoveMemberRequest(Down),
        ["uninstall"] = new UninstallRequest([Down], EndsCluster: false),
    };

    public static TheoryData<string> Names => [.. Requests.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Keys_that_were_not_read_do_not_show_that_no_data_is_lost(string name)
    {
        EtcdHaException? failed = Requests[name].Refusal(OneDown with { UidKeys = new Failed("infra0 did not answer.") });

        Assert.Null(Requests[name].Refusal(OneDown));
        Assert.Equal(EtcdError.DataComparisonFailed, failed?.Id);
        Wording.Mentions(failed!.Message, "infra2", "infra0 did not answer");
        Assert.Equal(EtcdError.DataComparisonFailed, Requests[name].Refusal(OneDown with { UidKeys = new NotRequested() })?.Id);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_cluster_that_never_shows_its_key_to_this_client_can_still_get_its_member_back(string name)
        => Assert.Null(Requests[name].Refusal(OneDown with { UidKeys = new Failed("etcdserver: permission denied") }));

    [Fact]
    public void The_operator_can_give_up_data_that_was_not_compared()
        => Assert.Null((Requests["repair"] with { MayLoseData = true }).Refusal(OneDown with { UidKeys = new Failed("no answer") }));

    [Fact]
    public void A_member_without_data_has_none_to_protect()
    {
        ModelHost empty = ModelHost.Healthy with { Pod = Pod.Exited, Data = Data.Empty };
        StatusFacts wiped = ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, empty]));

        Assert.Null(Requests["repair"].Refusal(wiped with { UidKeys = new Failed("no answer") }));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void After_a_loss_a_database_that_could_not_be_read_may_have_the_data(string name)
    {
        StatusFacts unread = FactEdits.WithLastHost(OneDown, host => host with { Database = new Failed("no answer") });
        StatusFacts afterLoss = unread with { UidKeys = unread.Data.Keys.ToDictionary(key => key.Key, _ => new UidKey(null, 1)) };

        Assert.Null(Requests[name].Refusal(unread));
        Assert.Equal(EtcdError.MemberDataDisputed, Requests[name].Refusal(afterLoss)?.Id);
        Assert.DoesNotContain(ClusterStatus.Of(afterLoss).Findings, finding => finding.Id == EtcdFindingId.CheckFailed);
    }
}
