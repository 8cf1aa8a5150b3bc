using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The status of a stacked cluster before, during and after its migration.</summary>
public sealed class MigrationFindingTests
{
    private static readonly MigrationRecord Move = new(["new0=10.0.1.1", "new1=10.0.1.2"]);
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Stopped = new(Role.Voter, Data.Own, Pod.Stopped);
    private static readonly ModelHost Cleared = new(Role.Voter, Data.Empty, Pod.NoManifest);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_the_old_members_are_removed_the_only_step_is_to_finish_the_migration(bool areCleared)
    {
        ModelHost old = areCleared ? Cleared : Stopped;

        EtcdClusterStatus status = ClusterStatus.Of(Stacked(Move with { KeepsOldMembers = true }, old, old, old));

        Assert.Equal(EtcdClusterState.Unknown, status.State);
        Assert.Equal([EtcdFindingId.MigrationUnfinished], status.Findings.Where(f => f.IsProblem).Select(f => f.Id));
        Assert.EndsWith("-NewMember 'new0=10.0.1.1', 'new1=10.0.1.2'", Assert.Single(status.NextSteps).Command, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_the_migration_has_stopped_is_not_a_separate_problem()
        => Assert.DoesNotContain(ClusterStatus.Of(Stacked(Move, Up, Up, Stopped)).Findings, f => f.Id == EtcdFindingId.MemberStopped);

    [Fact]
    public void A_quorum_loss_during_a_migration_is_still_reported()
    {
        ModelHost crashed = Up with { Pod = Pod.Exited };

        Assert.Equal(EtcdClusterState.NoQuorum, ClusterStatus.Of(Stacked(Move, Up, crashed, crashed)).State);
        Assert.Equal(EtcdClusterState.NoQuorum, ClusterStatus.Of(Stacked(Move, crashed, crashed, crashed)).State);
    }

    [Fact]
    public void A_topology_from_before_a_finished_migration_leads_to_an_import_first()
    {
        EtcdClusterStatus status = ClusterStatus.Of(Stacked(null, Cleared, Cleared, Cleared));

        Assert.Equal(EtcdFindingId.LocalStateStale, status.Findings.First(f => f.IsProblem).Id);
        Assert.Contains("Import-EtcdCluster", status.NextSteps[0].Description, StringComparison.Ordinal);
    }

    [Fact]
    public void The_first_step_keeps_the_old_members_if_the_recorded_command_did()
    {
        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(Stacked(Move with { KeepsOldMembers = true }, Up, Up, Up)).NextSteps;

        Assert.Equal([true, false, false], steps.Select(step => step.Parameters.ContainsKey("KeepOldMembers")));
        Assert.Equal(
            [EtcdActionCondition.MaintenanceIsFinished, EtcdActionCondition.ChangeIsUnwanted],
            steps.Skip(1).Select(step => step.Condition));
    }

    [Fact]
    public void The_unlock_command_includes_the_new_hosts()
    {
        StatusFacts facts = Stacked(Move, Up, Up, Up);
        var holder = (EtcdRunJournal)System.Runtime.CompilerServices.RuntimeHelpers.GetUninitializedObject(typeof(EtcdRunJournal));

        EtcdClusterStatus status = ClusterStatus.Of(facts with { Hosts = [.. facts.Hosts.Select(h => h with { LockHolder = holder })] });

        Assert.EndsWith(
            "-NewMember 'new0=10.0.1.1', 'new1=10.0.1.2'",
            status.NextSteps.Single(s => s.Cmdlet == "Unlock-EtcdHost").Command,
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_status_of_a_stacked_cluster_names_no_command_that_is_refused()
        => Assert.DoesNotMatch("Copy-EtcdClientFiles", string.Join('\n', ClusterStatus.Of(Stacked(null, Up, Up, Up)).Notes));

    [Fact]
    public void The_summary_shows_the_address_of_a_member_that_is_not_in_the_topology()
    {
        EtcdClusterStatus status = ClusterStatus.Of(Stacked(Move, Up, Up, Up));
        EtcdQuorumMember added = status.Quorum.Members[0] with { Name = "new0", Member = null, PeerUrls = ["https://10.0.1.1:2380"] };

        Assert.Contains(
            StatusView.Of(status with { Quorum = status.Quorum with { Members = [.. status.Quorum.Members, added] } }).Lines,
            line => line.Prose.StartsWith("  ok  new0    10.0.1.1  healthy", StringComparison.Ordinal));
    }

    private static StatusFacts Stacked(OperationRecord? record, params ModelHost[] hosts)
    {
        StatusFacts facts = ModelFacts.Of(new(hosts));
        EtcdTopology topology = facts.Topology with { ManagedBy = EtcdManager.Kubeadm };
        OperationRecord[] records = record is null ? [] : [record];
        return facts.With(facts.View with { Quorum = facts.Quorum with { Topology = topology } }) with
        {
            Topology = topology,
            Hosts = [.. facts.Hosts.Select(h => h with { Operations = records })],
        };
    }
}
