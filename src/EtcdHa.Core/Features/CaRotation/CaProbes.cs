using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// Tests which CAs a member trusts during a CA rotation. This class connects to the member's client and peer ports with two temporary
/// client certificates, one from the old CA and one from the new CA. These certificates are valid for one hour and are never copied to a
/// host. They have no SANs, because etcd's peer port rejects a certificate with SANs unless one SAN matches the connection's source
/// address.
/// </summary>
/// <param name="targetCaClient">Credentials signed by the CA that remains after the rotation, or null if that CA's key is not in the
/// staging folder.</param>
/// <param name="outgoingCaClient">Credentials signed by the CA that the rotation removes, or null if that CA's key is not in the staging
/// folder.</param>
internal sealed class CaProbes(
    ClusterHosts hosts, EtcdTopology topology, EtcdClientCredentials? targetCaClient, EtcdClientCredentials? outgoingCaClient) : IDisposable
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    public bool HasBothCas => targetCaClient is not null && outgoingCaClient is not null;

    /// <summary>Tests whether a member's client and peer ports accept certificates from the old CA and from the new CA.</summary>
    /// <returns>One result per port and CA. A CA whose private key is not available is not tested.</returns>
    /// <exception cref="EtcdConnectionException">A port does not answer, or presents an untrusted certificate.</exception>
    public async Task<IReadOnlyList<EtcdCaProbe>> QueryAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ResponseTimeout);
        var probes =
            from url in new[] { member.ClientUrl(topology), member.PeerUrl(topology) }
            from client in new[] { (IsTargetCa: true, Credentials: targetCaClient), (IsTargetCa: false, Credentials: outgoingCaClient) }
            where client.Credentials is not null
            select (Url: url, client.IsTargetCa, client.Credentials);
        try
        {
            return await Task.WhenAll(probes.Select(async client => new EtcdCaProbe
            {
                Url = client.Url,
                IsTargetCa = client.IsTargetCa,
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
        targetCaClient?.Dispose();
        outgoingCaClient?.Dispose();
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
            // The direct connection from the workstation failed. Try to reach the port from the member's own host, through SSH.
            await using ISshTransport host = await hosts.ConnectAsync(member, limit);
            return await EtcdConnection.IsAcceptedAsync(new EtcdEndpoint(url, host.ConnectAsync), client, limit);
        }
    }
}
