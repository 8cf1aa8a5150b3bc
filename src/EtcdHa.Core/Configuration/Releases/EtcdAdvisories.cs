namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// Known problems in etcd versions, as published by etcd's maintainers. The list covers defects that can lose data or block an upgrade to
/// the next minor version. It omits defects in etcd's users and roles, which kubeadm clusters do not use.
/// </summary>
internal static class EtcdAdvisories
{
    /// <summary>When the table was last compared with its sources. CONTRIBUTING.md says how to update it.</summary>
    public const string AsOf = "2027-01-08";

    private const string NotForProduction = "is older than the etcd maintainers recommend for production";
    private const string Compaction = "can revert keys to older revisions if the etcd process exits during a compaction";
    private const string Defragmentation = "can corrupt its data if it is defragmented while receiving a snapshot from the leader";
    private const string UnsyncedRename = "can lose committed writes if its host loses power soon after a defragmentation";
    private const string PowerCut = "can fail to start if its host loses power just after it has received a snapshot from the leader";
    private const string NewCluster = "can be unable to start after --force-new-cluster";
    private const string Handshakes =
        "allows a denial of service: anyone who can reach its ports can keep TLS handshakes open indefinitely";

    private static readonly (Version From, Version Before, string Problem, string Source)[] All =
    [
        (new(3, 5, 0), new(3, 5, 3), "can lose committed writes on a member that is killed under load",
            "etcd CHANGELOG/README.md, etcd-io/etcd#13766"),
        (new(3, 5, 3), new(3, 5, 6), NotForProduction, "etcd CHANGELOG/README.md"),
        (new(3, 2, 0), new(3, 4, 22), NotForProduction, "etcd CHANGELOG/README.md"),
        (new(3, 5, 0), new(3, 5, 26), "cannot be upgraded directly to etcd 3.6, because removed members may reappear",
            "etcd.io/docs/latest/upgrades/upgrade_3_6, etcd-io/etcd#20995"),
        (new(3, 4, 0), new(3, 4, 32), Compaction, "etcd-io/etcd#17864"),
        (new(3, 5, 0), new(3, 5, 14), Compaction, "etcd-io/etcd#17865"),
        (new(3, 5, 0), new(3, 5, 17), "can apply a transaction partially", "etcd-io/etcd#18799"),
        (new(3, 4, 0), new(3, 4, 38), Defragmentation, "etcd-io/etcd#20653"),
        (new(3, 5, 0), new(3, 5, 23), Defragmentation, "etcd-io/etcd#20653"),
        (new(3, 6, 0), new(3, 6, 5), Defragmentation, "etcd-io/etcd#20653"),
        (new(3, 7, 0), new(3, 7, 2), "can fail to start on a member that was upgraded from an older version", "etcd-io/etcd#22201"),
        (new(3, 7, 0), new(3, 7, 4), "crashes at its start on a member whose recent log has entries of etcd 3.5", "etcd-io/etcd#22804"),
        (new(3, 5, 0), new(3, 5, 33), Handshakes, "GHSA-6vch-q96h-7gc3"),
        (new(3, 6, 0), new(3, 6, 14), Handshakes, "GHSA-6vch-q96h-7gc3"),
        (new(3, 7, 0), new(3, 7, 1), Handshakes, "GHSA-6vch-q96h-7gc3"),
        (new(3, 5, 0), new(3, 5, 37), UnsyncedRename, "etcd-io/etcd#23096"),
        (new(3, 6, 0), new(3, 6, 18), UnsyncedRename, "etcd-io/etcd#23097"),
        (new(3, 7, 0), new(3, 7, 5), UnsyncedRename, "etcd-io/etcd#23098"),

        // Earlier releases and the first releases of 3.7 have these defects too. Their other advisories lead to the same release.
        (new(3, 5, 33), new(3, 5, 35), PowerCut, "etcd-io/etcd#22472"),
        (new(3, 6, 14), new(3, 6, 15), PowerCut, "etcd-io/etcd#22401"),
        (new(3, 5, 35), new(3, 5, 36), NewCluster, "etcd-io/etcd#22688"),
        (new(3, 6, 15), new(3, 6, 17), NewCluster, "etcd-io/etcd#22686"),
    ];

    /// <summary>The newest patch release of each maintained etcd minor version, from newest to oldest.</summary>
    public static IReadOnlyList<Version> Recommended { get; } = [new(3, 7, 5), new(3, 6, 18), new(3, 5, 37)];

    /// <summary>Null if the minor version is not maintained.</summary>
    public static Version? RecommendedFor(Version etcd) => Recommended.FirstOrDefault(r => r.Major == etcd.Major && r.Minor == etcd.Minor);

    /// <summary>Empty if the etcd image tag contains no version.</summary>
    public static IEnumerable<string> Of(EtcdTopology topology)
        => EtcdImage.VersionOf(EtcdImage.TagOf(topology)) is { } etcd ? Of(etcd) : [];

    // The first release with one fix still has the later defects, so the advice is the newest release.
    public static IEnumerable<string> Of(Version etcd) => All.Where(a => etcd >= a.From && etcd < a.Before)
        .Select(a => $"etcd {etcd} {a.Problem}. Use {RecommendedFor(etcd) ?? a.Before} or newer ({a.Source}).");
}
