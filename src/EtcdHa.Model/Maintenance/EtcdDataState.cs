namespace EtcdHa;

/// <summary>The result of comparing one member's data with the data of the other members.</summary>
public enum EtcdDataState
{
    /// <summary>The member has the same data as all or most of the other members.</summary>
    Consistent,

    /// <summary>The member did not respond, or the members reported different compact revisions on every attempt.</summary>
    Unknown,

    /// <summary>The members have different data, and the correct data is unknown because no majority of the members agrees.</summary>
    NoMajority,

    /// <summary>The member's data differs from the data that the majority of the members has.</summary>
    Inconsistent,
}
