using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>A running cluster on its way to another version of etcd: what must hold before a member is touched, and what is seen
/// afterwards. The members themselves get it by runs of plans, one for each of the <see cref="Hops"/>.</summary>
/// <param name="view">The cluster now, with all of its hosts.</param>
/// <param name="desired">Made by <see cref="UpgradePath.Desired"/>.</param>
internal sealed class ClusterUpgrade(ClusterView view, EtcdTopology desired, string stagingPath)
{
    private static readonly TimeSpan HostTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PullTime = TimeSpan.FromMinutes(10);

    // etcd's leader looks at the members' versions every 4 s.
    private static readonly TimeSpan FollowTime = TimeSpan.FromSeconds(30);

    private readonly Version? _oldest = Oldest(view);

    /// <summary>The topologies on the way, the wanted one last; empty when no member tells its version.</summary>
    public IReadOnlyList<EtcdTopology> Hops { get; } =
        Oldest(view) is null ? [] : UpgradePath.Hops(view.Quorum.Topology, desired, [.. Running(view).Select(m => m.Version)]);

    /// <summary>True when etcd may make the data fit for an older minor, from which there is no way back but another update.</summary>
    public bool MayDowngrade { get; init; }

    /// <summary>True when etcd has to make the data fit for the wanted version before a member gets it.</summary>
    public bool LowersData => VersionOf(desired)?.Minor < view.DataMinor;

    /// <summary>True when etcd has to do that before the members are brought to one of the <see cref="Hops"/>.</summary>
    public bool LowersDataBefore(EtcdTopology hop) => LowersData && hop == Last;

    /// <summary>True if one of the <see cref="Hops"/> has a newer minor version than some member runs when that hop starts.</summary>
    public bool RaisesMinor(EtcdTopology hop)
        => VersionOf(hop)?.Minor > (Hops.TakeWhile(earlier => earlier != hop).Select(VersionOf).LastOrDefault() ?? _oldest)?.Minor;

    /// <summary>True on the way from etcd 3.5 to 3.6, which does not start with what clients of etcd 2 left.</summary>
    public bool ChecksV2Store => _oldest?.Minor <= EtcdUpgrade.LastWithV2Store
        && VersionOf(desired)?.Minor > EtcdUpgrade.LastWithV2Store;

    /// <summary>The topology with which members get the wanted etcd: with the last of them the way back closes.</summary>
    public EtcdTopology Last => Hops.First(hop => hop.ImageTag == desired.ImageTag);

    /// <summary>True when the cluster is on its way to an older minor than the wanted one, and must leave that way first.</summary>
    public bool EndsDowngrade => VersionOf(desired)?.Minor > DowngradeMinor(view);

    /// <summary>A member that has the next etcd, or the one that others have, and does not serve: where an update was interrupted just now,
    /// it is starting still. Null: none.</summary>
    public EtcdMember? Starting => view.Quorum.Members.Where(m => !ClusterView.Works(m)).Select(m => m.Member)
        .FirstOrDefault(m => m is not null && Installed(view, m) is { } has && (has == Next || has == _oldest)
            && view.Hosts[m.Name].IsKubeletRunning);

    private EtcdTopology Now => view.Quorum.Topology;
    private Version? Next => VersionOf(Hops is [var first, ..] ? first : desired);

    /// <summary>The members that do not run a topology's version of etcd.</summary>
    public static IReadOnlyList<EtcdMember> Others(ClusterView view, EtcdTopology topology)
    {
        Version? version = VersionOf(topology);
        return [.. Running(view).Where(m => m.Version != version).Select(m => m.Member)];
    }

    /// <summary>Which versions run, each with its members.</summary>
    public static string Versions(ClusterView view) => string.Join("; ", Running(view).GroupBy(m => m.Version).OrderBy(g => g.Key)
        .Select(g => $"{string.Join(", ", g.Select(m => m.Member))}: {g.Key}"));

