using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Reads the etcd endpoints that are configured on a control plane host, and compares them with the topology's members.</summary>
internal static class ControlPlaneInspector
{
    // Resolves the endpoints, because an endpoint may be a DNS name, or 127.0.0.1 for a member on the API server's own host.
    private const string Script = """
        addresses_of() {
            for address in $(getent ahosts "$1" 2>/dev/null | cut -d' ' -f1 | sort -u); do
                printf 'address|%s|%s\n' "$1" "$address"
                case $address in 127.* | ::1) for each in $own; do printf 'address|%s|%s\n' "$1" "$each"; done ;; esac
            done
        }
        own=
        own() { case $(ip -o route get "$1" 2>/dev/null) in local*) own="$own $1" ;; esac; }

        """;

    /// <summary>
    /// Compares the etcd endpoints in the API server's manifest with the topology's members. If the running API server process has
    /// different endpoints than its manifest, the process's endpoints are compared too.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>ApiServerNotFound</c>.</exception>
    public static async Task<(ApiServerFacts Server, IReadOnlyList<EtcdExternalEndpoint> Rows)> InspectApiServerAsync(
        HostSession session, EtcdTopology topology, CancellationToken cancellationToken)
    {
        ApiServerFacts server = await session.QueryAsync(ApiServerFacts.Query, cancellationToken);
        if (server.Manifest is not { Servers: var servers })
        {
            throw new EtcdHostException(EtcdError.ApiServerNotFound, session.HostName, ApiServerFacts.Path) { Subject = session.HostName };
        }

        IReadOnlyList<string>[] running = [.. server.Processes.Select(p => p.Servers).Where(s => !s.SequenceEqual(servers))];
        ILookup<string, string> addresses =
            await AddressesAsync(session, topology, [.. servers, .. running.SelectMany(s => s)], cancellationToken);
        EtcdExternalEndpoint row = Row(topology, session.HostName, EtcdExternalSource.Manifest);
        return (server,
        [
            .. ExternalEndpoints.Compare(row, servers, addresses),
            .. running.SelectMany(s => ExternalEndpoints.Compare(row with { Source = EtcdExternalSource.Process }, s, addresses)),
        ]);
    }

    /// <summary>Checks whether any of the endpoints, as resolved on the session's host, is the client port of a member.</summary>
    public static async Task<bool> UsesAnyAsync(
        HostSession session, EtcdTopology topology, IReadOnlyList<string> endpoints, CancellationToken cancellationToken)
        => endpoints.Count > 0
            && (await CompareAsync(session, topology, endpoints, cancellationToken)).Any(row => row.State == EtcdExternalState.Ok);

    /// <summary>Returns one row for each endpoint, as resolved on the session's host, and then one for each missing member.</summary>
    public static async Task<IReadOnlyList<EtcdExternalEndpoint>> CompareAsync(
        HostSession session, EtcdTopology topology, IReadOnlyList<string> endpoints, CancellationToken cancellationToken)
        => ExternalEndpoints.Compare(
            Row(topology, session.HostName, EtcdExternalSource.Manifest), endpoints,
            await AddressesAsync(session, topology, endpoints, cancellationToken));

    /// <summary>Compares the etcd endpoints in kubeadm's ClusterConfiguration with the topology's members.</summary>
    /// <param name="source">The name under which error messages refer to the ClusterConfiguration.</param>
    /// <exception cref="EtcdTopologyException">See <see cref="ObservedExternalEtcd.Read"/>.</exception>
    public static async Task<IReadOnlyList<EtcdExternalEndpoint>> InspectKubeadmConfigAsync(
        HostSession session, EtcdTopology topology, string text, string source, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> servers = ObservedExternalEtcd.Read(text, source).Endpoints;
        return ExternalEndpoints.Compare(
            Row(topology, session.HostName, EtcdExternalSource.KubeadmConfig), servers,
            await AddressesAsync(session, topology, servers, cancellationToken));
    }

    private static EtcdExternalEndpoint Row(EtcdTopology topology, string host, EtcdExternalSource source)
        => new() { Topology = topology, HostName = host, Source = source, Endpoint = "" };

    private static async Task<ILookup<string, string>> AddressesAsync(
        HostSession session, EtcdTopology topology, IEnumerable<string> endpoints, CancellationToken cancellationToken)
    {
        string script = Script
            + string.Concat(topology.Members.Select(m => $"own {PosixShell.Quote(m.Address)}\n"))
            + string.Concat(endpoints.Select(ExternalEndpoints.HostOf).OfType<string>().Distinct()
                .Select(host => $"addresses_of {PosixShell.Quote(host)}\n"));
        var query = new HostQuery<ILookup<string, string>>(script, answer => answer.Rows("address", 2).ToLookup(a => a[0], a => a[1]));
        return await session.QueryAsync(query, cancellationToken);
    }
}
