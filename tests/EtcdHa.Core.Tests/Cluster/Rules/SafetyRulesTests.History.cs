using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Tests.Cluster.Rules;

public sealed partial class SafetyRulesTests
{
    private const string Broken = "c,c.1:break:20";

    // Each member is its revision, with a "k" if it has the UID key. The record has revision 20.
    [Theory]
    [InlineData("20k 20k 20k", false)]
    [InlineData("19k 19k 19k", true)]
    [InlineData("1 1 1", true)]
    [InlineData("900 900 900", true)] // The empty cluster has passed the old revision.
    [InlineData("20k 30 30", true)]
    [InlineData("20k 20k 1", false)] // Only one member has lost its data.
    [InlineData("20k 1", false)]
    public void A_cluster_has_lost_data_if_most_members_are_below_the_record_or_lack_the_key(string members, bool expected)
        => Assert.Equal(expected, Loss(HistoryOf(Record("c", 20)), members) is not null);

    [Fact]
    public void A_member_with_the_key_shows_a_loss_without_any_record()
    {
        Assert.Contains("infra0", Loss(HistoryOf(), "20k 30 30")!.Evidence, StringComparison.Ordinal);
        Assert.Null(Loss(HistoryOf(), "30 30 30"));
    }

    [Fact]
    public void The_key_of_another_cluster_counts_as_missing() => Assert.NotNull(
        HistoryOf(Record("c", 20))
            .BreakOf("c", new Dictionary<EtcdMember, UidKey> { [Three.Members[0]] = new(OtherUid, 99) }));

    [Fact]
    public void A_restored_cluster_that_still_waits_for_its_key_has_not_lost_data()
    {
        ClusterHistory history = HistoryOf(Record("b", 20), Record("b,c:restore:20", 0));

        Assert.Null(Loss(history, "900 900 900"));
        Assert.NotNull(Loss(history, "1 1 1"));
        Assert.NotNull(Loss(history.With("infra1", [Record("b,c:restore:20", 800)]), "900 900 900"));
    }

    [Fact]
    public void A_restore_that_could_not_raise_the_revision_ends_the_comparison_with_older_revisions()
    {
        Assert.NotNull(Loss(HistoryOf(Record("b", 20), Record("c", 5)), "6k"));
        Assert.Null(Loss(HistoryOf(Record("b", 20), Record("b,c:restore:4", 5)), "6k"));
        Assert.NotNull(Loss(HistoryOf(Record("b", 20), Record("b,c:restore:4", 5)), "4k"));
    }

    [Theory]
    [InlineData("b,c.1:break:20", true)]
    [InlineData("b,b.1:break:20", false)]
    public void A_loss_by_a_restore_by_hand_stays_until_the_next_restore_although_the_revision_has_caught_up(string timeline, bool expected)
    {
        ClusterHistory history = HistoryOf(Record("b", 20))
            .With([Copy(8, timeline)]);

        Assert.Equal(expected, Loss(history, "900k") is not null);
    }

    [Fact]
    public void A_second_restore_by_hand_that_bumps_the_revision_ends_the_loss()
    {
        ClusterHistory history = HistoryOf(Record("c", 20))
            .With([Copy(900, Broken)]);

        Assert.NotNull(Loss(history, "100000899k"));
        Assert.Null(Loss(history, "100000900k"));
    }

    [Fact]
    public void A_key_that_was_written_after_a_loss_does_not_hide_a_higher_snapshot_without_the_key()
        => Assert.NotNull(
            Loss(HistoryOf(Record("c", 6)).With([Copy(721, "c", hasKey: false)]), "7k"));

    [Theory]
    [InlineData("30", true)]
    [InlineData("30k", false)] // The old data directories were put back.
    public void A_marked_backup_keeps_the_loss_open_while_the_cluster_has_no_key(string member, bool expected) => Assert.Equal(
        expected,
        Loss(HistoryOf().With([Copy(4, Broken, hasKey: false)]), member) is not null);

    [Fact]
    public void A_copy_from_after_a_loss_ranks_below_older_copies_and_is_not_the_highest_revision()
    {
        KnownRevision early = Copy(5, "c", hasKey: false), good = Copy(20, "c");
        KnownRevision keyless = Copy(90, "c", hasKey: false), marked = Copy(80, Broken);
        ClusterHistory history = HistoryOf().With([early, good, keyless, marked]).At("c");

        Assert.Equal([good, early, keyless, marked], new[] { early, good, keyless, marked }.OrderByDescending(history.RankOf));
        Assert.Equal(20, history.Highest);
    }

    [Fact]
    public void The_highest_revision_ignores_backups_of_other_clusters_and_backups_from_after_a_loss()
    {
        EtcdSnapshot withKey = SnapshotOf(token: null) with { Revision = 20, ClusterUid = OwnUid };
        EtcdBackup marked = BackupOf(withKey with { Revision = 70 }, OwnUid) with { Timeline = Broken };
        EtcdBackup keyless = BackupOf(withKey with { Revision = 80, ClusterUid = null }, OwnUid);
        EtcdBackup other = BackupOf(withKey with { Revision = 90, ClusterUid = OtherUid }, OtherUid);

        Assert.Equal(20, HistoryOf().With(((EtcdBackup[])[BackupOf(withKey, OwnUid), marked, keyless, other]).Select(OfC)).At("c").Highest);

        static EtcdBackup OfC(EtcdBackup backup) => backup with { ClusterId = "c" };
    }

