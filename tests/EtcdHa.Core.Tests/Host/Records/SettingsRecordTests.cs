using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Host.Records;

public sealed class SettingsRecordTests
{
    [Theory]
    [InlineData(null, "2", null, true)] // A colleague has added the setting.
    [InlineData("1", "2", "1", true)]
    [InlineData("1", null, "1", true)] // A colleague has removed it.
    [InlineData("1", "2", "3", true)] // Both have edited it.
    [InlineData("1", "2", "2", false)] // The colleague's file came through git.
    [InlineData("2", "2", "1", false)] // The operator reverts an own edit.
    [InlineData("2", "2", null, false)]
    public void A_topology_overwrites_only_a_setting_that_its_folder_has_not_seen(string? seen, string? applied, string? own, bool isStale)
    {
        IReadOnlyList<string> overwritten = SettingsRecord.Of(With(applied)).OverwrittenBy(With(own), SettingsRecord.Of(With(seen)));

        Assert.Equal(isStale ? ["extraArgs.snapshot-count"] : [], overwritten);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("1", true)]
    [InlineData("2", false)]
    [InlineData("3", false)] // An edit that nobody has applied yet.
    public void A_new_folder_is_stale_if_its_topology_lacks_a_setting_or_has_an_earlier_value(string? own, bool isStale)
    {
        SettingsRecord applied = SettingsRecord.Of(With("2")).After(SettingsRecord.Of(With("1")));

        Assert.Equal(isStale ? ["extraArgs.snapshot-count"] : [], applied.OverwrittenBy(With(own), seen: null));
        Assert.Equal(applied, SettingsRecord.Of(With("2")).After(applied));
    }

    [Fact]
    public void The_record_has_no_value_of_a_setting()
        => Assert.DoesNotContain("hunter2", SettingsRecord.Of(With("hunter2")).Line, StringComparison.Ordinal);

    [Fact]
    public void The_settings_of_a_member_that_has_left_are_not_overwritten()
    {
        EtcdTopology plain = With(null);
        EtcdMember fourth = plain.Members[0] with { Name = "infra3", OmitArgs = ["snapshot-count"] };
        var applied = SettingsRecord.Of(plain with { Members = [.. plain.Members, fourth] });

        Assert.Empty(applied.OverwrittenBy(plain, SettingsRecord.Of(plain)));
    }

    private static EtcdTopology With(string? value)
        => Samples.Guide() with { ExtraArgs = value is null ? [] : [new("snapshot-count", value)] };
}
