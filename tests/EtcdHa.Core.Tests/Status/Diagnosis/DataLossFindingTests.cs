using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The model's cluster has a backup with revision 50.</summary>
public sealed class DataLossFindingTests
{
    private const string KeepCmdlet = "Confirm-EtcdClusterData";

    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Wiped = new(Role.Voter, Data.Empty, Pod.Exited);
    private static readonly StatusFacts Healthy = ModelFacts.Of(new([Up, Up, Up]));

    [Fact]
    public void A_topology_from_before_a_restore_does_not_make_healthy_members_look_lost()
    {
        EtcdClusterStatus status = ClusterStatus.Of(ModelFacts.Of(new([Up, Up, Up], Unfinished.None, Workstation.OldClusterId)));

        Assert.Equal(EtcdFindingId.LocalStateStale, Assert.Single(status.Findings, f => f.IsProblem).Id);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(900)]
    public void A_break_is_a_question_with_both_sides(long revision)
    {
        StatusFacts facts = Emptied(Healthy, revision);

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        EtcdFinding finding = Assert.Single(status.Findings, f => f.IsProblem);
        Assert.Equal((EtcdClusterState.AtRisk, EtcdFindingId.ClusterDataLost), (status.State, finding.Id));
        Assert.Equal(
            [(KeepCmdlet, EtcdActionCondition.PresentDataIsWanted), ("Restore-EtcdCluster", EtcdActionCondition.EarlierDataIsWanted)],
            status.NextSteps.Select(step => (step.Cmdlet, step.Condition)));
        Assert.EndsWith(
            "-BackupPath '/prod/backup.db' -ClusterName prod -Rollback", status.NextSteps[1].Command, StringComparison.Ordinal);
    }

