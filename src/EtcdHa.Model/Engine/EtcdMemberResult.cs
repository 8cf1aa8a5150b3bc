namespace EtcdHa;

/// <summary>
/// The result of a step for one member. <see cref="Topology"/>, <see cref="Member"/> and <see cref="StagingPath"/> have the same names as
/// the cmdlet parameters, so every result can be piped to the next cmdlet.
/// </summary>
public abstract record EtcdMemberResult : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The member this result is about.</summary>
    public required EtcdMember Member { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation. Null if the step needs no staging folder.</summary>
    public string? StagingPath { get; init; }
}
