using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>An etcd database on a member's host that etcd does not use, as a restore by hand or kubeadm upgrade leaves one.</summary>
/// <param name="Path">The absolute path of the database file.</param>
internal sealed record OtherDatabase(string Path)
{
    /// <summary>Where the advice keeps data that a mount would hide. No data disk is mounted above it.</summary>
    public const string CopyPrefix = "/root/etcd-copy-";

    private const string KubeadmFolder = "/etc/kubernetes/tmp/";

    // The host supplies the list.
    private const int MaxListed = 50;

    /// <summary>The revision, the Raft index and the members; null if the file was not read, or is unreadable.</summary>
    public EtcdSnapshot? Content { get; init; }

    /// <summary>The cluster ID in the write-ahead log next to the database; null if unknown.</summary>
    public string? ClusterId { get; init; }

    public bool WasRead { get; init; }

    /// <summary>The name of the downloaded file.</summary>
    public static string FileName(EtcdMember member, string path, long? revision)
    {
        string place = string.Concat(path.Replace("/snap/db", "", StringComparison.Ordinal).TakeLast(100).Select(Plain));
        return $"{member}-{place.Trim('-')}-r{revision}.db";

        static char Plain(char c) => char.IsAsciiLetterOrDigit(c) ? c : '-';
    }

    /// <summary>Checks whether EtcdHa has moved a database aside. It outlives its cluster, and is no sign of an accident.</summary>
    public static bool IsLeftOnPurpose(string path) => Regex.IsMatch(path, @"\.\d{8}T\d{6}Z");

    /// <summary>Checks whether a printed command has made the copy.</summary>
    public static bool IsAdvisedCopy(string path) => path.StartsWith(CopyPrefix, StringComparison.Ordinal);

    /// <summary>
    /// Lists the databases in and next to the data directory, and in kubeadm's temporary folder, with the last written first. The
    /// member's own database counts if its write-ahead log is gone or invalid, because etcd cannot start from it.
    /// </summary>
    public static HostQuery<IReadOnlyList<OtherDatabase>> Query(EtcdTopology topology, EtcdMember member)
    {
        string script = FileSearch.Function + $"""
            data={PosixShell.Quote(topology.DataDir)} own={PosixShell.Quote(HostDatabase.PathOf(topology))}
            parent={PosixShell.Quote(UnixPath.Parent(topology.DataDir).TrimEnd('/'))}
            restore_folder={PosixShell.Quote(RestoreRecord.Folder(topology))} kubeadm_folder={KubeadmFolder} copy_prefix={CopyPrefix}
            {ShellScript.Load("other-databases.sh")}
            """;
        HostQuery<DataDirectoryState> data = DataDirectoryState.Query(topology, member);
        return new(script.ReplaceLineEndings("\n"), Read) { Needs = [data] };

        IReadOnlyList<OtherDatabase> Read(HostAnswer answer)
        {
            IEnumerable<string> paths = answer.Rows("other-database", 3).DistinctBy(row => row[1])
                .OrderByDescending(row => row[0], StringComparer.Ordinal).Select(row => row[2]);
            if (answer.Of(data) is { Metadata: null, DatabaseSize: not null, ReadFailure: null })
            {
                paths = paths.Prepend(HostDatabase.PathOf(topology));
            }

            return [.. paths.Take(MaxListed).Select(path => new OtherDatabase(path))];
        }
    }

    /// <summary>Reads databases of one host. All of them share two requests, which run at the same time.</summary>
    /// <param name="uid">The UID to search for, which reads the whole file; null to skip that.</param>
    public static async Task<OtherDatabase[]> ReadAsync(
        ClusterHosts hosts, EtcdMember member, IReadOnlyList<string> paths, string? uid, CancellationToken cancellationToken)
    {
        if (paths.Count == 0)
        {
            return [];
        }

        HostQuery<HostAnswer> query = new(string.Join('\n', paths.Select(IdentityScript)), answer => answer);
        Task<EtcdSnapshot?[]> outlining = HostDatabase.OutlinesAsync(hosts, member, paths, cancellationToken);
        Task<HostAnswer?> identifying = hosts.QueryIfReachableAsync(member, query, cancellationToken);
        await Task.WhenAll(outlining, identifying);
        HostAnswer? identities = await identifying;
        return [.. (await outlining).Select(Combine)];

        string IdentityScript(string path, int index) => $"""
            set -- {PosixShell.Quote(UnixPath.Parent(UnixPath.Parent(path)))}/wal/*.wal
            [ ! -f "$1" ] || echo "log-head|{index}|$(od -An -v -tx1 -N 256 -- "$1" | tr -d ' \n')"
            uid={PosixShell.Quote(uid ?? "")}
            if [ -n "$uid" ] && LC_ALL=C timeout 3 grep -qaF -- "$uid" {PosixShell.Quote(path)}; then echo "has-uid|{index}|"; fi
            """.ReplaceLineEndings("\n");

        OtherDatabase Combine(EtcdSnapshot? outline, int index) => new(paths[index])
        {
            WasRead = true,
            Content = outline is null ? null : outline with { ClusterUid = identities?.Value($"has-uid|{index}") is null ? null : uid },
            ClusterId = ClusterIdIn(identities?.Value($"log-head|{index}")),
        };
    }

    private static string? ClusterIdIn(string? hex)
        => hex is { Length: 512 } && hex.All(char.IsAsciiHexDigit) && WalMetadata.Read(Convert.FromHexString(hex)) is { } ids
            ? EtcdIds.Hex(ids.ClusterId)
            : null;
}
