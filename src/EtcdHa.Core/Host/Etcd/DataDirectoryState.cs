using System.Globalization;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>
/// The state of a member's data directory on a host, whether or not etcd is running. This folder finds out whose data a host has and how
/// recent it is, and works on the data while etcd is stopped.
/// </summary>
/// <param name="HasMember">Whether the directory holds member data. etcd then starts from that data instead of bootstrapping.</param>
/// <param name="Metadata">The member ID and cluster ID; null if there is no member data or no readable write-ahead log file.</param>
/// <param name="WrittenAt">The last write time of the write-ahead log, by the host's clock; null if there is no log.</param>
internal sealed record DataDirectoryState(string Path, bool Exists, bool HasMember, WalMetadata? Metadata, DateTimeOffset? WrittenAt)
{
    private static readonly string Function = MissingMount.Function + ShellScript.Load("data-directory.sh")
        + $"head_length={WalMetadata.HeadLength} manifest={MemberItems.ManifestPath} "
        + $"stopped_manifest={MemberItems.StoppedManifestPath}\n";

    /// <summary>
    /// The member list in the database, one JSON record per line, cut off after the peer URLs: <c>{"id":1,"peerURLs":["https://…"]</c>. It
    /// needs a slow scan of the whole database, so it is read only if the host has no manifest. It is not read while restored members
    /// start, because their IDs are known.
    /// </summary>
    public string Listed { get; init; } = "";

    /// <summary>Whether the database's member list gives this peer URL to the member that owns the data.</summary>
    public bool IsListedAt(string peerUrl) => Metadata is { } ids && Listed.Split('\n').Any(
        entry => entry.StartsWith(FormattableString.Invariant($"{{\"id\":{ids.MemberId},"), StringComparison.Ordinal)
            && entry.Contains($"\"{peerUrl}\"", StringComparison.Ordinal));

    /// <summary>The size of the database file in bytes; null if there is no such file.</summary>
    public long? DatabaseSize { get; init; }

    /// <summary>The unmounted file system that should hold this data directory; null if there is no such file system.</summary>
    public MissingMount? MissingMount { get; init; }

    /// <summary>Null if no read has failed. After a failure, the files and IDs that were not found are unknown, not missing.</summary>
    public ReadFailure? ReadFailure { get; init; }

    /// <param name="member">Its extra arguments may move the write-ahead log directory.</param>
    public static HostQuery<DataDirectoryState> Query(EtcdTopology topology, EtcdMember member) => new(
        Function + "data_directory " + PosixShell.Join(topology.DataDir, MemberItems.WalDirectory(topology, member)),
        answer => Read(answer, topology));

    /// <summary>
    /// The bytes that a joining member has received from the leader: the size of its database or its temporary snapshot file, whichever is
    /// larger. The result is null if neither exists.
    /// </summary>
    public static HostQuery<long?> ReceivedQuery(EtcdTopology topology)
    {
        string folder = PosixShell.Quote(UnixPath.Join(topology.DataDir, "member/snap"));
        return new(
            $"for file in {folder}/db {folder}/tmp*; do if [ -f \"$file\" ]; then stat -c 'received|%s' -- \"$file\"; fi; done",
            answer => answer.Values("received").Max(size => (long?)long.Parse(size, NumberStyles.None, CultureInfo.InvariantCulture)));
    }

    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>.</exception>
    public static DataDirectoryState Read(RemoteAnswer answer, EtcdTopology topology)
    {
        if (answer.Value("data") is not ({ } kind and ("absent" or "empty" or "member")))
        {
            throw answer.Unreadable();
        }

        return new DataDirectoryState(
            topology.DataDir,
            kind != "absent",
            kind == "member",
            answer.Values("wal").Select(ReadMetadata).LastOrDefault(m => m is not null),
            NumberOf(".wal", field: 1) is { } seconds ? DateTimeOffset.FromUnixTimeSeconds(seconds) : null)
        {
            DatabaseSize = NumberOf("/db", field: 0),
            Listed = string.Join('\n', answer.Values("listed")),
            MissingMount = MissingMount.Read(answer),
            ReadFailure = ReadFailure.Read(answer),
        };

        long? NumberOf(string suffix, int field)
        {
            string? text = answer.Rows("data-file", 3).FirstOrDefault(row => row[2].EndsWith(suffix, StringComparison.Ordinal))?[field];
            return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;
        }
    }

    private static WalMetadata? ReadMetadata(string hex)
        => hex.Length % 2 == 0 && hex.All(char.IsAsciiHexDigit) ? WalMetadata.Read(Convert.FromHexString(hex)) : null;
}