    [Fact]
    public void The_restore_after_a_break_states_the_size_of_the_present_data()
    {
        StatusFacts facts = Emptied(Healthy, 900) with { Served = new Dictionary<string, ServedData> { ["infra0"] = new(900, 30) } };

        Wording.Mentions(ClusterStatus.Of(facts).NextSteps[1].Description, "30 keys at revision 900");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_backup_of_a_rehearsal_is_a_note_and_never_a_source_if_a_host_shows_that_the_cluster_went_on(bool isDown)
    {
        Timeline own = Healthy.History.Current!;
        SavedSnapshot rehearsal = ModelFacts.Backup(Healthy.Topology, own.Next("d", 0, TimelineOrigin.Fork, 50), "/prod/d.db", 1L << 44);
        StatusFacts facts = isDown
            ? ModelFacts.Of(new([Wiped, Wiped, Wiped]), host => host with { Records = [host.Records[0] with { Revision = 60 }] })
            : Healthy;
        facts = facts with { Snapshots = [rehearsal, .. facts.Snapshots] };

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        Assert.Equal(isDown ? EtcdClusterState.NoQuorum : EtcdClusterState.Ok, status.State);
        Assert.Equal(EtcdFindingSeverity.Info, status.Findings.Single(f => f.Id == EtcdFindingId.BackupOfCopy).Severity);
        Assert.Equal(isDown ? ["/prod/backup.db"] : [], Sources(facts));
    }

    [Fact]
    public void Hosts_that_were_reverted_to_before_a_restore_are_a_break_and_not_a_stale_topology()
    {
        ModelHost reverted = Up with { Data = Data.Older };

        EtcdFinding finding = ClusterDiagnosis.Diagnose(ModelFacts.Of(new([reverted, reverted, reverted]))).Single(f => f.IsProblem);

        Assert.Equal((EtcdFindingId.ClusterDataLost, EtcdFindingSeverity.Critical), (finding.Id, finding.Severity));
    }

    [Fact]
    public void A_backup_of_the_empty_cluster_is_not_advised_although_its_revision_is_higher()
    {
        SavedSnapshot late = new(Snapshot("late.db", 800) with { ClusterUid = null }, Backup("late.db", 800));

        Assert.Equal(["/prod/backup.db"], Sources(Emptied(Healthy, 900) with { Snapshots = [late, .. Healthy.Snapshots] }));
    }

    [Fact]
    public void The_only_member_that_kept_its_data_is_the_restore_source_and_its_repair_is_conditional()
    {
        StatusFacts facts = Emptied(Healthy, 300);
        facts = facts with
        {
            UidKeys = new Dictionary<EtcdMember, UidKey>(facts.Data.Keys) { [facts.Topology.Members[0]] = new(ModelFacts.Uid, 200) },
            Comparison =
                facts.Data.Compared.Skip(1).Prepend(facts.Data.Compared[0] with { State = EtcdDataState.Inconsistent }).ToList(),
        };

        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(facts).NextSteps;

        Assert.EndsWith("-FromMember infra0 -ClusterName prod -Rollback", steps[0].Command, StringComparison.Ordinal);
        Assert.Equal(EtcdActionCondition.DataIsUnwanted, steps.Single(step => step.Cmdlet == "Repair-EtcdMember").Condition);
        Assert.DoesNotContain(steps, step => step.Cmdlet == KeepCmdlet);
    }

    [Fact]
    public void Without_a_quorum_the_survivor_of_an_empty_bootstrap_is_a_conditional_source_after_the_backup()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Wiped, Wiped]));

        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(
            facts with { Hosts = [.. facts.Hosts.Select(host => host with { HasUidKey = false })] }).NextSteps;

        Assert.Equal("/prod/backup.db", steps[0].Parameters["BackupPath"]);
        Assert.Equal(("infra0", EtcdActionCondition.PresentDataIsWanted), (steps[1].Parameters["FromMember"], steps[1].Condition));
    }

    [Fact]
    public void A_better_backup_on_a_host_is_downloaded_first()
    {
        ScheduledBackup scheduled =
            new("/backups/c.db", Healthy.Topology.ClusterId!, default, 70) { Uid = ModelFacts.Uid, HasUidKey = true };

        IReadOnlyList<EtcdAction> steps =
            ClusterStatus.Of(Emptied(ModelFacts.Of(new([Up, Up, Up]), host => host with { Backups = [scheduled] }), 1)).NextSteps;

        Assert.Equal(["Copy-EtcdBackup", KeepCmdlet, "Restore-EtcdCluster"], steps.Select(step => step.Cmdlet));
        Assert.Equal(EtcdActionCondition.ProblemPersists | EtcdActionCondition.EarlierDataIsWanted, steps[2].Condition);
    }

    [Fact]
    public void A_stacked_cluster_with_a_lower_revision_than_its_backup_has_lost_data()
    {
        EtcdSnapshot withoutKey = Snapshot("old.db", 721) with { ClusterUid = null };
        EtcdTopology stacked = Healthy.Topology with { ManagedBy = EtcdManager.Kubeadm };
        StatusFacts facts = Healthy.With(Healthy.View with { Quorum = Healthy.Quorum with { Topology = stacked } }) with
        {
            Topology = stacked,
            Hosts = [.. Healthy.Hosts.Select(host => host with { Records = [] })],
            Snapshots = [new(withoutKey, Backup("old.db", 721) with { Snapshot = withoutKey })],
        };

        EtcdFinding finding = ClusterDiagnosis.Diagnose(Emptied(facts, 265)).Single(f => f.Id == EtcdFindingId.ClusterDataLost);

        Assert.Equal(KeepCmdlet, finding.Actions[0].Cmdlet);
        Wording.Mentions(finding.Actions[1].Description, "old.db");
        Assert.EndsWith("-ClusterName prod -Rollback", finding.Actions[1].Command, StringComparison.Ordinal);
    }

    [Fact]
    public void The_snapshot_of_another_cluster_on_the_same_addresses_is_neither_advised_nor_compared()
    {
        SavedSnapshot other = new(Snapshot("other.db", 900) with { ClusterUid = ModelFacts.OtherUid });
        StatusFacts facts = ModelFacts.Of(new([Up, Wiped, Wiped])) with { Snapshots = [other] };

        EtcdAction restore = Assert.Single(ClusterStatus.Of(facts).NextSteps);

        Assert.Equal("infra0", restore.Parameters["FromMember"]);
        Assert.DoesNotContain("900", restore.DataLoss, StringComparison.Ordinal);
        Assert.Equal(EtcdClusterState.Ok, ClusterStatus.Of(Healthy with { Snapshots = [other] }).State);
    }

    [Fact]
    public void A_snapshot_that_matches_only_by_address_is_asked_about_before_older_data()
    {
        SavedSnapshot unknown = new(Snapshot("unknown.db", 900) with { ClusterUid = null, Members = [Member("77")] });

        EtcdAction first = ClusterStatus.Of(ModelFacts.Of(new([Up, Wiped, Wiped])) with { Snapshots = [unknown] }).NextSteps[0];

        Assert.Equal(
            (EtcdActionCondition.SnapshotIsOfThisCluster | EtcdActionCondition.NoNewerCopyExists, unknown.Identity.Name),
            (first.Condition, first.Parameters["SourceCluster"]));

        static EtcdSnapshotMember Member(string id) => new(id, "t0") { PeerUrls = ["https://10.0.0.8:2380"] };
    }

    [Fact]
    public void A_topology_whose_hosts_have_another_UID_is_not_advised_to_refresh()
    {
        ModelHost reused = Up with { Data = Data.Foreign };

        Assert.DoesNotContain(ClusterStatus.Of(ModelFacts.Of(new([reused, reused, reused]))).NextSteps, step => step.Cmdlet.Length > 0);
    }

    [Fact]
    public void A_member_that_has_the_lost_data_and_keeps_exiting_is_stopped_first_and_no_command_starts_it()
    {
        StatusFacts facts = Emptied(ModelFacts.Of(new([Up with { Pod = Pod.Exited }, Up, Up])), 3);
        EtcdMember[] old = [facts.Topology.Members[0]];
        ChangeRequest[] starts = [new StartRequest(old), new RestartRequest(old), new(ClusterOperation.Install, facts.Topology.Members)];

        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(facts).NextSteps;

        Assert.Equal(["Stop-EtcdMember", "Restore-EtcdCluster", "Repair-EtcdMember"], steps.Select(step => step.Cmdlet).Distinct());
        Assert.Equal(["infra0"], steps[0].Members);
        Assert.All(starts, request => Assert.Equal(EtcdError.MemberDataDisputed, request.Refusal(facts)?.Id));
    }

    [Fact]
    public void A_stopped_member_that_has_the_lost_data_is_not_started_and_the_loss_cannot_be_accepted_yet()
    {
        StatusFacts facts = Emptied(ModelFacts.Of(new([Up with { Pod = Pod.Stopped }, Up, Up])), 3);

        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(facts).NextSteps;

        Assert.Equal("infra0", steps[0].Parameters["FromMember"]);
        Assert.Equal(
            ["Restore-EtcdCluster", "Repair-EtcdMember"], steps.Select(step => step.Cmdlet).Where(name => name.Length > 0).Distinct());
        Assert.NotEmpty(steps.Single(step => step.Cmdlet == "Repair-EtcdMember").DataLoss);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_break_that_only_one_host_shows_is_saved_if_its_member_has_the_lost_data(bool hasLostData)
    {
        using var temporary = new TemporaryFolder();
        var staging = new StagingFolder(temporary["staging"]);
        StatusFacts facts = Emptied(ModelFacts.Of(new([hasLostData ? Up with { Pod = Pod.Exited } : Up, Up, Up])), 3);
        TopologyRecorder.WriteStaged(facts.Topology, staging.Path);
        facts = facts with
        {
            Hosts = [facts.Hosts[0], .. facts.Hosts.Skip(1).Select(host => host with { Records = [] })],
            Snapshots = [],
            Staged = facts.Staged with { Path = staging.Path, Record = null },
        };
        Assert.NotNull(facts.Data.Break);

        ClusterRecorder.StageBreak(facts);

        Assert.Equal(hasLostData, File.Exists(staging.RecordPath));
    }

    [Fact]
    public void Keeping_the_present_data_is_still_named_while_a_host_is_down()
    {
        StatusFacts facts = Emptied(ModelFacts.Of(new([Up, Up, Up with { Pod = Pod.Exited, IsReachable = false }])), 1);

        EtcdAction keep =
            Assert.Single(ClusterDiagnosis.Diagnose(facts).SelectMany(f => f.Actions), step => step.Kind == EtcdActionKind.KeepData);

        Wording.Mentions(keep.Blocker, "infra2");
    }

    [Fact]
    public void A_snapshot_without_any_write_is_not_advised()
        => Assert.DoesNotContain(
            "empty.db",
            Sources(
                Emptied(Healthy, 1) with { Snapshots = [new(Snapshot("empty.db", 1) with { ClusterUid = null }, Backup("empty.db", 1))] }));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_topology_with_the_ID_and_CA_of_the_hosts_but_another_UID_is_refreshed_and_not_restored_on_new_hosts(bool wasRestoredSince)
    {
        string old = Healthy.Topology.ClusterId!;
        ModelHost member = wasRestoredSince ? Up with { Data = Data.Older } : Up;
        StatusFacts facts = ModelFacts.Of(
            new([member, member, member]),
            host => host with { Records = [new(new(host.ClusterId!), ModelFacts.OtherUid, 2), new(new(old), ModelFacts.OtherUid, 2)] });

        EtcdClusterStatus status =
            ClusterStatus.Of(
                facts with { UidKeys = facts.Data.Keys.ToDictionary(key => key.Key, _ => new UidKey(ModelFacts.OtherUid, 9)) });

        Assert.Equal(ModelFacts.OtherUid, status.NextSteps[0].Parameters["SourceCluster"]);
        Assert.DoesNotContain(status.NextSteps, step => step.Condition == EtcdActionCondition.None);
        Assert.DoesNotContain(status.Findings, f => f.Id == EtcdFindingId.ClusterDataLost);
    }

    private static StatusFacts Emptied(StatusFacts facts, long revision)
        => facts with { UidKeys = facts.Data.Keys.ToDictionary(key => key.Key, _ => new UidKey(null, revision)) };

    private static IEnumerable<object> Sources(StatusFacts facts)
        => ClusterStatus.Of(facts).NextSteps.Select(step => step.Parameters.GetValueOrDefault("BackupPath")).OfType<object>();

    private static EtcdSnapshot Snapshot(string path, long revision) => ModelFacts.Snapshot(Healthy.Topology, path, revision);

    private static EtcdBackup Backup(string path, long revision) => new()
    {
        Path = path,
        Cluster = "prod",
        ClusterId = Healthy.Topology.ClusterId,
        ClusterUid = ModelFacts.Uid,
        Time = ModelFacts.Now,
        Source = "infra0",
        Snapshot = Snapshot(path, revision),
    };
}
