namespace EtcdHa;

/// <summary>The result of checking an etcd endpoint in a control plane's configuration.</summary>
public enum EtcdExternalState
{
    /// <summary>The endpoint is the client URL of a member or a load balancer for the cluster, or the client file is valid.</summary>
    Ok,

    /// <summary>A member's client URL is missing from the endpoints.</summary>
    Missing,

    /// <summary>The endpoint points to a member's host, but not to its client port.</summary>
    WrongPort,

    /// <summary>The endpoint points to a member, but does not use HTTPS.</summary>
    NotHttps,

    /// <summary>The endpoint belongs to a removed member or to another cluster.</summary>
    NotMember,

    /// <summary>A client file is not configured, does not exist, or would not work with this cluster.</summary>
    Invalid,
}
