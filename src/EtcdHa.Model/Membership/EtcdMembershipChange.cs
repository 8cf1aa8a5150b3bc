namespace EtcdHa;

/// <summary>A running cluster whose members changed. Its <see cref="EtcdMemberResult.Topology"/> is the new one, to go on with.</summary>
public sealed record EtcdMembershipChange : EtcdMemberResult
{
    /// <summary>What became of the member.</summary>
    public required EtcdMembershipStatus Status { get; init; }

    /// <summary>Its ID in lower-case hex; that of one that left is never used again.</summary>
    public required string MemberId { get; init; }

    /// <summary>How many vote now.</summary>
    public required int Voters { get; init; }

    /// <summary>How many of these serve.</summary>
    public required int Serving { get; init; }

    /// <summary>Time from the first look to the last.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Member and what became of it.</summary>
    public override string ToString() => $"{Member}: {Status}";
}
