using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>Looks at the certificates of one host, and at what its member serves.</summary>
/// <param name="limit">Ends the look; what was seen by then is told.</param>
internal sealed class CertificateInspector(ISshConnector connector, CertificateReview review, OperationLog log, CancellationToken limit)
{
    /// <summary>Tells of the files of a member's host and of its ports, also where only one of both can be reached.</summary>
    /// <param name="place">The member, and what all rows have in common.</param>
    /// <param name="host">Decides how its host is reached.</param>
    /// <param name="directFirst">False: the ports are reached through SSH only.</param>
    /// <exception cref="EtcdHaException">The host could not be looked at.</exception>
    public async Task AtMemberAsync(
        EtcdFoundCertificate place, Func<ResolvedSshTarget> host, bool directFirst, Action<EtcdFoundCertificate> found)
    {
        Task<IReadOnlyList<ShownCertificate>> shown =
            new ServedCertificates(connector, directFirst).ReadAsync(place.Topology, place.Member!, host, limit);
        ObservedCertificates? files = null;
        try
        {
            ResolvedSshTarget target = host();
            await using HostSession session = await HostSession.OpenAsync(connector, target, null, limit, log);
            files = await Files(place, target, EtcdCertificateSource.Host).OfMemberAsync(session, limit);
        }
        finally
        {
            foreach (EtcdFoundCertificate row in MemberCertificates.Join(place, files, await shown, review))
            {
                found(row);
            }
        }
    }

    /// <summary>Tells of the files that an API server uses for etcd.</summary>
    /// <exception cref="EtcdHaException">The host could not be looked at.</exception>
    public async Task AtApiServerAsync(EtcdFoundCertificate place, ResolvedSshTarget target, Action<EtcdFoundCertificate> found)
    {
        await using HostSession session = await HostSession.OpenAsync(connector, target, null, limit, log);
        HostCertificates files = Files(place, target, EtcdCertificateSource.ControlPlane);
        foreach (EtcdFoundCertificate row in await files.OfApiServerAsync(session, limit))
        {
            found(row);
        }
    }

    private HostCertificates Files(EtcdFoundCertificate place, ResolvedSshTarget target, EtcdCertificateSource source)
        => new(review, place with { Source = source, HostName = target.ToString() });
}
