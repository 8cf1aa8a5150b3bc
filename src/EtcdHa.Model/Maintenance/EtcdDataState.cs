namespace EtcdHa;

/// <summary>How a member's data stands beside the others'.</summary>
public enum EtcdDataState
{
    /// <summary>It is the same as that of all others, or of most.</summary>
    Same,

    /// <summary>It could not be compared: the member did not answer, or the members had compacted to other revisions each time.</summary>
    Unknown,

    /// <summary>It is another than that of some, and no majority tells whose is right.</summary>
    Undecided,

    /// <summary>It is another than that of most members: this is the odd one out.</summary>
    Differs,
}
