using System.Text.RegularExpressions;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>A URL of a listener, its host without brackets and canonical.</summary>
internal sealed partial record MemberUrl(string Scheme, string Host, int Port)
{
    /// <summary>False: the host is a DNS name.</summary>
    public bool IsAddress => IpLiteral.TryParse(Host, out _);

    /// <summary>One URL of a host and a port, or null.</summary>
    public static MemberUrl? Parse(string text)
    {
        GroupCollection parts = Form().Match(text).Groups;
        string host = IpLiteral.Canonical(parts["host"].Value.Trim('[', ']'));
        return parts[0].Success ? new(parts["scheme"].Value, host, int.Parse(parts["port"].ValueSpan, provider: null)) : null;
    }

    /// <summary>The URL with its host in canonical form; any other text as it is.</summary>
    public static string Canonical(string text) => Parse(text)?.ToString() ?? text;

    public override string ToString() => $"{Scheme}://{EtcdUrls.HostAndPort(Host, Port)}";

    [GeneratedRegex(
        @"\A(?<scheme>https?)://(?<host>\[[0-9A-Fa-f:.]+\]|[^\[\]:/,]+):(?<port>[0-9]{1,5})/?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Form();
}
