using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Parses and formats IP addresses as Go's <c>net.ParseIP</c> does, so that addresses compare and hash as they do in etcd. .NET's parser
/// accepts more forms (<c>10.6</c>, <c>0x0a000006</c>, <c>[::1]:80</c>) and formats some IPv6 ranges with a dotted suffix.
/// </summary>
internal static class IpLiteral
{
    /// <summary>The text must not contain brackets, a port or an IPv6 zone.</summary>
    public static bool TryParse(string text, out IPAddress address)
    {
        IPAddress? parsed = text.Contains(':', StringComparison.Ordinal) ? ParseIPv6(text) : ParseIPv4(text);
        address = parsed ?? IPAddress.None;
        return parsed is not null;
    }

    /// <summary>Formats an address in canonical form (RFC 5952 for IPv6).</summary>
    public static string Format(IPAddress address)
    {
        if (address.AddressFamily == AddressFamily.InterNetwork)
        {
            return address.ToString();
        }

        byte[] bytes = address.GetAddressBytes();
        int[] groups = [.. Enumerable.Range(0, 8).Select(i => (bytes[2 * i] << 8) | bytes[(2 * i) + 1])];
        (int start, int length) = LongestZeroRun(groups);
        string Hex(IEnumerable<int> part) => string.Join(':', part.Select(g => g.ToString("x", CultureInfo.InvariantCulture)));
        return length < 2 ? Hex(groups) : Hex(groups.Take(start)) + "::" + Hex(groups.Skip(start + length));
    }

    /// <summary>Returns the canonical form of an IP address. Any other text is returned unchanged.</summary>
    public static string Canonical(string text) => TryParse(text, out IPAddress address) ? Format(address) : text;

    /// <summary>
    /// Parses an IP address as kubeadm does (k8s.io/utils ParseIPSloppy). An IPv4 address is four decimal numbers, which may have leading
    /// zeros. An IPv6 address must not have a zone or brackets. An IPv4-mapped IPv6 address is converted to IPv4. Returns null if the text
    /// is not an IP address.
    /// </summary>
    public static IPAddress? ParseSloppy(string text)
    {
        if (text.Contains(':', StringComparison.Ordinal))
        {
            if (!TryParse(text, out IPAddress address))
            {
                return null;
            }

            return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        }

        string[] parts = text.Split('.');
        var bytes = new byte[4];
        return parts.Length == 4
            && Enumerable.Range(0, 4).All(i => byte.TryParse(parts[i], NumberStyles.None, CultureInfo.InvariantCulture, out bytes[i]))
            ? new IPAddress(bytes)
            : null;
    }

    public static bool IsLoopback(string text) => TryParse(text, out IPAddress address) && IPAddress.IsLoopback(address);

    public static bool IsIPv6(string text) =>
        TryParse(text, out IPAddress address) && address.AddressFamily == AddressFamily.InterNetworkV6;

    // Like Go 1.17 and later, reject leading zeros in an IPv4 address, because some programs read them as octal.
    private static IPAddress? ParseIPv4(string text) => ParseSloppy(text) is { } address && address.ToString() == text ? address : null;

    private static IPAddress? ParseIPv6(string text)
        => text.All(c => char.IsAsciiHexDigit(c) || c is ':' or '.') && IPAddress.TryParse(text, out IPAddress? address) ? address : null;

    private static (int Start, int Length) LongestZeroRun(int[] groups)
    {
        (int Start, int Length) best = (0, 0);
        for (int i = 0; i < groups.Length; i++)
        {
            int length = groups.Skip(i).TakeWhile(g => g == 0).Count();
            if (length > best.Length)
            {
                best = (i, length);
            }
        }

        return best;
    }
}
