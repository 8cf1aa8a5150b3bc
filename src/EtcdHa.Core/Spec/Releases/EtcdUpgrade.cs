using System.Collections.Immutable;

namespace EtcdHa.Core.Spec.Releases;

/// <summary>Which version of etcd may follow which in a running cluster: a minor at a time, and some only when every member has a patch
/// that etcd's upgrade guides name.</summary>
internal static class EtcdUpgrade
{
    /// <summary>The first minor that makes its data fit for the one before (Downgrade API).</summary>
    public const int FirstWithDowngrade = 6;

    /// <summary>The last minor that starts with what clients of etcd 2 left in the data.</summary>
    public const int LastWithV2Store = 5;

    /// <summary>The argument with which etcd 3.6 starts with it, too.</summary>
    public const string V2StoreWaiver = "--v2-deprecation=write-only-skip-check";

    /// <summary>The first etcd whose etcdutl looks for it.</summary>
    public static readonly Version FirstWithV2StoreCheck = new(3, 5, 18);

    // By the minor that follows. etcd.io/docs, upgrading/upgrade_3_6 and upgrade_3_7.
    private static readonly ImmutableDictionary<int, Version> Before = ImmutableDictionary.CreateRange(
    [
        KeyValuePair.Create(6, new Version(3, 5, 32)),
        KeyValuePair.Create(7, new Version(3, 6, 11)),
    ]);

    /// <summary>The shortest way to a version: what all members are brought to, one after the other, the version itself last. Between
    /// stands the newest patch that kubeadm installs, unless etcd asks for a newer one.</summary>
    /// <param name="oldest">The oldest version that a member runs.</param>
    /// <param name="desired">The version, of the same minor or a newer one.</param>
    public static IReadOnlyList<Version> Path(Version oldest, Version desired)
    {
        List<Version> way = [];
        Version at = oldest;
        for (int minor = oldest.Minor + 1; minor <= desired.Minor; minor++)
        {
            Version needed = Before.GetValueOrDefault(minor) ?? new Version(3, minor - 1, 0);
            if (at < needed)
            {
                Version? installed = KubernetesReleases.NewestEtcd(needed.Minor);
                way.Add(at = installed > needed ? installed : needed);
            }
        }

        return [.. way, desired];
    }

    /// <summary>The way to an older minor, the version itself last: one minor at a time, and only to patches from which the members may
    /// come back.</summary>
    /// <param name="newest">The newest version that a member runs.</param>
    /// <param name="desired">The version.</param>
    public static IReadOnlyList<Version> Rollback(Version newest, Version desired)
        => [.. Path(desired, newest).SkipLast(1).Reverse(), desired];
}
