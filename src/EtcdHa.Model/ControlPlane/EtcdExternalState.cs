namespace EtcdHa;

/// <summary>What is wrong with an endpoint of etcd that a control plane was told of.</summary>
public enum EtcdExternalState
{
    /// <summary>It is a member's.</summary>
    Ok,

    /// <summary>A member that is not named.</summary>
    Missing,

    /// <summary>A member's host with another port than the one for clients.</summary>
    WrongPort,

    /// <summary>A member's, without TLS.</summary>
    NotHttps,

    /// <summary>No member of the topology is there: it has left, or belongs to another cluster.</summary>
    NotMember,
}
