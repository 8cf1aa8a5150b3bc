using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Upgrade;

namespace EtcdHa.Core.Tests.Features.Upgrade;

public sealed class UpgradePathTests
{
    [Theory]
    [InlineData("v1.30.14", "3.4.23-0", "3.5.30", null, "v1.30.14 3.5.30-0")]
    [InlineData("v1.30.14", "v3.4.23", "3.5.30", null, "v1.30.14 v3.5.30")]
    [InlineData("v1.30.14", "3.5.16-0", "3.5.30-custom", null, "v1.30.14 3.5.30-custom")]

    // An intermediate hop uses the newest patch release that kubeadm installs, unless etcd requires a newer one.
    [InlineData("v1.16.15", "3.3.15-0", "3.5.16", null, "v1.16.15 3.4.13-0", "v1.16.15 3.5.16-0")]
    [InlineData("v1.34.10", "3.5.24-0", "3.6.14", null, "v1.34.10 3.5.32-0", "v1.34.10 3.6.14-0")]

    // etcd is upgraded before the manifest, unless the new etcd does not start with the old manifest.
    [InlineData("v1.30.14", "3.4.23-0", null, "v1.33.13", "v1.30.14 3.5.24-0", "v1.33.13 3.5.24-0")]
    [InlineData("v1.33.13", "3.5.24-0", null, "v1.37.1", "v1.33.13 3.5.32-0", "v1.33.13 3.6.11-0", "v1.37.1 3.6.11-0", "v1.37.1 3.7.0-0")]
    [InlineData("v1.36.3", "3.6.8-0", null, "v1.36.5", "v1.36.3 3.6.8-0", "v1.36.5 3.6.8-0")]
    public void The_path_upgrades_one_minor_version_at_a_time_and_changes_the_manifest_in_a_separate_hop(
        string kubernetes, string tag, string? etcd, string? then, params string[] path)
    {
        EtcdTopology now = Topology(kubernetes, tag);
        IReadOnlyList<EtcdTopology> links = UpgradePath.Hops(now, UpgradePath.Desired(now, etcd, then), EtcdImage.VersionOf(tag)!);

        Assert.Equal(path, links.Select(l => $"{l.KubernetesVersion} {l.ImageTag}"));
        Assert.All(links, link => TopologyRules.Validate(link));
    }

    [Fact]
    public void The_path_does_not_downgrade_members_that_already_run_a_later_version()
    {
        EtcdTopology now = Topology("v1.34.10", "3.6.14-0");
        IReadOnlyList<EtcdTopology> links =
            UpgradePath.Hops(now, UpgradePath.Desired(now, "3.7.1", null), new(3, 5, 33), new(3, 6, 14), new(3, 6, 14));

        Assert.Equal(["3.6.14-0", "3.7.1-0"], links.Select(l => l.ImageTag));
    }

    // The manifest of 1.36 does not work with etcd 3.5. A separate hop for the manifest would upgrade members that already run 3.5.
    [Theory]
    [InlineData("3.6.14")]
    [InlineData("3.5.33")]
    public void A_downgrade_path_is_the_same_wherever_it_was_interrupted(string first)
    {
        EtcdTopology now = Topology("v1.36.3", "3.6.14-0");
        IReadOnlyList<EtcdTopology> links =
            UpgradePath.Hops(now, UpgradePath.Desired(now, "3.5.33", "v1.35.7"), Version.Parse(first), new(3, 6, 14));

        Assert.Equal(["v1.35.7 3.5.33-0"], links.Select(l => $"{l.KubernetesVersion} {l.ImageTag}"));
    }

    [Fact]
    public void A_custom_registry_keeps_its_tag_format()
        => Assert.Equal(
            "3.5.24", UpgradePath.Desired(Topology("v1.33.13", "3.5.16") with { ImageRepository = "mirror" }, "3.5.24", null).ImageTag);

    // etcd 3.6 knows both names, and exits if both are set.
    [Fact]
    public void An_experimental_argument_is_renamed_to_match_the_flag_in_the_new_manifest()
    {
        EtcdTopology now = Topology("v1.33.13", "3.6.8-0") with { ExtraArgs = [new("experimental-watch-progress-notify-interval", "10s")] };
        EtcdTopology desired = UpgradePath.Desired(now, "3.6.8", "v1.36.3");

        Assert.Equal(new EtcdNameValue("watch-progress-notify-interval", "10s"), Assert.Single(desired.ExtraArgs));
        TopologyRules.Validate(desired);
    }

    [Theory]
    [InlineData("3.5.24", "3.6.8", "experimental-compact-hash-check-enabled=true", "experimental-compact-hash-check-enabled=true")]
    [InlineData("3.6.8", "3.7.0", "experimental-corrupt-check-time=1m", "corrupt-check-time=1m")]
    [InlineData("3.6.8", "3.5.24", "corrupt-check-time=1m", "experimental-corrupt-check-time=1m")]
    [InlineData("3.6.8", "3.5.24", "feature-gates=CompactHashCheck=true,InitialCorruptCheck=true",
        "experimental-compact-hash-check-enabled=true", "experimental-initial-corrupt-check=true")]
    [InlineData("3.4.23", "3.5.24", "snapshot-count=9", "snapshot-count=9")]

    // A flag without an equivalent is kept, and the topology rules then refuse it.
    [InlineData("3.4.23", "3.5.24", "debug=true", "debug=true")]
    public void Arguments_get_the_names_that_the_new_etcd_knows(string from, string to, string argument, params string[] then)
    {
        EtcdTopology now = Topology("v1.33.13", from + "-0") with { ExtraArgs = [new(argument)] };
        EtcdTopology desired = UpgradePath.Desired(now, to, null);

        Assert.Equal(then, desired.ExtraArgs.Select(a => $"{a.Name}={a.Value}"));
    }

    // An extra argument replaces kubeadm's feature-gates flag, which enables the corruption check at startup.
    [Fact]
    public void A_flag_that_becomes_a_feature_gate_is_merged_with_the_existing_feature_gates()
    {
        EtcdTopology now = Topology("v1.36.3", "3.6.11-0") with
        {
            ExtraArgs = [new("experimental-stop-grpc-service-on-defrag=true")],
            Members = [new("infra0", "10.0.0.6") { ExtraArgs = [new("experimental-compact-hash-check-enabled=true")] }],
        };
        EtcdTopology desired = UpgradePath.Desired(now, "3.7.0", null);

        Assert.Equal(
            new EtcdNameValue("feature-gates", "InitialCorruptCheck=true,StopGRPCServiceOnDefrag=true"), Assert.Single(desired.ExtraArgs));
        Assert.Equal(
            new EtcdNameValue("feature-gates", "InitialCorruptCheck=true,StopGRPCServiceOnDefrag=true,CompactHashCheck=true"),
            Assert.Single(desired.Members[0].ExtraArgs));
    }

    private static EtcdTopology Topology(string kubernetes, string tag) => new()
    {
        KubernetesVersion = kubernetes,
        ImageTag = tag,
        Members = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7"), new("infra2", "10.0.0.8")],
    };
}
