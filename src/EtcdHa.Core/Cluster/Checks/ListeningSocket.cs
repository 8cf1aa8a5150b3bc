using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>A listening TCP socket.</summary>
/// <param name="Address">The local address; null for all addresses.</param>
/// <param name="ProcessId">Null if unknown.</param>
internal sealed partial record ListeningSocket(IPAddress? Address, int Port, int? ProcessId)
{
    public static IEnumerable<ListeningSocket> Read(RemoteAnswer answer)
        => answer.Values("ss").Select(ReadSs).Concat(answer.Values("tcp").Select(ReadProc)).OfType<ListeningSocket>();

    public bool ConflictsWith(IPAddress address, int port) => Port == port && (Address is null || Address.Equals(address));

    /// <summary>
    /// Parses a line of <c>ss -ltnp</c> output. Returns null for the header and for lines that are not listening sockets.
    /// </summary>
    public static ListeningSocket? ReadSs(string line)
    {
        Match match = SsLine().Match(line);
        Match pid = Pid().Match(line);
        return match.Success
            ? new(AddressOf(match.Groups[1].Value), Number(match.Groups[2]), pid.Success ? Number(pid.Groups[1]) : null)
            : null;
    }

    /// <summary>
    /// Parses a line of /proc/net/tcp or tcp6, for hosts without ss. Returns null if the socket is not listening. The result has no process
    /// ID.
    /// </summary>
    public static ListeningSocket? ReadProc(string line)
    {
        Match match = ProcLine().Match(line);
        if (!match.Success)
        {
            return null;
        }

        int port = int.Parse(match.Groups[2].ValueSpan, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        return new(Specific(ReadAddress(match.Groups[1].Value)), port, null);
    }

    /// <summary>
    /// Parses an address from /proc/net/tcp or tcp6: four-byte words in host byte order, which is little-endian on every platform that etcd
    /// supports.
    /// </summary>
    public static IPAddress ReadAddress(string hex)
    {
        var address = new IPAddress([.. Convert.FromHexString(hex).Chunk(4).SelectMany(Enumerable.Reverse)]);
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }

    // ss prints addresses such as "127.0.0.53%lo" and "[fe80::1]%eth0". Null for a wildcard: "*", "0.0.0.0" or "[::]".
    private static IPAddress? AddressOf(string text)
        => IPAddress.TryParse(text.Split('%')[0].Trim('[', ']'), out IPAddress? address) ? Specific(address) : null;

    private static IPAddress? Specific(IPAddress address)
    {
        IPAddress plain = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        return plain.Equals(IPAddress.Any) || plain.Equals(IPAddress.IPv6Any) ? null : plain;
    }

    private static int Number(Group digits) => int.Parse(digits.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\ALISTEN\s+[0-9]+\s+[0-9]+\s+(\S+):([0-9]{1,5})\s", RegexOptions.CultureInvariant)]
    private static partial Regex SsLine();

    [GeneratedRegex(@"pid=([0-9]{1,9})\b", RegexOptions.CultureInvariant)]
    private static partial Regex Pid();

    [GeneratedRegex(@"\A\s*[0-9]+: ([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4}) [0-9A-F]+:0000 0A ", RegexOptions.CultureInvariant)]
    private static partial Regex ProcLine();
}
