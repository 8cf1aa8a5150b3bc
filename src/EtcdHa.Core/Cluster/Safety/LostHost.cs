using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>
/// A host that a restore has declared lost. The restored members' hosts remember it, so that every workstation can notice its return.
/// The record is a claim: the host is only asked for its cluster ID over TLS, and is never logged in to.
/// </summary>
/// <param name="ClusterId">The ID that the restore has replaced.</param>
internal sealed record LostHost(string Address, int ClientPort, string ClusterId)
{
    private const string Path = "/var/lib/etcdha/lost-hosts";
    private const int MaxKept = 16;

    public static HostQuery<IReadOnlyList<LostHost>> Query { get; } = new(
        $"[ ! -f {Path} ] || sed 's/^/lost-host|/' {Path}",
        answer => [.. answer.Rows("lost-host", 3).TakeLast(MaxKept).Select(Parse).OfType<LostHost>()]);

    public static string AppendScript(IEnumerable<LostHost> hosts)
    {
        IEnumerable<string> lines = hosts.Select(host => PosixShell.Quote($"{host.Address}|{host.ClientPort}|{host.ClusterId}"));
        return $"mkdir -p {UnixPath.Parent(Path)} && printf '%s\\n' {string.Join(' ', lines)} >> {Path}\n";
    }

    private static LostHost? Parse(string[] row)
        => Uri.CheckHostName(row[0]) != UriHostNameType.Unknown && !MemberUrl.IsLocalHost(row[0]) && EtcdIds.IsHex(row[2])
            && ushort.TryParse(row[1], CultureInfo.InvariantCulture, out ushort port)
            ? new(row[0], port, row[2])
            : null;
}
