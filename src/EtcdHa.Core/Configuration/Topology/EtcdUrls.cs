using System.Globalization;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Builds a member's URLs and ports. Advertised URLs use the member's DNS name if the member has one. Listen URLs always use the IP
/// address, with an IPv6 address in brackets. etcd rejects a DNS name in a listen URL with the error <c>expected IP in URL for binding</c>.
/// </summary>
internal static class EtcdUrls
{
    public const string ListenClientFlag = "listen-client-urls";
    public const string ListenPeerFlag = "listen-peer-urls";
    public const string AdvertiseClientFlag = "advertise-client-urls";

    /// <summary>The URL flags that are generated from a member's address, unless an extra argument sets them.</summary>
    public static IReadOnlyList<string> Flags { get; } = [ListenPeerFlag, ListenClientFlag, AdvertiseClientFlag];

    public static int EffectiveClientPort(this EtcdMember member, EtcdTopology topology) => member.ClientPort ?? topology.ClientPort;

    public static int EffectivePeerPort(this EtcdMember member, EtcdTopology topology) => member.PeerPort ?? topology.PeerPort;

    public static int EffectiveMetricsPort(this EtcdMember member, EtcdTopology topology) => member.MetricsPort ?? topology.MetricsPort;

    /// <summary>The advertised client URL, such as <c>https://10.0.0.6:2379</c>.</summary>
    public static string ClientUrl(this EtcdMember member, EtcdTopology topology) =>
        "https://" + HostAndPort(member.ClientHost(topology), member.EffectiveClientPort(topology));

    /// <summary>
    /// Returns the address or DNS name at which clients reach the member. It may be in another network than the peers use.
    /// </summary>
    public static string ClientHost(this EtcdMember member, EtcdTopology topology)
        => MainUrl(member.ExtraValue(topology, AdvertiseClientFlag), member.DnsName ?? member.Address)?.Host
            ?? member.DnsName ?? member.Address;

    /// <summary>
    /// Chooses the URL that EtcdHa and the API servers use from a list of URLs: the https URL with the given host, or else the first https
    /// URL that other hosts can reach. Returns null if the list has no such URL.
    /// </summary>
    public static MemberUrl? MainUrl(string? urls, string host)
        => Parse(urls).Where(url => url is { Scheme: "https", IsLocal: false }).OrderBy(url => url.Host != host).FirstOrDefault();

    /// <summary>Parses the value of a URL flag. Entries that are not URLs are skipped.</summary>
    public static IEnumerable<MemberUrl> Parse(string? urls)
        => (urls ?? "").Split(',', StringSplitOptions.TrimEntries).Select(MemberUrl.Parse).OfType<MemberUrl>();

    /// <summary>Replaces one host with another in a list of URLs. Any other text is returned unchanged.</summary>
    public static string WithHost(string urls, string from, string to) => string.Join(
        ',', urls.Split(',').Select(text => MemberUrl.Parse(text) is { } url && url.Host == from ? $"{url with { Host = to }}" : text));

    /// <summary>Checks whether the host of a URL is the member's address or its DNS name.</summary>
    public static bool IsAt(this EtcdMember member, string host) => member.Address == host || member.DnsName == host;

    public static bool HasMemberAt(this EtcdTopology topology, string host) => topology.Members.Any(member => member.IsAt(host));

    /// <summary>The advertised peer URL, such as <c>https://10.0.0.6:2380</c>.</summary>
    public static string PeerUrl(this EtcdMember member, EtcdTopology topology) =>
        "https://" + HostAndPort(member.DnsName ?? member.Address, member.EffectivePeerPort(topology));

    public static string ListenClientUrl(this EtcdMember member, EtcdTopology topology)
    {
        string host = member.ClientHost(topology);
        string address = IpLiteral.TryParse(host, out _) ? host : member.Address;
        return "https://" + HostAndPort(address, member.EffectiveClientPort(topology));
    }

    public static string ListenPeerUrl(this EtcdMember member, EtcdTopology topology) =>
        "https://" + HostAndPort(member.Address, member.EffectivePeerPort(topology));

    /// <summary>
    /// Returns the URL for metrics and the kubelet's probes. With an extra <c>listen-metrics-urls</c>, it is the first URL of the last such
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
