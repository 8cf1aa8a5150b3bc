using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Staging;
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
        Func<ExaminedHost, ExaminedHost>[] gaps =
        [
            host => host with { Database = new Failed("no answer") },
            host => host.WithPosition(null),
            host => host.WithPosition(new(Revision: 3, Index: 9, Term: 1)) with { HasUidKey = null },
        ];

        Assert.All(gaps.Select(gap => FactEdits.WithLastHost(OneDown, gap)), unread =>
        {
            Assert.Null(Requests[name].Refusal(unread));
            EtcdHaException? refusal = Requests[name].Refusal(AfterLoss(unread));
            Assert.Equal(EtcdError.DataComparisonFailed, refusal?.Id);
            Wording.Mentions(refusal!.Message, "infra2", "database");
            Assert.DoesNotContain(ClusterStatus.Of(AfterLoss(unread)).Findings, finding => finding.Id == EtcdFindingId.CheckFailed);
        });
    }

    [Fact]
    public void After_a_loss_the_status_offers_to_give_up_a_database_that_cannot_be_read()
    {
        StatusFacts facts = AfterLoss(FactEdits.WithLastHost(OneDown, host => host with { Database = new Failed("no answer") }));

        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(facts).NextSteps;

        Assert.Contains(steps, step => step.Cmdlet == "Repair-EtcdMember" && step.Parameters.ContainsKey("AllowDataLoss"));
        Assert.DoesNotContain(steps, step => step.Cmdlet == "Start-EtcdMember");
    }

    [Fact]
    public void An_unread_database_does_not_confirm_a_break_that_only_one_host_shows()
    {
        using var temporary = new TemporaryFolder();
        var staging = new StagingFolder(temporary["staging"]);
        TopologyRecorder.WriteStaged(OneDown.Topology, staging.Path);
        StatusFacts facts = AfterLoss(FactEdits.WithLastHost(OneDown, host => host with { Database = new Failed("no answer") }));
        ExaminedHost witness = facts.Hosts[0] with { Records = [facts.Hosts[0].Records[0] with { Revision = 200 }] };
        facts = facts with
        {
            Hosts = [witness, .. facts.Hosts.Skip(1).Select(host => host with { Records = [] })],
            Snapshots = [],
            Staged = facts.Staged with { Path = staging.Path },
        };
        Assert.NotNull(facts.Data.Break);

        ClusterRecorder.StageBreak(facts);

        Assert.False(File.Exists(staging.RecordPath));
    }

    private static StatusFacts AfterLoss(StatusFacts facts)
        => facts with { UidKeys = facts.Data.Keys.ToDictionary(key => key.Key, _ => new UidKey(null, 5)) };
}
