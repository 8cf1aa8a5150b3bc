using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Status;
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
