using System.Net;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>A parsed listener URL. The host is in canonical form, without brackets.</summary>
internal sealed partial record MemberUrl(string Scheme, string Host, int Port)
{
    /// <summary>Whether the host is an IP address rather than a DNS name.</summary>
    public bool IsAddress => IpLiteral.TryParse(Host, out _);

    /// <summary>Whether the host stands for all addresses of a machine.</summary>
    public bool IsWildcard => Host is "0.0.0.0" or "::";

    /// <summary>Whether the URL works only on the machine that listens on it.</summary>
    public bool IsLocal => IsLocalHost(Host);

    /// <summary>Whether the URL can lead from one host to another. Debian gives a host's own name the address 127.0.1.1.</summary>
    public bool IsRoutable => !IsLocal && !(IpLiteral.TryParse(Host, out IPAddress address) && IPAddress.IsLoopback(address));

    /// <summary>Checks whether a name or an address means a different machine on each host.</summary>
    public static bool IsLocalHost(string host) => host is "0.0.0.0" or "::" or "127.0.0.1" or "::1" or "localhost";

    /// <summary>Parses a single URL with a host and a port. Returns null for any other text.</summary>
    public static MemberUrl? Parse(string text)
    {
        GroupCollection parts = Form().Match(text).Groups;
        string host = IpLiteral.Canonical(parts["host"].Value.Trim('[', ']'));
        return parts[0].Success ? new(parts["scheme"].Value, host, int.Parse(parts["port"].ValueSpan, provider: null)) : null;
    }

    /// <summary>Returns a URL with its host in canonical form. Any other text is returned unchanged.</summary>
    public static string Canonical(string text) => Parse(text)?.ToString() ?? text;

    public override string ToString() => $"{Scheme}://{EtcdUrls.HostAndPort(Host, Port)}";

    [GeneratedRegex(
        @"\A(?<scheme>https?)://(?<host>\[[0-9A-Fa-f:.]+\]|[^\[\]:/,]+):(?<port>[0-9]{1,5})/?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Form();
}
