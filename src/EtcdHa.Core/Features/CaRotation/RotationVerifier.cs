using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Verifies that members accept or reject client certificates from the two CAs as expected after a rotation pass.</summary>
internal sealed class RotationVerifier(ClusterContext context, EtcdCaRotationPhase pass, StagedRotation rotation) : IDisposable
{
    private readonly CaProbes _probes = Probes(pass, context.Topology, rotation, context.Hosts);

    /// <summary>
    /// Whether the keys of both CAs are available. If not, the probes cannot show whether a member accepts the CA whose key is missing.
    /// </summary>
    public bool CanProbeBothCas => _probes.HasBothCas;

    /// <summary>Probes a member once.</summary>
    /// <returns>The probe results, and a description of the failure, which is null on success.</returns>
    public async Task<(IReadOnlyList<EtcdCaProbe> Proof, string? Wrong)> TryAsync(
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

    /// <param name="time">How long to retry before the verification fails.</param>
    /// <exception cref="EtcdClusterException"><c>CaVerificationFailed</c>.</exception>
    public async Task<IReadOnlyList<EtcdCaProbe>> RequireAsync(EtcdMember member, TimeSpan time, CancellationToken cancellationToken)
    {
        (IReadOnlyList<EtcdCaProbe> probes, string? wrong) = await context.StartPoll(time).UntilAsync(
            () => TryAsync(member, cancellationToken), result => result.Wrong is null, cancellationToken);
        return wrong is null ? probes : throw new EtcdClusterException(EtcdError.CaVerificationFailed, member, wrong);
    }

    public void Dispose() => _probes.Dispose();

    // The pass that reissues certificates ignores the outgoing CA: in a rollback, some members may never have trusted it.
    private bool IsUnexpected(EtcdCaProbe probe) => pass switch
    {
        EtcdCaRotationPhase.TrustBoth => !probe.IsAccepted,
        EtcdCaRotationPhase.Reissue => probe is { IsTargetCa: true, IsAccepted: false },
        _ => probe.IsAccepted != probe.IsTargetCa,
    };

    // From the second pass on, the probes trust only the target CA, so a successful probe also verifies who signed the served certificate.
    private static CaProbes Probes(EtcdCaRotationPhase pass, EtcdTopology topology, StagedRotation rotation, ClusterHosts hosts)
    {
        string trust = pass == EtcdCaRotationPhase.TrustBoth ? rotation.TargetPem + rotation.OutgoingPem : rotation.TargetPem;
        CertificateProfile profile =
            KubeadmCertificates.LeafOf(topology, topology.Members[0], KubeadmCertificates.HealthcheckClientName);
        return new(
            hosts, topology, ClientCertificateFiles.CreateTemporary(rotation.Target, trust, profile),
            ClientCertificateFiles.CreateTemporary(rotation.Outgoing, trust, profile));
    }
}
