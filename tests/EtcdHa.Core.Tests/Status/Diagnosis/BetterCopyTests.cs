using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>A higher revision on another timeline must not hide a copy.</summary>
public sealed class BetterCopyTests
{
    private static readonly ModelHost Wiped = new(Role.Voter, Data.Empty, Pod.Exited);
    private static readonly StatusFacts AllWiped = ModelFacts.Of(new([Wiped, Wiped, Wiped]));
    private static readonly EtcdTopology Topology = AllWiped.Topology;
    private static readonly Timeline Own = new(AllWiped.ClusterId!);

    [Fact]
    public void A_backup_of_the_emptied_cluster_does_not_hide_a_scheduled_backup_from_before_the_loss()
    {
        SavedSnapshot saved = ModelFacts.Backup(Topology, Own, "/prod/emptied.db", 500);
        EtcdSnapshot withoutKey = saved.Content with { ClusterUid = null };
        ScheduledBackup scheduled = new("/var/lib/etcd-backups/1.db", Own.ClusterId, ModelFacts.Now.AddDays(-1), 90)
        {
            Uid = ModelFacts.Uid,
            HasUidKey = true,
        };
        StatusFacts facts = FactEdits.WithLastHost(AllWiped, host => host with { Backups = [scheduled] }) with
        {
            Snapshots = [new(withoutKey, saved.Backup! with { Snapshot = withoutKey })],
        };

        Assert.Contains(ClusterStatus.Of(facts).NextSteps, step => step.Cmdlet == "Copy-EtcdBackup");
    }

    [Fact]
    public void A_backup_from_before_a_kept_break_does_not_hide_the_salvage_of_the_later_data()
    {
        Timeline kept = Own.Next(Own.ClusterId, 1, TimelineOrigin.Kept, 900);
        Dictionary<string, VerifiedDatabase> damaged = new() { [HostDatabase.PathOf(Topology)] = new("a page is lost") { Revision = 50 } };
        StatusFacts facts = FactEdits.WithLastHost(
            ModelFacts.Of(new([Wiped, Wiped, ModelHost.Healthy])),
            host => host with { Records = [new(kept, ModelFacts.Uid, 50)], Verified = damaged });
        facts = facts with { Snapshots = [ModelFacts.Backup(Topology, Own, "/prod/before.db", 900)] };

        Assert.Contains(ClusterStatus.Of(facts).NextSteps, step => step.Cmdlet == "Repair-EtcdDatabase");
    }

    [Fact]
    public void A_backup_from_an_undone_rollback_must_be_named_if_the_data_from_before_that_rollback_exists()
    {
        var undone = Timeline.Parse("a1,b2:restore:4", "b2");
        var current = Timeline.Parse($"{undone},{Own}:restore:a1:7", Own.ClusterId);
        StatusFacts facts = FactEdits.WithHosts(AllWiped, host => host with { Records = [new(current, ModelFacts.Uid, 2000)] }) with
        {
            Snapshots =
                [ModelFacts.Backup(Topology, undone, "/prod/undone.db", 1000), ModelFacts.Backup(Topology, new("a1"), "/prod/kept.db", 7)],
        };

        NewerCopies copies = new(facts, new([]) { SnapshotPath = "/prod/undone.db", IsSnapshotUnnamed = true });

        Assert.Equal(EtcdError.RestoreSourceNotNewest, copies.Refusal()?.Id);
    }

    [Fact]
    public void A_wiped_member_that_has_rejoined_without_data_does_not_outrank_the_backup_from_before_the_last_restore()
    {
        var current = Timeline.Parse($"a1,{Own}:restore:a1:3", Own.ClusterId);
        StatusFacts facts = FactEdits.WithLastHost(
            ModelFacts.Of(new([Wiped, Wiped, ModelHost.Healthy with { Pod = Pod.Exited }])),
            host => host with { Database = host.Summary with { Position = new(Revision: 0, Index: 40, Term: 2) }, HasUidKey = null });
        facts = FactEdits.WithHosts(facts, host => host with { Records = [new(current, ModelFacts.Uid, 2000)] }) with
        {
            Snapshots = [ModelFacts.Backup(Topology, new("a1"), "/prod/backup.db", 3)],
        };

        Assert.Equal("/prod/backup.db", ClusterStatus.Of(facts).NextSteps[0].Parameters.GetValueOrDefault("BackupPath"));
        Assert.Null(new NewerCopies(facts, new([]) { SnapshotPath = "/prod/backup.db", IsSnapshotUnnamed = true }).Refusal());
    }

    [Fact]
    public void The_plan_of_a_restore_names_a_copy_with_a_higher_revision_from_after_a_break()
    {
        Timeline emptied = Own.Next(Own.ClusterId, 1, TimelineOrigin.Break, 90);
        StatusFacts facts = AllWiped with
        {
            Snapshots =
                [ModelFacts.Backup(Topology, Own, "/prod/before.db", 90), ModelFacts.Backup(Topology, emptied, "/prod/after.db", 500)],
        };

        NewerCopies copies = new(facts, new([]) { SnapshotPath = "/prod/before.db" });

        Assert.Contains("after.db", Assert.Single(copies.Notes()), StringComparison.Ordinal);
    }
}
