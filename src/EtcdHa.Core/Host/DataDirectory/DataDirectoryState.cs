using System.Globalization;
using System.Text;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>The state of a member's data directory on a host, whether or not etcd is running.</summary>
/// <param name="HasMember">Whether the directory holds member data. etcd then starts from that data instead of bootstrapping.</param>
/// <param name="Metadata">The member ID and cluster ID; null if there is no member data or no readable write-ahead log file.</param>
/// <param name="WrittenAt">The last write time of the write-ahead log, by the host's clock; null if there is no log.</param>
internal sealed record DataDirectoryState(string Path, bool Exists, bool HasMember, WalMetadata? Metadata, DateTimeOffset? WrittenAt)
{
    // The source of a shell function that inspects etcd's data directory. The function prints the first bytes of the three newest
    // write-ahead log files. Reading only the newest file would not be enough, because a power failure can leave that file empty.
    private static readonly string Function = MissingMount.Function + $$"""
        data_directory() {
            missing_mounts "$1" "$2"
            if [ ! -d "$1" ]; then echo 'data|absent|'; return 0; fi
            if [ ! -d "$1/member" ]; then echo 'data|empty|'; return 0; fi
            database=$1/member/snap/db restored=$1/restore/started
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
            [ ! -e "$restored" ] || return 0
            tr '\000' '\n' < "$database" | grep -ao '{"id":[0-9]*,"peerURLs":\[[^]]*\]' | sort -u | sed -n '1,256s/^/listed|/p'
        }

        """.ReplaceLineEndings("\n");

    /// <summary>
    /// The etcd member list from the database in this data directory, one member per line. Each line is the member's JSON record, truncated
    /// after the peer URLs: <c>{"id":1,"peerURLs":["https://…"]</c>. The list is read only if the host has no etcd manifest, because
    /// reading it requires a slow scan of the whole database. It is not read while restored members start, because their IDs are known.
    /// </summary>
    public string Listed { get; init; } = "";

    /// <summary>
    /// Checks whether this data directory belongs to the member with the given peer URL. The URL is looked up in the member list that is
    /// stored in the directory's database.
    /// </summary>
    public bool IsListedAt(string peerUrl) => Metadata is { } ids && Listed.Split('\n').Any(
        entry => entry.StartsWith(FormattableString.Invariant($"{{\"id\":{ids.MemberId},"), StringComparison.Ordinal)
            && entry.Contains($"\"{peerUrl}\"", StringComparison.Ordinal));

    /// <summary>The unmounted file system that should hold this data directory; null if there is no such file system.</summary>
    public MissingMount? MissingMount { get; init; }

    /// <summary>Returns a query for the state of a member's data directory on its host.</summary>
    /// <param name="topology">The topology, which specifies the data directory.</param>
    /// <param name="member">The member, whose extra arguments may specify a different write-ahead log directory.</param>
    public static HostQuery<DataDirectoryState> Query(EtcdTopology topology, EtcdMember member) => new(
        Function + "data_directory " + PosixShell.Join(topology.DataDirectory, MemberSteps.WalDirectory(topology, member)),
        answer => Read(answer, topology));

    /// <summary>
    /// Returns a host query that reads the size of etcd's database file, in bytes. The query's result is null if the file does not exist.
    /// </summary>
    public static HostQuery<long?> SizeQuery(EtcdTopology topology)
    {
        string database = PosixShell.Quote(UnixPath.Join(topology.DataDirectory, "member/snap/db"));
        return new(
            $"if [ -f {database} ]; then printf 'db-size|%s\\n' \"$(stat -L -c %s -- {database})\"; fi",
            answer => long.TryParse(answer.Value("db-size"), NumberStyles.None, CultureInfo.InvariantCulture, out long size) ? size : null);
    }

    /// <summary>Returns a query for the free bytes on the file system of the data directory. Null means that they are unknown.</summary>
    public static HostQuery<long?> FreeSpaceQuery(EtcdTopology topology) => new(
        $$"""
        near={{PosixShell.Quote(topology.DataDirectory)}}
        while [ ! -d "$near" ]; do near=${near%/*}; [ -n "$near" ] || near=/; done
        stat -f -c 'free|%a|%S' -- "$near" || :
        """.ReplaceLineEndings("\n"),
        answer => answer.Rows("free", 2).FirstOrDefault() is [var count, var length]
            && long.TryParse(count, CultureInfo.InvariantCulture, out long blocks)
            && long.TryParse(length, CultureInfo.InvariantCulture, out long blockSize) ? blocks * blockSize : null);

    /// <summary>
    /// Returns a host query that measures how many bytes a joining member has received from the leader so far. The query returns the size
    /// of the member's database or of its temporary snapshot file, whichever is larger. It returns null if neither file exists.
    /// </summary>
    public static HostQuery<long?> ReceivedQuery(EtcdTopology topology)
    {
        string folder = PosixShell.Quote(UnixPath.Join(topology.DataDirectory, "member/snap"));
        return new(
            $"for file in {folder}/db {folder}/tmp*; do if [ -f \"$file\" ]; then stat -c 'received|%s' -- \"$file\"; fi; done",
            answer => answer.Values("received").Max(size => (long?)long.Parse(size, NumberStyles.None, CultureInfo.InvariantCulture)));
    }

    /// <summary>Parses the output of the script that inspects a data directory.</summary>
    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>: the output cannot be parsed.</exception>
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
