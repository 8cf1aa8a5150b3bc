using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using static EtcdHa.EtcdActionCondition;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>An import has found only one node, which has no data.</summary>
public sealed class GuessedMemberListTests
{
    private static readonly StatusFacts Known = ModelFacts.Of(new([new(Role.Voter, Data.Empty, Pod.Exited)]) { IsStacked = true });
    private static readonly StatusFacts Guessed = Known with { Topology = Known.Topology with { MemberListGuessed = true } };
    private static readonly ModelHost Wiped = new(Role.Removed, Data.Empty, Pod.Exited);
    private static readonly StatusFacts BesideWiped = ModelFacts.Of(new([ModelHost.Healthy, Wiped, Wiped]) { IsStacked = true });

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
        StatusFacts alone = ModelFacts.Of(new([new(Role.Voter, Data.Own, Pod.Running)]) { IsStacked = true });
        EtcdQuorumMember member = alone.Quorum.Members[0];
        EtcdEndpointHealth row = member.Health! with { Healthy = false, HasQuorum = null, IsSlow = true, LeaderId = "abc" };
        EtcdQuorum unknown = alone.Quorum with
        {
            IsMemberListKnown = false,
            Members = [member with { IsLeader = false, ServingState = EtcdServingState.Unknown, Health = row }],
        };
        StatusFacts following = alone.With(alone.View with { Quorum = unknown, Answers = [row], Sides = [], Leader = null });

        EtcdClusterStatus status = ClusterStatus.Of(following with { Timeout = TimeSpan.FromSeconds(60) });

