namespace EtcdHa;

/// <summary>A member that has dropped out of a pipeline, because a cmdlet failed for it.</summary>
public sealed record EtcdFailedMember : EtcdMemberResult
{
    /// <summary>The name of the cmdlet that failed.</summary>
    public required string Command { get; init; }

    /// <summary>Returns the name of the member.</summary>
    public override string ToString() => Member.Name;
}
