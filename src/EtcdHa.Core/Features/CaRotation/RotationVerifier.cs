using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Verifies that members accept or reject client certificates from the two CAs as expected after a rotation pass.</summary>
internal sealed class RotationVerifier(ClusterContext context, EtcdAuthorityPass pass, StagedRotation rotation) : IDisposable
{
    private readonly CaProbes _probes = Probes(pass, context.Topology, rotation, context.Hosts);

    /// <summary>
    /// Whether the keys of both CAs are available. If not, the probes cannot show whether a member accepts the CA whose key is missing.
    /// </summary>
    public bool CanProbeBothCas => _probes.AreBoth;

    /// <summary>Probes a member once.</summary>
    /// <returns>The probe results, and a description of the failure, which is null on success.</returns>
    public async Task<(IReadOnlyList<EtcdAuthorityProbe> Proof, string? Wrong)> TryAsync(
        EtcdMember member, CancellationToken cancellationToken)
    {
        try
        {
            IReadOnlyList<EtcdAuthorityProbe> verification = await _probes.QueryAsync(member, cancellationToken);
            string wrong = string.Join("; ", verification.Where(IsWrong));
            return (verification, wrong.Length == 0 ? null : wrong);
        }
        catch (EtcdConnectionException e)
        {
            return ([], e.Message);
        }
    }

    /// <param name="time">How long to retry before the verification fails.</param>
    /// <exception cref="EtcdClusterException"><c>AuthorityNotProven</c>.</exception>
    public async Task<IReadOnlyList<EtcdAuthorityProbe>> RequireAsync(EtcdMember member, TimeSpan time, CancellationToken cancellationToken)
    {
        (IReadOnlyList<EtcdAuthorityProbe> probes, string? wrong) = await context.StartPoll(time).UntilAsync(
            () => TryAsync(member, cancellationToken), result => result.Wrong is null, cancellationToken);
        return wrong is null ? probes : throw new EtcdClusterException(EtcdError.AuthorityNotProven, member, wrong);
    }

    public void Dispose() => _probes.Dispose();

    // The pass that reissues certificates ignores the outgoing CA: in a rollback, some members may never have trusted it.
    private bool IsWrong(EtcdAuthorityProbe probe) => pass switch
    {
        EtcdAuthorityPass.Trust => !probe.IsAccepted,
        EtcdAuthorityPass.Leaves => probe is { IsStaying: true, IsAccepted: false },
        _ => probe.IsAccepted != probe.IsStaying,
    };

    // From the second pass on, the probes trust only the target CA, so a successful probe also verifies who signed the served certificate.
    private static CaProbes Probes(EtcdAuthorityPass pass, EtcdTopology topology, StagedRotation rotation, ClusterHosts hosts)
    {
        string trust = pass == EtcdAuthorityPass.Trust ? rotation.TargetPem + rotation.OutgoingPem : rotation.TargetPem;
        CertificateProfile profile =
            KubeadmCertificates.LeafOf(topology, topology.Members[0], KubeadmCertificates.HealthcheckClientName);
        return new(
            hosts, topology, ClientCertificateFiles.ForTheMoment(rotation.Target, trust, profile),
            ClientCertificateFiles.ForTheMoment(rotation.Outgoing, trust, profile));
    }
}
