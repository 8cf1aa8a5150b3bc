using System.Globalization;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// Builds a member's URLs and ports. Advertised URLs use the member's DNS name if it has one. Listen URLs always use the IP address (IPv6
/// in brackets), because etcd requires that (<c>expected IP in URL for binding</c>).
/// </summary>
internal static class EtcdUrls
{
    public static int EffectiveClientPort(this EtcdMember member, EtcdTopology topology) => member.ClientPort ?? topology.ClientPort;

    public static int EffectivePeerPort(this EtcdMember member, EtcdTopology topology) => member.PeerPort ?? topology.PeerPort;

    public static int EffectiveMetricsPort(this EtcdMember member, EtcdTopology topology) => member.MetricsPort ?? topology.MetricsPort;

    /// <summary>
    /// Returns the advertised client URL, such as <c>https://10.0.0.6:2379</c>. It uses the DNS name if the member has one.
    /// </summary>
    public static string ClientUrl(this EtcdMember member, EtcdTopology topology) =>
        "https://" + HostAndPort(member.DnsName ?? member.Address, member.EffectiveClientPort(topology));

    /// <summary>
    /// Returns the advertised peer URL, such as <c>https://10.0.0.6:2380</c>. It uses the DNS name if the member has one.
    /// </summary>
    public static string PeerUrl(this EtcdMember member, EtcdTopology topology) =>
        "https://" + HostAndPort(member.DnsName ?? member.Address, member.EffectivePeerPort(topology));

    /// <summary>Returns the URL on which the member listens for clients, such as <c>https://10.0.0.6:2379</c>.</summary>
    public static string ListenClientUrl(this EtcdMember member, EtcdTopology topology) =>
        "https://" + HostAndPort(member.Address, member.EffectiveClientPort(topology));

    /// <summary>Returns the URL on which the member listens for peers, such as <c>https://10.0.0.6:2380</c>.</summary>
    public static string ListenPeerUrl(this EtcdMember member, EtcdTopology topology) =>
        "https://" + HostAndPort(member.Address, member.EffectivePeerPort(topology));

    /// <summary>
    /// Returns the URL for metrics and the kubelet's probes. The default is <c>http://127.0.0.1:2381</c>, or <c>http://[::1]:2381</c> for
    /// an IPv6 member, without TLS. If extra arguments set <c>listen-metrics-urls</c>, the result is the first URL of the last such
    /// argument, which kubeadm uses for the probes.
    /// </summary>
    public static string MetricsUrl(this EtcdMember member, EtcdTopology topology)
        => member.ExtraValue(topology, EtcdFlags.ListenMetricsUrls)?.Split(',')[0] ?? DefaultMetricsUrl(member, topology);

    /// <summary>Returns every member's name and peer URL in topology order, such as <c>infra0=https://10.0.0.6:2380,…</c>.</summary>
    public static string InitialCluster(this EtcdTopology topology) =>
        string.Join(',', topology.Members.Select(m => $"{m.Name}={m.PeerUrl(topology)}"));

    /// <summary>Returns every member's client URL in topology order. These are the etcd endpoints for an API server.</summary>
    public static IReadOnlyList<string> ClientUrls(this EtcdTopology topology) => [.. topology.Members.Select(m => m.ClientUrl(topology))];

    /// <summary>Joins a host and a port, such as <c>10.0.0.6:2379</c> or <c>[fd00::6]:2379</c>.</summary>
    public static string HostAndPort(string host, int port) => host.Contains(':', StringComparison.Ordinal)
        ? string.Create(CultureInfo.InvariantCulture, $"[{host}]:{port}")
        : string.Create(CultureInfo.InvariantCulture, $"{host}:{port}");

    internal static string DefaultMetricsUrl(EtcdMember member, EtcdTopology topology) =>
        "http://" + HostAndPort(IpLiteral.IsIPv6(member.Address) ? "::1" : "127.0.0.1", member.EffectiveMetricsPort(topology));
}
