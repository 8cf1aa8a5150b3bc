namespace EtcdHa;

/// <summary>The result of checking an etcd endpoint in a control plane's configuration.</summary>
public enum EtcdExternalState
{
    /// <summary>The endpoint is the client URL of a member.</summary>
    Ok,

    /// <summary>The client URL of a member is missing from the configuration.</summary>
    Missing,

    /// <summary>The endpoint has a member's host but not its client port.</summary>
    WrongPort,

    /// <summary>The endpoint points to a member but does not use TLS.</summary>
    NotHttps,

    /// <summary>The endpoint matches no member of the topology. The member was removed or belongs to another cluster.</summary>
    NotMember,
}
