using System.Globalization;
using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Core.Tests.Features.Backup;

public sealed class BackupRetentionTests
{
    private static readonly DateTimeOffset Newest = new(2026, 12, 23, 10, 30, 0, TimeSpan.Zero);

    [Fact]
    public void Each_retention_rule_keeps_its_backups_and_each_cluster_is_counted_separately()
    {
        // Every half hour for ten days.
        EtcdBackup[] backups = [.. Enumerable.Range(0, 480).Select(i => Backup("a", i * 0.5))];
        EtcdBackup other = Backup("b", 400);

        IReadOnlyList<EtcdBackup> outdated =
            new BackupRetention(Last: 2, Hourly: 3, Daily: 2, Weekly: 2).SelectForDeletion([.. backups, other], AllIntact);

        // Last: the newest two. Hourly: 10, 9 and 8 o'clock. Daily: the 23rd and 22nd. Weekly: this week and the week to the 20th.
        string[] kept = ["23 10:30", "23 10:00", "23 09:30", "23 08:30", "22 23:30", "20 23:30"];
        Assert.Equal(
            kept, backups.Except(outdated).Select(b => b.Time.ToString("dd HH:mm", CultureInfo.InvariantCulture)));
        Assert.DoesNotContain(other, outdated);
    }

    [Fact]
    public void The_newest_verified_backup_that_is_still_intact_is_kept()
    {
        EtcdBackup[] backups = [Backup("a", 0, isVerified: false), Backup("a", 1), Backup("a", 2), Backup("a", 3)];
        var retention = Keep(last: 1);
        Assert.Equal([backups[2], backups[3]], retention.SelectForDeletion(backups, AllIntact));
        Assert.Equal([backups[1], backups[3]], retention.SelectForDeletion(backups, b => b != backups[1]));
        Assert.Empty(Keep(last: 4)
            .SelectForDeletion(backups, _ => throw new InvalidOperationException("nothing goes")));
    }

    [Fact]
    public void A_salvaged_backup_displaces_no_backup_and_is_listed_last()
    {
        EtcdBackup newest = Backup("a", 0);
        EtcdBackup[] backups = [newest with { Snapshot = newest.Snapshot with { IsSalvaged = true } }, Backup("a", 1), Backup("a", 2)];

        Assert.Empty(Keep(last: 2).SelectForDeletion(backups, AllIntact));
        Assert.Equal(backups[0], BackupRetention.ByCluster(backups).Single()[^1]);
    }

    [Fact]
    public void The_newest_backup_stays_although_it_is_not_verified()
    {
        EtcdBackup[] backups = [Backup("a", 0, isVerified: false), Backup("a", 1), Backup("a", 2)];
        Assert.Equal([backups[2]], Keep(daily: 7).SelectForDeletion(backups, AllIntact));
    }

    [Fact]
    public void The_daily_rule_prefers_a_verified_backup_to_a_newer_unverified_backup()
    {
        EtcdBackup[] backups = [Backup("a", 0), Backup("a", 24, isVerified: false), Backup("a", 25)];
        Assert.Equal([backups[1]], Keep(daily: 2).SelectForDeletion(backups, AllIntact));
    }

    [Fact]
    public void Of_two_backups_of_the_same_second_the_higher_revision_stays()
    {
        EtcdBackup any = Backup("a", 0);
        EtcdBackup[] backups =
            [.. Enumerable.Range(10, 2).Select(r => any with { Path = $"r{r}", Snapshot = any.Snapshot with { Revision = r } })];
        Assert.Equal([backups[0]], Keep(last: 1).SelectForDeletion(backups, AllIntact));
    }

