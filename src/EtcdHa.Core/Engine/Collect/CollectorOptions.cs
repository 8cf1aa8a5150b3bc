using EtcdHa.Core.Cluster.Facts;

namespace EtcdHa.Core.Engine.Collect;

/// <summary>Checks once more the members that were connected but slow, and returns the rows of all members.</summary>
internal delegate Task<IReadOnlyList<EtcdEndpointHealth>> SecondCheck(
    IReadOnlyList<EtcdEndpointHealth> rows, CancellationToken cancellationToken);

/// <summary>How a <see cref="FactCollector"/> reads. <see cref="FactParts"/> says what it reads.</summary>
/// <param name="ThrottleLimit">The maximum number of hosts to inspect at the same time.</param>
internal sealed record CollectorOptions(int ThrottleLimit)
{
    public FactLimits Limits { get; init; } = FactLimits.None;

    /// <summary>Selects the hosts that get the whole connect timeout, even if they are silent.</summary>
    public Predicate<EtcdMember> NeedsHost { get; init; } = _ => false;

    /// <summary>Whether the next use of a host gets the error of its inspection, instead of a second failed login.</summary>
    public bool RemembersErrors { get; init; } = true;

    public HostReading ReadHost { get; init; } = (session, _, query, cancellationToken) => session.QueryAsync(query, cancellationToken);

    /// <summary>Null to wait for a slow quorum as long as a change would.</summary>
    public SecondCheck? CheckSlowAgain { get; init; }

    /// <summary>Whether a CORRUPT alarm has different versions compared too. Set it once the operator has chosen a member.</summary>
    public bool ComparesVersions { get; init; }

    /// <summary>A member whose newest certificates may already be staged under a new name; otherwise null.</summary>
    public EtcdMember? Renamed { get; init; }
}
