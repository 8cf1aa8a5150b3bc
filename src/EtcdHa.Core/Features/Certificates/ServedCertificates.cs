using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>Reads the TLS certificates that a member presents on its client and peer ports.</summary>
internal sealed class ServedCertificates(EtcdRoute route)
{
    /// <summary>Returns a result for the client port and one for the peer port. A failure or timeout is reported in the result.</summary>
    public async Task<IReadOnlyList<PresentedCertificate>> ReadAsync(EtcdTopology topology, EtcdMember member, CancellationToken limit)
    {
        return await Task.WhenAll(
            ReadAsync(KubeadmCertificates.ServerName, member.ClientUrl(topology), route),
            ReadAsync(KubeadmCertificates.PeerName, member.PeerUrl(topology), route.WithoutNote()));

        async Task<PresentedCertificate> ReadAsync(string name, string url, EtcdRoute way)
        {
            await using EtcdPath path = way.To(topology, member, new(url));
            try
            {
                string pem = await ServedCertificate.ReadAsync(path.Endpoint, null, limit);
                return new(name, url, path.From, pem, null);
            }
            catch (EtcdConnectionException e)
            {
                return new(name, url, path.From, null, e.Message);
            }
        }
    }
}

/// <summary>The result of reading the TLS certificate that one port of a member presents.</summary>
/// <param name="Name">kubeadm's name for the certificate, such as <c>etcd/peer</c>.</param>
/// <param name="From">The SSH target that tunneled the connection, or null for a direct connection.</param>
/// <param name="Pem">The certificate that the port presented, or null if it presented none.</param>
/// <param name="Problem">The reason why no certificate could be read.</param>
internal sealed record PresentedCertificate(string Name, string Url, string? From, string? Pem, string? Problem);
