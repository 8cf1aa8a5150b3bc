namespace EtcdHa.Core.Features.Upgrade;

/// <summary>The checks that run before an etcd upgrade.</summary>
internal enum UpgradeCheckKind
{
    /// <summary>The versions on the way: one minor version at a time, plus any patch releases that etcd requires first.</summary>
    UpgradePath,

    /// <summary>Whether all members are healthy and agree with each other, and no alarm is active.</summary>
    Health,

    /// <summary>Whether all members run the same etcd version. Mixed versions mean that an upgrade is in progress.</summary>
    Version,

    /// <summary>Whether the new version accepts the topology's arguments, and which of them it has renamed.</summary>
    Arguments,

    /// <summary>Authentication must be disabled for an upgrade or downgrade between etcd 3.4 and 3.5.</summary>
    Authentication,

    /// <summary>Whether the hosts already have the images, or must pull them.</summary>
    Image,

    DiskSpace,

    /// <summary>Whether a certificate of a member or an API server works only with an old etcd.</summary>
    Certificates,

    /// <summary>The etcd maintainers' advisories for the new version.</summary>
    Advisory,

    /// <summary>Until when the upgrade can be rolled back.</summary>
    Rollback,
}
