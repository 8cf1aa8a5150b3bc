namespace EtcdHa;

/// <summary>The quorum guard's verdict on an action.</summary>
public enum EtcdQuorumVerdict
{
    /// <summary>The action is allowed.</summary>
    Allow,

    /// <summary>The action is not allowed yet, but the blocking condition may be temporary.</summary>
    Wait,

    /// <summary>The action is denied, and waiting will not help.</summary>
    Deny,
}
