using System.Globalization;
using System.Net;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>The addresses at which a host's files and connections suggest other members. Only asking there can confirm one.</summary>
/// <param name="Connected">The hosts that connect to the peer port.</param>
/// <param name="Named">The hosts in the member lists of raft snapshots.</param>
/// <param name="Endpoints">The control plane endpoints. They may be a load balancer, or another name of this host.</param>
internal sealed record PeerHints(IReadOnlyList<string> Connected, IReadOnlyList<string> Named, IReadOnlyList<string> Endpoints)
{
    /// <summary>Longer than the limits within the script.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(75);

    private const int MaxHints = 32;

    public static PeerHints None { get; } = new([], [], []);

    /// <summary>
    /// The nodes with an etcd pod, and the hosts in peer URLs anywhere in the data. A worker node can supply them, so they are only probed.
    /// </summary>
    public IReadOnlyList<string> FromPods { get; private init; } = [];

    public IEnumerable<string> Peers => Connected.Union(Named).Union(FromPods);

    /// <param name="readsData">Whether to also search the data files, which takes several seconds for a large database.</param>
    public static HostQuery<PeerHints> Query(string dataDirectory, int peerPort, bool readsData) => new(
        string.Create(
            CultureInfo.InvariantCulture,
            $"port={peerPort} data={PosixShell.Quote(dataDirectory)} reads_data={(readsData ? "yes" : "''")}\n")
            + FileSearch.Function + ShellScript.Load("peer-hints.sh"),
        answer => new(
            Usable(answer.Values("socket").Select(AddressOfSocket).Concat(answer.Values("connected").Select(Address))),
            Usable(answer.Values("member-url").Select(HostOf)),
            Usable(answer.Values("endpoint").Select(HostOf)))
        {
            FromPods = Usable(answer.Values("node").Select(Address).Concat(answer.Values("url").Select(HostOf))),
        });

    private static string[] Usable(IEnumerable<string?> hosts) =>
    [
        .. hosts.OfType<string>().Where(host => MemberUrl.IsValidHost(host) && !MemberUrl.IsLocalHost(host))
            .Distinct().Take(MaxHints),
    ];

    private static string? HostOf(string url) => MemberUrl.Parse(url)?.Host;

    private static string? Address(string text) => IPAddress.TryParse(text, out IPAddress? address) ? Text(address) : null;

    // /proc/net/tcp prints an address as little-endian words of 32 bits.
    private static string? AddressOfSocket(string hex) => hex.Length is 8 or 32 && hex.All(char.IsAsciiHexDigit)
        ? Text(new([.. Convert.FromHexString(hex).Chunk(4).SelectMany(word => Enumerable.Reverse(word))]))
        : null;

    private static string Text(IPAddress address) => (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();
}
