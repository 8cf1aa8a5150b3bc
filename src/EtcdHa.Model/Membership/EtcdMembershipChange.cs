namespace EtcdHa;

/// <summary>
/// The result of a membership change. Use its <see cref="EtcdMemberResult.Topology"/>, which is the updated topology, for later commands.
/// </summary>
public sealed record EtcdMembershipChange : EtcdMemberResult
{
    /// <summary>The kind of membership change that the cmdlet made to the member.</summary>
    public required EtcdMembershipStatus Status { get; init; }

    /// <summary>The member ID in lower-case hex. etcd never reuses the ID of a removed member.</summary>
    public required string MemberId { get; init; }

    /// <summary>The number of voting members after the membership change.</summary>
    public required int Voters { get; init; }

    /// <summary>The number of healthy voting members after the membership change.</summary>
    public required int Healthy { get; init; }

    /// <summary>How long the membership change took, including the checks of the cluster before and after it.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Returns the member name and the status.</summary>
    public override string ToString() => $"{Member}: {Status}";
}
