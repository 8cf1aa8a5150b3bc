using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>Splits an upgrade or downgrade into <see cref="Hops"/>, and runs the checks before and after it. Changes no member.</summary>
/// <param name="view">The current state of the cluster, including all hosts.</param>
/// <param name="desired">The desired topology, from <see cref="UpgradePath.Desired"/>.</param>
internal sealed class ClusterUpgrade(ClusterView view, EtcdTopology desired, string stagingPath)
{
    private static readonly TimeSpan HostTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PullTime = TimeSpan.FromMinutes(10);

    // How long to wait for the cluster version after all members run the new version. The leader checks their versions every 4 s.
    private static readonly TimeSpan ClusterVersionTimeout = TimeSpan.FromSeconds(30);

    private readonly Version? _oldest = Oldest(view);

    /// <summary>
    /// The topologies that all members must run, one after another. The last is the desired one. Empty if no member reports its version.
    /// </summary>
    public IReadOnlyList<EtcdTopology> Hops { get; } =
        Oldest(view) is null ? [] : UpgradePath.Hops(view.Quorum.Topology, desired, [.. Running(view).Select(m => m.Version)]);

    /// <summary>-Downgrade: whether etcd may convert its data for an older minor version. Only a later upgrade can reverse that.</summary>
    public bool MayDowngrade { get; init; }

    /// <summary>Whether the data is of a newer minor version than the desired one, so that etcd must convert it first.</summary>
    public bool DowngradesData => VersionOf(desired)?.Minor < view.DataMinor;

    public bool DowngradesDataBefore(EtcdTopology hop) => DowngradesData && hop == Last;

    /// <summary>Checks whether a hop moves any member to a newer minor version.</summary>
    public bool RaisesMinor(EtcdTopology hop)
        => VersionOf(hop)?.Minor > (Hops.TakeWhile(earlier => earlier != hop).Select(VersionOf).LastOrDefault() ?? _oldest)?.Minor;

    /// <summary>etcd 3.6 does not start if the v2 store contains client data, so an upgrade from 3.5 must check it.</summary>
    public bool ChecksV2Store => _oldest?.Minor <= EtcdUpgrade.LastWithV2Store
        && VersionOf(desired)?.Minor > EtcdUpgrade.LastWithV2Store;

    /// <summary>
    /// The first hop that has the desired etcd version. Once all members have completed it, the upgrade can no longer be rolled back.
    /// </summary>
    public EtcdTopology Last => Hops.First(hop => hop.ImageTag == desired.ImageTag);

    /// <summary>Whether an unfinished downgrade must be canceled first, as one to 3.5 must before 3.6 is installed.</summary>
    public bool CancelsDowngrade => VersionOf(desired)?.Minor > DowngradeMinor(view);

    /// <summary>An unhealthy member that may only need more time to start after an interrupted upgrade; null if there is none.</summary>
    public EtcdMember? Starting
        => view.Quorum.Members.Where(m => !ClusterView.IsHealthy(m)).Select(m => m.Member).OfType<EtcdMember>().FirstOrDefault(MayStart);

    private EtcdTopology Now => view.Quorum.Topology;
    private Version? Next => VersionOf(Hops is [var first, ..] ? first : desired);

    /// <summary>Returns the members that do not run the topology's etcd version.</summary>
    public static IReadOnlyList<EtcdMember> MembersOnOtherVersion(ClusterView view, EtcdTopology topology)
    {
        Version? version = VersionOf(topology);
        return [.. Running(view).Where(m => m.Version != version).Select(m => m.Member)];
    }

    /// <summary>Lists which members run which etcd version, such as <c>infra0, infra1: 3.5.32; infra2: 3.6.11</c>.</summary>
    public static string Versions(ClusterView view) => string.Join("; ", Running(view).GroupBy(m => m.Version).OrderBy(g => g.Key)
        .Select(g => $"{string.Join(", ", g.Select(m => m.Member))}: {g.Key}"));

