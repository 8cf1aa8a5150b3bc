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

    /// <summary>Checks for an IP address without brackets, or an ASCII name that DNS and <see cref="Uri"/> accept.</summary>
    public static bool IsValidHost(string host)
    {
        bool hasNameForm = host.Length <= DnsNames.MaxLength && NameForm().IsMatch(host);
        return IpLiteral.TryParse(host, out _) || (hasNameForm && Uri.TryCreate($"https://{host}", UriKind.Absolute, out _));
    }

    /// <summary>
    /// Parses a single URL with a valid host and a port up to 65535. Returns null for any other text. etcd checks neither in an advertised
    /// URL, so a URL from a host or a member list must pass here before it is dialed.
    /// </summary>
    public static MemberUrl? Parse(string text)
    {
        GroupCollection parts = Form().Match(text).Groups;
        string host = IpLiteral.Canonical(parts["host"].Value.Trim('[', ']'));
        if (!IsValidHost(host) || !ushort.TryParse(parts["port"].ValueSpan, provider: null, out ushort port))
        {
            return null;
        }

        return new(parts["scheme"].Value, host, port);
    }

    /// <summary>Returns a URL with its host in canonical form. Any other text is returned unchanged.</summary>
    public static string Canonical(string text) => Parse(text)?.ToString() ?? text;

    public override string ToString() => $"{Scheme}://{EtcdUrls.HostAndPort(Host, Port)}";

    [GeneratedRegex(
        @"\A(?<scheme>https?)://(?<host>\[[0-9A-Fa-f:.]+\]|[^\[\]:/,]+):(?<port>[0-9]{1,5})/?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Form();

    [GeneratedRegex(@"\A[A-Za-z0-9_.-]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex NameForm();
}