    /// <summary>True when the way back leads to the newest version that a member has, once this update has begun.</summary>
    /// <param name="wasBegun">As for <see cref="IsDowngrade"/>.</param>
    public bool LeadsDown(bool wasBegun)
        => LowersData || VersionOf(desired) < _oldest || (IsDowngrade(view, wasBegun) && VersionOf(desired) <= All(view).Max());

    /// <summary>True when members are on their way to an older version.</summary>
    /// <param name="wasBegun">Whether that was begun at some time. Of an older patch etcd knows nothing, and an older minor it forgets as
    /// soon as a member leads that has it.</param>
    private static bool IsDowngrade(ClusterView view, bool wasBegun)
        => DowngradeMinor(view) is not null || (wasBegun && All(view).Distinct().Count() > 1);

    /// <summary>The topology with the version that the members had which did not get another one yet; null when none is left.</summary>
    /// <param name="wasDowngradeBegun">As for <see cref="IsDowngrade"/>.</param>
    public static EtcdTopology? Before(ClusterView view, bool wasDowngradeBegun)
    {
        EtcdTopology topology = view.Quorum.Topology;
        bool isDowngrade = IsDowngrade(view, wasDowngradeBegun);
        Version? left = isDowngrade ? All(view).Max() : Oldest(view);
        string? image = topology.Members.Select(m => view.Hosts.GetValueOrDefault(m.Name)?.Manifest)
            .OfType<string>().Select(ManifestDifference.ImageOf).FirstOrDefault(i => i is not null && EtcdImage.VersionIn(i) == left);
        return image is not null && (isDowngrade || All(view).Append(VersionOf(topology)).Any(v => v > left))
            ? UpgradePath.WithTag(topology, image.Split('@')[0].Split(':')[^1]) : null;
    }

    /// <summary>Looks at every gate; one row each.</summary>
    public async Task<IReadOnlyList<EtcdUpdateCheck>> CheckAsync(
        ClusterHosts hosts, IEtcdClusterClient health, CancellationToken cancellationToken)
    {
        string[][] images = await Task.WhenAll(Now.Members.Select(m => LackingAsync(hosts, m, cancellationToken)));
        IReadOnlyList<CheckResult>?[] disks = await Task.WhenAll(
            Now.Members.Select(m => hosts.TryQueryAsync(m, DiskSpace(m), HostTime, cancellationToken)));
        return [.. Evaluate(), .. await OfMembersAsync(health, cancellationToken), OfImages(images), OfDisks(disks)];
    }

    /// <summary>Has every host pull the images of the whole way, those of members that stay old for now, too.</summary>
    /// <exception cref="EtcdHostException"><c>EtcdImageDiffers</c>: a tag means two images.</exception>
    public async Task PullAsync(ClusterContext context, CancellationToken cancellationToken)
    {
        var pulled = new ConcurrentBag<EtcdHostImage>();
        await context.OnHostsAsync(Now.Members, async (member, session, token) =>
        {
            foreach (EtcdTopology hop in Hops.DistinctBy(EtcdImage.For))
            {
                context.Events.Progress(member, "Pulling " + EtcdImage.For(hop));
                var site = new MemberTarget(hop, member, session.HostName, stagingPath);
                pulled.Add(await ImagePuller.PullAsync(session, site, PullTime, context.Log, token));
            }
        }, cancellationToken);

        // Each program has a digest of its own for the same image.
        foreach (IGrouping<(string Image, string Tool), EtcdHostImage> same in pulled.GroupBy(p => (p.Image, p.Tool)))
        {
            string[] digests = [.. same.Where(p => p.Digest is not null).GroupBy(p => p.Digest)
                .Select(g => $"{string.Join(", ", g.Select(p => p.HostName).Order(StringComparer.Ordinal))}: {g.Key}")];
            if (digests.Length > 1)
            {
                throw new EtcdHostException(EtcdError.EtcdImageDiffers, same.Key.Image, string.Join("; ", digests)) { Subject = Now };
            }
        }
    }

