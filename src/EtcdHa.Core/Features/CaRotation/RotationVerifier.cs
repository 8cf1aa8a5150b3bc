using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// Verifies that every member trusts the correct CAs after each stage of a CA rotation. To do so, this class connects to each member with
/// client certificates from the old CA and from the new CA.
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
    /// Tests once, without retrying, whether a member trusts the correct CAs for the current stage of a CA rotation. The test connects to
    /// the member with one client certificate from the old CA and one from the new CA.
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

    /// <summary>Waits until test connections show that a member trusts the correct CAs for the current stage of a CA rotation.</summary>
    /// <param name="time">How long to retry before the verification fails.</param>
    /// <exception cref="EtcdClusterException"><c>CaVerificationFailed</c>.</exception>
    public async Task<IReadOnlyList<EtcdCaProbe>> RequireAsync(EtcdMember member, TimeSpan time, CancellationToken cancellationToken)
    {
        (IReadOnlyList<EtcdCaProbe> probes, string? wrong) = await context.StartPoll(time).UntilAsync(
            () => TryAsync(member, cancellationToken), result => result.Wrong is null, cancellationToken);
        return wrong is null ? probes : throw new EtcdClusterException(EtcdError.CaVerificationFailed, member, wrong);
    }

    public void Dispose() => _probes.Dispose();

    // Returns true if a member wrongly accepted or wrongly rejected a test client certificate during a CA rotation.
    // The correct behavior depends on the last completed stage of the rotation:
    // - After TrustBoth, the member must accept certificates from both the old CA and the new CA.
    // - After Reissue, the member must accept certificates from the new CA. Certificates from the old CA are not checked.
    // - After RemoveOldCa, the member must accept certificates from the new CA and reject certificates from the old CA.
    // In a rollback, the two CAs swap roles. A rollback can start before the member has ever trusted the new CA,
    // which is why only one CA is checked after Reissue.
    private bool IsUnexpected(EtcdCaProbe probe) => phase switch
    {
        EtcdCaRotationPhase.TrustBoth => !probe.IsAccepted,
        EtcdCaRotationPhase.Reissue => probe is { IsTargetCa: true, IsAccepted: false },
        _ => probe.IsAccepted != probe.IsTargetCa,
    };

    // Creates the TLS clients that test which CAs the members trust during a CA rotation. After the members' certificates have been
    // reissued, the clients accept a server certificate only from the CA that the rotation switches to. A successful connection therefore
    // also confirms that the member uses a certificate from that CA.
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
