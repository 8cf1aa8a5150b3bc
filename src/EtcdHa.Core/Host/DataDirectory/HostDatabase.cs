using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>Reads an etcd database in place on a host, whether or not etcd is running. That takes one round trip, as a rule.</summary>
internal static class HostDatabase
{
    public static string PathOf(EtcdTopology topology) => UnixPath.Join(topology.DataDir, "member/snap/db");

    /// <summary>Returns a query for whether the database has <see cref="ClusterUid.Key"/>. Null means that it is unreadable.</summary>
    public static HostQuery<bool?> HasUidKeyQuery(EtcdTopology topology) => new(
        $"code=0; LC_ALL=C grep -qaF {ClusterUid.Key} {PosixShell.Quote(PathOf(topology))} || code=$?; echo \"uid-key|$code\"",
        answer => answer.Value("uid-key") switch { "0" => true, "1" => false, _ => null });

    /// <summary>Reads the revision, the Raft index and the Raft term.</summary>
    /// <returns>Null if the database is missing or damaged, or if the host stopped responding.</returns>
    public static Task<DataPosition?> PositionAsync(ClusterHosts hosts, EtcdMember member, string path, CancellationToken cancellationToken)
        => ReadAsync(hosts, member, path, file => SnapshotContent.ReadPosition(file, cancellationToken), cancellationToken);

    /// <inheritdoc cref="PositionAsync" path="/returns"/>
    public static Task<StoredMembers?> MembersAsync(
        ClusterHosts hosts, EtcdMember member, string path, CancellationToken cancellationToken)
        => ReadAsync(hosts, member, path, file => SnapshotContent.ReadMembers(file, cancellationToken), cancellationToken);

    /// <summary>Returns null if the file could not be read at all.</summary>
    public static async Task<DatabaseSummary?> SummaryAsync(
        ClusterHosts hosts, EtcdMember member, string path, CancellationToken cancellationToken)
    {
        return await ReadAsync(hosts, member, path, Read, cancellationToken);

        DatabaseSummary Read(Stream file) => new(
            TryRead(() => SnapshotContent.ReadPosition(file, cancellationToken)),
            TryRead(() => SnapshotContent.ReadMembers(file, cancellationToken)),
            EtcdImage.MinorOf(TryRead(() => SnapshotContent.ReadVersion(file, cancellationToken))),
            TryRead<long?>(() => new BoltDatabase(file, cancellationToken).Length));
    }

    /// <summary>Reads the revision, the Raft index and the members of each database, without verifying it; null if unreadable.</summary>
    public static Task<EtcdSnapshot?[]> OutlinesAsync(
        ClusterHosts hosts, EtcdMember member, IReadOnlyList<string> paths, CancellationToken cancellationToken)
    {
        return ReadAllAsync(hosts, member, paths, Read, cancellationToken);

        EtcdSnapshot Read(Stream file, string path)
        {
            DataPosition position = SnapshotContent.ReadPosition(file, cancellationToken);
            return new()
            {
                Path = path,
                Length = file.Length,
                Sha256 = "",
                Revision = position.Revision,
                ConsistentIndex = position.Index,
                Members = SnapshotContent.ReadMembers(file, cancellationToken).Current,
            };
        }
    }

    /// <summary>Returns the damage in the few pages that hold the revision; null if they are valid, or could not be read.</summary>
    public static Task<string?> DamageAsync(ClusterHosts hosts, EtcdMember member, string path, CancellationToken cancellationToken)
    {
        return ReadAsync(hosts, member, path, Read, cancellationToken);

        string? Read(Stream file)
        {
            try
            {
                _ = SnapshotContent.ReadPosition(file, cancellationToken);
                return null;
            }
            catch (SnapshotDamageException e)
            {
                return e.Message;
            }
        }
    }

    private static async Task<T?> ReadAsync<T>(
        ClusterHosts hosts, EtcdMember member, string path, Func<Stream, T> read, CancellationToken cancellationToken)
        => (await ReadAllAsync(hosts, member, [path], (file, _) => read(file), cancellationToken))[0];

    private static async Task<T?[]> ReadAllAsync<T>(
        ClusterHosts hosts, EtcdMember member, IReadOnlyList<string> paths, Func<Stream, string, T> read,
        CancellationToken cancellationToken)
    {
        DatabasePages?[] files;
        try
        {
            files = await DatabasePages.OpenAsync(await hosts.OpenAsync(member, cancellationToken), paths, cancellationToken);
        }
        catch (EtcdHaException)
        {
            return new T?[paths.Count];
        }

        // A dedicated thread, because a read may block until the host has sent the data.
        return await Task.Factory.StartNew(ReadEach, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        T?[] ReadEach() => [.. files.Zip(paths, (file, path) => file is null ? default : TryRead(() => read(file, path)))];
    }

    private static T? TryRead<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is EtcdHaException or SnapshotDamageException or IOException)
        {
            return default;
        }
    }
}
