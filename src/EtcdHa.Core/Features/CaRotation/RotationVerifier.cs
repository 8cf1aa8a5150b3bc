using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Tries whether members do with clients of the two CAs what they should after a pass of a rotation.</summary>
internal sealed class RotationVerifier(ClusterContext context, EtcdAuthorityPass pass, StagedRotation rotation) : IDisposable
{
    private readonly CaProbes _probes = Probes(pass, context.Topology, rotation, context.Hosts);

    /// <summary>False when clients of one CA cannot be tried, as its key is not here: whom a member turns away is not seen then.</summary>
    public bool CanProbeBothCas => _probes.AreBoth;

    /// <summary>Tries it once.</summary>
    /// <returns>Why it is not so, in words; null: it is.</returns>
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

    /// <param name="time">How long it may take to become so.</param>
    /// <exception cref="EtcdClusterException"><c>AuthorityNotProven</c>.</exception>
    public async Task<IReadOnlyList<EtcdAuthorityProbe>> RequireAsync(EtcdMember member, TimeSpan time, CancellationToken cancellationToken)
    {
        (IReadOnlyList<EtcdAuthorityProbe> probes, string? wrong) = await context.StartPoll(time).UntilAsync(
            () => TryAsync(member, cancellationToken), result => result.Wrong is null, cancellationToken);
        return wrong is null ? probes : throw new EtcdClusterException(EtcdError.AuthorityNotProven, member, wrong);
    }

    public void Dispose() => _probes.Dispose();

    // While certificates are renewed the CA that goes does not matter: on the way back not every member may have come to trust it.
    private bool IsWrong(EtcdAuthorityProbe probe) => pass switch
    {
        EtcdAuthorityPass.Trust => !probe.IsAccepted,
        EtcdAuthorityPass.Leaves => probe is { IsStaying: true, IsAccepted: false },
        _ => probe.IsAccepted != probe.IsStaying,
    };

    // From the second pass on they trust the CA that stays alone, so that an answer also proves whose certificate is served.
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
