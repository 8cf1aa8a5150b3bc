using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>What a member shows on its client port and its peer port: dialled from the workstation, and through its host's SSH connection
/// where it does not answer so.</summary>
/// <param name="directFirst">False: through SSH only.</param>
internal sealed class ServedCertificates(ISshConnector connector, bool directFirst)
{
    /// <summary>Asks both ports; a member that does not answer, or not in time, is told by what it says.</summary>
    /// <param name="host">Where the member runs.</param>
    /// <param name="limit">Ends the wait for an answer.</param>
    public async Task<IReadOnlyList<ShownCertificate>> ReadAsync(
        EtcdTopology topology, EtcdMember member, Func<ResolvedSshTarget> host, CancellationToken limit)
        => await Task.WhenAll(
            ReadAsync(KubeadmCertificates.ServerName, member.ClientUrl(topology), host, limit),
            ReadAsync(KubeadmCertificates.PeerName, member.PeerUrl(topology), host, limit));

    private async Task<ShownCertificate> ReadAsync(string name, string url, Func<ResolvedSshTarget> host, CancellationToken limit)
    {
        string? problem = null;
        if (directFirst)
        {
            try
            {
                using var direct = CancellationTokenSource.CreateLinkedTokenSource(limit);
                direct.CancelAfter(HealthProbe.DirectTime);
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

/// <param name="Name">What it is for, as kubeadm names it.</param>
/// <param name="From">The SSH target it was dialled through; null: none.</param>
/// <param name="Pem">What was shown; null: nothing.</param>
/// <param name="Problem">Why nothing was shown.</param>
internal sealed record ShownCertificate(string Name, string Url, string? From, string? Pem, string? Problem);
