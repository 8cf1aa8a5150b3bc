using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>Splits an upgrade or downgrade into <see cref="Hops"/>, and pulls their images. Changes no member.</summary>
/// <param name="view">The current state of the cluster, including all hosts.</param>
/// <param name="desired">The desired topology, from <see cref="UpgradePath.Desired"/>.</param>
internal sealed class ClusterUpgrade(ClusterView view, EtcdTopology desired, string stagingPath)
{
    private static readonly TimeSpan PullTimeout = TimeSpan.FromMinutes(10);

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

    /// <summary>Whether the desired etcd version is newer than that of every running member.</summary>
    public bool InstallsNewerEtcd => VersionOf(desired) > Running(view).Max(m => m.Version);

    public bool DowngradesDataBefore(EtcdTopology hop) => DowngradesData && hop == FinalVersionHop;

    /// <summary>Checks whether a hop moves any member to a newer minor version.</summary>
    public bool RaisesMinor(EtcdTopology hop)
        => VersionOf(hop)?.Minor > (Hops.TakeWhile(earlier => earlier != hop).Select(VersionOf).LastOrDefault() ?? _oldest)?.Minor;

    /// <summary>etcd 3.6 does not start if the v2 store contains client data, so an upgrade from 3.5 must check it.</summary>
    public bool ChecksV2Store => _oldest?.Minor <= EtcdUpgrade.LastWithV2Store
        && VersionOf(desired)?.Minor > EtcdUpgrade.LastWithV2Store;

    /// <summary>
    /// The first hop that has the desired etcd version. Once all members have completed it, the upgrade can no longer be rolled back.
    /// A hop that changes only the Kubernetes version can follow it.
    /// </summary>
    public EtcdTopology FinalVersionHop => Hops.First(hop => hop.ImageTag == desired.ImageTag);

    /// <summary>
    /// Whether an unfinished downgrade must be canceled first. For example, a downgrade to 3.5 must be canceled before 3.6 is installed
    /// again.
    /// </summary>
    public bool CancelsDowngrade => VersionOf(desired)?.Minor > DowngradeMinor(view);

    /// <summary>An unhealthy member that may only need more time to start after an interrupted upgrade; null if there is none.</summary>
    public EtcdMember? Starting
        => view.Quorum.Members.Where(m => !ClusterView.IsHealthy(m)).Select(m => m.Member).OfType<EtcdMember>().FirstOrDefault(MayStart);

    public UpgradeChecks Checks => new(this, view, desired, stagingPath);

    private EtcdTopology Current => view.Quorum.Topology;

    /// <summary>The etcd version of the first hop.</summary>
    public Version? Next => VersionOf(Hops is [var first, ..] ? first : desired);

    /// <summary>Returns the members that do not run the topology's etcd version.</summary>
    public static IReadOnlyList<EtcdMember> MembersOnOtherVersion(ClusterView view, EtcdTopology topology)
    {
        Version? version = VersionOf(topology);
        return [.. Running(view).Where(m => m.Version != version).Select(m => m.Member)];
    }

    public static bool RunsOneVersion(ClusterView view) => Running(view).DistinctBy(m => m.Version).Count() == 1;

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

