namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>
/// Parses the ProxyJump option of an OpenSSH configuration file, following the function parse_jump in OpenSSH's readconf.c.
/// </summary>
internal static class SshConfigJump
{
    public const string Form = "[user@]host[:port], separated by commas";
    private const string Scheme = "ssh://";

    /// <summary>Parses the value of OpenSSH's ProxyJump option.</summary>
    /// <returns>The jump hosts in connection order. The list is empty if the value is <c>none</c>, and null if the value is
    /// invalid.</returns>
    public static IReadOnlyList<EtcdSshTarget>? Parse(string text)
    {
        if (text.Equals("none", StringComparison.OrdinalIgnoreCase))
        {
            return [];
        }

        EtcdSshTarget?[] hops = [.. text.Split(',').Select(Hop)];
        return hops.Contains(null) ? null : [.. hops.OfType<EtcdSshTarget>()];
    }

    private static EtcdSshTarget? Hop(string text)
    {
        bool isUri = text.StartsWith(Scheme, StringComparison.Ordinal);
        string hop = isUri ? text[Scheme.Length..] : text;
        hop = isUri && hop.EndsWith('/') ? hop[..^1] : hop;

        // Accept a ProxyJump entry that ends in a colon with no port after it, such as "host:". As in OpenSSH, an IPv6 address is valid
        // only in brackets.
        hop = hop.EndsWith(':') ? hop[..^1] : hop;
        string host = hop[(hop.LastIndexOf('@') + 1)..];
        if ((isUri && hop.Contains('?', StringComparison.Ordinal)) || (!host.StartsWith('[') && host.Count(c => c == ':') > 1))
        {
            return null;
        }

        try
        {
            return new EtcdSshTarget(hop);
        }
        catch (EtcdTopologyException)
        {
            return null;
        }
    }
}
