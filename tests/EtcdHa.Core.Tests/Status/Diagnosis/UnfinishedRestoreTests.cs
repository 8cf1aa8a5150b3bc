using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using static EtcdHa.EtcdActionCondition;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The advice after a restore was interrupted.</summary>
public sealed class UnfinishedRestoreTests
{
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Stopped = Up with { Pod = Pod.NoManifest };
    private static readonly ModelCluster StoppedNodes = new ModelCluster([Stopped, Stopped, Stopped], Unfinished.RestorePrepared).Stacked();

    [Fact]
    public void A_restore_that_has_stopped_the_cluster_is_resumed_first_and_abandoned_second()
    {
        EtcdClusterStatus status = ClusterStatus.Of(ModelFacts.Of(StoppedNodes));

        Assert.Equal([RestoreIsWanted, ChangeIsUnwanted], status.NextSteps.Select(step => step.Condition));
        Assert.EndsWith("-BackupPath <snapshot> -ClusterName prod -Rollback", status.NextSteps[0].Command, StringComparison.Ordinal);
        Wording.Approve([status.Findings.First(f => f.IsProblem).Evidence, .. status.NextSteps.Select(step => step.Description)]);
    }

    [Fact]
    public void The_command_that_puts_a_manifest_back_does_not_replace_one_that_is_there()
    {
        StatusFacts facts = ModelFacts.Of(StoppedNodes);

        EtcdHaException? refusal = ManagerRule.Refusal(facts, new(ClusterOperation.Install, facts.Topology.Members));

        Wording.Mentions(refusal!.RecommendedAction, "[ -e /etc/kubernetes/manifests/etcd.yaml ] || mv $last");
    }

