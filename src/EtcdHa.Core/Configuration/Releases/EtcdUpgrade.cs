using System.Collections.Immutable;

namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// The rules for upgrading and downgrading a running etcd cluster. The etcd version can change by only one minor version at a time. Before
/// some upgrades, every member must run at least the patch release that etcd's upgrade guide names.
/// </summary>
internal static class EtcdUpgrade
{
    /// <summary>
    /// The first etcd minor version that can convert its data to the format of the previous minor version (Downgrade API).
    /// </summary>
    public const int FirstWithDowngrade = 6;

    /// <summary>
    /// The newest etcd minor version (5 means 3.5) that can still start when its data contains keys written through the etcd v2 API.
    /// </summary>
    public const int LastWithV2Store = 5;

    /// <summary>The etcd flag that lets etcd 3.6 start even if its data contains keys written through the etcd v2 API.</summary>
    public const string V2StoreWaiver = "--v2-deprecation=write-only-skip-check";

    /// <summary>The first etcd version whose etcdutl can check the data for keys written through the etcd v2 API.</summary>
    public static readonly Version FirstWithV2StoreCheck = new(3, 5, 18);

    /// <summary>
    /// The releases that panic when they replay a v2 request, which etcd 3.5 logs at each start (etcd-io/etcd#22804). A member replays its
    /// log from the last Raft snapshot, which an upgrade does not force.
    /// </summary>
    public static readonly EtcdVersionSpan CrashesOnV2Log = EtcdVersionSpan.Of("3.7.0", "3.7.4");

    // The oldest release that can be upgraded to each minor version (6 means 3.6). Source: etcd.io/docs, upgrade_3_6 and upgrade_3_7.
    private static readonly ImmutableDictionary<int, Version> Before = ImmutableDictionary.CreateRange(
    [
        KeyValuePair.Create(6, new Version(3, 5, 32)),
        KeyValuePair.Create(7, new Version(3, 6, 11)),
    ]);

    /// <summary>
    /// Returns the shortest upgrade path, ending with the desired version. An intermediate version is the newest patch release that kubeadm
    /// installs, unless etcd requires a newer one for the next upgrade.
    /// </summary>
    /// <param name="oldest">The oldest etcd version that a member runs.</param>
    /// <param name="desired">Its minor version must not be older than that of <paramref name="oldest"/>.</param>
    public static IReadOnlyList<Version> Path(Version oldest, Version desired)
    {
        List<Version> path = [];
        Version at = oldest;
        for (int minor = oldest.Minor + 1; minor <= desired.Minor; minor++)
        {
            Version needed = Before.GetValueOrDefault(minor) ?? new Version(3, minor - 1, 0);
            if (at < needed)
            {
                Version? installed = KubernetesReleases.NewestEtcd(needed.Minor);
                at = installed > needed ? installed : needed;
                if (CrashesOnV2Log.Includes(at))
                {
                    at = CrashesOnV2Log.RemovedIn!;
                }

                path.Add(at);
            }
        }

        return [.. path, desired];
    }

    /// <summary>
    /// Returns the downgrade path, ending with the desired version. It is the upgrade path in reverse, so the members can be upgraded again
    /// from any intermediate version.
    /// </summary>
    /// <param name="newest">The newest etcd version that a member runs.</param>
    public static IReadOnlyList<Version> Rollback(Version newest, Version desired)
        => [.. Path(desired, newest).SkipLast(1).Reverse(), desired];
}
