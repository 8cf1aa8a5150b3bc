using System.Net;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>What the operator asked of a CA rotation.</summary>
internal sealed record RotationRequest
{
    /// <summary>True for -Undo: the old CA signs again, and the new CA is removed.</summary>
    public bool IsRollback { get; init; }

    public EtcdAuthorityPass Pass { get; init; } = EtcdAuthorityPass.All;

    public bool SkipSnapshot { get; init; }

    /// <summary>The algorithm of the new CA's key; null for the topology's.</summary>
    public EtcdKeyAlgorithm? KeyAlgorithm { get; init; }

    /// <summary>Clients, other than the members, that the operator prepares for the new CA.</summary>
    public IReadOnlyCollection<IPAddress> KnownClients { get; init; } = [];
}
