using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>The progress of a CA rotation, according to the staging folder and the hosts.</summary>
internal sealed record RotationState
{
    /// <summary>The rotation phase that was started last; null if no rotation is in progress.</summary>
    public EtcdCaRotationPhase? Begun { get; init; }

    /// <summary>Whether the only remaining task of the CA rotation is to delete the old CA's files from the staging folder.</summary>
    public bool IsCleanupOnly { get; init; }

    /// <summary>Whether the staging folder has the CA certificate. If not, the certificate must be copied from the hosts.</summary>
    public bool HasStagedCa { get; init; } = true;

    /// <summary>Whether the staging folder has the private key of the CA that the CA rotation replaces.</summary>
    public bool HasOldKey { get; init; } = true;

    /// <summary>The CA that remains, if it is supplied or staged; null if the rotation will create it.</summary>
    public CertificateDocument? TargetCa { get; init; }

    /// <summary>Whether the old CA may already have been removed from a host.</summary>
    public bool WasOldCaRemoved { get; init; }

    /// <inheritdoc cref="Staging.StagedRotation.WasLockedOut"/>
    public bool WasLockedOut { get; init; }

    /// <summary>Whether the members reject all clients, and only a new CA helps. See <see cref="Cluster.Rules.CaLockout"/>.</summary>
    public bool IsLockedOut { get; init; }

    /// <summary>The clients that are connected to etcd, but are neither listed in the topology nor specified with -KnownClient.</summary>
    public IReadOnlyList<string> UnknownClients { get; init; } = [];

    public IReadOnlyList<ControlPlaneHost> ControlPlane { get; init; } = [];

    /// <summary>Whether the CA rotation has not yet begun to reissue the members' certificates.</summary>
    public bool IsBeforeSigning => Begun is null or EtcdCaRotationPhase.TrustBoth;
}
