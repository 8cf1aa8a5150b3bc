using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Upgrade;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Tests.Features.Upgrade;

public sealed class ClusterUpgradeTests
{
    private static readonly EtcdTopology Topology = new()
    {
        KubernetesVersion = "v1.34.10",
        ImageTag = "3.5.32-0",
        Members = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7"), new("infra2", "10.0.0.8")],
    };

    [Fact]
    public void One_member_below_the_required_patch_release_adds_that_release_to_the_upgrade_path()
    {
        var update = new ClusterUpgrade(View("3.5.16", "3.5.32", "3.5.32"), UpgradePath.Desired(Topology, "3.6.14", null), "/staging");

        Assert.Equal(["3.5.32-0", "3.6.14-0"], update.Hops.Select(l => l.ImageTag));
        Wording.Approve(Row(update, UpgradeCheckKind.UpgradePath).Finding);
        Assert.Equal("infra0: 3.5.16; infra1, infra2: 3.5.32", Row(update, UpgradeCheckKind.Version).Finding);
        Assert.DoesNotContain(update.Checks.Evaluate(), c => c.Severity == EtcdCheckSeverity.Error);
    }

    [Fact]
    public void An_argument_that_the_new_etcd_does_not_know_blocks_the_upgrade()
    {
        EtcdTopology old = Topology with { KubernetesVersion = "v1.30.14", ImageTag = "3.4.23-0", ExtraArgs = [new("debug=true")] };
        var update = new ClusterUpgrade(View(old, "3.4.23", "3.4.23", "3.4.23"), UpgradePath.Desired(old, "3.5.30", null), "/staging");

        UpgradeCheck row = Row(update, UpgradeCheckKind.Arguments);
        Assert.Equal(EtcdCheckSeverity.Error, row.Severity);
        Assert.Contains("--debug", row.Finding, StringComparison.Ordinal);
    }

