using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// Tests which CAs a member trusts, with a temporary client certificate from each CA. The certificates are valid for one hour and are never
/// copied to a host. They have no SANs, because etcd's peer port rejects a certificate with SANs unless one matches the source address.
/// </summary>
/// <param name="targetCaClient">Signed by the CA that remains; null if its key is not in the staging folder.</param>
/// <param name="outgoingCaClient">Signed by the CA that is removed; null if its key is not in the staging folder.</param>
internal sealed class CaProbes(
    EtcdRoute route, EtcdTopology topology, EtcdClientCredentials? targetCaClient, EtcdClientCredentials? outgoingCaClient)
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    public bool HasBothCas => targetCaClient is not null && outgoingCaClient is not null;

    /// <summary>Returns one result per port (client and peer) and CA. A CA whose private key is not available is not tested.</summary>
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
            return await Task.WhenAll(probes.Select(async probe => new EtcdCaProbe
            {
                Url = probe.Url,
                IsTargetCa = probe.IsTargetCa,
                IsAccepted = await QueryAsync(member, new Uri(probe.Url), probe.Credentials, limit.Token),
            }));
        }
        catch (EtcdConnectionException)
        {
            // A cancelled probe also fails with a connection error. Report the operator's cancellation instead.
            cancellationToken.ThrowIfCancellationRequested();
            throw;
        }
    }

    private async Task<bool> QueryAsync(EtcdMember member, Uri url, EtcdClientCredentials client, CancellationToken limit)
    {
        await using EtcdPath path = route.WithoutNote().To(topology, member, url);
        return await EtcdConnection.IsAcceptedAsync(path.Endpoint, client, limit);
    }
}