    /// <summary>The gates that need no more than the view.</summary>
    public IEnumerable<EtcdUpdateCheck> Evaluate()
    {
        // An update that was interrupted may have left a member with an etcd that does not run: it gets another one. One that has what the
        // others run is down for another reason.
        string[] left =
        [
            .. view.Quorum.Members.Where(m => !ClusterView.Works(m) && m.Member is not null)
                .Where(m => Installed(view, m.Member!) is { } has && has != Next && has != _oldest)
                .Select(m => $"{m.Name}: {m.Reason}"),
        ];
        string[] problems =
        [
            .. view.Quorum.Problems.Except(left),
            .. view.Quorum.Members.Where(m => m.IsLearner).Select(m => $"{m.Name} is a learner"),
        ];
        yield return problems.Length == 0 && left.Length == 0
                ? Row(EtcdUpdateCheckKind.Health, "all members serve, and no alarm is raised")
            : problems.Length == 0
                ? Row(
                    EtcdUpdateCheckKind.Health, string.Join("; ", left), EtcdCheckSeverity.Warning,
                    $"It gets etcd {Next} first, and the others follow once it serves.")
            : Row(
                EtcdUpdateCheckKind.Health, string.Join("; ", problems), EtcdCheckSeverity.Error,
                "Mend the cluster first: see Get-EtcdCluster and Test-EtcdClusterHealth.");
        if (_oldest is null || VersionOf(desired) is not { } version)
        {
            yield return Row(
                EtcdUpdateCheckKind.Way, _oldest is null ? "no member tells its version" : $"{desired.ImageTag} names no version",
                EtcdCheckSeverity.Error, "Name a version, such as 3.5.30, and see Test-EtcdClusterHealth.");
            yield break;
        }

        yield return Row(
            EtcdUpdateCheckKind.Version, Versions(view),
            Running(view).Select(m => m.Version).Distinct().Count() > 1 ? EtcdCheckSeverity.Information : EtcdCheckSeverity.Passed);
        yield return RollbackRemedy(version) is { } remedy
            ? Row(
                EtcdUpdateCheckKind.Way, $"all members run etcd {_oldest} or newer, and {version} does not start with their data",
                EtcdCheckSeverity.Error, remedy)
            : Row(
                EtcdUpdateCheckKind.Way, Description, Hops.Count > 1 ? EtcdCheckSeverity.Information : EtcdCheckSeverity.Passed);
        yield return OfArguments();
        string[] advisories = [.. EtcdAdvisories.AllOf(version)];
        yield return advisories.Length == 0 ? Row(EtcdUpdateCheckKind.Advisory, $"nothing is known against etcd {version}")
            : Row(EtcdUpdateCheckKind.Advisory, string.Join(" ", advisories), EtcdCheckSeverity.Warning, "Choose a newer patch.");
        if (version > _oldest)
        {
            yield return Row(
                EtcdUpdateCheckKind.WayBack,
                version.Minor == _oldest.Minor
                    ? $"at any time, as every etcd {version.ToString(2)} starts with the data: Update-EtcdCluster -EtcdVersion {_oldest}"
                    : "Undo-EtcdUpdate, as long as one member is old (-HoldLast keeps one so); afterwards "
                        + (version.Minor >= EtcdUpgrade.FirstWithDowngrade ? "Update-EtcdCluster -Downgrade" : "only a snapshot"),
                EtcdCheckSeverity.Information);
        }
    }

    /// <summary>The way in words: <c>from etcd 3.5.16 to 3.5.32, then 3.6.11</c>.</summary>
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

    /// <summary>Waits until the cluster as a whole works as the new version, which etcd decides when no member is old, and until its own
    /// downgrade has ended.</summary>
    /// <returns>False when it did not within 30 s, or no member told it.</returns>
    public static async Task<bool> FollowsAsync(
        IEtcdClusterClient health, EtcdTopology topology, TimeProvider clock, CancellationToken cancellationToken)
    {
        return await new Poll(clock, FollowTime, TimeSpan.FromSeconds(1)).UntilAsync(FollowsNowAsync, yes => yes, cancellationToken);

        async Task<bool> FollowsNowAsync()
        {
            string? version = await health.ClusterVersionAsync(topology, topology.Members[0], cancellationToken);
            return version?.StartsWith($"{VersionOf(topology)?.ToString(2)}.", StringComparison.Ordinal) == true
                && (await health.CheckAsync(topology, cancellationToken)).All(row => row.DowngradeTarget is null);
        }
    }