    // etcd-io/etcd#22804
    [Theory]
    [InlineData(null, "v1.37.4", true)]
    [InlineData(null, "v1.38.0", true)]
    [InlineData("3.7.3", null, true)]
    [InlineData("3.7.4", "v1.38.0", false)]
    [InlineData("3.6.18", null, false)]
    public void An_upgrade_from_etcd_3_5_to_a_release_that_crashes_on_its_log_is_refused(string? etcd, string? kubernetes, bool isRefused)
    {
        var update = new ClusterUpgrade(View("3.5.32", "3.6.11", "3.6.11"), UpgradePath.Desired(Topology, etcd, kubernetes), "/staging");

        UpgradeCheck path = Row(update, UpgradeCheckKind.UpgradePath);

        Assert.Equal(isRefused, path.Severity == EtcdCheckSeverity.Error);
        Assert.Equal(isRefused, path.Remedy.Contains("-EtcdVersion 3.7.5", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("3.7.3", null, "v1.34.13")]
    [InlineData(null, "v1.38.0", "v1.38.0")]
    public void The_refusal_of_a_release_that_would_crash_has_one_remedy_and_it_works(string? etcd, string? kubernetes, string advised)
    {
        EtcdTopology old = Topology with { KubernetesVersion = "v1.33.13" };

        UpgradeCheck refusal = Assert.Single(Errors(etcd, kubernetes));

        Wording.Mentions(refusal.Remedy, $"-EtcdVersion 3.7.5 -KubernetesVersion {advised}");
        Assert.Empty(Errors("3.7.5", advised));

        IEnumerable<UpgradeCheck> Errors(string? etcd, string? kubernetes)
            => new ClusterUpgrade(View(old, "3.5.32", "3.5.32", "3.5.32"), UpgradePath.Desired(old, etcd, kubernetes), "/staging")
                .Checks.Evaluate().Where(check => check.Severity == EtcdCheckSeverity.Error);
    }

    [Fact]
    public void An_upgrade_never_passes_through_a_release_that_crashes_on_the_log_of_etcd_3_5()
    {
        var update = new ClusterUpgrade(View("3.5.32", "3.5.32", "3.5.32"), UpgradePath.Desired(Topology, "3.8.0", null), "/staging");

        Assert.Equal(["3.6.11-0", "3.7.4-0", "3.8.0-0"], update.Hops.Select(hop => hop.ImageTag));
    }

    [Theory]
    [InlineData("3.5.30", true)]
    [InlineData("3.5.33", false)]
    [InlineData("3.6.11", true)]
    [InlineData("3.6.13", false)]
    public void With_the_v2_check_skipped_a_release_that_cannot_skip_it_is_refused(string etcd, bool isRefused)
    {
        EtcdTopology old = Topology with { ExtraArgs = [new("v2-deprecation=write-only-skip-check")] };
        EtcdTopology desired = UpgradePath.Desired(old, etcd, null);
        ClusterView view = View(old, "3.5.32", "3.5.32", "3.5.32");
        EtcdMember member = old.Members[0];
        string manifest = EtcdManifest.Write(desired, member);

        EtcdHostException? restart = RestartRule.Refusal("host", member, manifest, view.Hosts[member.Name], view);

        Assert.Equal(isRefused ? "ExtraArgValueUnsupported" : null, restart?.ErrorId);
        Assert.Equal(isRefused, Row(new(view, desired, "/staging"), UpgradeCheckKind.Arguments).Severity == EtcdCheckSeverity.Error);
    }

    [Fact]
    public void With_the_v2_check_skipped_an_upgrade_passes_through_a_release_that_can_skip_it()
    {
        EtcdTopology old = Topology with { ExtraArgs = [new("v2-deprecation=write-only-skip-check")] };
        var update = new ClusterUpgrade(View(old, "3.5.32", "3.5.32", "3.5.32"), UpgradePath.Desired(old, "3.7.5", null), "/staging");

        Assert.Equal(["3.6.13-0", "3.7.5-0"], update.Hops.Select(hop => hop.ImageTag));
        Assert.DoesNotContain(update.Checks.Evaluate(), c => c.Severity == EtcdCheckSeverity.Error);
    }

    [Fact]
    public void The_previous_minor_version_is_refused_once_no_member_runs_it()
    {
        EtcdTopology desired = UpgradePath.Desired(Topology, "3.4.23", null);
        Assert.Equal(
            EtcdCheckSeverity.Error,
            Row(new(View("3.5.32", "3.5.32", "3.5.32"), desired, "/staging"), UpgradeCheckKind.UpgradePath).Severity);
        Assert.Equal(
            EtcdCheckSeverity.Passed,
            Row(new(View("3.4.23", "3.5.32", "3.5.32"), desired, "/staging"), UpgradeCheckKind.UpgradePath).Severity);
    }

    [Theory]
    [InlineData("3.6.14", "3.5.33", true, null)]
    [InlineData("3.6.14", "3.5.33", false, "-Downgrade")]
    [InlineData("3.7.1", "3.5.33", true, "Update-EtcdCluster -Downgrade")]
    [InlineData("3.6.14", "3.5.16", true, "3.5.16")] // 3.5.16 is too old for a later upgrade to 3.6.
    [InlineData("3.6.14", "3.4.23", true, "-Downgrade")]
    [InlineData("3.5.33", "3.4.23", true, "snapshot")]
    public void A_downgrade_needs_the_Downgrade_switch_and_etcd_3_6_and_goes_back_one_minor_version(
        string now, string desired, bool mayDowngrade, string? remedy)
    {
        EtcdTopology topology = Topology with { ImageTag = now + "-0" };
        var update = new ClusterUpgrade(View(topology, now, now, now), UpgradePath.Desired(topology, desired, null), "/staging")
        {
            MayDowngrade = mayDowngrade,
        };

        UpgradeCheck path = Row(update, UpgradeCheckKind.UpgradePath);
        Assert.Equal(remedy is null ? EtcdCheckSeverity.Passed : EtcdCheckSeverity.Error, path.Severity);
        Wording.Mentions(path.Remedy, remedy ?? "");
        Wording.Approve(path.Remedy);
        Assert.True(update.DowngradesData);
    }

    [Fact]
    public void A_downgrade_that_skips_a_required_patch_release_is_refused_with_the_rule()
    {
        EtcdTopology now = Topology with { ImageTag = "3.7.0-0" };
        var update = new ClusterUpgrade(View(now, "3.7.0", "3.7.0", "3.7.0"), UpgradePath.Desired(now, "3.6.8", null), "/staging")
        {
            MayDowngrade = true,
        };

        string finding = Row(update, UpgradeCheckKind.UpgradePath).Finding;

        Wording.Mentions(finding, "3.6.11");
        Wording.Approve(finding);
    }

    [Fact]
    public void A_started_downgrade_can_be_resumed_or_rolled_back()
    {
        EtcdTopology now = Topology with { ImageTag = "3.5.33-0" };
        ClusterView view = View(now, "3.5.33", "3.6.14", "3.6.14");
        EtcdQuorumMember[] members =
        [
            .. view.Quorum.Members.Select(
                m => m.Health!.Version == "3.5.33"
                    ? m
                    : m with { Health = m.Health with { StorageVersion = "3.5.0", DowngradeTarget = "3.5.0" } }),
        ];
        view = view with { Quorum = view.Quorum with { Members = members } };

        EtcdTopology before = Assert.IsType<EtcdTopology>(ClusterUpgrade.RollbackTarget(view, false));
        Assert.Equal("3.6.14-0", before.ImageTag);
        ClusterUpgrade back = new(view, before, "/staging");
        ClusterUpgrade on = new(view, UpgradePath.Desired(now, "3.5.33", null), "/staging");
        Assert.Equal((true, false), (back.CancelsDowngrade, back.DowngradesData));
        Assert.Equal((false, false), (on.CancelsDowngrade, on.DowngradesData));
        Assert.DoesNotContain(back.Checks.Evaluate().Concat(on.Checks.Evaluate()), c => c.Severity == EtcdCheckSeverity.Error);
    }

    // etcd 3.5 does not report a downgrade, and ends the downgrade when it becomes the leader.
    [Theory]
    [InlineData(false, false, "3.5.33-0")]
    [InlineData(true, false, "3.6.14-0")]
    [InlineData(true, true, "3.6.14-0")]
    public void A_downgrade_that_etcd_no_longer_reports_can_still_be_rolled_back(bool wasBegun, bool isNewestDown, string before)
    {
        ClusterView view = View(Topology with { ImageTag = "3.5.33-0" }, "3.5.33", "3.5.33", "3.6.14");
        if (isNewestDown)
        {
            EtcdQuorumMember down = view.Quorum.Members[2] with { ServingState = EtcdServingState.NotServing, Health = null };
            view = view with { Quorum = view.Quorum with { Members = [.. view.Quorum.Members.Take(2), down] } };
        }

        Assert.Equal(before, ClusterUpgrade.RollbackTarget(view, wasBegun)?.ImageTag);
        Assert.Null(ClusterUpgrade.RollbackTarget(View(Topology with { ImageTag = "3.5.33-0" }, "3.5.33", "3.5.33", "3.5.33"), wasBegun));
    }

    // The third member is held, so its version is the rollback target.
    [Theory]
    [InlineData("3.5.30", "3.5.16")]
    [InlineData("3.5.16", "3.5.30")]
    [InlineData("3.5.30", "3.5.16", "3.5.16")]
    [InlineData("3.5.16", "3.5.30", "3.5.30")]
    [InlineData("3.5.30", "3.5.16", "3.5.32")]
    public void The_rollback_of_a_patch_change_targets_the_version_of_the_held_member(string held, params string[] patches)
    {
        ClusterView view = View(Topology with { ImageTag = held + "-0" }, held, held, held);
        bool isDown = false;
        foreach (string patch in patches)
        {
            EtcdTopology desired = UpgradePath.Desired(view.Quorum.Topology, patch, null);
            isDown = new ClusterUpgrade(view, desired, "/staging").IsDowngradeDirection(isDown);
            view = View(desired, patch, patch, held);
        }

        EtcdTopology before = Assert.IsType<EtcdTopology>(ClusterUpgrade.RollbackTarget(view, isDown));
        Assert.Equal(held + "-0", before.ImageTag);

        // An interrupted rollback keeps its direction.
        Assert.Equal(isDown, new ClusterUpgrade(view, before, "/staging").IsDowngradeDirection(isDown));
    }

    [Fact]
    public void The_upgrade_waits_for_a_member_that_is_still_starting_with_the_intermediate_patch_release()
    {
        ClusterView view = View("3.5.33", "3.5.33", "3.5.33");
        EtcdQuorumMember starting = view.Quorum.Members[2] with { ServingState = EtcdServingState.NotServing, Health = null };
        view = view with { Quorum = view.Quorum with { Members = [.. view.Quorum.Members.Take(2), starting] } };
        Assert.Equal("infra2", new ClusterUpgrade(view, UpgradePath.Desired(Topology, "3.6.14", null), "/staging").Starting?.Name);
    }

    [Fact]
    public void An_unhealthy_member_blocks_the_upgrade()
    {
        ClusterView view = View("3.5.16", "3.5.16", "3.5.16");
        view = view with { Quorum = view.Quorum with { Problems = ["infra1: connection refused"] } };
        UpgradeCheck row = Row(new(view, UpgradePath.Desired(Topology, "3.5.30", null), "/staging"), UpgradeCheckKind.Health);
        Assert.Equal((EtcdCheckSeverity.Error, "infra1: connection refused"), (row.Severity, row.Finding));
    }

    [Fact]
    public void The_rollback_target_is_the_image_of_an_old_member_and_there_is_none_once_all_are_upgraded()
    {
        Assert.Equal("3.4.23-0", ClusterUpgrade.RollbackTarget(View("3.4.23", "3.5.32", "3.5.32"), false)?.ImageTag);
        Assert.Equal("3.4.23-0", ClusterUpgrade.RollbackTarget(View("3.4.23", "3.4.23", "3.4.23"), false)?.ImageTag);
        Assert.Null(ClusterUpgrade.RollbackTarget(View("3.5.32", "3.5.32", "3.5.32"), false));
    }

    // The member that is down has the manifest of 3.5.32. The topology file may have either version.
    [Theory]
    [InlineData("3.4.23-0")]
    [InlineData("3.5.32-0")]
    public void An_upgrade_that_was_interrupted_while_the_new_etcd_was_down_can_be_rolled_back(string tag)
    {
        ClusterView view = View(Topology with { KubernetesVersion = "v1.30.14", ImageTag = tag }, "3.5.32", "3.4.23", "3.4.23");
        EtcdQuorumMember down =
            view.Quorum.Members[0] with { ServingState = EtcdServingState.NotServing, Reason = "connection refused", Health = null };
        view = view with
        {
            Quorum = view.Quorum with { Members = [down, .. view.Quorum.Members.Skip(1)], Problems = ["infra0: connection refused"] },
        };

        EtcdTopology before = Assert.IsType<EtcdTopology>(ClusterUpgrade.RollbackTarget(view, false));
        Assert.Equal("3.4.23-0", before.ImageTag);
        Assert.Equal(EtcdCheckSeverity.Warning, Row(new(view, before, "/staging"), UpgradeCheckKind.Health).Severity);

        // The member may still be starting. Resuming the upgrade waits for it, and is refused if it stays down.
        var onwards = new ClusterUpgrade(view, UpgradePath.Desired(view.Quorum.Topology, "3.5.32", null), "/staging");
        Assert.Equal((null, "infra0"), (new ClusterUpgrade(view, before, "/staging").Starting?.Name, onwards.Starting?.Name));
        Assert.Equal(EtcdCheckSeverity.Error, Row(onwards, UpgradeCheckKind.Health).Severity);
    }

    [Fact]
    public void The_previous_minor_version_is_allowed_once_etcd_has_downgraded_the_storage_version()
    {
        EtcdTopology now = Topology with { ImageTag = "3.6.11-0" };
        ClusterView view = View(now, "3.6.11", "3.6.11", "3.6.11");
        EtcdTopology desired = UpgradePath.Desired(now, "3.5.32", null);
        Assert.Equal(EtcdCheckSeverity.Error, Row(new(view, desired, "/staging"), UpgradeCheckKind.UpgradePath).Severity);

        view = view with
        {
            Quorum = view.Quorum with
            {
                Members = [.. view.Quorum.Members.Select(m => m with { Health = m.Health! with { StorageVersion = "3.5.0" } })],
            },
        };
        Assert.Equal(EtcdCheckSeverity.Passed, Row(new(view, desired, "/staging"), UpgradeCheckKind.UpgradePath).Severity);
    }

    private static UpgradeCheck Row(ClusterUpgrade update, UpgradeCheckKind check)
        => Assert.Single(update.Checks.Evaluate(), c => c.Check == check);

    private static ClusterView View(params string[] versions) => View(Topology, versions);

    private static ClusterView View(EtcdTopology topology, params string[] versions) => new()
    {
        Quorum = new()
        {
            Topology = topology,
            ClusterId = "c",
            IsMemberListKnown = true,
            Members =
            [
                .. topology.Members.Zip(versions, (m, version) => new EtcdQuorumMember
                {
                    Name = m.Name,
                    Member = m,
                    ServingState = EtcdServingState.Serving,
                    Health = new EtcdEndpointHealth { Endpoint = "", Healthy = true, Took = default, Version = version },
                }),
            ],
        },
        Hosts = topology.Members.Zip(versions).ToDictionary(
            m => m.First.Name,
            m => new HostEtcd(
                [],
                [],
                IsKubeletRunning: true,
                EtcdManifest.Write(topology with { KubernetesVersion = "v1.30.14", ImageTag = m.Second + "-0" }, m.First),
                new DataOwnership(EtcdDataOwner.ThisMember, ""))),
    };
}