        return IsDowngradeUnfinished(view, wasBegun) && VersionOf(desired) <= RunningAndInstalledVersions(view).Max();
    }

    /// <param name="wasBegun">Whether EtcdHa has recorded the start of a downgrade. etcd never reports one between patch releases, and
    /// stops reporting one between minor versions as soon as a downgraded member becomes the leader.</param>
    private static bool IsDowngradeUnfinished(ClusterView view, bool wasBegun)
        => DowngradeMinor(view) is not null || (wasBegun && RunningAndInstalledVersions(view).Distinct().Count() > 1);

    /// <summary>
    /// Returns the topology that rolls back an unfinished upgrade or downgrade. Its version is read from a member that has not been changed
    /// yet. Returns null if all members have been changed.
    /// </summary>
    /// <param name="wasDowngradeBegun">Whether EtcdHa has recorded the start of a downgrade.</param>
    public static EtcdTopology? RollbackTarget(ClusterView view, bool wasDowngradeBegun)
    {
        EtcdTopology topology = view.Quorum.Topology;
        bool isDowngrade = IsDowngradeUnfinished(view, wasDowngradeBegun);
        Version? versionBefore = isDowngrade ? RunningAndInstalledVersions(view).Max() : Oldest(view);
        bool hasUpgradeBegun = RunningAndInstalledVersions(view).Append(VersionOf(topology)).Any(version => version > versionBefore);
        if (!isDowngrade && !hasUpgradeBegun)
        {
            return null;
        }

        string? imageBefore = topology.Members
            .Select(member => view.Hosts.GetValueOrDefault(member.Name)?.Manifest)
            .OfType<string>()
            .Select(ManifestDifference.ImageOf)
            .FirstOrDefault(image => image is not null && EtcdImage.VersionIn(image) == versionBefore);
        if (imageBefore is null)
        {
            return null;
        }

        string withoutDigest = imageBefore.Split('@')[0];
        string tag = withoutDigest.Split(':')[^1];
        return UpgradePath.WithTag(topology, tag);
    }

    /// <summary>Pulls the images of all hops on all hosts, even if this command upgrades only some members.</summary>
    /// <exception cref="EtcdHostException"><c>ImageDigestMismatch</c>: the same tag has different digests on different hosts.</exception>
    public async Task PullAsync(ClusterContext context, CancellationToken cancellationToken)
    {
        var pulled = new ConcurrentBag<EtcdHostImage>();
        await context.OnHostsAsync(Current.Members, async (member, session, token) =>
        {
            foreach (EtcdTopology hop in Hops.DistinctBy(EtcdImage.For))
            {
                context.Events.Progress(member, "Pulling " + EtcdImage.For(hop));
                var target = new MemberTarget(hop, member, session.HostName, stagingPath);
                pulled.Add(await ImagePuller.PullAsync(session, target, PullTimeout, context.Log, token));
            }
        }, cancellationToken);

        // Different container tools report different digests for the same image.
        foreach (IGrouping<(string Image, string Tool), EtcdHostImage> same in pulled.GroupBy(p => (p.Image, p.Tool)))
        {
            string[] digests = [.. same.Where(p => p.Digest is not null).GroupBy(p => p.Digest)
                .Select(g => $"{string.Join(", ", g.Select(p => p.HostName).Order(StringComparer.Ordinal))}: {g.Key}")];
            if (digests.Length > 1)
            {
                string byHost = string.Join("; ", digests);
                throw new EtcdHostException(EtcdError.ImageDigestMismatch, same.Key.Image, byHost) { Subject = Current };
            }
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

    public IEnumerable<(EtcdTopology Hop, EtcdTopology Before)> Steps => Hops.Zip(Hops.Prepend(Current));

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

    /// <summary>Returns the etcd version in the member's static pod manifest, whether or not etcd is running.</summary>
    public static Version? Installed(ClusterView view, EtcdMember member)
        => view.Hosts.GetValueOrDefault(member.Name)?.Manifest is { } manifest ? RestartRule.VersionOf(manifest) : null;

    // The versions in the manifests count too, because an interrupted upgrade may have left a member that is not running.
    private static IEnumerable<Version> RunningAndInstalledVersions(ClusterView view) => Running(view).Select(m => m.Version)
        .Concat(view.Quorum.Topology.Members.Select(m => Installed(view, m)).OfType<Version>());

    public static Version? Oldest(ClusterView view) => Running(view).Select(m => m.Version).Min();

    /// <summary>Returns the topology's etcd version, or null if its image tag contains no version.</summary>
    public static Version? VersionOf(EtcdTopology topology) => EtcdImage.VersionOf(EtcdImage.TagOf(topology));

    public static int? DowngradeMinor(ClusterView view)
        => view.Quorum.Members.Max(m => EtcdImage.MinorOf(m.Health?.DowngradeTarget));

    public static IEnumerable<(EtcdMember Member, Version Version)> Running(ClusterView view)
        => view.Quorum.Members.Where(m => m.Member is not null)
            .Select(m => (m.Member!, Version: m.Health?.Version is { } text ? EtcdImage.VersionOf(text) : null))
            .Where(m => m.Version is not null).Select(m => (m.Item1, m.Version!));
}
