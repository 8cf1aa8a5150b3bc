using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// Connects to a member's client and peer ports with a client certificate from each CA. These certificates are valid for one hour and are
/// never copied to a host. They have no SANs, because etcd would compare a peer's SANs with its source address.
/// </summary>
/// <param name="staying">Credentials signed by the target CA, or null if that CA's key is not in the staging folder.</param>
/// <param name="going">Credentials signed by the outgoing CA, or null if that CA's key is not in the staging folder.</param>
internal sealed class CaProbes(
    ClusterHosts hosts, EtcdTopology topology, EtcdClientCredentials? staying, EtcdClientCredentials? going) : IDisposable
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(10);

    public bool HasBothCas => staying is not null && going is not null;

    /// <returns>One result for each port and each CA whose key is available.</returns>
    /// <exception cref="EtcdConnectionException">A port does not answer, or presents an untrusted certificate.</exception>
    public async Task<IReadOnlyList<EtcdCaProbe>> QueryAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTime);
        var requested =
            from url in new[] { member.ClientUrl(topology), member.PeerUrl(topology) }
            from client in new[] { (IsStaying: true, Credentials: staying), (IsStaying: false, Credentials: going) }
            where client.Credentials is not null
            select (Url: url, client.IsStaying, client.Credentials);
        try
        {
            return await Task.WhenAll(requested.Select(async client => new EtcdCaProbe
            {
                Url = client.Url,
                IsTargetCa = client.IsStaying,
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
            direct.CancelAfter(HealthProbe.DirectTimeout);
            return await EtcdConnection.IsAcceptedAsync(new EtcdEndpoint(url), client, direct.Token);
        }
        catch (EtcdConnectionException)
        {
            // A port that the workstation cannot reach may still be reachable from the member's host.
            await using ISshTransport host = await hosts.ConnectAsync(member, limit);
            return await EtcdConnection.IsAcceptedAsync(new EtcdEndpoint(url, host.ConnectAsync), client, limit);
        }
    }
}
