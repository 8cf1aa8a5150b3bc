using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>How far a CA rotation has come, according to the staging folder and the hosts.</summary>
internal sealed record RotationState
{
    /// <summary>The pass that was started last; null if no rotation is in progress.</summary>
    public EtcdAuthorityPass? Begun { get; init; }

    /// <summary>True if only the old CA's files in the staging folder are left of a rotation.</summary>
    public bool HasEnded { get; init; }

    /// <summary>False if the staging folder was lost, so that the CA's certificate must come from the hosts.</summary>
    public bool HasStagedCa { get; init; } = true;

    /// <summary>False if the old CA's key is not in the staging folder.</summary>
    public bool HasOldKey { get; init; } = true;

    /// <summary>True once a host may have been given the new CA alone.</summary>
    public bool WasOldDropped { get; init; }

    /// <summary>True if the CA that is being replaced has expired.</summary>
    public bool IsOutgoingExpired { get; init; }

    /// <summary>True if the members accept no client, because their CA has expired.</summary>
    public bool IsLockedOut { get; init; }

    /// <summary>Connected clients that are neither in the topology nor named by the operator.</summary>
    public IReadOnlyList<string> UnknownClients { get; init; } = [];

    public IReadOnlyList<ControlPlaneHost> ControlPlane { get; init; } = [];

    /// <summary>True until the CA that is to remain has started to sign.</summary>
    public bool IsBeforeSigning => Begun is null or EtcdAuthorityPass.Trust;
}
