namespace EtcdHa;

/// <summary>The checks that run before an etcd upgrade.</summary>
public enum EtcdUpgradeCheckKind
{
    /// <summary>
    /// Reports the etcd versions that the upgrade passes through: one minor version at a time, plus any patch releases that etcd requires
    /// first.
    /// </summary>
    UpgradePath,

    /// <summary>Whether all members are healthy and agree with each other, and no alarm is active.</summary>
    Health,

    /// <summary>Whether all members run the same etcd version. Mixed versions mean that an upgrade is in progress.</summary>
    Version,

    /// <summary>Whether the new etcd version accepts the topology's arguments, and which arguments it has renamed.</summary>
    Arguments,

    /// <summary>Whether etcd authentication is enabled. It must be disabled when changing between etcd 3.4 and 3.5.</summary>
    Authentication,

    /// <summary>Whether the hosts already have the images or need to pull them.</summary>
    Image,

    /// <summary>Whether the hosts have enough free disk space.</summary>
    DiskSpace,

    /// <summary>Reports any advisories that the etcd maintainers have published for the new etcd version.</summary>
    Advisory,

    /// <summary>Reports up to which point the upgrade can still be rolled back.</summary>
    Rollback,
}
