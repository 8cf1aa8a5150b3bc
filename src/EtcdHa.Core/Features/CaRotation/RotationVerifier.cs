using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Verifies that a member trusts the CAs that it should trust after a rotation phase.</summary>
internal sealed class RotationVerifier(ClusterContext context, EtcdCaRotationPhase phase, StagedRotation rotation)
{
    private readonly CaProbes _probes = Probes(phase, context.Topology, rotation, context.Ssh.Route);

    /// <summary>Testing whether a member trusts a CA requires that CA's private key.</summary>
    public bool CanProbeBothCas => _probes.HasBothCas;

    /// <summary>Tests a member once. The description of the failure is null on success.</summary>
    public async Task<(IReadOnlyList<EtcdCaProbe> Probes, string? Failure)> TryAsync(
        EtcdMember member, CancellationToken cancellationToken)
    {
        try
        {
            IReadOnlyList<EtcdCaProbe> verification = await _probes.QueryAsync(member, cancellationToken);
            string failure = string.Join("; ", verification.Where(IsUnexpected));
            return (verification, failure.Length == 0 ? null : failure);
        }
        catch (EtcdConnectionException e)
        {
            return ([], e.Message);
        }
    }

    /// <param name="time">How long to retry before the verification fails.</param>
    /// <exception cref="EtcdClusterException"><c>CaVerificationFailed</c>.</exception>
    public async Task<IReadOnlyList<EtcdCaProbe>> RequireAsync(EtcdMember member, TimeSpan time, CancellationToken cancellationToken)
    {
        (IReadOnlyList<EtcdCaProbe> probes, string? failure) = await context.StartPoll(time).UntilAsync(
            () => TryAsync(member, cancellationToken), result => result.Failure is null, cancellationToken);
        return failure is null ? probes : throw new EtcdClusterException(EtcdError.CaVerificationFailed, member, failure);
    }

    // After Reissue, only the target CA is checked, because a rollback can start before the member has ever trusted the new CA.
    private bool IsUnexpected(EtcdCaProbe probe) => phase switch
    {
        EtcdCaRotationPhase.TrustBoth => !probe.IsAccepted,
        EtcdCaRotationPhase.Reissue => probe is { IsTargetCa: true, IsAccepted: false },
        _ => probe.IsAccepted != probe.IsTargetCa,
    };

    // From Reissue on, the clients trust only the target CA, so a connection also confirms that the member has a certificate from it.
    private static CaProbes Probes(EtcdCaRotationPhase phase, EtcdTopology topology, StagedRotation rotation, EtcdRoute route)
    {
        string trust = phase == EtcdCaRotationPhase.TrustBoth ? rotation.TargetPem + rotation.OutgoingPem : rotation.TargetPem;
        CertificateProfile profile =
            KubeadmCertificates.LeafOf(topology, topology.Members[0], KubeadmCertificates.HealthcheckClientName);

        // No connection can distinguish a CA from its renewal.
        EtcdClientCredentials? outgoing =
            rotation.IsRenewal ? null : ClientCertificateFiles.CreateTemporary(rotation.Outgoing, trust, profile);
        return new(route, topology, ClientCertificateFiles.CreateTemporary(rotation.Target, trust, profile), outgoing);
    }
}
