using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>An IP address and port on which an etcd member listens.</summary>
/// <param name="Use">The kind of traffic that the listener serves: <c>client</c>, <c>peer</c>, <c>metrics</c> or <c>HTTP</c>.</param>
/// <param name="Flag">The etcd flag that configures the listener.</param>
/// <param name="Host">An IP address in canonical form.</param>
internal sealed record MemberListener(string Use, string Flag, string Host, int Port)
{
    private static readonly Dictionary<string, string> Uses = new(StringComparer.Ordinal)
    {
        [EtcdUrls.ListenClientFlag] = "client",
        [EtcdUrls.ListenPeerFlag] = "peer",
        [EtcdFlags.ListenMetricsUrls] = "metrics",
        ["listen-client-http-urls"] = "HTTP",
    };

    /// <summary>Listen URLs that etcd would reject are skipped.</summary>
    public static IEnumerable<MemberListener> Of(EtcdMember member, EtcdTopology topology)
    {
        (string Flag, string Url)[] given = [.. GivenUrls(topology.For(member))];
        (string Flag, string Url)[] generated =
        [
            (EtcdUrls.ListenClientFlag, member.ListenClientUrl(topology)),
            (EtcdUrls.ListenPeerFlag, member.ListenPeerUrl(topology)),
            (EtcdFlags.ListenMetricsUrls, member.MetricsUrl(topology)),
        ];
        return generated.ExceptBy(given.Select(g => g.Flag), g => g.Flag).Concat(given).Distinct().Select(g => Of(g.Flag, g.Url))
            .OfType<MemberListener>();
    }

    /// <summary>Returns the listen URLs in the topology's extra arguments.</summary>
    public static IEnumerable<(string Flag, string Url)> GivenUrls(EtcdTopology topology)
        => from flag in Uses.Keys
           let urls = topology.ExtraArgs.LastOrDefault(a => a.Name == flag)?.Value
           where urls is not null
           from url in urls.Split(',')
           select (flag, url.Trim());

    /// <summary>Returns null if etcd would reject the URL, for example because it has a path, or a DNS name other than localhost.</summary>
    public static MemberListener? Of(string flag, string url)
    {
        if (MemberUrl.Parse(url) is not { } parsed || url.EndsWith('/'))
        {
            return null;
        }

        if (parsed.IsAddress)
        {
            return new(Uses[flag], flag, parsed.Host, parsed.Port);
        }

        return parsed.Host == "localhost" ? new(Uses[flag], flag, "127.0.0.1", parsed.Port) : null;
    }

    /// <summary>In Go, a listener on 0.0.0.0 or :: occupies the port on all IPv4 and IPv6 addresses.</summary>
    public bool ConflictsWith(MemberListener other)
    {
        bool isEitherWildcard = Host is "0.0.0.0" or "::" || other.Host is "0.0.0.0" or "::";
        return Port == other.Port && (Host == other.Host || isEitherWildcard);
    }
}
