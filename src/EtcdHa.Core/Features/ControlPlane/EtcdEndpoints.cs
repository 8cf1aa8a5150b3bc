using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Finds out where etcd endpoints lead from one control plane host. Changes nothing.</summary>
/// <param name="ownMember">The member on this host; null if it has none.</param>
internal sealed class EtcdEndpoints(ClusterContext context, HostSession session, EtcdSshTarget target, EtcdMember? ownMember)
{
    /// <summary>A load balancer needs a few health checks to notice that its servers are back.</summary>
    public static readonly TimeSpan LoadBalancerDelay = TimeSpan.FromSeconds(30);

    // ResolveFunctions prints this in place of the addresses if a lookup has timed out.
    private const string NoAnswer = "no-answer";

    // An endpoint may be a DNS name, or 127.0.0.1 for a member on the API server's own host.
    private const string ResolveFunctions = $$"""
        addresses_of() {
            for address in $(ask ahosts "$1" | sed 's/?/{{NoAnswer}}/'); do
                printf 'address|%s|%s\n' "$1" "$address"
                case $address in 127.* | ::1) for each in $own; do printf 'address|%s|%s\n' "$1" "$each"; done ;; esac
            done
        }
        own=
        own() { case $(ip -o route get "$1" 2>/dev/null) in local*) own="$own $1" ;; esac; }

        """;

    /// <summary>Finds the endpoints that are the client URLs of members. Connects to none, and does not wait for a slow DNS.</summary>
    public Task<ApiServerEndpoint[]> ResolveAsync(EtcdTopology topology, IEnumerable<string> endpoints, CancellationToken cancellationToken)
        => MatchMembersAsync(topology, endpoints, NameLookup.QuickFunctions, cancellationToken);

    /// <summary>Checks whether any endpoint is the client URL of a member. Unlike <see cref="ResolveAsync"/>, it has no limit.</summary>
    /// <returns>Null if no member was found, but the lookup of a name has timed out.</returns>
    public async Task<bool?> HasMemberAsync(EtcdTopology topology, IReadOnlyList<string> urls, CancellationToken cancellationToken)
    {
        if (urls.Count == 0)
        {
            return false;
        }

        ObservedExternalEtcd etcd = new(urls);
        ILookup<string, string> addresses = await LookUpAsync(topology, etcd, NameLookup.PatientFunctions, cancellationToken);
        if (etcd.Compare(EmptyRow(topology, EtcdExternalSource.Manifest), addresses).Any(row => row.State == EtcdExternalState.Ok))
        {
            return true;
        }

        bool hasTimedOut = addresses.Any(host => Uri.CheckHostName(host.Key) == UriHostNameType.Dns && host.Contains(NoAnswer));
        return hasTimedOut ? null : false;
    }

    /// <summary>
    /// Finds the endpoints that lead to the cluster. A load balancer can be identified only while the cluster has a quorum.
    /// </summary>
    public async Task<ApiServerEndpoint[]> IdentifyAsync(
        EtcdTopology topology, IEnumerable<string> urls, CancellationToken cancellationToken)
    {
        ApiServerEndpoint[] resolved = await MatchMembersAsync(topology, urls, NameLookup.PatientFunctions, cancellationToken);
        return await ProbeOthersAsync(topology, resolved, cancellationToken);
    }

    /// <summary>
    /// Identifies endpoints only until it is clear which cluster they lead to. Waits up to <see cref="LoadBalancerDelay"/> for an answer.
    /// </summary>
    public async Task<ApiServerEndpoint[]> WaitForIdentityAsync(
        EtcdTopology topology, IReadOnlyList<string> urls, CancellationToken cancellationToken)
    {
        ApiServerEndpoint[] resolved = await MatchMembersAsync(topology, urls, NameLookup.PatientFunctions, cancellationToken);
        if (ApiServerEndpoint.UseOf(resolved) == EtcdUse.ThisCluster)
        {
            return resolved;
        }

        return await context.StartPoll(LoadBalancerDelay).UntilAsync(
            () => ProbeOthersAsync(topology, resolved, cancellationToken),
            found => ApiServerEndpoint.UseOf(found) != EtcdUse.Unknown || found.All(endpoint => endpoint.Error is null), cancellationToken);
    }

