using System.Net;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>The operator's options for a CA rotation.</summary>
internal sealed record RotationRequest
{
    /// <summary>-Undo: reissue the certificates with the old CA, and remove the new CA.</summary>
    public bool IsRollback { get; init; }

    public EtcdCaRotationPhase Phase { get; init; } = EtcdCaRotationPhase.All;

    public bool SkipSnapshot { get; init; }

    /// <summary>The new CA; null to create a self-signed CA, or to resume with the staged one.</summary>
    public SuppliedCa? NewCa { get; init; }

    /// <summary>The algorithm of the new CA's key, or null to use the topology's algorithm.</summary>
    public EtcdKeyAlgorithm? KeyAlgorithm { get; init; }

    /// <summary>-KnownClient: the clients that the operator will switch to the new CA manually.</summary>
    public IReadOnlyCollection<IPAddress> KnownClients { get; init; } = [];

    public string OutgoingCaText => IsRollback ? "the new CA" : "the old CA";
}
