using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>
/// Reads the TLS certificates that a member presents on its client and peer ports. Connects directly from the workstation, and uses an SSH
/// tunnel through the member's host if the direct connection fails.
/// </summary>
/// <param name="directFirst">Whether to try a direct connection first. If false, only SSH is used.</param>
internal sealed class ServedCertificates(ISshConnector connector, bool directFirst)
{
    /// <summary>Returns a result for the client port and one for the peer port. A failure or timeout is reported in the result.</summary>
    public async Task<IReadOnlyList<PresentedCertificate>> ReadAsync(
        EtcdTopology topology, EtcdMember member, Func<ResolvedSshTarget> host, CancellationToken limit)
        => await Task.WhenAll(
            ReadAsync(KubeadmCertificates.ServerName, member.ClientUrl(topology), host, limit),
            ReadAsync(KubeadmCertificates.PeerName, member.PeerUrl(topology), host, limit));

    private async Task<PresentedCertificate> ReadAsync(string name, string url, Func<ResolvedSshTarget> host, CancellationToken limit)
    {
        string? problem = null;
        if (directFirst)
        {
            try
            {
                using var direct = CancellationTokenSource.CreateLinkedTokenSource(limit);
                direct.CancelAfter(HealthProbe.DirectTimeout);
                return new(name, url, null, await ServedCertificate.ReadAsync(new EtcdEndpoint(new Uri(url)), null, direct.Token), null);
            }
            catch (EtcdConnectionException e)
            {
                problem = e.Message;
            }
        }

        string? from = null;
        try
        {
            ResolvedSshTarget target = host();
            from = target.ToString();
            await using ISshTransport connection = await connector.ConnectAsync(target, limit);
            var endpoint = new EtcdEndpoint(new Uri(url), connection.ConnectAsync);
            return new(name, url, from, await ServedCertificate.ReadAsync(endpoint, null, limit), null);
        }
        catch (Exception e) when (e is EtcdConnectionException or EtcdHaException)
        {
            problem ??= e.Message;
        }
        catch (OperationCanceledException)
        {
            problem ??= $"{ConnectionFault.TooLate} (SSH connection to {from})";
        }

        return new(name, url, from, null, problem);
    }
}

/// <summary>The result of reading the TLS certificate that one port of a member presents.</summary>
/// <param name="Name">kubeadm's name for the certificate, such as <c>etcd/peer</c>.</param>
/// <param name="From">The SSH target that tunneled the connection, or null for a direct connection.</param>
/// <param name="Pem">The certificate that the port presented, or null if it presented none.</param>
/// <param name="Problem">The reason why no certificate could be read.</param>
internal sealed record PresentedCertificate(string Name, string Url, string? From, string? Pem, string? Problem);
