using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// Verifies each stage of a CA rotation, by checking that every member accepts or rejects client certificates from the old CA and from the
/// new CA as that stage requires.
/// </summary>
internal sealed class RotationVerifier(ClusterContext context, EtcdCaRotationPhase phase, StagedRotation rotation) : IDisposable
{
    private readonly CaProbes _probes = Probes(phase, context.Topology, rotation, context.Hosts);

    /// <summary>
    /// Whether the private keys of both the old and the new CA are available. Testing whether a member trusts a CA requires that CA's
    /// private key.
    /// </summary>
    public bool CanProbeBothCas => _probes.HasBothCas;

    /// <summary>
    /// Tests whether a member trusts the CAs that it should trust at this point of a CA rotation. The test connects with client
    /// certificates from the old CA and from the new CA, and is not retried.
    /// </summary>
    /// <returns>The results of the test connections, and a description of the failure. The description is null on success.</returns>
    public async Task<(IReadOnlyList<EtcdCaProbe> Probes, string? Wrong)> TryAsync(
        EtcdMember member, CancellationToken cancellationToken)
    {
        try
        {
            IReadOnlyList<EtcdCaProbe> verification = await _probes.QueryAsync(member, cancellationToken);
            string wrong = string.Join("; ", verification.Where(IsUnexpected));
            return (verification, wrong.Length == 0 ? null : wrong);
        }
        catch (EtcdConnectionException e)
        {
            return ([], e.Message);
        }
    }

    /// <summary>
    /// Waits until a member accepts or rejects client certificates from the old and the new CA as the CA rotation expects.
    /// </summary>
    /// <param name="time">How long to retry before the verification fails.</param>
    /// <exception cref="EtcdClusterException"><c>CaVerificationFailed</c>.</exception>
    public async Task<IReadOnlyList<EtcdCaProbe>> RequireAsync(EtcdMember member, TimeSpan time, CancellationToken cancellationToken)
    {
        (IReadOnlyList<EtcdCaProbe> probes, string? wrong) = await context.StartPoll(time).UntilAsync(
            () => TryAsync(member, cancellationToken), result => result.Wrong is null, cancellationToken);
        return wrong is null ? probes : throw new EtcdClusterException(EtcdError.CaVerificationFailed, member, wrong);
    }

    public void Dispose() => _probes.Dispose();

    // Returns whether a member wrongly accepted or wrongly rejected a test client certificate during a CA rotation. The rotation moves from
    // a source CA to a target CA. The target CA is the new CA, or the old CA in a rollback. The correct behavior depends on the stage that
    // the rotation has completed:
    // - TrustBoth: the member must accept certificates from both CAs.
    // - Reissue: the member must accept the target CA. It may reject the source CA, because a rollback can start before the member has ever
    //   trusted the source CA.
    // - RemoveOldCa: the member must accept the target CA and reject the source CA.
    private bool IsUnexpected(EtcdCaProbe probe) => phase switch
    {
        EtcdCaRotationPhase.TrustBoth => !probe.IsAccepted,
        EtcdCaRotationPhase.Reissue => probe is { IsTargetCa: true, IsAccepted: false },
        _ => probe.IsAccepted != probe.IsTargetCa,
    };

    // Creates the TLS clients that test which CAs the members trust during a CA rotation. Once the members' certificates have been
    // reissued, these clients trust only the new CA (the old CA in a rollback). A successful connection then also proves that the member
    // presents a certificate from that CA.
    private static CaProbes Probes(EtcdCaRotationPhase phase, EtcdTopology topology, StagedRotation rotation, ClusterHosts hosts)
    {
        string trust = phase == EtcdCaRotationPhase.TrustBoth ? rotation.TargetPem + rotation.OutgoingPem : rotation.TargetPem;
        CertificateProfile profile =
            KubeadmCertificates.LeafOf(topology, topology.Members[0], KubeadmCertificates.HealthcheckClientName);
        return new(
            hosts, topology, ClientCertificateFiles.CreateTemporary(rotation.Target, trust, profile),
            ClientCertificateFiles.CreateTemporary(rotation.Outgoing, trust, profile));
    }
}
