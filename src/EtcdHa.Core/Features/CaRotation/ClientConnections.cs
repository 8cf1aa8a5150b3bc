using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Finds the clients that are connected to a port of a host. Reads /proc/net/tcp, because minimal hosts do not have ss.</summary>
internal static class ClientConnections
{
    /// <summary>Returns a query for the remote addresses that are connected to a local port of the host.</summary>
    public static HostQuery<IReadOnlyList<IPAddress>> Query(int port)
        => Query("from", string.Create(CultureInfo.InvariantCulture, $"[0-9A-F]*:{port:X4} \\([0-9A-F]*\\):[0-9A-F]*"));

    /// <summary>Returns a query for the local addresses from which the host is connected to the given remote port.</summary>
    public static HostQuery<IReadOnlyList<IPAddress>> OutgoingQuery(int port)
        => Query("own", string.Create(CultureInfo.InvariantCulture, $"\\([0-9A-F]*\\):[0-9A-F]* [0-9A-F]*:{port:X4}"));

    // In /proc/net/tcp, the state 01 marks an established connection.
    private static HostQuery<IReadOnlyList<IPAddress>> Query(string name, string ends) => new(
        $"sed -n 's/^ *[0-9]*: {ends} 01 .*/{name}|\\1/p' /proc/net/tcp /proc/net/tcp6 2>/dev/null || :",
        answer => [.. answer.Values(name).Select(ListeningSocket.ReadAddress).Distinct()]);

    /// <summary>These addresses identify EtcdHa's own connections among a member's clients.</summary>
    public static IEnumerable<IPAddress> WorkstationAddresses()
        => NetworkInterface.GetAllNetworkInterfaces().SelectMany(i => i.GetIPProperties().UnicastAddresses).Select(a => a.Address);

    /// <summary>
    /// Returns the clients that are neither in <paramref name="known"/> nor on a loopback address, each with the names of the members that
    /// it is connected to.
    /// </summary>
    public static IReadOnlyList<(IPAddress Address, IReadOnlyList<string> Members)> Unknown(
        IEnumerable<(string Member, IPAddress Address)> seen, IReadOnlySet<IPAddress> known) =>
    [
        .. seen.Where(c => !IPAddress.IsLoopback(c.Address) && !known.Contains(c.Address))
            .GroupBy(c => c.Address, c => c.Member)
            .Select(g => (g.Key, (IReadOnlyList<string>)[.. g.Distinct().Order(StringComparer.Ordinal)]))
            .OrderBy(c => c.Key.ToString(), StringComparer.Ordinal),
    ];
}
