using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Finds out where etcd endpoints lead from one control plane host. Changes nothing.</summary>
/// <param name="ownMember">The member on this host; null if it has none.</param>
internal sealed class EtcdEndpoints(HostSession session, EtcdSshTarget target, EtcdMember? ownMember, IEtcdClusterClient etcd)
{
    /// <summary>Finds the endpoints that are the client URLs of members. Connects to none.</summary>
    public async Task<ApiServerEndpoint[]> ResolveAsync(
        EtcdTopology topology, IEnumerable<string> endpoints, CancellationToken cancellationToken)
    {
        // The usual endpoints need no name resolution on the host.
        string[] urls = [.. endpoints.Take(MostHosts.MaxAddresses)];
        ApiServerEndpoint[] plain = [.. urls.Select(url => new ApiServerEndpoint(url, topology.Members.FirstOrDefault(m => IsAt(m, url))))];
        if (plain.All(endpoint => endpoint.Member is not null))
        {
            return plain;
        }

        IReadOnlyList<EtcdExternalEndpoint> rows = await ControlPlaneInspector.CompareAsync(session, topology, urls, cancellationToken);
        return [.. urls.Zip(rows, (url, row) => new ApiServerEndpoint(url, row.State == EtcdExternalState.Ok ? row.EndpointMember : null))];

        bool IsAt(EtcdMember member, string url)
            => url == member.ClientUrl(topology)
                || (member == ownMember && url == $"https://127.0.0.1:{member.EffectiveClientPort(topology)}");
    }

    /// <summary>
    /// Connects to an endpoint from the host, and compares the cluster ID that answers. The connection uses the workstation's client
    /// certificate, so the API server's key stays on its host.
    /// </summary>
    public async Task<ApiServerEndpoint> ProbeAsync(
        EtcdTopology topology, ApiServerEndpoint endpoint, IReadOnlyCollection<string?> clusterIds, CancellationToken cancellationToken)
    {
        if (MemberUrl.Parse(endpoint.Url) is not { Scheme: "https" } url || Uri.CheckHostName(url.Host) == UriHostNameType.Unknown)
        {
            return endpoint with { Error = "it is not an https URL with a port" };
        }

        EtcdEndpointHealth row = await etcd.CheckFromAsync(topology, target, url, cancellationToken);
        return row switch
        {
            { ClusterId: { } id } => endpoint with { IsOfCluster = clusterIds.Contains(id) },
            { Healthy: true } or { IsRouteBlocked: true } => endpoint,
            _ => endpoint with { Error = row.Error },
        };
    }
}
