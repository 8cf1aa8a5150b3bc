using System.Globalization;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Tests.Cluster.History;

/// <summary>Each copy is written as "REVISION TIMELINE". The cluster began as a, and was rolled back to the revision 100 as b.</summary>
public sealed class CopyComparisonTests
{
    private const string B = "a,b:restore:100";
    private const string Rehearsal = B + ",c:fork:1010";
    private const string Emptied = B + ",b.1:break:1020";

    [Theory]
    [InlineData("1020 " + B, "1010 " + B, nameof(CopyReason.HigherRevision))]
    [InlineData("1010 " + B, "1010 " + B, nameof(CopyReason.NoHigherRevision))]
    [InlineData("1010 " + B, "1020 " + B, nameof(CopyReason.NoHigherRevision))]
    [InlineData("9020 " + Rehearsal, "9010 " + Rehearsal, nameof(CopyReason.HigherRevision))]
    [InlineData("1010 " + B, "90 a", nameof(CopyReason.LaterTimeline))]
    [InlineData("90 a", "1010 " + B, nameof(CopyReason.EarlierTimeline))]
    [InlineData("1010 " + B, "2000 a", nameof(CopyReason.LaterTimeline))]
    [InlineData("2000 a", "1010 " + B, nameof(CopyReason.RolledBack))]
    [InlineData("90 a", "200 a", nameof(CopyReason.LacksDiscardedWrites))]
    [InlineData("200 a", "90 a", nameof(CopyReason.RolledBack))]
    [InlineData("9010 " + Rehearsal, "1020 " + B, nameof(CopyReason.OtherTimeline))]
    [InlineData("1020 " + B, "9010 " + Rehearsal, nameof(CopyReason.OtherTimeline))]
    [InlineData("5 " + Emptied, "1020 " + B, nameof(CopyReason.OtherTimeline))]
    [InlineData("1020 " + B, "5 " + Emptied, nameof(CopyReason.OtherTimeline))]
    [InlineData("1020 unknown", "1010 " + B, nameof(CopyReason.UnknownTimeline))]
    [InlineData("1010 unknown", "1010 " + B, nameof(CopyReason.NoHigherRevision))]
    [InlineData("1010 " + B, "1020 unknown", nameof(CopyReason.UnknownTimeline))]
    [InlineData("1020 unknown", "1010 unknown", nameof(CopyReason.UnknownTimeline))]
    [InlineData(null, "1010 " + B, nameof(CopyReason.UnknownRevision))]
    [InlineData("1010 " + B, null, nameof(CopyReason.UnknownRevision))]
    public void A_copy_is_compared_with_another(string? copy, string? other, string reason)
        => Assert.Equal(reason, $"{Compare(B, Parse(copy), Parse(other)).Reason}");

    [Theory]
    [InlineData("an undone rollback", B + ",d:restore:a:200", "200 a", "1010 " + B, nameof(CopyReason.OtherWasRolledBack))]
    [InlineData("a break whose data was kept", "a,a.1:kept:900", "50 a,a.1:kept:900", "900 a", nameof(CopyReason.LaterTimeline))]
    public void A_copy_can_be_better_despite_its_lower_revision(string history, string current, string copy, string other, string reason)
    {
        CopyComparison comparison = Compare(current, Parse(copy), Parse(other));

        Assert.Equal(reason, $"{comparison.Reason}");
        Assert.True(comparison.IsBetter && !comparison.HasHigherRevision, history);
    }

    [Fact]
    public void Only_the_operator_chooses_between_a_copy_with_the_UID_key_and_a_later_one_without_it()
    {
        KnownRevision before = Parse("90 a")! with { HasUidKey = true };
        KnownRevision after = Parse("500 a")! with { HasUidKey = false };

        Assert.True(Compare("a", before, after).NeedsOperator);
        Assert.True(Compare("a", after, before).NeedsOperator);
    }

    [Fact]
    public void Only_the_operator_chooses_between_a_backup_and_a_member_that_was_restored_by_hand()
    {
        KnownRevision member = Parse("500 e")! with { IsFromCluster = true };

        Assert.True(Compare("a", member, Parse("90 a")).NeedsOperator);
        Assert.True(Compare("a", Parse("90 a"), member).NeedsOperator);
    }

    private static CopyComparison Compare(string current, KnownRevision? copy, KnownRevision? other)
    {
        ClusterHistory history = new(new ClusterIdentity(Uid: null)) { Current = TimelineOf(current) };
        return CopyComparison.Compare(history.With(new[] { copy, other }.OfType<KnownRevision>()), copy, other);
    }

    private static KnownRevision? Parse(string? text)
    {
        if (text is null)
        {
            return null;
        }

        string[] words = text.Split(' ');
        return new(long.Parse(words[0], CultureInfo.InvariantCulture), text, words[1] == "unknown" ? null : TimelineOf(words[1]));
    }

    private static Timeline TimelineOf(string text) => Timeline.Parse(text, text.Split(',')[^1][..1]);
}
