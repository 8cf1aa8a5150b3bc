using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Dials every port of a member as clients of two CAs, whose certificates live for an hour and never reach a host. They have no
/// SANs: a peer's would be compared with where it comes from.</summary>
/// <param name="staying">Of the CA that stays; null: its key is not here.</param>
/// <param name="going">Of the CA that goes; null: its key is not here.</param>
internal sealed class CaProbes(
    ClusterHosts hosts, EtcdTopology topology, EtcdClientCredentials? staying, EtcdClientCredentials? going) : IDisposable
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(10);

    public bool AreBoth => staying is not null && going is not null;

    /// <returns>Two rows a port, where both can be tried.</returns>
    /// <exception cref="EtcdConnectionException">A port does not answer at all, or shows a certificate that is not trusted.</exception>
    public async Task<IReadOnlyList<EtcdAuthorityProbe>> QueryAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTime);
        var asked =
            from url in new[] { member.ClientUrl(topology), member.PeerUrl(topology) }
            from client in new[] { (IsStaying: true, Credentials: staying), (IsStaying: false, Credentials: going) }
            where client.Credentials is not null
            select (Url: url, client.IsStaying, client.Credentials);
        try
        {
            return await Task.WhenAll(asked.Select(async client => new EtcdAuthorityProbe
            {
                Url = client.Url,
                IsStaying = client.IsStaying,
                IsAccepted = await QueryAsync(member, new Uri(client.Url), client.Credentials, limit.Token),
            }));
        }
        catch (EtcdConnectionException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw;
        }
    }

    public void Dispose()
    {
        staying?.Dispose();
        going?.Dispose();
    }

    private async Task<bool> QueryAsync(EtcdMember member, Uri url, EtcdClientCredentials client, CancellationToken limit)
    {
        try
        {
            using var direct = CancellationTokenSource.CreateLinkedTokenSource(limit);
            direct.CancelAfter(HealthProbe.DirectTime);
            return await EtcdConnection.IsAcceptedAsync(new EtcdEndpoint(url), client, direct.Token);
        }
        catch (EtcdConnectionException)
        {
            // A port that is closed to us may be open to its host.
            await using ISshTransport host = await hosts.ConnectAsync(member, limit);
            return await EtcdConnection.IsAcceptedAsync(new EtcdEndpoint(url, host.ConnectAsync), client, limit);
        }
    }
}