        Assert.StartsWith("Import-EtcdCluster <other node> ", status.NextSteps[0].Command, StringComparison.Ordinal);
        Assert.DoesNotContain(status.Findings, finding => finding.Id is EtcdFindingId.CheckFailed);
    }

    [Fact]
    public void A_single_member_that_panics_behind_another_leader_is_restored_only_if_it_has_no_other_node()
    {
        EtcdClusterStatus status = ClusterStatus.Of(Known.WithHosts(host => host with { LogErrors = "tocommit(317) is out of range" }));

        Assert.Equal([OtherMemberExists, NoOtherMemberExists | NoNewerCopyExists], status.NextSteps.Select(step => step.Condition));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 3)]
    public void A_first_node_with_new_data_is_asked_about_other_nodes_before_that_data_is_kept(bool isGuessed, int membersInBackup)
    {
        StatusFacts alone = ModelFacts.Of(new([ModelHost.Healthy]) { IsStacked = true });
        SavedSnapshot backup = alone.Snapshots[0];
        EtcdSnapshotMember[] saved = [.. Enumerable.Range(0, membersInBackup).Select(i => new EtcdSnapshotMember($"{i + 1}", $"infra{i}"))];
        StatusFacts startedAgain = alone with
        {
            Topology = alone.Topology with { MemberListGuessed = isGuessed },
            Snapshots = [backup with { Content = backup.Content with { Members = saved } }],
            UidKeys = alone.Data.Keys.ToDictionary(key => key.Key, _ => new UidKey(null, 30)),
        };

        EtcdAction keep = ClusterStatus.Of(startedAgain).NextSteps.Single(step => step.Cmdlet == "Confirm-EtcdClusterData");

        Assert.StartsWith(
            "Import-EtcdCluster <other node> ", ClusterStatus.Of(startedAgain).NextSteps[0].Command, StringComparison.Ordinal);
        Assert.Equal(NoOtherMemberExists | PresentDataIsWanted, keep.Condition);
    }

    [Fact]
    public void Wiped_nodes_beside_a_cluster_of_one_are_dropped_only_by_the_refresh_that_ends_the_guess()
    {
        StatusFacts facts = BesideWiped with { Topology = BesideWiped.Topology with { MemberListGuessed = true } };

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        EtcdAction refresh = Assert.Single(status.NextSteps, IsRefresh);
        Assert.EndsWith(" -ConfirmMemberList", refresh.Command, StringComparison.Ordinal);
        Wording.Mentions(refresh.Description, "removes infra1, infra2");
    }

    [Fact]
    public void Wiped_nodes_beside_a_cluster_of_one_are_restored_only_if_its_database_shows_that_it_never_removed_them()
    {
        RestoreRequest rollback = new(BesideWiped.Topology.Members) { RollsBack = true };

        Assert.Null(SafetyRules.Refusal(NeverRemoved(BesideWiped), rollback));
        Assert.Equal(EtcdError.LocalStateStale, SafetyRules.Refusal(BesideWiped, rollback)?.Id);
        Assert.Equal(
            EtcdError.LocalStateStale,
            SafetyRules.Refusal(BesideWiped.WithHosts(host => host.WithMembers(null)), rollback)?.Id);
    }

    [Fact]
    public void After_all_nodes_were_wiped_the_restore_is_advised_and_every_other_step_has_a_condition()
    {
        StatusFacts facts = BesideWiped.WithHosts(host => host.WithMembers(new([], [])) with { Records = [] }) with
        {
            Topology = BesideWiped.Topology with { MemberListGuessed = true },
            UidKeys = BesideWiped.Data.Keys.ToDictionary(key => key.Key, _ => new UidKey(null, 30)),
        };

        EtcdFinding loss = ClusterStatus.Of(facts).Findings.Single(finding => finding.Id == EtcdFindingId.ClusterDataLost);

        Assert.Contains(loss.Actions, step => step.Cmdlet == "Restore-EtcdCluster");
        Assert.DoesNotContain(loss.Actions, step => step.Condition == None);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Wiped_nodes_that_were_never_removed_show_a_loss_of_data_without_any_record_or_backup(bool isGuessed)
    {
        StatusFacts facts = BesideWiped.WithHosts(host => host.WithMembers(new([], [])) with { Records = [] }) with
        {
            Topology = BesideWiped.Topology with { MemberListGuessed = isGuessed },
            UidKeys = BesideWiped.Data.Keys.ToDictionary(key => key.Key, _ => new UidKey(null, 1_000_000)),
            Snapshots = [],
        };

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        Assert.Null(facts.Data.Break);
        Assert.Contains(status.Findings, finding => finding.Id == EtcdFindingId.ClusterDataLost);
        EtcdAction restore = Assert.Single(status.NextSteps, step => step.Cmdlet == "Restore-EtcdCluster");
        Wording.Mentions(restore.Command, "<snapshot>", "-Rollback");
        Assert.True(restore.Condition.HasFlag(EarlierDataIsWanted));
        EtcdAction keep = Assert.Single(status.NextSteps, IsRefresh);
        Assert.True(keep.Condition.HasFlag(PresentDataIsWanted));
    }

    [Fact]
    public void A_backup_of_a_node_that_has_started_alone_neither_ends_the_finding_nor_counts_as_the_earlier_data()
    {
        SavedSnapshot backup = BesideWiped.Snapshots[0];
        StatusFacts facts = NeverRemoved(BesideWiped) with
        {
            Snapshots = [backup with { Content = backup.Content with { Members = [new("1", "infra0")] } }],
        };

        EtcdFinding loss = Assert.Single(ClusterStatus.Of(facts).Findings, finding => finding.Id == EtcdFindingId.ClusterDataLost);

        Wording.Mentions(Assert.Single(loss.Actions, step => step.Cmdlet == "Restore-EtcdCluster").Command, "<snapshot>");
    }

    [Fact]
    public void An_unreachable_node_beside_a_wiped_one_is_reconnected_before_any_data_is_chosen()
    {
        EtcdClusterStatus status = ClusterStatus.Of(NeverRemoved(BesideWiped with { Hosts = [.. BesideWiped.Hosts.Take(2)] }));

        Assert.Equal(HostCanReturn | EarlierDataIsWanted, status.NextSteps[0].Condition);
        Assert.Equal(
            [HostIsGone | PresentDataIsWanted, HostIsGone | EarlierDataIsWanted],
            status.NextSteps.Where(step => step.Cmdlet.Length > 0).Select(step => step.Condition));
    }

    [Theory]
    [InlineData(false, 3, PresentDataIsWanted)]
    [InlineData(false, 2, PresentDataIsWanted | HostIsGone)]
    [InlineData(true, 3, PresentDataIsWanted | NoOtherMemberExists)]
    [InlineData(true, 2, PresentDataIsWanted | NoOtherMemberExists | HostIsGone)]
    public void Wiped_nodes_are_dropped_only_after_a_question_if_the_database_could_not_be_read(
        bool isGuessed, int reachableHosts, EtcdActionCondition expected)
    {
        StatusFacts facts = BesideWiped with
        {
            Topology = BesideWiped.Topology with { MemberListGuessed = isGuessed },
            Hosts = [.. BesideWiped.Hosts.Take(reachableHosts).Select(host => host.WithMembers(null))],
        };

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        // A guess also gets the import from another node.
        Assert.Equal(isGuessed ? 2 : 1, status.NextSteps.Count(step => step.Cmdlet == "Import-EtcdCluster"));
        Assert.Equal(expected, Assert.Single(status.NextSteps, IsRefresh).Condition);
        Assert.All(
            status.Findings.SelectMany(finding => finding.Actions).Where(IsRefresh), step => Assert.Equal(expected, step.Condition));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Wiped_nodes_are_not_dropped_during_an_unfinished_restore(bool isDatabaseReadable)
    {
        StatusFacts facts = ModelFacts.Of(new([ModelHost.Healthy, Wiped, Wiped], Unfinished.RestorePrepared) { IsStacked = true });

        EtcdClusterStatus status = ClusterStatus.Of(
            isDatabaseReadable ? NeverRemoved(facts) : facts.WithHosts(host => host.WithMembers(null)));

        // Without the database, the nodes may have been removed on purpose, so the restore can only be abandoned.
        Assert.NotEmpty(status.NextSteps);
        Assert.Equal(isDatabaseReadable, status.NextSteps.Any(step => step.Cmdlet == "Restore-EtcdCluster"));
        Assert.DoesNotContain(status.NextSteps, step => step.Cmdlet == "Import-EtcdCluster");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_snapshot_without_a_UID_suggests_other_nodes_only_if_it_lists_the_running_members_ID(bool listsId)
    {
        StatusFacts alone = ModelFacts.Of(new([ModelHost.Healthy]) { IsStacked = true });
        EtcdSnapshotMember[] saved = [new(listsId ? alone.MemberList![0].Id : "abc", "infra0"), new("def", "infra1")];
        SavedSnapshot plain = new(alone.Snapshots[0].Content with { Members = saved, ClusterUid = null });

        IReadOnlyList<EtcdAction> options = ClusterStatus.Of(alone with { Snapshots = [plain] }).NextSteps;

        Assert.Equal(listsId, options.Any(option => option.Command.Contains("<other node>", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_cluster_without_an_ID_counts_as_installed_if_its_host_has_a_record()
    {
        StatusFacts wiped = ModelFacts.Of(new([new(Role.Voter, Data.Empty, Pod.Exited)]));

        EtcdClusterStatus status = ClusterStatus.Of(wiped with
        {
            Topology = wiped.Topology with { ClusterId = null, MemberListGuessed = true },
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

    private static bool IsRefresh(EtcdAction step) => step.Command.Contains(" -Refresh", StringComparison.Ordinal);

    private static StatusFacts NeverRemoved(StatusFacts facts) => facts.WithHosts(host => host.WithMembers(new([], [])));
}
