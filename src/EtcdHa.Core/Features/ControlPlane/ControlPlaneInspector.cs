using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Reads the etcd endpoints that are configured on a control plane host, and compares them with the topology's members.</summary>
internal static class ControlPlaneInspector
{
    // An endpoint may refer to a member by a DNS name, or by 127.0.0.1 on the member's own host. The script resolves both.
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
    /// Compares the endpoints in the API server's manifest with the members. Also compares those of a running API server that was started
    /// with different endpoints.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>ApiServerNotFound</c>.</exception>
    public static async Task<(HostApiServer Server, IReadOnlyList<EtcdExternalEndpoint> Rows)> InspectApiServerAsync(
        HostSession session, EtcdTopology topology, CancellationToken cancellationToken)
    {
        HostApiServer server = await session.QueryAsync(HostApiServer.Query, cancellationToken);
        if (server.Manifest is not { Servers: var reported })
        {
            throw new EtcdHostException(EtcdError.ApiServerNotFound, session.HostName, HostApiServer.Path) { Subject = session.HostName };
        }

        IReadOnlyList<string>[] running = [.. server.Processes.Select(p => p.Servers).Where(s => !s.SequenceEqual(reported))];
        ILookup<string, string> addresses =
            await AddressesAsync(session, topology, [.. reported, .. running.SelectMany(s => s)], cancellationToken);
        EtcdExternalEndpoint row = Row(topology, session.HostName, EtcdExternalSource.Manifest);
        return (server,
        [
            .. ExternalEndpoints.Compare(row, reported, addresses),
            .. running.SelectMany(s => ExternalEndpoints.Compare(row with { Source = EtcdExternalSource.Process }, s, addresses)),
        ]);
    }

    /// <summary>Checks whether the manifest in the result of <see cref="InspectApiServerAsync"/> lists at least one member.</summary>
    public static bool UsesMembers(IEnumerable<EtcdExternalEndpoint> rows) => rows.Any(
        r => r is { Source: EtcdExternalSource.Manifest, State: not (EtcdExternalState.NotMember or EtcdExternalState.Missing) });

    /// <summary>Compares the endpoints in kubeadm's configuration with the members.</summary>
    /// <param name="source">The name of the configuration in error messages.</param>
    /// <exception cref="EtcdTopologyException">See <see cref="ObservedExternalEtcd.Read"/>.</exception>
    public static async Task<IReadOnlyList<EtcdExternalEndpoint>> InspectKubeadmConfigAsync(
        HostSession session, EtcdTopology topology, string text, string source, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> reported = ObservedExternalEtcd.Read(text, source).Endpoints;
        return ExternalEndpoints.Compare(
            Row(topology, session.HostName, EtcdExternalSource.KubeadmConfig), reported,
            await AddressesAsync(session, topology, reported, cancellationToken));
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
