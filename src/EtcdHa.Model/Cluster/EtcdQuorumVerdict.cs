namespace EtcdHa;

/// <summary>Whether a step may be taken now.</summary>
public enum EtcdQuorumVerdict
{
    /// <summary>It may.</summary>
    Go,

    /// <summary>Not yet: what keeps it may pass by itself.</summary>
    Wait,

    /// <summary>It may not, and waiting does not help.</summary>
    No,
}