    [Fact]
    public void A_copy_without_the_key_follows_a_loss_if_the_key_existed_at_the_same_revision()
        => Assert.Equal(Relation.AfterBreak, HistoryOf(Record("c", 20)).At("c").RelationOf(Copy(20, "c", hasKey: false)));

    [Fact]
    public void The_evidence_of_a_missing_key_is_a_member_with_the_key_or_else_a_record()
    {
        ClusterHistory history = HistoryOf(Record("c", 20));

        Assert.Contains("the member infra0", Loss(history, "25k 30 30")!.Evidence, StringComparison.Ordinal);
        Assert.Contains("the record of infra0", Loss(history, "30 30 30")!.Evidence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10k", true)]
    [InlineData("10", false)]
    [InlineData("30", false)]
    [InlineData("30k", false)]
    public void Only_a_cluster_with_the_key_and_a_lower_revision_has_old_data(string member, bool expected)
    {
        ClusterHistory history = HistoryOf(Record("c", 20))
            .With([Copy(8, Broken)]);

        Assert.Equal(expected, Loss(history, member)!.HasOldData);
    }

    [Fact]
    public void An_empty_cluster_is_compared_with_the_old_data_and_not_with_its_own_backup()
    {
        ClusterHistory history =
            HistoryOf(Record("c", 20)).With([Copy(90, "c", hasKey: false)]);

        Assert.Contains("had reached revision 20", Loss(history, "5")!.Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cluster_ID_without_a_record_does_not_wait_for_its_key()
        => Assert.NotNull(Loss(HistoryOf(Record("b", 20)), "900"));

    [Theory]
    [InlineData(1, true, null)]
    [InlineData(1, false, "LocalStateStale")]
    [InlineData(2, true, "LocalStateStale")] // The two unlisted members would keep running with a quorum.
    public void The_topology_is_not_stale_if_an_empty_bootstrap_has_brought_back_an_old_member_list(
        int moved, bool isLost, string? expected)
    {
        ClusterFacts facts = WithQuorum(Facts(Prod));
        facts = facts with
        {
            Hosts = [.. facts.Hosts.Select(host => host with { Records = [Record("c", 20)] })],
            MemberList =
                [.. facts.MemberList!.Select((entry, i) => i < moved ? MovedTo(entry, $"10.0.1.{i}") : entry)],
            UidKeys = new Dictionary<EtcdMember, UidKey> { [Prod.Members[2]] = new(isLost ? null : OwnUid, 30) },
        };

        Assert.Equal(expected, SafetyRules.Refusal(facts, new(ClusterOperation.Restore, Prod.Members) { RollsBack = true })?.ErrorId);
        Assert.Equal(expected, Refusal(facts, ClusterOperation.Operate));
        Assert.Equal(expected is null, !FreshnessRule.IdentityDifferences(facts).Any());
    }

    [Theory]
    [InlineData("a,b:restore:40,c:restore:50", "History")]
    [InlineData("a", "History")]
    [InlineData("a,b:restore:40,c:restore:50,c.1:break:60", "AfterBreak")]
    [InlineData("a,b:restore:40,c:restore:50,d:fork:30", "Elsewhere")]
    [InlineData("a,b:restore:40,c:restore:50,d:restore:30", "Elsewhere")]
    [InlineData("a,d:fork:30", "Elsewhere")]
    [InlineData("d", "Unknown")]
    public void A_backup_is_history_only_if_it_is_from_the_timeline_of_the_hosts_or_from_an_ancestor(string timeline, string expected)
    {
        KnownRevision copy = Copy(30, timeline);

        Assert.Equal(expected, $"{HistoryOf(Record("a,b:restore:40,c:restore:50", 60)).With([copy]).At("c").RelationOf(copy)}");
    }

    [Fact]
    public void A_backup_with_the_writes_that_a_rollback_has_discarded_ranks_below_the_source_of_that_rollback()
    {
        ClusterHistory history = HistoryOf(Record("b,c:restore:40", 9000)).At("c");

        Assert.True(history.RankOf(Copy(40, "b")).CompareTo(history.RankOf(Copy(70, "b"))) > 0);
    }

    [Fact]
    public void The_backup_of_a_rehearsal_is_no_evidence_of_a_break()
        => Assert.Null(Loss(HistoryOf(Record("c", 20)).With([Copy(22_000_000_000_000, "c,d:fork:15")]), "25k"));

    [Fact]
    public void The_evidence_says_if_only_one_host_claims_the_higher_revision()
    {
        ClusterHistory history = HistoryOf(Record("c", 5_000_000)).With("infra1", [Record("c", 20)]).With("infra2", [Record("c", 20)]);

        Wording.Mentions(Loss(history, "25k 25k 25k")!.Evidence, "the record of infra0 alone");
    }

    private static Timeline TimelineOf(string text) => Timeline.Parse(text, text.Split(',')[^1].Split('.', ':')[0]);

    private static ClusterRecord Record(string timeline, long revision) => new(TimelineOf(timeline), OwnUid, revision);

    private static KnownRevision Copy(long revision, string timeline, bool hasKey = true)
        => new(revision, "the backup", TimelineOf(timeline)) { HasUidKey = hasKey };

    private static ClusterHistory HistoryOf(params ClusterRecord[] records) => new ClusterHistory(new(OwnUid)).With("infra0", records);

    private static TimelineBreak? Loss(ClusterHistory history, string members) => history.BreakOf("c", members.Split(' ').Zip(Three.Members)
        .ToDictionary(
            m => m.Second, m => new UidKey(m.First.EndsWith('k') ? OwnUid : null, long.Parse(m.First.TrimEnd('k'), provider: null))));
}
