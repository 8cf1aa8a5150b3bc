using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Configuration.Releases;

public sealed class VersionGateTests
{
    [Theory]
    [InlineData("v1.36.3", "3.5.24-0", "--feature-gates", "v1.36.3 3.6.8-0 v1.35.12 3.5.24-0")]
    [InlineData("v1.36.3", "3.5.99-custom", "--feature-gates", "v1.35.12 3.5.99-custom")]
    [InlineData("v1.33.13", "3.7.0-0", "--experimental-initial-corrupt-check", "v1.34.13 3.7.0-0")]
    [InlineData("v1.33.13", "3.4.23-0", "/livez", "v1.33.13 3.5.24-0 v1.30.14 3.4.23-0")]
    [InlineData("v1.31.0", "3.5.10-0", "/readyz", "v1.30.14 3.5.10-0")]
    [InlineData("v1.25.0", "3.4.3-0", "--experimental-watch-progress-notify-interval", "v1.24.17 3.4.3-0")]
    [InlineData("v1.16.0", "3.2.24", "--listen-metrics-urls", "v1.15.12 3.2.24")]
    [InlineData("v1.15.12", "3.6.8-0", "shell", "v1.16.15 3.6.8-0")]
    public void Incompatible_Kubernetes_and_etcd_versions_are_refused_with_the_reason_and_an_alternative(
        string version, string tag, string reason, string nearest)
    {
        EtcdTopologyException refusal = Refusal(Samples.Guide(version) with { ImageTag = tag });

        Assert.Equal("ImageTagIncompatible", refusal.ErrorId);
        Assert.Contains($"'{tag}'", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(version, refusal.Message, StringComparison.Ordinal);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Wording.Mentions(refusal.RecommendedAction, nearest.Split(' '));
        Wording.Approve([refusal.Message, refusal.RecommendedAction]);
        Assert.Equal(tag, refusal.Subject);
    }

    [Theory]
    [InlineData("v1.33.13", "3.5.16-0")]
    [InlineData("v1.30.14", "3.4.23-0")]
    [InlineData("v1.21.14", "3.4.23-0")]
    [InlineData("v1.31.14", "3.4.30-0")]
    [InlineData("v1.35.6", "3.6.0-0")]
    [InlineData("v1.36.3", "3.7.0")]
    [InlineData("v1.16.15", "3.6.8-0")]
    public void Compatible_Kubernetes_and_etcd_versions_are_accepted(string version, string tag)
        => VersionGate.Check(Samples.Guide(version) with { ImageTag = tag }, []);

    [Fact]
    public void A_manifest_can_still_be_generated_for_incompatible_versions()
    {
        EtcdTopology topology = Samples.Guide() with { ImageTag = "3.5.99-custom" };

        Assert.Contains("/etcd:3.5.99-custom\n", EtcdManifest.Write(topology, topology.Members[0]), StringComparison.Ordinal);
        Assert.Equal("ImageTagIncompatible", Refusal(topology).ErrorId);
    }

    [Theory]
    [InlineData("v1.33.13", null, "feature-gates", "3.5.24")]
    [InlineData("v1.36.3", null, "enable-v2", "3.6.8")]
    [InlineData("v1.36.3", null, "proxy", "3.6.8")]
    [InlineData("v1.36.3", "3.7.0-0", "experimental-corrupt-check-time", "3.7.0")]
    [InlineData("v1.30.14", "3.4.23-0", "socket-reuse-port", "3.4.23")]
    [InlineData("v1.21.0", null, "max-concurrent-streams", "3.4.13")]
    [InlineData("v1.36.3", null, "next-cluster-version-compatible", "3.6.8")]
    public void An_extra_argument_that_this_etcd_does_not_support_is_refused(string version, string? tag, string flag, string etcd)
    {
        EtcdTopologyException refusal = Refusal(Samples.Guide(version) with { ImageTag = tag, ExtraArgs = [new(flag, "x")] });

        Assert.Equal("ExtraArgUnsupported", refusal.ErrorId);
        Assert.Contains($"etcd {etcd} ", refusal.Message, StringComparison.Ordinal);
        Wording.Mentions(refusal.Message, $"--{flag}");
        Wording.Approve([refusal.Message, refusal.RecommendedAction]);
        Assert.Equal(flag, refusal.Subject);
    }

    [Theory]
    [InlineData("v1.36.3", "feature-gates")]
    [InlineData("v1.36.3", "experimental-corrupt-check-time")]
    [InlineData("v1.33.13", "experimental-corrupt-check-time")]
    [InlineData("v1.31.14", "tls-min-version")]
    [InlineData("v1.13.0", "quota-backend-bytes")]
    public void An_extra_argument_that_this_etcd_supports_is_accepted(string version, string flag) =>
        Assert.DoesNotContain(
            Warnings(Samples.Guide(version) with { ExtraArgs = [new(flag, "x")] }), w => w.Contains(flag, StringComparison.Ordinal));

    [Theory]
    [InlineData(
        "v1.36.3", null, "experimental-initial-corrupt-check", "false", "experimental-initial-corrupt-check",
        "--feature-gates=InitialCorruptCheck")]
    [InlineData(
        "v1.34.9", null, "experimental-watch-progress-notify-interval", "1s", "experimental-watch-progress-notify-interval",
        "--watch-progress-notify-interval")]
    [InlineData(
        "v1.33.13", "3.6.8-0", "watch-progress-notify-interval", "1s", "experimental-watch-progress-notify-interval",
        "--watch-progress-notify-interval")]
    [InlineData(
        "v1.33.13", "3.6.8-0", "feature-gates", "InitialCorruptCheck=false", "experimental-initial-corrupt-check",
        "--feature-gates=InitialCorruptCheck")]
    public void A_setting_given_under_both_its_old_and_new_name_is_refused(
        string version, string? tag, string name, string value, string old, string renamed)
    {
        EtcdTopologyException refusal = Refusal(Samples.Guide(version) with { ImageTag = tag, ExtraArgs = [new(name, value)] });

        Assert.Equal("ExtraArgAliasConflict", refusal.ErrorId);
        Assert.Contains($"--{old} ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(renamed, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(old, refusal.Subject);
    }

    [Theory]
    [InlineData("v1.36.3", "feature-gates", "InitialCorruptCheck=false")]
    [InlineData("v1.36.3", "watch-progress-notify-interval", "1s")]
    [InlineData("v1.33.13", "experimental-initial-corrupt-check", "false")]
    [InlineData("v1.36.3", "experimental-corrupt-check-time", "1h")]
    public void A_setting_given_under_one_name_is_accepted(string version, string name, string value) =>
        VersionGate.Check(Samples.Guide(version) with { ExtraArgs = [new(name, value)] }, []);

    [Fact]
    public void An_unknown_extra_argument_causes_a_warning() =>
        Wording.Approve(Warnings(Samples.Guide() with { ExtraArgs = [new("quota-backend-byte", "1")] }));

    [Theory]
    [InlineData("latest")]
    [InlineData("custom-3.5.24")]
    [InlineData("3.6")]
    [InlineData("3.1.12")]
    public void A_tag_without_a_known_version_causes_a_warning(string tag) =>
        Assert.Contains(
            $"'{tag}'",
            Assert.Single(Warnings(Samples.Guide() with { ImageTag = tag, ExtraArgs = [new("enable-v2", "true")] })),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("v1.22.0", null)]
    [InlineData("v1.24.0", "3.5.2-0")]
    [InlineData("v1.24.0", null)]
    [InlineData("v1.21.0", null)]
    [InlineData("v1.13.0", null)]
    [InlineData("v1.36.3", "3.6.14-0")]
    [InlineData("v1.36.3", "3.6.15-0")]
    [InlineData("v1.37.1", "3.7.1-0")]
    [InlineData("v1.33.13", "3.5.25-0")]
    [InlineData("v1.33.13", "3.5.34-0")]
    public void An_etcd_version_with_a_known_advisory_causes_a_warning(string version, string? tag) =>
        Wording.Approve(EtcdAdvisories.Of(Samples.Guide(version) with { ImageTag = tag }));

    [Theory]
    [InlineData("v1.37.1", "3.7.5-0")]
    [InlineData("v1.36.3", "3.6.18-0")]
    [InlineData("v1.33.13", "3.5.37-0")]
    [InlineData("v1.21.14", "3.4.38-0")]
    public void An_etcd_version_without_an_advisory_causes_no_warning(string version, string? tag) =>
        Assert.Empty(EtcdAdvisories.Of(Samples.Guide(version) with { ImageTag = tag }));

    [Theory]
    [InlineData("3.7.4", "3.7.5")]
    [InlineData("3.6.17", "3.6.18")]
    [InlineData("3.5.36", "3.5.37")]
    public void The_releases_of_November_2026_have_only_the_advisory_about_defragmentation(string etcd, string fix)
        => Wording.Mentions(Assert.Single(EtcdAdvisories.Of(Version.Parse(etcd))), "defragmentation", fix);

    [Fact]
    public void Every_advisory_names_a_release_that_has_no_advisory()
    {
        foreach (Version newest in EtcdAdvisories.Recommended)
        {
            foreach (int patch in Enumerable.Range(0, newest.Build))
            {
                string[] advisories = [.. EtcdAdvisories.Of(new Version(3, newest.Minor, patch))];
                Assert.NotEmpty(advisories);
                Assert.All(advisories, text => Wording.Mentions(text, $"Use {newest} or newer"));
            }
        }
    }

    [Theory]
    [InlineData("tls-min-version", "3.4.24", false)]
    [InlineData("tls-min-version", "3.4.25", true)]
    [InlineData("tls-min-version", "3.5.7", false)]
    [InlineData("tls-min-version", "3.5.8", true)]
    [InlineData("tls-min-version", "3.6.0", true)]
    [InlineData("tls-min-version", "4.0.0", true)]
    [InlineData("tls-min-version", "3.3.27", false)]
    [InlineData("experimental-initial-corrupt-check", "3.6.99", true)]
    [InlineData("experimental-initial-corrupt-check", "3.7.0", false)]
    public void A_backported_flag_is_supported_from_its_patch_release_in_each_minor_version(string flag, string etcd, bool holds) =>
        Assert.Equal(holds, EtcdFlags.Find(flag)!.Includes(Version.Parse(etcd)));

    private static List<string> Warnings(EtcdTopology topology)
    {
        List<string> warnings = [];
        VersionGate.Check(topology, warnings);
        return warnings;
    }

    private static EtcdTopologyException Refusal(EtcdTopology topology)
        => Assert.Throws<EtcdTopologyException>(() => VersionGate.Check(topology, []));

    [Fact]
    public void A_custom_metrics_port_is_refused_if_etcd_has_no_metrics_listener()
    {
        EtcdTopology topology = Samples.Guide("v1.13.12") with { MetricsPort = 3381 };

        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(() => TopologyRules.Validate(topology));

        Assert.Equal("ExtraArgUnsupported", error.ErrorId);
        Assert.Contains("listen-metrics-urls", error.Message, StringComparison.Ordinal);
    }
}
