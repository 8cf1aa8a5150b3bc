using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Tests.Cluster.History;

public sealed class TimelineTests
{
    private const string Uid = "00000000-0000-0000-0000-00000000000a";

    [Theory]
    [MemberData(nameof(TimelineCases.Names), MemberType = typeof(TimelineCases))]
    public void The_workstation_finds_the_timeline_and_prunes_within_it(string name)
    {
        TimelineCase given = TimelineCases.All[name];
        TimelinePoint member = TimelinePoint.Parse(given.Member);
        EtcdBackup[] earlier = [.. given.Backups.Select(TimelinePoint.Parse).Select(BackupOf)];
        IEnumerable<ClusterRecord> records = given.Records.Select(TimelinePoint.Parse).Select(
            record => new ClusterRecord(Timeline.Parse(record.Timeline, record.ClusterId), Uid, record.Revision)
            {
                HasUidKey = record.HasKey,
            });

        Timeline timeline = new ClusterHistory(new(Uid)).With("infra0", records).With(earlier)
            .TimelineOf("c", member.HasKey, member.HasLeader ? member.Revision : null);
        EtcdBackup taken = BackupOf(member with { Timeline = timeline.ToString() }, earlier.Length);
        IEnumerable<EtcdBackup> deleted = new BackupRetention(2, 0, 0, 0).SelectForDeletion([.. earlier, taken], _ => true);

        Assert.Equal(given.Timeline, timeline.ToString());
        Assert.Equal(given.Deleted, deleted.Except([taken]).Select(backup => backup.Revision!.Value).Order());
    }

    [Theory]
    [InlineData("c")]
    [InlineData("a,b:fork:12,b.1:kept:90,c:restore:0,c.2:break:7")]
    public void A_timeline_is_read_as_it_was_written(string text) => Assert.Equal(text, Timeline.Parse(text, "c").ToString());

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("d")]
    [InlineData("b,c")]
    [InlineData("c:break:1")]
    [InlineData("b,b.1:break:9,c:restore:1")]
    [InlineData("b,c:restore:99999999999999999999")]
    [InlineData("b,c:restore:1\nRun this")]
    public void An_invalid_text_stands_for_the_first_timeline_of_the_cluster_ID(string? text)
        => Assert.Equal(new Timeline("c"), Timeline.Parse(text, "c"));

    private static EtcdBackup BackupOf(TimelinePoint data, int index) => new()
    {
        Path = $"/backups/{index}.db",
        Cluster = "prod",
        ClusterId = "c",
        ClusterUid = Uid,
        Timeline = data.Timeline,
        HasLeader = data.HasLeader,
        Time = DateTimeOffset.UnixEpoch.AddHours(index),
        Source = "infra0",
        Snapshot = new() { Path = "", Length = 1, Sha256 = "", Revision = data.Revision, ClusterUid = data.HasKey ? Uid : null },
    };
}
