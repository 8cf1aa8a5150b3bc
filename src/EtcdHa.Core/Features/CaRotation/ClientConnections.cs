using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Who is connected to a port of a host, by the kernel's own tables: a minimal host has no ss.</summary>
internal static class ClientConnections
{
    /// <summary>From where a port of the host is connected to.</summary>
    public static HostQuery<IReadOnlyList<IPAddress>> Query(int port)
        => Query("from", string.Create(CultureInfo.InvariantCulture, $"[0-9A-F]*:{port:X4} \\([0-9A-F]*\\):[0-9A-F]*"));

    /// <summary>From which of its addresses the host is connected to such a port of others.</summary>
    public static HostQuery<IReadOnlyList<IPAddress>> OwnQuery(int port)
        => Query("own", string.Create(CultureInfo.InvariantCulture, $"\\([0-9A-F]*\\):[0-9A-F]* [0-9A-F]*:{port:X4}"));

    // State 01 is an established connection.
    private static HostQuery<IReadOnlyList<IPAddress>> Query(string name, string ends) => new(
        $"sed -n 's/^ *[0-9]*: {ends} 01 .*/{name}|\\1/p' /proc/net/tcp /proc/net/tcp6 2>/dev/null || :",
        answer => [.. answer.Values(name).Select(ListeningSocket.ReadAddress).Distinct()]);

    /// <summary>Addresses of this machine: members are asked from here, too.</summary>
    public static IEnumerable<IPAddress> OwnAddresses()
        => NetworkInterface.GetAllNetworkInterfaces().SelectMany(i => i.GetIPProperties().UnicastAddresses).Select(a => a.Address);

    /// <summary>Those that are none of the cluster's own. Pure.</summary>
    /// <param name="seen">Who is connected, by the member's name.</param>
    /// <param name="known">Members, control plane, workstation, and whom the operator named.</param>
    /// <returns>Each address with the members it is connected to.</returns>
    public static IReadOnlyList<(IPAddress Address, IReadOnlyList<string> Members)> Unknown(
        IEnumerable<(string Member, IPAddress Address)> seen, IReadOnlySet<IPAddress> known) =>
    [
        .. seen.Where(c => !IPAddress.IsLoopback(c.Address) && !known.Contains(c.Address))
            .GroupBy(c => c.Address, c => c.Member)
            .Select(g => (g.Key, (IReadOnlyList<string>)[.. g.Distinct().Order(StringComparer.Ordinal)]))
            .OrderBy(c => c.Key.ToString(), StringComparer.Ordinal),
    ];
}