    /// <summary>Checks whether the desired version starts or continues a downgrade. False if it rolls one back.</summary>
    /// <param name="wasBegun">Whether EtcdHa has recorded the start of a downgrade.</param>
    public bool IsDowngradeDirection(bool wasBegun)
    {
        if (DowngradesData || VersionOf(desired) < _oldest)
        {
            return true;
        }

        return IsDowngrade(view, wasBegun) && VersionOf(desired) <= All(view).Max();
    }

    /// <param name="wasBegun">Whether EtcdHa has recorded the start of a downgrade. etcd never reports one between patch releases, and
    /// stops reporting one between minor versions as soon as a downgraded member becomes the leader.</param>
    private static bool IsDowngrade(ClusterView view, bool wasBegun)
        => DowngradeMinor(view) is not null || (wasBegun && All(view).Distinct().Count() > 1);

    /// <summary>
    /// Returns the topology that rolls back an unfinished upgrade or downgrade. Its version is read from a member that has not been changed
    /// yet. Returns null if all members have been changed.
    /// </summary>
    /// <param name="wasDowngradeBegun">Whether EtcdHa has recorded the start of a downgrade.</param>
    public static EtcdTopology? RollbackTarget(ClusterView view, bool wasDowngradeBegun)
    {
        EtcdTopology topology = view.Quorum.Topology;
        bool isDowngrade = IsDowngrade(view, wasDowngradeBegun);
        Version? left = isDowngrade ? All(view).Max() : Oldest(view);
        string? image = topology.Members.Select(m => view.Hosts.GetValueOrDefault(m.Name)?.Manifest)
            .OfType<string>().Select(ManifestDifference.ImageOf).FirstOrDefault(i => i is not null && EtcdImage.VersionIn(i) == left);
        return image is not null && (isDowngrade || All(view).Append(VersionOf(topology)).Any(v => v > left))
            ? UpgradePath.WithTag(topology, image.Split('@')[0].Split(':')[^1]) : null;
    }

    public async Task<IReadOnlyList<UpgradeCheck>> CheckAsync(
        ClusterHosts hosts, IEtcdClusterClient health, CancellationToken cancellationToken)
    {
        string[][] images = await Task.WhenAll(Now.Members.Select(m => MissingImagesAsync(hosts, m, cancellationToken)));
        IReadOnlyList<CheckResult>?[] disks = await Task.WhenAll(
            Now.Members.Select(m => hosts.TryQueryAsync(m, DiskSpace(m), HostTime, cancellationToken)));
        return [.. Evaluate(), .. await CheckWithEtcdAsync(health, cancellationToken), CheckImages(images), CheckDisks(disks)];
    }

    /// <summary>Pulls the images of all hops on all hosts, even if this command upgrades only some members.</summary>
    /// <exception cref="EtcdHostException"><c>ImageDigestMismatch</c>: the same tag has different digests on different hosts.</exception>
    public async Task PullAsync(ClusterContext context, CancellationToken cancellationToken)
    {
        var pulled = new ConcurrentBag<EtcdHostImage>();
        await context.OnHostsAsync(Now.Members, async (member, session, token) =>
        {
            foreach (EtcdTopology hop in Hops.DistinctBy(EtcdImage.For))
            {
                context.Events.Progress(member, "Pulling " + EtcdImage.For(hop));
                var target = new MemberTarget(hop, member, session.HostName, stagingPath);
                pulled.Add(await ImagePuller.PullAsync(session, target, PullTime, context.Log, token));
            }
        }, cancellationToken);

        // Different container tools report different digests for the same image.
        foreach (IGrouping<(string Image, string Tool), EtcdHostImage> same in pulled.GroupBy(p => (p.Image, p.Tool)))
        {
            string[] digests = [.. same.Where(p => p.Digest is not null).GroupBy(p => p.Digest)
                .Select(g => $"{string.Join(", ", g.Select(p => p.HostName).Order(StringComparer.Ordinal))}: {g.Key}")];
            if (digests.Length > 1)
            {
                throw new EtcdHostException(EtcdError.ImageDigestMismatch, same.Key.Image, string.Join("; ", digests)) { Subject = Now };
            }
        }
    }

