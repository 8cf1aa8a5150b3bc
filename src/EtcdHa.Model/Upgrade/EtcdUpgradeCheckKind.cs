namespace EtcdHa;

/// <summary>The checks that run before an etcd upgrade.</summary>
public enum EtcdUpgradeCheckKind
{
    /// <summary>The upgrade path: one minor version at a time, including the patch versions that etcd requires first.</summary>
    UpgradePath,

    /// <summary>Whether all members are healthy and agree with each other, and no alarm is active.</summary>
    Health,

    /// <summary>Whether all members run the same version. Mixed versions mean that an upgrade is in progress.</summary>
    Version,

    /// <summary>Whether the new etcd version accepts the topology's arguments, and which arguments it has renamed.</summary>
    Arguments,

    /// <summary>Whether etcd authentication is enabled. It must be disabled when changing between etcd 3.4 and 3.5.</summary>
    Authentication,

    /// <summary>Whether the hosts already have the images or need to pull them.</summary>
    Image,

    /// <summary>Whether the hosts have enough free disk space.</summary>
    DiskSpace,

    /// <summary>The etcd maintainers' advisories for the new version.</summary>
    Advisory,

    /// <summary>How long a rollback remains possible.</summary>
    Rollback,
}