    /// <summary>Checks whether the running cluster has the lease of an API server at one of some addresses.</summary>
    public async Task<bool> HasLeaseAsync(EtcdTopology topology, IEnumerable<string> addresses, CancellationToken cancellationToken)
    {
        if (await FindRunningMembersAsync(topology, cancellationToken) is not [{ Member: { } running }, ..])
        {
            return false;
        }

        KubernetesUse kubernetes = await context.Etcd.CallAsync(topology, running, KubernetesUse.Read, cancellationToken);
        return kubernetes.Leases.Intersect(addresses).Any();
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

    /// <summary>
    /// Returns one row for each endpoint, and then one for each missing member. Beside only load balancers, no member is missing.
    /// </summary>
    public async Task<IEnumerable<EtcdExternalEndpoint>> CompareAsync(
        EtcdTopology topology, EtcdExternalSource source, ObservedExternalEtcd etcd, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdExternalEndpoint> rows =
            await CompareWithMembersAsync(topology, source, etcd, NameLookup.PatientFunctions, cancellationToken);
        ApiServerEndpoint[] found = await ProbeOthersAsync(topology, EndpointsOf(rows), cancellationToken);
        HashSet<string> balancers = [.. found.Where(endpoint => endpoint.IsLoadBalancer).Select(endpoint => endpoint.Url)];
        bool hasOnlyBalancers = etcd.Endpoints.Count > 0 && balancers.IsSupersetOf(etcd.Endpoints);
        return rows.Where(row => !hasOnlyBalancers || row.State != EtcdExternalState.Missing).Select(AcceptLoadBalancer);

        EtcdExternalEndpoint AcceptLoadBalancer(EtcdExternalEndpoint row)
            => balancers.Contains(row.Endpoint) ? row with { State = EtcdExternalState.Ok, EndpointMember = null, Reason = null } : row;
    }

    /// <summary>
    /// Connects to an endpoint from the host, and compares the cluster ID that answers. The connection uses the workstation's client
    /// certificate, so the API server's key stays on its host.
    /// </summary>
    public async Task<ApiServerEndpoint> ProbeAsync(
        EtcdTopology topology, ApiServerEndpoint endpoint, IReadOnlyCollection<string?> clusterIds, CancellationToken cancellationToken)
    {
        if (MemberUrl.Parse(endpoint.Url) is not { Scheme: "https" } url)
        {
            return endpoint with { Error = "it is not an https URL with a port" };
        }

        EtcdEndpointHealth row = await context.Etcd.CheckFromAsync(topology, target, url, cancellationToken);
        return row switch
        {
            // A removed member that has not learned of its removal still has the cluster's ID.
            { HasQuorum: false } when endpoint.Member is null && clusterIds.Contains(row.ClusterId) => endpoint with { Error = row.Error },
            { ClusterId: { } id } => endpoint with { IsOfCluster = clusterIds.Contains(id) },
            { Healthy: true } or { IsRouteBlocked: true } => endpoint,
            _ => endpoint with { Error = row.Error },
        };
    }

    /// <summary>Returns the members that have a quorum.</summary>
    public async Task<EtcdEndpointHealth[]> FindRunningMembersAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        try
        {
            IReadOnlyList<EtcdEndpointHealth> rows = await context.Etcd.CheckAsync(topology, cancellationToken);
            return [.. rows.Where(row => row is { HasQuorum: true, ClusterId: not null })];
        }
        catch (EtcdCertificateException)
        {
            // A restore on new hosts has no client certificate before it has issued one.
            return [];
        }
    }

    private static ApiServerEndpoint[] EndpointsOf(IEnumerable<EtcdExternalEndpoint> rows) =>
    [
        .. rows.Where(row => row.State != EtcdExternalState.Missing).Take(MostHosts.MaxAddresses)
            .Select(row => new ApiServerEndpoint(row.Endpoint, row.State == EtcdExternalState.Ok ? row.EndpointMember : null)),
    ];

    private async Task<ApiServerEndpoint[]> MatchMembersAsync(
        EtcdTopology topology, IEnumerable<string> endpoints, string lookupFunctions, CancellationToken cancellationToken)
    {
        // The usual endpoints need no name resolution on the host.
        string[] urls = [.. endpoints.Take(MostHosts.MaxAddresses)];
        ApiServerEndpoint[] plain = [.. urls.Select(url => new ApiServerEndpoint(url, topology.Members.FirstOrDefault(m => IsAt(m, url))))];
        if (plain.All(endpoint => endpoint.Member is not null))
        {
            return plain;
        }

        IReadOnlyList<EtcdExternalEndpoint> rows =
            await CompareWithMembersAsync(topology, EtcdExternalSource.Manifest, new(urls), lookupFunctions, cancellationToken);
        return EndpointsOf(rows);

        bool IsAt(EtcdMember member, string url)
            => url == member.ClientUrl(topology)
                || (member == ownMember && url == $"https://127.0.0.1:{member.EffectiveClientPort(topology)}");
    }

    private async Task<ApiServerEndpoint[]> ProbeOthersAsync(
        EtcdTopology topology, ApiServerEndpoint[] endpoints, CancellationToken cancellationToken)
    {
        if (endpoints.All(endpoint => endpoint.Member is not null))
        {
            return endpoints;
        }

        // The members are asked for their cluster ID, because a restore changes it.
        string?[] ids = [.. (await FindRunningMembersAsync(topology, cancellationToken)).Select(row => row.ClusterId)];
        return ids.Length == 0 ? endpoints : await Task.WhenAll(endpoints.Select(ProbeUnknownAsync));

        async Task<ApiServerEndpoint> ProbeUnknownAsync(ApiServerEndpoint endpoint)
            => endpoint.Member is null ? await ProbeAsync(topology, endpoint, ids, cancellationToken) : endpoint;
    }

    private async Task<IReadOnlyList<EtcdExternalEndpoint>> CompareWithMembersAsync(
        EtcdTopology topology, EtcdExternalSource source, ObservedExternalEtcd etcd, string lookupFunctions,
        CancellationToken cancellationToken)
        => etcd.Compare(EmptyRow(topology, source), await LookUpAsync(topology, etcd, lookupFunctions, cancellationToken));

    private EtcdExternalEndpoint EmptyRow(EtcdTopology topology, EtcdExternalSource source)
        => new() { Topology = topology, HostName = session.HostName, Source = source, Endpoint = "" };

    // Returns the addresses of the endpoints' hosts.
    private async Task<ILookup<string, string>> LookUpAsync(
        EtcdTopology topology, ObservedExternalEtcd etcd, string lookupFunctions, CancellationToken cancellationToken)
    {
        IEnumerable<string> hosts = etcd.AllEndpoints.Select(ExternalEndpoints.HostOf).OfType<string>().Distinct();
        string script = lookupFunctions + ResolveFunctions
            + string.Concat(topology.Members.Select(member => $"own {PosixShell.Quote(member.Address)}\n"))
            + string.Concat(hosts.Select(host => $"addresses_of {PosixShell.Quote(host)} &\n"))
            + "wait\n";
        var query = new HostQuery<ILookup<string, string>>(script, answer => answer.Rows("address", 2).ToLookup(a => a[0], a => a[1]));
        return await session.QueryAsync(query, cancellationToken);
    }
}