    // What a member's host is to run, whether it does or not.
    private static Version? Installed(ClusterView view, EtcdMember member)
        => view.Hosts.GetValueOrDefault(member.Name)?.Manifest is { } manifest ? RestartRule.VersionOf(manifest) : null;

    // Also those of an etcd that does not run, as an update that was interrupted left it.
    private static IEnumerable<Version> All(ClusterView view) => Running(view).Select(m => m.Version)
        .Concat(view.Quorum.Topology.Members.Select(m => Installed(view, m)).OfType<Version>());

    private static Version? Oldest(ClusterView view) => Running(view).Select(m => m.Version).Min();

    /// <summary>The etcd of a topology; null when its image names none.</summary>
    public static Version? VersionOf(EtcdTopology topology) => EtcdImage.VersionOf(EtcdImage.TagOf(topology));

    private static int? DowngradeMinor(ClusterView view)
        => view.Quorum.Members.Max(m => EtcdImage.MinorOf(m.Health?.DowngradeTarget));

    private static IEnumerable<(EtcdMember Member, Version Version)> Running(ClusterView view)
        => view.Quorum.Members.Where(m => m.Member is not null)
            .Select(m => (m.Member!, Version: m.Health?.Version is { } text ? EtcdImage.VersionOf(text) : null))
            .Where(m => m.Version is not null).Select(m => (m.Item1, m.Version!));

    // What to do about a version that does not start with the data; null: nothing is left to do.
    private string? RollbackRemedy(Version version)
    {
        if (!LowersData)
        {
            return null;
        }

        const string Snapshot = "Older data comes back from a snapshot only.";
        IReadOnlyList<Version> way = EtcdUpgrade.Rollback(Running(view).Max(m => m.Version)!, version);
        Version[] able = [.. way.Where(v => v.Minor >= EtcdUpgrade.FirstWithDowngrade - 1)];
        return able.Length < way.Count
                ? "Only etcd 3.6 and newer make their data fit for the minor before. "
                    + (able.Length > 0 ? $"Update-EtcdCluster -Downgrade leads to {string.Join(", then ", able.AsEnumerable())}. " : "")
                    + Snapshot
            : way.Count > 1 ? $"Go back one version at a time, with Update-EtcdCluster -Downgrade: {string.Join(", then ", way)}."
            : MayDowngrade ? null
            : "With -Downgrade etcd makes the data fit for it first. " + Snapshot;
    }

    // What only the members can say.
    private async Task<IReadOnlyList<EtcdUpdateCheck>> OfMembersAsync(IEtcdClusterClient health, CancellationToken cancellationToken)
    {
        int[] minors = [.. Running(view).Select(m => m.Version).Concat(Hops.Select(VersionOf).OfType<Version>()).Select(v => v.Minor)];
        List<EtcdUpdateCheck> rows = [];
        if (view.Endpoint is not { } endpoint)
        {
            return rows;
        }

        if (minors.Any(m => m < 5) && minors.Any(m => m >= 5))
        {
            rows.Add(await QueryAsync(EtcdUpdateCheckKind.Authentication, VersionChange.IsAuthenticationOn, isOn => isOn
                ? Row(
                    EtcdUpdateCheckKind.Authentication, "users must log in, and etcd 3.4 and 3.5 do not work together so",
                    EtcdCheckSeverity.Error,
                    "Run etcdctl auth disable first, and etcdctl auth enable once all members have the new version.")
                : Row(EtcdUpdateCheckKind.Authentication, "nobody must log in")));
        }

        if (LowersData && RollbackRemedy(VersionOf(desired)!) is null && DowngradeMinor(view) is null)
        {
            string target = VersionOf(desired)!.ToString(2);
            rows.Add(await QueryAsync(EtcdUpdateCheckKind.Way, VersionChange.ValidateDowngrade(target), _ => Row(
                EtcdUpdateCheckKind.WayBack,
                $"Undo-EtcdUpdate, as long as one member is not at {target} (-HoldLast keeps one so); afterwards another update",
                EtcdCheckSeverity.Information)));
        }

        return rows;

        async Task<EtcdUpdateCheck> QueryAsync(EtcdUpdateCheckKind kind, EtcdCall<bool> call, Func<bool, EtcdUpdateCheck> row)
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

    private EtcdUpdateCheck OfArguments()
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
            return Row(EtcdUpdateCheckKind.Arguments, e.Message, EtcdCheckSeverity.Error, e.RecommendedAction);
        }

