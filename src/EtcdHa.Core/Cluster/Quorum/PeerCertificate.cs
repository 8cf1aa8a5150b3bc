using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Checks a member's peer certificate before a restart. Peers verify the certificate only when they connect, so an expired certificate does
/// no harm until the member restarts. Then all peers reject the member.
/// </summary>
internal static class PeerCertificate
{
    /// <exception cref="EtcdCertificateException"><c>PeerCertificateExpired</c>; nothing was changed.</exception>
    public static async Task RequireValidAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var files = new HostCertificates(new(now, TimeSpan.Zero), HostCertificates.TemplateFor(session, topology, member));
        ObservedCertificates seen = await files.ReadMemberAsync(session, cancellationToken);
        EtcdCertificateStatus peer = seen.Rows.First(row => row.Name == KubeadmCertificates.PeerName);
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
