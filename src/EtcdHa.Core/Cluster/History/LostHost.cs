using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.History;

/// <summary>
/// A host that a restore has declared lost, or that a refresh has not found in the member list. The staging folder remembers it. After a
/// restore, the restored members' hosts do too, so that every workstation can notice its return.
/// The record is a claim: the host is only asked for its cluster ID over TLS, and is never logged in to.
/// </summary>
/// <param name="ClusterId">The cluster ID that the host had.</param>
internal sealed record LostHost(string Address, int ClientPort, string ClusterId)
{
    private const string Path = "/var/lib/etcdha/lost-hosts";
    private const int MaxKept = 16;

    public static HostQuery<IReadOnlyList<LostHost>> Query { get; } = new(
        $"[ ! -f {Path} ] || sed 's/^/lost-host|/' {Path}",
        answer => [.. answer.Rows("lost-host", 3).TakeLast(MaxKept).Select(Parse).OfType<LostHost>()]);

    /// <summary>What the host's etcd serves after its return; null if that is unknown.</summary>
    public ServedData? Data { get; init; }

    private string Line => string.Create(CultureInfo.InvariantCulture, $"{Address}|{ClientPort}|{ClusterId}");

    /// <summary>Parses the text of <see cref="ToLines"/>. Invalid lines are left out.</summary>
    public static LostHost[] ParseLines(string? text) =>
    [
        .. (text ?? "").Split('\n', StringSplitOptions.TrimEntries).Select(line => line.Split('|')).Where(row => row.Length == 3)
            .Select(Parse).OfType<LostHost>(),
    ];

    public static string ToLines(IEnumerable<LostHost> hosts) => string.Concat(hosts.TakeLast(MaxKept).Select(host => host.Line + "\n"));

    public static string AppendScript(IEnumerable<LostHost> hosts)
    {
        IEnumerable<string> lines = hosts.Select(host => PosixShell.Quote(host.Line));
        return $"mkdir -p {UnixPath.Parent(Path)} && printf '%s\\n' {string.Join(' ', lines)} >> {Path}\n";
    }

    private static LostHost? Parse(string[] row)
        => MemberUrl.IsValidHost(row[0]) && !MemberUrl.IsLocalHost(row[0]) && EtcdIds.IsHex(row[2])
            && ushort.TryParse(row[1], CultureInfo.InvariantCulture, out ushort port)
            ? new(row[0], port, row[2])
            : null;
}
