namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>Parses ProxyJump as parse_jump in OpenSSH's readconf.c does.</summary>
internal static class SshConfigJump
{
    public const string Form = "[user@]host[:port], separated by commas";
    private const string Scheme = "ssh://";

    /// <summary>Returns the jump hosts in connection order; empty for <c>none</c>, and null for an invalid value.</summary>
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
        if (isUri && hop.EndsWith('/'))
        {
            hop = hop[..^1];
        }

        // A colon without a port, as in "host:", is accepted. As in OpenSSH, an IPv6 address is valid only in brackets.
        if (hop.EndsWith(':'))
        {
            hop = hop[..^1];
        }

        string host = hop[(hop.LastIndexOf('@') + 1)..];
        bool hasQuery = isUri && hop.Contains('?', StringComparison.Ordinal);
        bool isBareIPv6 = !host.StartsWith('[') && host.Count(c => c == ':') > 1;
        if (hasQuery || isBareIPv6)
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
