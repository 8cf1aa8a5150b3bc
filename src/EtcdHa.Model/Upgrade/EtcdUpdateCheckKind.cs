namespace EtcdHa;

/// <summary>What is looked at before a running cluster gets another version of etcd.</summary>
public enum EtcdUpdateCheckKind
{
    /// <summary>Which versions the members go through: minors one at a time, and patches that etcd asks for first.</summary>
    Way,

    /// <summary>Whether all members serve and agree, and no alarm is raised.</summary>
    Health,

    /// <summary>Whether all members run one version; where they do not, an update is under way.</summary>
    Version,

    /// <summary>Whether the new etcd starts with the topology's arguments, and which of them it has under another name.</summary>
    Arguments,

    /// <summary>Whether users must log in: between etcd 3.4 and 3.5 they must not.</summary>
    Authentication,

    /// <summary>Whether the hosts have the images, or pull them.</summary>
    Image,

    /// <summary>Whether the hosts have room.</summary>
    DiskSpace,

    /// <summary>What etcd's maintainers say against the new version.</summary>
    Advisory,

    /// <summary>How long there is a way back.</summary>
    WayBack,
}