    [Fact]
    public void A_later_backup_of_a_member_without_a_leader_ranks_below_the_good_backup_and_is_deleted()
    {
        EtcdBackup good = AtRevision(Backup("a", 5), 27);
        EtcdBackup stale = AtRevision(Backup("a", 0), 7) with { HasLeader = false };

        Assert.Equal([good, stale], BackupRetention.ByCluster([stale, good]).Single());
        Assert.Equal([stale], Keep(last: 1).SelectForDeletion([stale, good], AllIntact));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(900)]
    public void A_backup_from_after_a_break_never_displaces_the_best_backup_from_before_it(long revision)
    {
        EtcdBackup last = AtRevision(Backup("a", 0), revision) with { Timeline = "a,a.1:break:21" };
        EtcdBackup[] backups = [AtRevision(Backup("a", 9), 20), AtRevision(Backup("a", 8), 21), last];

        Assert.Equal([backups[0]], Keep(last: 1).SelectForDeletion(backups, AllIntact));
        Assert.Equal(backups[1], BackupRetention.ByCluster(backups).Single()[0]);
    }

    [Fact]
    public void The_backups_of_a_rehearsal_and_of_the_cluster_are_counted_separately()
    {
        EtcdBackup rehearsal = AtRevision(Backup("b", 5), 22_000_000_000_000) with { Timeline = "a,b:fork:20" };
        EtcdBackup[] backups = [AtRevision(Backup("a", 9), 20), rehearsal, AtRevision(Backup("a", 0), 30)];

        Assert.Equal([backups[0]], Keep(last: 1).SelectForDeletion(backups, AllIntact));
        Assert.Equal([backups[2], backups[0], rehearsal], BackupRetention.ByCluster(backups).Single());
    }

    [Fact]
    public void A_backup_with_the_data_of_another_cluster_displaces_no_backup_of_the_cluster()
    {
        EtcdBackup last = AtRevision(Backup("a", 0), 900) with { Timeline = "a,a.1:break:21" };
        EtcdBackup foreign = last with { Snapshot = last.Snapshot with { ClusterUid = "other" } };
        EtcdBackup[] backups = [AtRevision(Backup("a", 9), 20), AtRevision(Backup("a", 8), 21), foreign];

        Assert.Equal([backups[0]], Keep(last: 1).SelectForDeletion(backups, AllIntact));
    }

    [Theory]
    [InlineData("b", "a,b:restore:21", 1)]
    [InlineData("a", "a,a.1:kept:21", 2)]
    public void After_a_restore_or_a_kept_break_the_best_old_backup_stays(string id, string timeline, int deleted)
    {
        EtcdBackup afterBreak = AtRevision(Backup("a", 7), 3) with { Timeline = "a,a.1:break:21" };
        EtcdBackup[] old = [AtRevision(Backup("a", 9), 20), afterBreak, AtRevision(Backup("a", 8), 21)];
        EtcdBackup current = AtRevision(Backup(id, 0), 1000) with { Timeline = timeline };

        Assert.Equal(old[..deleted], Keep(last: 1).SelectForDeletion([.. old, current], AllIntact).OrderBy(b => b.Time));
    }

    [Fact]
    public void An_old_backup_with_a_time_in_the_future_is_no_sign_of_a_data_loss()
    {
        EtcdBackup future = AtRevision(Backup("a", -900), 5);
        BackupRetention retention = Keep(last: 1);

        Assert.Equal([future], retention.SelectForDeletion([future, AtRevision(Backup("a", 0), 9)], AllIntact));
    }

    private static BackupRetention Keep(int last = 0, int daily = 0) => new(Last: last, Hourly: 0, Daily: daily, Weekly: 0);

    private static bool AllIntact(EtcdBackup backup) => true;

    private static EtcdBackup AtRevision(EtcdBackup backup, long revision)
        => backup with { ClusterUid = "uid", Snapshot = backup.Snapshot with { Revision = revision } };

    private static EtcdBackup Backup(string clusterId, double hoursAgo, bool isVerified = true) => new()
    {
        Path = $"/backups/{clusterId}-{hoursAgo}.db",
        Cluster = "prod",
        ClusterId = clusterId,
        Time = Newest.AddHours(-hoursAgo),
        Source = "infra0",
        Snapshot = new EtcdSnapshot
        {
            Path = "snapshot.db",
            Length = 1,
            Sha256 = "",
            Findings = isVerified ? [] : [new EtcdSnapshotFinding(EtcdSnapshotFault.ChecksumMismatch, "changed")],
        },
    };
}
