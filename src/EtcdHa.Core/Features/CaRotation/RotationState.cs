using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>The progress of a CA rotation, according to the staging folder and the hosts.</summary>
internal sealed record RotationState
{
    /// <summary>The pass that was started last; null if no rotation is in progress.</summary>
    public EtcdCaRotationPhase? Begun { get; init; }

    /// <summary>Whether the rotation is complete except for deleting the old CA's files from the staging folder.</summary>
    public bool IsCleanupOnly { get; init; }

    /// <summary>Whether the staging folder has the CA certificate. If not, the certificate must be copied from the hosts.</summary>
    public bool HasStagedCa { get; init; } = true;

    /// <summary>Whether the staging folder has the old CA's key.</summary>
    public bool HasOldKey { get; init; } = true;

    /// <summary>Whether the old CA may already have been removed from a host.</summary>
    public bool WasOldCaRemoved { get; init; }

    /// <summary>Whether the CA that is being replaced has expired.</summary>
    public bool IsOutgoingExpired { get; init; }

    /// <summary>Whether the members reject all clients because their CA has expired.</summary>
    public bool IsLockedOut { get; init; }

    /// <summary>Connected clients that are neither in the topology nor named by the operator.</summary>
    public IReadOnlyList<string> UnknownClients { get; init; } = [];

    public IReadOnlyList<ControlPlaneHost> ControlPlane { get; init; } = [];

    /// <summary>Whether the target CA has not started to sign certificates yet.</summary>
    public bool IsBeforeSigning => Begun is null or EtcdCaRotationPhase.TrustBoth;
}