    /// <summary>Runs the pre-upgrade checks that need no further request to etcd or to the hosts.</summary>
    public IEnumerable<UpgradeCheck> Evaluate()
    {
        yield return CheckHealth();
        if (_oldest is null || VersionOf(desired) is not { } version)
        {
            yield return Row(
                UpgradeCheckKind.UpgradePath,
                _oldest is null ? "no member reports its etcd version" : $"{desired.ImageTag} is not a version",
                EtcdCheckSeverity.Error, "Specify a version, such as 3.5.30, and check the cluster with Test-EtcdClusterHealth.");
            yield break;
        }

        yield return Row(
            UpgradeCheckKind.Version, Versions(view),
            Running(view).Select(m => m.Version).Distinct().Count() > 1 ? EtcdCheckSeverity.Information : EtcdCheckSeverity.Passed);
        yield return RollbackRemedy(version) is { } remedy
            ? Row(
                UpgradeCheckKind.UpgradePath,
                $"all members run etcd {_oldest} or newer, and the requested etcd {version} cannot start with the members' data",
                EtcdCheckSeverity.Error, remedy)
            : Row(
                UpgradeCheckKind.UpgradePath, Description, Hops.Count > 1 ? EtcdCheckSeverity.Information : EtcdCheckSeverity.Passed);
        yield return CheckArguments();
        if (Now.ImageDigest is not null && desired.ImageDigest is null)
        {
            yield return Row(
                UpgradeCheckKind.Image, $"the current image is pinned by a digest, but {EtcdImage.For(desired)} is not",
                EtcdCheckSeverity.Warning, "After the upgrade, add the new digest to the topology's image, and run Install-EtcdCluster.");
        }

        string[] advisories = [.. EtcdAdvisories.Of(version)];
        yield return advisories.Length == 0 ? Row(UpgradeCheckKind.Advisory, $"no known issues in etcd {version}")
            : Row(UpgradeCheckKind.Advisory, string.Join(" ", advisories), EtcdCheckSeverity.Warning, "Choose a newer patch release.");
        if (version > _oldest)
        {
            yield return Row(
                UpgradeCheckKind.Rollback,
                version.Minor == _oldest.Minor
                    ? $"you can roll back at any time with Update-EtcdCluster -EtcdVersion {_oldest}, "
                        + $"because every etcd {version.ToString(2)} can read the data"
                    : "Update-EtcdCluster -Undo can roll back the upgrade while at least one member still runs the old etcd version "
                        + "(see -HoldLast); once all members are upgraded, a rollback needs "
                        + (version.Minor >= EtcdUpgrade.FirstWithDowngrade ? "Update-EtcdCluster -Downgrade" : "a snapshot restore"),
                EtcdCheckSeverity.Information);
        }
    }

    /// <summary>The versions that the upgrade passes through, such as <c>from etcd 3.5.16 to 3.5.32, then 3.6.11</c>.</summary>
    public string Description
    {
        get
        {
            IEnumerable<string> steps = Steps.Select(s => s.Hop.KubernetesVersion == s.Before.KubernetesVersion
                ? $"{VersionOf(s.Hop)}" : $"the manifest of Kubernetes {s.Hop.KubernetesVersion}");
            return $"from etcd {string.Join(" and ", Running(view).Select(m => m.Version).Distinct().Order())} to "
                + string.Join(", then ", steps);
        }
    }

    private IEnumerable<(EtcdTopology Hop, EtcdTopology Before)> Steps => Hops.Zip(Hops.Prepend(Now));