        return renamed.Length == 0 ? Row(EtcdUpdateCheckKind.Arguments, "the new etcd knows all of them")
            : Row(EtcdUpdateCheckKind.Arguments, string.Join("; ", renamed), EtcdCheckSeverity.Information);
    }

    private static IEnumerable<EtcdNameValue> Arguments(EtcdTopology topology)
        => topology.ExtraArgs.Concat(topology.Members.SelectMany(m => m.ExtraArgs));

    // The images that a host has still to pull.
    private async Task<string[]> LackingAsync(ClusterHosts hosts, EtcdMember member, CancellationToken cancellationToken)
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

    private EtcdUpdateCheck OfImages(string[][] lacking)
    {
        (EtcdMember Member, string[] Images)[] hosts = [.. Now.Members.Zip(lacking).Where(h => h.Second.Length > 0)];
        string[] silent = [.. hosts.Where(h => h.Images is [""]).Select(h => h.Member.Name)];
        IEnumerable<string> absent = hosts.SelectMany(h => h.Images, (h, image) => (h.Member, image)).GroupBy(h => h.image)
            .Select(g => $"{g.Key} ({string.Join(", ", g.Select(h => h.Member))})");
        return silent.Length > 0
                ? Row(
                    EtcdUpdateCheckKind.Image, $"{string.Join(", ", silent)} cannot be reached by SSH", EtcdCheckSeverity.Error,
                    "Test-EtcdHost tells why.")
            : hosts.Length == 0
                ? Row(EtcdUpdateCheckKind.Image, "all hosts have " + string.Join(", ", Hops.Select(EtcdImage.For).Distinct()))
            : Row(EtcdUpdateCheckKind.Image, "to be pulled first: " + string.Join(", ", absent), EtcdCheckSeverity.Information);
    }

    private HostQuery<IReadOnlyList<CheckResult>> DiskSpace(EtcdMember member)
    {
        var check = new DiskSpaceCheck();
        var noFiles = new ExpectedFiles(stagingPath, IncludesCaKey: false, null, null, new Dictionary<string, StagedKey>());
        var subject = new PreflightSubject(Now, member, member.Name, noFiles, new PreflightOptions(), default);
        return new("", answer => [.. check.Evaluate(subject, answer)]) { Needs = [check.Query(subject)] };
    }

    private EtcdUpdateCheck OfDisks(IReadOnlyList<CheckResult>?[] disks)
    {
        (EtcdMember Member, CheckResult Result)[] found =
        [
            .. Now.Members.Zip(disks.Select(d => d ?? [CheckResult.Unknown(EtcdHostCheckKind.DiskSpace, "how much is free")]))
                .SelectMany(d => d.Second, (d, result) => (d.First, result))
                .Where(d => d.result.Severity > EtcdCheckSeverity.Information),
        ];
        return found.Length == 0 ? Row(EtcdUpdateCheckKind.DiskSpace, "all hosts have enough")
            : Row(
                EtcdUpdateCheckKind.DiskSpace, string.Join("; ", found.Select(f => $"{f.Member}: {f.Result.Finding}")),
                found.Max(f => f.Result.Severity), found.MaxBy(f => f.Result.Severity).Result.Remedy);
    }

    private EtcdUpdateCheck Row(
        EtcdUpdateCheckKind check, string finding, EtcdCheckSeverity severity = EtcdCheckSeverity.Passed, string remedy = "") => new()
        {
            Topology = Now,
            StagingPath = stagingPath,
            Check = check,
            Severity = severity,
            Finding = finding,
            Remedy = remedy,
        };
}
