using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>A member's certificate is looked at when peers connect: one that has ended does no harm until the member is restarted, and then
/// nobody lets it in.</summary>
internal static class PeerCertificate
{
    /// <exception cref="EtcdCertificateException"><c>PeerCertificateExpired</c>; nothing was touched.</exception>
    public static async Task RequireValidAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var files = new HostCertificates(new(now, TimeSpan.Zero), HostCertificates.PlaceOf(session, topology, member));
        ObservedCertificates seen = await files.OfMemberAsync(session, cancellationToken);
        EtcdFoundCertificate peer = seen.Rows.First(row => row.Name == KubeadmCertificates.PeerName);
        if (peer.NotAfter < now)
        {
            throw new EtcdCertificateException(
                EtcdError.PeerCertificateExpired, member, peer.Path, CertificateChecks.Time(peer.NotAfter.Value))
            {
                Subject = member,
            };
        }
    }
}
