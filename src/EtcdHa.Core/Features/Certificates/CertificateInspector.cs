using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>Inspects the certificate files on one host, and the certificates that its member serves.</summary>
/// <param name="limit">Stops the inspection. The results collected so far are still reported.</param>
internal sealed class CertificateInspector(ISshConnector connector, CertificateReview review, OperationLog log, CancellationToken limit)
{
    /// <summary>
    /// Reports the certificates in a member's files and on its ports. If only the files or only the ports are reachable, reports those.
    /// </summary>
    /// <param name="place">A template row with the member and the values that all rows share.</param>
    /// <param name="host">Resolves the SSH target of the member's host.</param>
    /// <param name="directFirst">Whether to try a direct connection to the ports first. If false, only SSH is used.</param>
    /// <exception cref="EtcdHaException">The host could not be inspected.</exception>
    public async Task InspectMemberAsync(
        EtcdCertificateStatus place, Func<ResolvedSshTarget> host, bool directFirst, Action<EtcdCertificateStatus> found)
    {
        Task<IReadOnlyList<PresentedCertificate>> shown =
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
            foreach (EtcdCertificateStatus row in MemberCertificates.Join(place, files, await shown, review))
            {
                found(row);
            }
        }
    }

    /// <summary>Reports the certificate files that an API server uses to connect to etcd.</summary>
    /// <exception cref="EtcdHaException">The host could not be inspected.</exception>
    public async Task InspectApiServerAsync(EtcdCertificateStatus place, ResolvedSshTarget target, Action<EtcdCertificateStatus> found)
    {
        await using HostSession session = await HostSession.OpenAsync(connector, target, null, limit, log);
        HostCertificates files = Files(place, target, EtcdCertificateSource.ControlPlane);
        foreach (EtcdCertificateStatus row in await files.OfApiServerAsync(session, limit))
        {
            found(row);
        }
    }

    private HostCertificates Files(EtcdCertificateStatus place, ResolvedSshTarget target, EtcdCertificateSource source)
        => new(review, place with { Source = source, HostName = target.ToString() });
}
