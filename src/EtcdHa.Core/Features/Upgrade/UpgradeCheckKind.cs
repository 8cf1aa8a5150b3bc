namespace EtcdHa.Core.Features.Upgrade;

/// <summary>The checks that run before an etcd upgrade.</summary>
internal enum UpgradeCheckKind
{
    /// <summary>
    /// Reports the etcd versions that the upgrade passes through: one minor version at a time, plus any patch releases that etcd requires
    /// first.
    /// </summary>
    UpgradePath,

    /// <summary>
    /// Checks, before an etcd upgrade, that all members are healthy and agree with each other, and that no alarm is active.
    /// </summary>
    Health,

    /// <summary>Whether all members run the same etcd version. Mixed versions mean that an upgrade is in progress.</summary>
    Version,

    /// <summary>
    /// Checks whether the new etcd version accepts the etcd arguments in the topology. Also reports arguments that were renamed in the new
    /// version.
    /// </summary>
    Arguments,

    /// <summary>
    /// Checks whether etcd authentication is enabled. Authentication must be disabled for an upgrade or downgrade between etcd 3.4 and 3.5.
    /// </summary>
    Authentication,

    /// <summary>Checks whether the hosts already have the container images that the etcd upgrade needs, or must pull them.</summary>
    Image,

    /// <summary>Checks whether the hosts have enough free disk space for the etcd upgrade.</summary>
    DiskSpace,

    /// <summary>Reports any advisories that the etcd maintainers have published for the new etcd version.</summary>
    Advisory,

    /// <summary>Reports up to which step the etcd upgrade can still be rolled back to the old version.</summary>
    Rollback,
}