    [Fact]
    public void The_resume_command_has_the_known_snapshot_and_the_recorded_switches()
    {
        StatusFacts facts = ModelFacts.Of(StoppedNodes, Recording(record => record with { Switches = RestoreSwitches.SkipHashCheck }));
        SavedSnapshot known = new(facts.Snapshots[0].Content with { Sha256 = ModelFacts.RestoredSnapshot });

        Assert.EndsWith(
            "-BackupPath '/prod/backup.db' -ClusterName prod -Rollback -SkipHashCheck",
            ClusterStatus.Of(facts with { Snapshots = [known] }).NextSteps[0].Command, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(null)]
    public void Abandoning_comes_first_unless_the_members_are_known_to_have_stayed_stopped(bool? hasStayedStopped) => Assert.Equal(
        [ChangeIsUnwanted, RestoreIsWanted],
        Conditions(ModelFacts.Of(StoppedNodes, Recording(record => record with { HasStayedStopped = hasStayedStopped }))));

    [Fact]
    public void An_unfinished_restore_is_a_problem_although_the_cluster_has_a_quorum()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Up, Up], Unfinished.RestorePrepared));

        Assert.Equal(EtcdClusterState.Degraded, ClusterStatus.Of(facts).State);
        Assert.Equal([ChangeIsUnwanted, RestoreIsWanted], Conditions(facts));
    }

    [Fact]
    public void A_restore_that_has_replaced_the_data_is_resumed_without_a_rollback_and_cannot_be_abandoned()
    {
        IReadOnlyList<EtcdAction> steps =
            ClusterStatus.Of(ModelFacts.Of(new([Stopped, Stopped, Stopped], Unfinished.RestoreSwapped))).NextSteps;

        Assert.Equal((RestoreIsWanted, "", false), (steps[0].Condition, steps[0].DataLoss, steps[0].Parameters.ContainsKey("Rollback")));
        Assert.All(steps.Skip(1), step => Assert.Equal(ProblemPersists | NoNewerCopyExists, step.Condition));
    }

    [Theory]
    [InlineData("undo.db", "Restore-EtcdCluster")]
    [InlineData("on-another-workstation.db", "")]
    public void A_rollback_that_has_replaced_the_data_is_undone_with_the_snapshot_that_it_has_saved(string saved, string cmdlet)
    {
        StatusFacts facts = ModelFacts.Of(
            new([Stopped, Stopped, Stopped], Unfinished.RestoreSwapped), Recording(record => record with { UndoSnapshot = saved }));
        SavedSnapshot undo = new(ModelFacts.Snapshot(facts.Topology, Path.Combine(ModelFacts.StagingPath, "undo.db"), revision: 100));

        EtcdAction step = ClusterStatus.Of(facts with { Snapshots = [.. facts.Snapshots, undo] }).NextSteps[1];

        Assert.Equal((ChangeIsUnwanted, cmdlet), (step.Condition, step.Cmdlet));
        Wording.Mentions(step.ToString(), saved);
    }

    [Fact]
    public void The_undo_prefers_data_that_is_newer_than_its_snapshot_and_otherwise_states_the_writes_that_it_loses()
    {
        const string Database = "/var/lib/etcd.20261124T051951Z/member/snap/db";
        StatusFacts facts = ModelFacts.Of(
            new([Stopped, Stopped, Stopped], Unfinished.RestoreSwapped),
            Recording(record => record with { UndoSnapshot = "undo.db", Revisions = new(149, 150) }));
        SavedSnapshot undo = new(ModelFacts.Snapshot(facts.Topology, Path.Combine(ModelFacts.StagingPath, "undo.db"), revision: 63));
        OtherDatabase old = new(Database) { Content = ModelFacts.Snapshot(facts.Topology, Database, 67), ClusterId = facts.ClusterId };
        facts = Casebook.WithFirstHost(facts with { Snapshots = [undo] }, host => host with { OtherDatabases = [old] });

        EtcdAction[] steps = [.. ClusterStatus.Of(facts).NextSteps.Where(step => step.Condition.HasFlag(ChangeIsUnwanted))];

        Assert.Equal((EtcdActionTiming.Now, Database), (steps[0].Timing, steps[0].Parameters["Source"]));
        Assert.Equal(EtcdActionTiming.Later, steps[1].Timing);
        Wording.Mentions(steps[1].DataLoss, "67");
    }

    [Fact]
    public void The_undo_does_not_prefer_data_that_only_an_earlier_restore_has_given_a_higher_revision()
    {
        const string Renamed = "/var/lib/etcd.20261124T051951Z/member/snap/db";
        const string GivenUp = "/var/lib/etcd.20261123T010000Z/member/snap/db";
        StatusFacts facts = ModelFacts.Of(
            new([Stopped, Stopped, Stopped], Unfinished.RestoreSwapped),
            Recording(record => record with { UndoSnapshot = "undo.db", Revisions = new(2_000_000_000, 3_000_000_000) }))
            .WithHosts(host => host.WithPosition(host.Position! with { Revision = 3_000_000_000 }));
        SavedSnapshot undo = new(ModelFacts.Snapshot(facts.Topology, Path.Combine(ModelFacts.StagingPath, "undo.db"), revision: 63));
        OtherDatabase[] old = [Database(Renamed, 67), Database(GivenUp, 2_000_000_000)];
        facts = Casebook.WithFirstHost(facts with { Snapshots = [undo] }, host => host with { OtherDatabases = old });

        EtcdAction first = ClusterStatus.Of(facts).NextSteps.First(step => step.Condition.HasFlag(ChangeIsUnwanted));

        Assert.Equal(Renamed, first.Parameters["Source"]);

        OtherDatabase Database(string path, long revision)
            => new(path) { Content = ModelFacts.Snapshot(facts.Topology, path, revision), ClusterId = facts.ClusterId };
    }

    [Fact]
    public void The_resume_has_the_path_of_the_snapshot_that_the_staging_folder_remembers()
    {
        StatusFacts facts = ModelFacts.Of(StoppedNodes);
        string checksum = facts.Hosts[0].Restore!.SourceId;

        EtcdClusterStatus status = ClusterStatus.Of(facts with { Staged = facts.Staged with { RestoreSource = (checksum, "/far/a.db") } });

        Assert.Equal("/far/a.db", status.NextSteps[0].Parameters["BackupPath"]);
        Assert.Equal(
            [EtcdFindingId.RestoreUnfinished], status.Findings.Where(f => f is { IsProblem: true, CausedBy: null }).Select(f => f.Id));
    }

    [Fact]
    public void Stopped_API_servers_are_a_problem_without_a_record_and_without_a_quorum()
    {
        EtcdClusterStatus status = ClusterStatus.Of(ModelFacts.Of(StoppedNodes, host => host with { Restore = null }));

        Wording.Mentions(Assert.Single(status.Findings, f => f.Id == EtcdFindingId.RestoreUnfinished).Evidence, "API server");
        Assert.DoesNotContain(
            status.NextSteps, step => step.Description.Contains(StoppedControlPlane.RestoreFolder, StringComparison.Ordinal));
    }

    private static Func<ExaminedHost, ExaminedHost> Recording(Func<RestoreRecord, RestoreRecord> change)
        => host => host with { Restore = change(host.Restore!) };

    private static IEnumerable<EtcdActionCondition> Conditions(StatusFacts facts)
        => ClusterStatus.Of(facts).NextSteps.Select(step => step.Condition);
}
