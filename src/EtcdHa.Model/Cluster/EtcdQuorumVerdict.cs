namespace EtcdHa;

/// <summary>The quorum guard's verdict on an action.</summary>
public enum EtcdQuorumVerdict
{
    /// <summary>The action may run now.</summary>
    Allow,

    /// <summary>The action may be allowed after a wait.</summary>
    Wait,

    /// <summary>The action is refused, and waiting will not help.</summary>
    Deny,
}
