using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Finds out where etcd endpoints lead from one control plane host. Changes nothing.</summary>
/// <param name="ownMember">The member on this host; null if it has none.</param>
internal sealed class EtcdEndpoints(HostSession session, EtcdSshTarget target, EtcdMember? ownMember, IEtcdClusterClient etcd)
{
    /// <summary>A load balancer needs a few health checks to notice that its servers are back.</summary>
    public static readonly TimeSpan LoadBalancerDelay = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Finds the endpoints that lead to the cluster. A load balancer can be identified only while the cluster has a quorum.
    /// </summary>
    public async Task<ApiServerEndpoint[]> IdentifyAsync(
        EtcdTopology topology, IEnumerable<string> urls, CancellationToken cancellationToken)
        => (await SearchAsync(topology, urls, cancellationToken)).Endpoints;

    /// <summary>Repeats the identification while no endpoint answers.</summary>
    public Task<ApiServerEndpoint[]> IdentifyAsync(
        EtcdTopology topology, IEnumerable<string> urls, Poll poll, CancellationToken cancellationToken) => poll.UntilAsync(
            () => IdentifyAsync(topology, urls, cancellationToken),
            found => ApiServerEndpoint.UseOf(found) != EtcdUse.Unknown || found.All(endpoint => endpoint.Error is null), cancellationToken);

    /// <summary>Decides which etcd the API server of this host uses at its next start.</summary>
    public async Task<(EtcdUse Use, ApiServerEndpoint[] Endpoints)> FindUseAsync(
        EtcdTopology topology, ControlPlaneHost host, CancellationToken cancellationToken)
    {
        ApiServerFacts server = host.ApiServer.Found;
        IReadOnlyList<string> urls = server.Manifest?.Servers ?? server.Servers;
        if (urls.Count == 0)
        {
            // Nothing contradicts the topology, which lists the host.
            return (EtcdUse.ThisCluster, []);
        }

        (ApiServerEndpoint[] endpoints, EtcdMember? running) = await SearchAsync(topology, urls, cancellationToken);
        bool worksWithoutCluster = ApiServerEndpoint.UseOf(endpoints) == EtcdUse.Unknown
            && await host.ApiServer.CanReadEtcdAsync(cancellationToken)
            && !await HasLeaseAsync();
        return (ApiServerEndpoint.UseOf(endpoints, worksWithoutCluster), endpoints);

        async Task<bool> HasLeaseAsync() => running is not null
            && (await etcd.CallAsync(topology, running, KubernetesUse.Read, cancellationToken)).Leases.Intersect(host.Addresses).Any();
    }

    /// <summary>
    /// Checks whether kubeadm would configure an API server with stacked etcd, or with an endpoint that does not lead to the cluster. A
    /// member that is only missing from the endpoints does no harm.
    /// </summary>
    /// <param name="urls">The endpoints in kubeadm's ClusterConfiguration.</param>
    /// <param name="known">Endpoints that have been identified already.</param>
    public async Task<bool> AreOutdatedAsync(
        EtcdTopology topology, IReadOnlyList<string> urls, IEnumerable<ApiServerEndpoint> known, CancellationToken cancellationToken)
    {
        IEnumerable<string> others = urls.Except(known.Where(one => one.IsOfCluster == true).Select(one => one.Url));
        return urls.Count == 0 || (await IdentifyAsync(topology, others, cancellationToken)).Any(one => one.IsOfCluster != true);
    }

    /// <summary>Returns the endpoints of the host's API server if all of them are load balancers for the cluster; otherwise none.</summary>
    public async Task<IReadOnlyList<MemberUrl>> FindLoadBalancersAsync(
        EtcdTopology topology, Poll poll, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> urls = (await session.QueryAsync(ApiServerFacts.Query, cancellationToken)).Manifest?.Servers ?? [];
        if (urls.Intersect(topology.ClientUrls()).Any())
        {
            return [];
        }

        ApiServerEndpoint[] endpoints = await IdentifyAsync(topology, urls, poll, cancellationToken);
        return endpoints.All(endpoint => endpoint.IsLoadBalancer) ? [.. urls.Select(MemberUrl.Parse).OfType<MemberUrl>()] : [];
    }

    /// <summary>Lets load balancers pass a comparison with the members. Beside only load balancers, no member is missing.</summary>
    public async Task<List<EtcdExternalEndpoint>> AcceptLoadBalancersAsync(
        EtcdTopology topology, IReadOnlyList<EtcdExternalEndpoint> rows, CancellationToken cancellationToken)
    {
        IEnumerable<string> others = rows.Where(row => row.State is EtcdExternalState.NotMember or EtcdExternalState.WrongPort)
            .Select(row => row.Endpoint).Distinct();
        HashSet<string> balancers =
            [.. (await IdentifyAsync(topology, others, cancellationToken)).Where(one => one.IsLoadBalancer).Select(one => one.Url)];
        List<EtcdExternalEndpoint> result = [];
        foreach (EtcdExternalEndpoint row in rows)
        {
            if (balancers.Contains(row.Endpoint))
            {
                result.Add(row with { State = EtcdExternalState.Ok, EndpointMember = null, Reason = null });
            }
            else if (row.State != EtcdExternalState.Missing || !HasOnlyBalancers(row.Source))
            {
                result.Add(row);
            }
        }

        return result;

        bool HasOnlyBalancers(EtcdExternalSource source)
        {
            string[] urls = [.. rows.Where(row => row.Source == source && row.State != EtcdExternalState.Missing).Select(r => r.Endpoint)];
            return urls.Length > 0 && balancers.IsSupersetOf(urls);
        }
    }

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
            // A removed member that has not learned of its removal still has the cluster's ID.
            { HasQuorum: false } when endpoint.Member is null && clusterIds.Contains(row.ClusterId) => endpoint with { Error = row.Error },
            { ClusterId: { } id } => endpoint with { IsOfCluster = clusterIds.Contains(id) },
            { Healthy: true } or { IsRouteBlocked: true } => endpoint,
            _ => endpoint with { Error = row.Error },
        };
    }

    // The members are asked for their cluster ID, because a restore changes it.
    private async Task<(ApiServerEndpoint[] Endpoints, EtcdMember? Running)> SearchAsync(
        EtcdTopology topology, IEnumerable<string> urls, CancellationToken cancellationToken)
    {
        ApiServerEndpoint[] endpoints = await ResolveAsync(topology, urls, cancellationToken);
        if (endpoints.All(endpoint => endpoint.Member is not null))
        {
            return (endpoints, null);
        }

        EtcdEndpointHealth[] running = await FindRunningMembersAsync(topology, cancellationToken);
        if (running.Length == 0)
        {
            return (endpoints, null);
        }

        string?[] ids = [.. running.Select(row => row.ClusterId)];
        return (await Task.WhenAll(endpoints.Select(ProbeUnknownAsync)), running[0].Member);

        async Task<ApiServerEndpoint> ProbeUnknownAsync(ApiServerEndpoint endpoint)
            => endpoint.Member is null ? await ProbeAsync(topology, endpoint, ids, cancellationToken) : endpoint;
    }

    private async Task<EtcdEndpointHealth[]> FindRunningMembersAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        try
        {
            return [.. (await etcd.CheckAsync(topology, cancellationToken)).Where(row => row is { HasQuorum: true, ClusterId: not null })];
        }
        catch (EtcdCertificateException)
        {
            // A restore on new hosts has no client certificate before it has issued one.
            return [];
        }
    }
}
