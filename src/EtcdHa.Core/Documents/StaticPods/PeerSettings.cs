using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// The peer URLs according to a member's host. etcd copies them into the member list only at the first start, so the two can differ.
/// </summary>
internal sealed class PeerSettings(EtcdCommandLine settings)
{
    public IReadOnlyList<MemberUrl> Advertised { get; } = [.. EtcdUrls.Parse(settings["initial-advertise-peer-urls"])];

    /// <summary>The URL for a topology; null if the settings have no https URL that other hosts can use.</summary>
    public MemberUrl? Url => Advertised.Concat(Listened).FirstOrDefault(url => url is { Scheme: "https", IsRoutable: true });

    private IEnumerable<MemberUrl> Listened => EtcdUrls.Parse(settings[EtcdUrls.ListenPeerFlag]);

    /// <summary>Checks whether etcd accepts peers at a URL with an IP address.</summary>
    /// <param name="hostAddress">An address that the host is known to have. A listener on all addresses names none.</param>
    public bool ListensAt(MemberUrl url, string hostAddress)
    {
        bool isOfHost = url.Host == hostAddress || url.Host == Url?.Host;
        return Listened.Any(own => own == url || (isOfHost && own.IsWildcard && own with { Host = url.Host } == url));
    }
}