    /// <summary>
    /// Waits until etcd's cluster version matches the topology's etcd version, and no downgrade is in progress. etcd raises its cluster
    /// version after all members have been upgraded.
    /// </summary>
    /// <returns>False if the wait timed out after 30 seconds, or if no member reported the cluster version.</returns>
    public static async Task<bool> WaitForClusterVersionAsync(
        IEtcdClusterClient health, EtcdTopology topology, TimeProvider clock, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, ClusterVersionTimeout, TimeSpan.FromSeconds(1));
        return await poll.UntilAsync(IsCurrentAsync, isCurrent => isCurrent, cancellationToken);

        async Task<bool> IsCurrentAsync()
        {
            string? version = await health.ClusterVersionAsync(topology, topology.Members[0], cancellationToken);
            return version?.StartsWith($"{VersionOf(topology)?.ToString(2)}.", StringComparison.Ordinal) == true
                && (await health.CheckAsync(topology, cancellationToken)).All(row => row.DowngradeTarget is null);
        }
    }

    private bool MayStart(EtcdMember member)
    {
        bool hasExpectedVersion = Installed(view, member) is { } installed && (installed == Next || installed == _oldest);
        return hasExpectedVersion && view.Hosts[member.Name].IsKubeletRunning;
    }

    // Returns the etcd version in the member's static pod manifest, whether or not etcd is running.
    private static Version? Installed(ClusterView view, EtcdMember member)
        => view.Hosts.GetValueOrDefault(member.Name)?.Manifest is { } manifest ? RestartRule.VersionOf(manifest) : null;

    // The versions in the manifests count too, because an interrupted upgrade may have left a member that is not running.
    private static IEnumerable<Version> All(ClusterView view) => Running(view).Select(m => m.Version)
        .Concat(view.Quorum.Topology.Members.Select(m => Installed(view, m)).OfType<Version>());

    private static Version? Oldest(ClusterView view) => Running(view).Select(m => m.Version).Min();

    /// <summary>Returns the topology's etcd version, or null if its image tag contains no version.</summary>
    public static Version? VersionOf(EtcdTopology topology) => EtcdImage.VersionOf(EtcdImage.TagOf(topology));

    private static int? DowngradeMinor(ClusterView view)
        => view.Quorum.Members.Max(m => EtcdImage.MinorOf(m.Health?.DowngradeTarget));

    private static IEnumerable<(EtcdMember Member, Version Version)> Running(ClusterView view)
        => view.Quorum.Members.Where(m => m.Member is not null)
            .Select(m => (m.Member!, Version: m.Health?.Version is { } text ? EtcdImage.VersionOf(text) : null))
            .Where(m => m.Version is not null).Select(m => (m.Item1, m.Version!));

    private UpgradeCheck CheckHealth()
    {
        // An interrupted upgrade can leave an unhealthy member whose manifest has neither the oldest running version nor the next one. That
        // is only a warning, because this upgrade replaces the manifest. Any other unhealthy member is an error.
        string[] left =
        [
            .. view.Quorum.Members.Where(m => !ClusterView.IsHealthy(m) && m.Member is not null)
                .Where(m => Installed(view, m.Member!) is { } installedVersion && installedVersion != Next && installedVersion != _oldest)
                .Select(m => $"{m.DisplayName}: {m.Reason}"),
        ];
        string[] problems =
        [
            .. view.Quorum.Problems.Except(left),
            .. view.Quorum.Members.Where(m => m.IsLearner).Select(m => $"{m.Name} is a learner"),
        ];
        if (problems.Length > 0)
        {
            return Row(
                UpgradeCheckKind.Health, string.Join("; ", problems), EtcdCheckSeverity.Error,
                "Repair the cluster first. Run Get-EtcdCluster and Test-EtcdClusterHealth for details.");
        }

        if (left.Length > 0)
        {
            return Row(
                UpgradeCheckKind.Health, string.Join("; ", left), EtcdCheckSeverity.Warning,
                $"The unhealthy member is updated to etcd {Next} first. After that member is healthy, the other members are updated.");
        }

        return Row(UpgradeCheckKind.Health, "all members are healthy, and no alarm is active");
    }

    // Returns advice if the version is too old to start with the cluster's data; otherwise null.
    private string? RollbackRemedy(Version version)
    {
        if (!DowngradesData)
        {
            return null;
        }

        const string Snapshot = "The data from before the upgrade can only be restored from a snapshot.";
        IReadOnlyList<Version> path = EtcdUpgrade.Rollback(Running(view).Max(m => m.Version)!, version);
        Version[] reachable = [.. path.Where(v => v.Minor >= EtcdUpgrade.FirstWithDowngrade - 1)];
        if (reachable.Length < path.Count)
        {
            string alternative = reachable.Length == 0
                ? ""
                : $"Update-EtcdCluster -Downgrade can reach {string.Join(", then ", reachable.AsEnumerable())}. ";
            return "Only etcd 3.6 and newer can convert their data for the previous minor version. " + alternative + Snapshot;
        }

        if (path.Count > 1)
        {
            return $"Downgrade one version at a time, with Update-EtcdCluster -Downgrade: {string.Join(", then ", path)}.";
        }

        return MayDowngrade ? null : "Use -Downgrade, so that etcd first converts its data for the older version. " + Snapshot;
    }

    private async Task<IReadOnlyList<UpgradeCheck>> CheckWithEtcdAsync(IEtcdClusterClient health, CancellationToken cancellationToken)
    {
        int[] minors = [.. Running(view).Select(m => m.Version).Concat(Hops.Select(VersionOf).OfType<Version>()).Select(v => v.Minor)];
        List<UpgradeCheck> rows = [];
        if (view.Endpoint is not { } endpoint)
        {
            return rows;
        }

        if (minors.Any(m => m < 5) && minors.Any(m => m >= 5))
        {
            rows.Add(await QueryAsync(UpgradeCheckKind.Authentication, VersionChange.IsAuthenticationOn, isOn => isOn
                ? Row(
                    UpgradeCheckKind.Authentication,
                    "authentication is enabled, but a cluster that mixes etcd 3.4 and 3.5 does not support authentication",
                    EtcdCheckSeverity.Error,
                    "Run 'etcdctl auth disable' first. When all members run the new version, run 'etcdctl auth enable'.")
                : Row(UpgradeCheckKind.Authentication, "authentication is disabled")));
        }

        if (DowngradesData && RollbackRemedy(VersionOf(desired)!) is null && DowngradeMinor(view) is null)
        {
            string target = VersionOf(desired)!.ToString(2);
            rows.Add(await QueryAsync(UpgradeCheckKind.UpgradePath, VersionChange.ValidateDowngrade(target), _ => Row(
                UpgradeCheckKind.Rollback,
                $"Update-EtcdCluster -Undo can roll back this downgrade while at least one member does not run etcd {target} yet "
                + "(see -HoldLast); once all members are downgraded, only a new upgrade can restore the newer version",
                EtcdCheckSeverity.Information)));
        }

        return rows;

        async Task<UpgradeCheck> QueryAsync(UpgradeCheckKind kind, EtcdCall<bool> call, Func<bool, UpgradeCheck> row)
        {
            try
            {
                return row(await health.CallAsync(Now, endpoint, call, cancellationToken));
            }
            catch (EtcdClusterException e)
            {
                return Row(kind, e.Message, EtcdCheckSeverity.Error, e.RecommendedAction);
            }
        }
    }

    private UpgradeCheck CheckArguments()
    {
        string[] renamed =
        [
            .. Steps.Select(s => (Old: Arguments(s.Before), New: Arguments(s.Hop))).Where(s => s.Old.Except(s.New).Any())
                .Select(s => $"--{string.Join(", --", s.Old.Except(s.New))} becomes --{string.Join(", --", s.New.Except(s.Old))}"),
        ];
        try
        {
            foreach (EtcdTopology hop in Hops)
            {
                TopologyRules.Validate(hop);
            }
        }
        catch (EtcdTopologyException e)
        {
            return Row(UpgradeCheckKind.Arguments, e.Message, EtcdCheckSeverity.Error, e.RecommendedAction);
        }

        return renamed.Length == 0 ? Row(UpgradeCheckKind.Arguments, "the new etcd supports all extra arguments")
            : Row(UpgradeCheckKind.Arguments, string.Join("; ", renamed), EtcdCheckSeverity.Information);
    }

    private static IEnumerable<EtcdNameValue> Arguments(EtcdTopology topology)
        => topology.ExtraArgs.Concat(topology.Members.SelectMany(m => m.ExtraArgs));

    // Returns only an empty string if the host is unreachable.
    private async Task<string[]> MissingImagesAsync(ClusterHosts hosts, EtcdMember member, CancellationToken cancellationToken)
    {
        if (await hosts.TryQueryAsync(member, KubeletFacts.Query, HostTime, cancellationToken) is not { } facts)
        {
            return [""];
        }

        ImageTool? tool = ImagePuller.ToolOf(facts);
        var lacking = new List<string>();
        foreach (string image in Hops.Select(EtcdImage.For).Distinct())
        {
            if (tool is null || await hosts.TryQueryAsync(member, tool.Query(image), HostTime, cancellationToken) is null or "")
            {
                lacking.Add(image);
            }
        }

        return [.. lacking];
    }

    private UpgradeCheck CheckImages(string[][] lacking)
    {
        (EtcdMember Member, string[] Images)[] hosts = [.. Now.Members.Zip(lacking).Where(h => h.Second.Length > 0)];
        string[] unreachable = [.. hosts.Where(h => h.Images is [""]).Select(h => h.Member.Name)];
        if (unreachable.Length > 0)
        {
            return Row(
                UpgradeCheckKind.Image, $"{string.Join(", ", unreachable)} cannot be reached by SSH", EtcdCheckSeverity.Error,
                "Run Test-EtcdHost to find the cause.");
        }

        if (hosts.Length == 0)
        {
            return Row(UpgradeCheckKind.Image, "all hosts have " + string.Join(", ", Hops.Select(EtcdImage.For).Distinct()));
        }

        IEnumerable<string> absent = hosts.SelectMany(h => h.Images, (h, image) => (h.Member, image)).GroupBy(h => h.image)
            .Select(g => $"{g.Key} ({string.Join(", ", g.Select(h => h.Member))})");
        return Row(UpgradeCheckKind.Image, "to be pulled first: " + string.Join(", ", absent), EtcdCheckSeverity.Information);
    }

    private HostQuery<IReadOnlyList<CheckResult>> DiskSpace(EtcdMember member)
    {
        var check = new DiskSpaceCheck();
        var noFiles = new ExpectedFiles(stagingPath, IncludesCaKey: false, null, null, new Dictionary<string, StagedKey>());
        var subject = new PreflightSubject(Now, member, member.Name, noFiles, new PreflightOptions(), default);
        return new("", answer => [.. check.Evaluate(subject, answer)]) { Needs = [check.Query(subject)] };
    }

    private UpgradeCheck CheckDisks(IReadOnlyList<CheckResult>?[] disks)
    {
        (EtcdMember Member, CheckResult Result)[] found =
        [
            .. Now.Members.Zip(disks.Select(d => d ?? [CheckResult.Unknown(EtcdHostCheckKind.DiskSpace, "how much disk space is free")]))
                .SelectMany(d => d.Second, (d, result) => (d.First, result))
                .Where(d => d.result.Severity > EtcdCheckSeverity.Information),
        ];
        return found.Length == 0 ? Row(UpgradeCheckKind.DiskSpace, "all hosts have enough free space")
            : Row(
                UpgradeCheckKind.DiskSpace, string.Join("; ", found.Select(f => $"{f.Member}: {f.Result.Finding}")),
                found.Max(f => f.Result.Severity), found.MaxBy(f => f.Result.Severity).Result.Remedy);
    }

    private static UpgradeCheck Row(
        UpgradeCheckKind check, string finding, EtcdCheckSeverity severity = EtcdCheckSeverity.Passed, string remedy = "")
        => new(check, severity, finding, remedy);
}
