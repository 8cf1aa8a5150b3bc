using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Tests.Features.Status;
using static EtcdHa.EtcdActionCondition;

namespace EtcdHa.Core.Tests.Cluster.Diagnosis;

/// <summary>An import has found only one node, which has no data.</summary>
public sealed class GuessedMemberListTests
{
    private static readonly ClusterFacts Known = ModelFacts.Of(new([new(Role.Voter, Data.Empty, Pod.Exited)]) { IsStacked = true });
    private static readonly ClusterFacts Guessed = Known with { Topology = Known.Topology with { IsMemberListGuessed = true } };

    [Fact]
    public void The_status_claims_no_lost_quorum_and_asks_about_other_nodes_first()
    {
        EtcdClusterStatus status = ClusterStatus.Of(Guessed);

        Assert.Equal(EtcdClusterState.Unknown, status.State);
        Assert.DoesNotContain(status.Findings, finding => finding.Id == EtcdFindingId.QuorumLost);
        Assert.Equal([OtherMemberExists, NoOtherMemberExists | NoNewerCopyExists], status.NextSteps.Select(step => step.Condition));
        Assert.StartsWith("Import-EtcdCluster <other node> -Name prod ", status.NextSteps[0].Command, StringComparison.Ordinal);
        Assert.EndsWith(" -ConfirmMemberList", status.NextSteps[1].Command, StringComparison.Ordinal);
    }

    [Fact]
    public void A_single_member_that_follows_another_leader_gets_the_import_from_another_node_and_no_longer_timeout()
    {
        ClusterFacts alone = ModelFacts.Of(new([new(Role.Voter, Data.Own, Pod.Running)]) { IsStacked = true });
        EtcdQuorumMember member = alone.Quorum.Members[0];
        EtcdEndpointHealth row = member.Health! with { Healthy = false, HasQuorum = null, IsSlow = true, LeaderId = "abc" };
        EtcdQuorum unknown = alone.Quorum with
        {
            IsMemberListKnown = false,
            Members = [member with { IsLeader = false, ServingState = EtcdServingState.Unknown, Health = row }],
        };
        ClusterFacts following = alone.With(alone.View with { Quorum = unknown, Answers = [row], Sides = [], Leader = null });

        EtcdClusterStatus status = ClusterStatus.Of(following with { Timeout = TimeSpan.FromSeconds(60) });

        Assert.StartsWith("Import-EtcdCluster <other node> ", status.NextSteps[0].Command, StringComparison.Ordinal);
        Assert.DoesNotContain(status.Findings, finding => finding.Id is EtcdFindingId.CheckFailed or EtcdFindingId.QuorumUnknown);
    }

    [Fact]
    public void A_single_member_that_panics_behind_another_leader_is_restored_only_if_it_has_no_other_node()
    {
        EtcdClusterStatus status = ClusterStatus.Of(Known.WithHosts(host => host with { Log = "tocommit(317) is out of range" }));

        Assert.Equal([OtherMemberExists, NoOtherMemberExists | NoNewerCopyExists], status.NextSteps.Select(step => step.Condition));
    }

    [Fact]
    public void A_cluster_without_an_ID_counts_as_installed_if_its_host_has_a_record()
    {
        ClusterFacts wiped = ModelFacts.Of(new([new(Role.Voter, Data.Empty, Pod.Exited)]));

        EtcdClusterStatus status = ClusterStatus.Of(wiped with
        {
            Topology = wiped.Topology with { ClusterId = null, IsMemberListGuessed = true },
        });

        Assert.DoesNotContain(status.Findings, finding => finding.Id is EtcdFindingId.NotInstalled or EtcdFindingId.NeverStarted);
        Assert.Contains(status.Findings, finding => finding.Id == EtcdFindingId.MemberListGuessed);
    }

    [Fact]
    public void A_restore_needs_the_confirmation_of_the_list_even_if_it_names_the_source_cluster()
    {
        RestoreRequest request = new(Guessed.Topology.Members) { SnapshotPath = "/prod/backup.db", SourceCluster = ModelFacts.Uid };

        Assert.Equal(EtcdError.RestoreMemberListGuessed, request.Refusal(Guessed)?.Id);
        Assert.Null((request with { ConfirmsMemberList = true }).Refusal(Guessed));
    }
}
