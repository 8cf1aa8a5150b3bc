namespace EtcdHa;

/// <summary>
/// The base type of a cmdlet's result for one member. The properties <see cref="Topology"/>, <see cref="Member"/> and
/// <see cref="StagingPath"/> have the same names as the cmdlets' parameters, so the result can be piped to another cmdlet.
/// </summary>
public abstract record EtcdMemberResult : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The member this result is about.</summary>
    public required EtcdMember Member { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation. Null if the cmdlet needs no staging folder.</summary>
    public string? StagingPath { get; init; }

    /// <summary>
    /// The members for which this step of the guide or an earlier one in the pipeline failed. The next cmdlet reads this property, so that
    /// it neither waits for them nor reports success without them.
    /// </summary>
    public IReadOnlyList<EtcdFailedMember> FailedMembers { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdFailedMember>();
}
