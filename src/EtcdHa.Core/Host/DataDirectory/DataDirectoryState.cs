using System.Globalization;
using System.Text;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>A member's data directory as it was found on a host, whether or not etcd runs.</summary>
/// <param name="HasMember">True when it holds a member's data: then etcd goes on with that and founds nothing.</param>
/// <param name="Metadata">Whose it is; null without a member, or when no file of its write-ahead log can be read.</param>
/// <param name="WrittenAt">When its write-ahead log was last written, by the host's clock; null when it has none.</param>
internal sealed record DataDirectoryState(string Path, bool Exists, bool HasMember, WalMetadata? Metadata, DateTimeOffset? WrittenAt)
{
    // Of the data only the first bytes of the log leave the host. Its newest files come last: their names count up. A file that a power cut
    // left empty has an older one before it.
    private static readonly string Function = MissingMount.Function + $$"""
        data_directory() {
            missing_mounts "$1" "$2"
            if [ ! -d "$1" ]; then echo 'data|absent|'; return 0; fi
            if [ ! -d "$1/member" ]; then echo 'data|empty|'; return 0; fi
            database=$1/member/snap/db
            set -- "$2"/*.wal
            while [ $# -gt 3 ]; do shift; done
            written=
            for wal; do
                [ -f "$wal" ] || continue
                written=$(stat -L -c %Y -- "$wal")
                printf 'wal|%s\n' "$(head -c {{WalMetadata.HeadLength}} -- "$wal" | base64 -w0)"
            done
            printf 'data|member|%s\n' "$written"
            [ ! -e {{MemberSteps.ManifestPath}} ] && [ ! -e {{MemberSteps.StoppedManifestPath}} ] && [ -f "$database" ] || return 0
            tr '\000' '\n' < "$database" | grep -ao '{"id":[0-9]*,"peerURLs":\[[^]]*\]' | sort -u | sed -n '1,256s/^/listed|/p'
        }

        """.ReplaceLineEndings("\n");

    /// <summary>The data's own member list, one line for each entry, cut after its peer URLs (etcd: membership.Member, as JSON):
    /// <c>{"id":1,"peerURLs":["https://…"]</c>. Reading it scans the database, so it is read only on a host without a manifest.</summary>
    public string Listed { get; init; } = "";

    /// <summary>Whether the data's own member list has the data's member ID at this peer URL.</summary>
    public bool IsListedAt(string peerUrl) => Metadata is { } ids && Listed.Split('\n').Any(
        entry => entry.StartsWith(FormattableString.Invariant($"{{\"id\":{ids.MemberId},"), StringComparison.Ordinal)
            && entry.Contains($"\"{peerUrl}\"", StringComparison.Ordinal));

    /// <summary>The file system for this directory that is not mounted; null when none is missing.</summary>
    public MissingMount? MissingMount { get; init; }

    /// <param name="topology">Names the directory.</param>
    /// <param name="member">Its extra arguments may move the log.</param>
    public static HostQuery<DataDirectoryState> Query(EtcdTopology topology, EtcdMember member) => new(
        Function + "data_directory " + PosixShell.Join(topology.DataDirectory, MemberSteps.WalDirectory(topology, member)),
        answer => Read(answer, topology));

    /// <summary>How large the member's database is, in bytes; null: there is none.</summary>
    public static HostQuery<long?> SizeQuery(EtcdTopology topology)
    {
        string database = PosixShell.Quote(UnixPath.Join(topology.DataDirectory, "member/snap/db"));
        return new(
            $"if [ -f {database} ]; then printf 'db-size|%s\\n' \"$(stat -L -c %s -- {database})\"; fi",
            answer => long.TryParse(answer.Value("db-size"), NumberStyles.None, CultureInfo.InvariantCulture, out long size) ? size : null);
    }

    /// <summary>How much a member that starts has got from the others so far, in bytes: entry by entry into its database, or that in one
    /// piece beside it. Null: nothing.</summary>
    public static HostQuery<long?> ReceivedQuery(EtcdTopology topology)
    {
        string folder = PosixShell.Quote(UnixPath.Join(topology.DataDirectory, "member/snap"));
        return new(
            $"for file in {folder}/db {folder}/tmp*; do if [ -f \"$file\" ]; then stat -c 'received|%s' -- \"$file\"; fi; done",
            answer => answer.Values("received").Max(size => (long?)long.Parse(size, NumberStyles.None, CultureInfo.InvariantCulture)));
    }

    /// <exception cref="EtcdHostException"><c>HostAnswerUnreadable</c>.</exception>
    public static DataDirectoryState Read(RemoteAnswer answer, EtcdTopology topology)
    {
        if (answer.Value("data")?.Split('|') is not [var kind and ("absent" or "empty" or "member"), var written])
        {
            throw answer.Unreadable();
        }

        return new DataDirectoryState(
            topology.DataDirectory,
            kind != "absent",
            kind == "member",
            answer.Values("wal").Select(ReadMetadata).LastOrDefault(m => m is not null),
            long.TryParse(written, NumberStyles.None, CultureInfo.InvariantCulture, out long seconds)
                ? DateTimeOffset.FromUnixTimeSeconds(seconds)
                : null)
        {
            Listed = string.Join('\n', answer.Values("listed")),
            MissingMount = MissingMount.Read(answer),
        };
    }

    private static WalMetadata? ReadMetadata(string head)
    {
        byte[] bytes = new byte[Encoding.ASCII.GetMaxByteCount(head.Length)];
        return Convert.TryFromBase64String(head, bytes, out int count) ? WalMetadata.Read(bytes.AsSpan(0, count)) : null;
    }
}
