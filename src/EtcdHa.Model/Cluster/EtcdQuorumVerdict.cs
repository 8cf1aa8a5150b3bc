namespace EtcdHa;

/// <summary>The quorum guard's verdict on an action.</summary>
public enum EtcdQuorumVerdict
{
    /// <summary>The quorum guard allows the action on the member.</summary>
    Allow,

    /// <summary>The quorum guard does not allow the action yet, but may allow it after a wait.</summary>
    Wait,

    /// <summary>The quorum guard refuses the action, and waiting will not help.</summary>
    Deny,
}
