namespace EtcdHa.Core.Spec.Releases;

/// <summary>What etcd's maintainers say against running a version. Listed is what can cost data or block the way to the next minor; defects
/// of etcd's own users and roles, which a cluster made by kubeadm does not use, are not.</summary>
internal static class EtcdAdvisories
{
    private const string Compaction = "can go back to older revisions when it ends during a compaction: use ";
    private const string Defragmentation = "can damage its data when it is defragmented while it gets a snapshot from the leader: use ";

    private static readonly (Version From, Version Before, string Text)[] All =
    [
        (new(3, 5, 0), new(3, 5, 3),
            "can lose committed writes on a member when it is killed under load: use 3.5.6 or newer (etcd CHANGELOG/README.md, "
                + "etcd-io/etcd#13766)."),
        (new(3, 5, 3), new(3, 5, 6),
            "is older than its maintainers recommend for production: use 3.5.6 or newer (etcd CHANGELOG/README.md)."),
        (new(3, 2, 0), new(3, 4, 22),
            "is older than its maintainers recommend for production: use 3.4.22 or newer (etcd CHANGELOG/README.md)."),
        (new(3, 5, 0), new(3, 5, 26),
            "cannot go straight to etcd 3.6, where members removed long ago may come back: bring every member to 3.5.32 or newer first "
                + "(etcd.io/docs/latest/upgrades/upgrade_3_6, etcd-io/etcd#20995)."),
        (new(3, 4, 0), new(3, 4, 32), Compaction + "3.4.32 or newer (etcd-io/etcd#17864)."),
        (new(3, 5, 0), new(3, 5, 14), Compaction + "3.5.14 or newer (etcd-io/etcd#17865)."),
        (new(3, 5, 0), new(3, 5, 17),
            "can apply a part of a transaction only: use 3.5.17 or newer (etcd-io/etcd#18799)."),
        (new(3, 4, 0), new(3, 4, 38), Defragmentation + "3.4.38 or newer (etcd-io/etcd#20653)."),
        (new(3, 5, 0), new(3, 5, 23), Defragmentation + "3.5.23 or newer (etcd-io/etcd#20653)."),
        (new(3, 6, 0), new(3, 6, 5), Defragmentation + "3.6.5 or newer (etcd-io/etcd#20653)."),
    ];

    // kubeadm's own images have it, too: who sets up a cluster is not told with every topology.
    private static readonly (Version From, Version Before)[] WithoutHandshakeLimit =
        [(new(3, 5, 0), new(3, 5, 33)), (new(3, 6, 0), new(3, 6, 14)), (new(3, 7, 0), new(3, 7, 1))];

    /// <summary>The advisories for a version that a cluster is to be made with.</summary>
    public static IEnumerable<string> Of(Version etcd)
        => All.Where(a => etcd >= a.From && etcd < a.Before).Select(a => $"etcd {etcd} {a.Text}");

    /// <summary>Returns the advisories for the etcd version of a topology. A tag that is not a version has none.</summary>
    public static IEnumerable<string> Of(EtcdTopology topology)
        => EtcdImage.VersionOf(EtcdImage.TagOf(topology)) is { } etcd ? Of(etcd) : [];

    /// <summary>The oldest patch release of each minor version that has no advisory, newest first.</summary>
    public static IEnumerable<Version> Recommended => WithoutHandshakeLimit.Select(a => a.Before).OrderDescending();

    /// <summary>All advisories for a version: of one that a cluster is to be brought to, or runs.</summary>
    public static IEnumerable<string> AllOf(Version etcd) => Of(etcd).Concat(
        WithoutHandshakeLimit.Where(a => etcd >= a.From && etcd < a.Before).Select(a => $"etcd {etcd} lets anybody who reaches its ports "
            + $"keep it busy with TLS handshakes that never end: use {a.Before} or newer (GHSA-6vch-q96h-7gc3)."));
}
