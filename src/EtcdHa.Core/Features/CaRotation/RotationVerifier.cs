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
    /// Tests once, without retries, whether a member accepts client certificates from the old CA and the new CA as expected.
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

    // Returns whether a member wrongly accepted or wrongly rejected a test client certificate during a CA rotation. The target CA is the CA
    // that remains when the rotation ends. After the TrustBoth stage, the member must accept both the old and the new CA. After the Reissue
    // stage, it must accept the target CA; the other CA is ignored, because in a rollback some members may never have trusted it. After the
    // RemoveOldCa stage, the member must accept only the target CA.
    private bool IsUnexpected(EtcdCaProbe probe) => phase switch
    {
        EtcdCaRotationPhase.TrustBoth => !probe.IsAccepted,
        EtcdCaRotationPhase.Reissue => probe is { IsTargetCa: true, IsAccepted: false },
        _ => probe.IsAccepted != probe.IsTargetCa,
    };

    // Creates the test connections that verify a phase of a CA rotation. After the members' certificates are reissued, the connections
    // trust only the CA that remains when the rotation ends. A successful connection then also proves that this CA signed the member's
    // certificate.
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
