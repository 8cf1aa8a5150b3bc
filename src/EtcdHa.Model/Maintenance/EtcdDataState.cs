namespace EtcdHa;

/// <summary>The result of comparing a member's data with the other members.</summary>
public enum EtcdDataState
{
    /// <summary>The data matches all or most of the other members.</summary>
    Consistent,

    /// <summary>
    /// The data could not be compared: the member did not respond, or the members had different compact revisions on every attempt.
    /// </summary>
    Unknown,

    /// <summary>The data differs between members, and no majority shows which data is correct.</summary>
    NoMajority,

    /// <summary>The data differs from the majority of the members.</summary>
    Inconsistent,
}
