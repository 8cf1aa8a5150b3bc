using System.Globalization;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Features.Restore;

/// <summary>Each backup is written as "REVISION TIMELINE", oldest first, and its file is named after its revision.</summary>
public sealed class BackupChoiceTests
{
    private const string Rehearsal = "9000 a,b:fork:10";
    private const string Emptied = "5 a,a.1:break:20";

    private static readonly EtcdTopology Topology = ModelFacts.Of(new([ModelHost.Healthy])).Topology;

    [Theory]
    [InlineData("a rehearsal", "a", "20", "10 a", "20 a", Rehearsal)]
    [InlineData("a failover", "b", "9000", "10 a", "20 a", Rehearsal)]
    [InlineData("a rehearsal that has no later backup of production", "a", "10", "10 a", Rehearsal)]
    [InlineData("two rollbacks", null, "2000", "10 a", "1000 a,b:restore:10", "2000 a,b:restore:10,c:restore:10")]
    [InlineData("two rollbacks that the topology has missed", "a", "2000", "10 a", "2000 a,b:restore:10,c:restore:10")]
    [InlineData("an undone rollback", "c", "7", "4 a", "7 a", "1000 a,b:restore:4", "damaged 2000 a,b:restore:4,c:restore:a:7")]
    [InlineData("a restore of rolled back data", "c", "1000", "7 a", "1000 a,b:restore:4", "damaged 2000 a,b:restore:4,c:restore:1000")]
    [InlineData("a break whose data was kept", "a", "5", "20 a", "5 a,a.1:kept:20")]
    public void A_folder_stands_for_the_best_backup_of_the_clusters_timeline(
        string history, string? clusterId, string expected, params string[] backups)
        => Assert.True($"/{expected}.db" == Choose(clusterId, rollsBack: false, backups), history);

    [Theory]
    [InlineData(null, "20 a", Rehearsal)]
    [InlineData("a", "20 a", Emptied)]
    public void Several_timelines_are_listed_with_a_command_for_each(string? clusterId, params string[] backups)
    {
        var error = Assert.Throws<EtcdStagingException>(() => Choose(clusterId, rollsBack: false, backups));

        Assert.Equal(EtcdError.RestoreTimelineAmbiguous, error.Id);
        Wording.Mentions(error.Message + error.RecommendedAction, [.. backups.Select(backup => $"restore /{backup.Split(' ')[0]}.db")]);
    }

    [Fact]
    public void A_rollback_uses_the_data_from_before_a_break_even_if_the_revision_has_overtaken_it()
        => Assert.Equal("/20.db", Choose("a", rollsBack: true, ["20 a", Emptied, "50 a,a.1:break:20"]));

    [Fact]
    public void A_rehearsal_is_not_chosen_because_the_backups_of_the_original_are_damaged()
        => Assert.Throws<EtcdStagingException>(() => Choose(clusterId: null, rollsBack: false, ["damaged 20 a", Rehearsal]));

    [Fact]
    public void A_backup_of_another_cluster_with_the_same_cluster_ID_does_not_make_the_choice_ambiguous()
    {
        EtcdBackup other = Backup("20 a", 0) with { Cluster = "test", ClusterUid = "another" };
        other = other with { Snapshot = other.Snapshot with { ClusterUid = "another" } };
        BackupChoice choice = new("prod", path => new($"restore {path}"));

        Assert.Equal("/9000.db", choice.BestIn("/", [other, Backup(Rehearsal, 1)]));
    }

    [Fact]
    public void A_rehearsal_is_not_chosen_because_the_backups_of_the_original_have_no_UID()
    {
        EtcdBackup original = Backup("20 a", 0) with { ClusterUid = null };
        original = original with { Snapshot = original.Snapshot with { ClusterUid = null } };
        BackupChoice choice = new("prod", path => new($"restore {path}")) { Uid = ModelFacts.Uid };

        var error = Assert.Throws<EtcdStagingException>(() => choice.BestIn("/", [original, Backup(Rehearsal, 1)]));

        Assert.Equal(EtcdError.RestoreTimelineAmbiguous, error.Id);
    }

    private static string Choose(string? clusterId, bool rollsBack, string[] backups)
    {
        BackupChoice choice = new("prod", path => new($"restore {path}")) { ClusterId = clusterId, RollsBack = rollsBack };
        return choice.BestIn("/", [.. backups.Select(Backup)]);
    }

    private static EtcdBackup Backup(string text, int index)
    {
        if (text.Split(' ', 2) is ["damaged", var rest])
        {
            EtcdBackup intact = Backup(rest, index);
            return intact with { Snapshot = intact.Snapshot with { Findings = [new(EtcdSnapshotFault.ChecksumMismatch, "changed")] } };
        }

        string[] words = text.Split(' ');
        Timeline timeline = Timeline.Parse(words[1], words[1].Split(',')[^1][..1]);
        long revision = long.Parse(words[0], CultureInfo.InvariantCulture);
        return ModelFacts.Backup(Topology, timeline, $"/{revision}.db", revision).Backup! with { Time = ModelFacts.Now.AddHours(index) };
    }
}
