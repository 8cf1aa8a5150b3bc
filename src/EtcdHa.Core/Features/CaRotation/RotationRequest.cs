using System.Net;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>The operator's options for a CA rotation.</summary>
internal sealed record RotationRequest
{
    /// <summary>Whether -Undo was given: the old CA signs again, and the new CA is removed.</summary>
    public bool IsRollback { get; init; }

    public EtcdCaRotationPhase Pass { get; init; } = EtcdCaRotationPhase.All;

    public bool SkipSnapshot { get; init; }

    /// <summary>The algorithm of the new CA's key, or null to use the topology's algorithm.</summary>
    public EtcdKeyAlgorithm? KeyAlgorithm { get; init; }

    /// <summary>Clients, other than the members, that the operator prepares for the new CA.</summary>
    public IReadOnlyCollection<IPAddress> KnownClients { get; init; } = [];
}
