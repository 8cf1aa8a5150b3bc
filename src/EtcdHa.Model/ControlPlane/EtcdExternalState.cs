namespace EtcdHa;

/// <summary>The result of checking an etcd endpoint in a control plane's configuration.</summary>
public enum EtcdExternalState
{
    /// <summary>The etcd endpoint in the control plane's configuration is correct: it is the client URL of a member.</summary>
    Ok,

    /// <summary>A member's client URL is missing from the etcd endpoints in the control plane's configuration.</summary>
    Missing,

    /// <summary>
    /// The etcd endpoint in the control plane's configuration points to a member's host, but not to that member's client port.
    /// </summary>
    WrongPort,

    /// <summary>The etcd endpoint in the control plane's configuration points to a member, but does not use HTTPS.</summary>
    NotHttps,

    /// <summary>
    /// The etcd endpoint in the control plane's configuration matches no member of the topology. The endpoint belongs to a removed member
    /// or to another cluster.
    /// </summary>
    NotMember,
}
