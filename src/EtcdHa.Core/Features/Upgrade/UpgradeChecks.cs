using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using static EtcdHa.Core.Features.Upgrade.ClusterUpgrade;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>The checks that run before an upgrade or a downgrade. Changes nothing.</summary>
internal sealed class UpgradeChecks(ClusterUpgrade upgrade, ClusterView view, EtcdTopology desired, string stagingPath)
{
    private readonly Version? _oldest = Oldest(view);

    private EtcdTopology Now => view.Quorum.Topology;

    private IReadOnlyList<EtcdTopology> Hops => upgrade.Hops;

    private Version? Next => upgrade.Next;

    public async Task<IReadOnlyList<UpgradeCheck>> RunAsync(
        ClusterHosts hosts, IEtcdClusterClient health, CancellationToken cancellationToken)
    {
        string[][] images = await Task.WhenAll(Now.Members.Select(m => MissingImagesAsync(hosts, m, cancellationToken)));
        IReadOnlyList<CheckResult>?[] disks = await Task.WhenAll(
            Now.Members.Select(m => hosts.QueryIfReachableAsync(m, DiskSpace(m), cancellationToken)));
        return
        [
            .. Evaluate(), .. await CheckLogsAsync(hosts, cancellationToken), .. await CheckWithEtcdAsync(health, cancellationToken),
            CheckImages(images), CheckDisks(disks),
        ];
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
        if (CrashRefusal(version) is { } crash)
        {
            // The other checks would advise how to reach this version.
            yield return crash;
            yield break;
        }

        yield return DowngradeRefusal(version) ?? Row(
            UpgradeCheckKind.UpgradePath, upgrade.Description, Hops.Count > 1 ? EtcdCheckSeverity.Information : EtcdCheckSeverity.Passed);
        yield return CheckArguments();
        if (Now.ImageDigest is not null && desired.ImageDigest is null)
        {
            yield return Row(
                UpgradeCheckKind.Image, $"the current image is pinned by a digest, but {EtcdImage.For(desired)} is not",
                EtcdCheckSeverity.Warning, "After the upgrade, add the new digest to the topology's image, and run Install-EtcdCluster.");
        }

        string[] advisories = [.. EtcdAdvisories.Of(version)];
        yield return advisories.Length == 0
            ? Row(UpgradeCheckKind.Advisory, $"no known issues in etcd {version} as of {EtcdAdvisories.AsOf}")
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

    // Returns an error if this command cannot convert the cluster's data for the version; otherwise null.
    private UpgradeCheck? DowngradeRefusal(Version version)
    {
        if (!upgrade.DowngradesData)
        {
            return null;
        }

        const string Snapshot = "The data from before the upgrade can only be restored from a snapshot.";
        string newerData = $"all members run etcd {_oldest} or newer, and the requested etcd {version} cannot start with the members' data";
        Version newest = Running(view).Max(m => m.Version)!;
        IReadOnlyList<Version> path = EtcdUpgrade.Rollback(newest, version);
        Version[] reachable = [.. path.Where(v => v.Minor >= EtcdUpgrade.FirstWithDowngrade - 1)];
        if (reachable.Length < path.Count)
        {
            string alternative = reachable.Length == 0
                ? ""
                : $"Update-EtcdCluster -Downgrade can reach {string.Join(", then ", reachable.AsEnumerable())}. ";
            return Refusal(
                newerData, "Only etcd 3.6 and newer can convert their data for the previous minor version. " + alternative + Snapshot);
        }

        if (path.Count > 1)
        {
            return Refusal(
                $"EtcdHa downgrades along the upgrade path in reverse, one version in each run, and the upgrade from etcd {version} to "
                    + $"{newest} leads through {string.Join(" and ", path.SkipLast(1).Reverse())}",
                $"Downgrade one version at a time, with Update-EtcdCluster -Downgrade: {string.Join(", then ", path)}.");
        }

        return upgrade.MayDowngrade
            ? null
            : Refusal(newerData, "Use -Downgrade, so that etcd first converts its data for the older version. " + Snapshot);

        static UpgradeCheck Refusal(string finding, string remedy)
            => Row(UpgradeCheckKind.UpgradePath, finding, EtcdCheckSeverity.Error, remedy);
    }

    // The upgrade itself may start a member on etcd 3.5, which logs a v2 request for all members. So today's logs do not decide.
    private UpgradeCheck? CrashRefusal(Version version)
    {
        bool wouldCrash = _oldest?.Minor <= EtcdUpgrade.LastWithV2Store && V2LogRule.Applies(_oldest, version);
        return wouldCrash ? Row(UpgradeCheckKind.UpgradePath, V2LogRule.Refusal(desired, version, Now.Members)) : null;
    }

    // The cluster may have left etcd 3.5 in an earlier run.
    private async Task<IReadOnlyList<UpgradeCheck>> CheckLogsAsync(ClusterHosts hosts, CancellationToken cancellationToken)
    {
        if (VersionOf(desired) is not { } version || CrashRefusal(version) is not null)
        {
            return [];
        }

        EtcdMember[] changed = [.. Running(view).Where(m => V2LogRule.Applies(m.Version, version)).Select(m => m.Member)];
        bool[] replays = await Task.WhenAll(changed.Select(member => V2LogRule.ReplaysAsync(hosts, Now, member, cancellationToken)));
        EtcdMember[] crashing = [.. changed.Where((_, index) => replays[index])];
        return crashing.Length == 0 ? [] : [Row(UpgradeCheckKind.UpgradePath, V2LogRule.Refusal(desired, version, crashing))];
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
                    "On a computer that has etcdctl, run 'etcdctl auth disable' first. "
                        + "When all members run the new version, run 'etcdctl auth enable'.")
                : Row(UpgradeCheckKind.Authentication, "authentication is disabled")));
        }

        if (upgrade.DowngradesData && DowngradeRefusal(VersionOf(desired)!) is null && DowngradeMinor(view) is null)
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
                return Row(kind, e);
            }
        }
    }

    private UpgradeCheck CheckArguments()
    {
        string[] renamed =
        [
            .. upgrade.Steps.Select(s => (Old: UpgradePath.Arguments(s.Before), New: UpgradePath.Arguments(s.Hop)))
                .Where(s => s.Old.Except(s.New).Any())
                .Select(s => $"{string.Join(", ", s.Old.Except(s.New))} becomes {string.Join(", ", s.New.Except(s.Old))}"),
        ];
        try
        {
            foreach (EtcdTopology hop in Hops)
            {
                TopologyRules.Validate(hop);
                if (RestartRule.ValueRefusal(UpgradePath.Arguments(hop), VersionOf(hop)) is { } refusal)
                {
                    return Row(UpgradeCheckKind.Arguments, refusal);
                }
            }
        }
        catch (EtcdTopologyException e)
        {
            return Row(UpgradeCheckKind.Arguments, e);
        }

        return renamed.Length == 0 ? Row(UpgradeCheckKind.Arguments, "the new etcd supports all extra arguments")
            : Row(UpgradeCheckKind.Arguments, string.Join("; ", renamed), EtcdCheckSeverity.Information);
    }

    // Returns only an empty string if the host is unreachable.
    private async Task<string[]> MissingImagesAsync(ClusterHosts hosts, EtcdMember member, CancellationToken cancellationToken)
    {
        if (await hosts.QueryIfReachableAsync(member, KubeletFacts.Query, cancellationToken) is not { } facts)
        {
            return [""];
        }

        ImageTool? tool = ImagePuller.ToolOf(facts);
        var lacking = new List<string>();
        foreach (string image in Hops.Select(EtcdImage.For).Distinct())
        {
            string? found = tool is null ? null : await hosts.QueryIfReachableAsync(member, tool.Query(image), cancellationToken);
            if (found is null or "")
            {
                lacking.Add(found is null ? $"{image} if it is missing, which could not be checked" : image);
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
        var subject = new CheckSubject(Now, member, member.Name, noFiles, new CheckOptions(), default);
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
                found.Max(f => f.Result.Severity), found.MaxBy(f => f.Result.Severity).Result.Remedy.WithoutCommands);
    }

    private static UpgradeCheck Row(UpgradeCheckKind check, EtcdHaException error)
        => Row(check, error.Message, EtcdCheckSeverity.Error, error.Advice.WithoutCommands);

    private static UpgradeCheck Row(
        UpgradeCheckKind check, string finding, EtcdCheckSeverity severity = EtcdCheckSeverity.Passed, string remedy = "")
        => new(check, severity, finding, remedy);
}
