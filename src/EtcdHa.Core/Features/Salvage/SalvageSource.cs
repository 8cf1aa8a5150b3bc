using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Salvage;

/// <summary>A database and its write-ahead log, open for reading on the workstation.</summary>
internal sealed class SalvageSource : IDisposable
{
    // A host supplies the list. etcd keeps five files by default, and more until its next Raft snapshot.
    private const int MaxLogFiles = 20;

    // An etcd that panics on its data runs for a moment after each restart.
    private static readonly TimeSpan CrashTime = TimeSpan.FromSeconds(5);

    private readonly List<Stream> _files = [];

    public Stream Database => _files[0];

    /// <summary>Oldest first.</summary>
    public IEnumerable<Stream> Logs => _files.Skip(1);

    /// <summary>Returns the places of the database below a data directory, its folder <c>member</c>, or the file itself.</summary>
    public static string[] DatabasesAt(string path) => [path, $"{path}/member/snap/db", $"{path}/snap/db", $"{path}/db"];

    /// <exception cref="EtcdStagingException">See <see cref="OpenSnapshot.Of"/>.</exception>
    public void Open(string path, CancellationToken cancellationToken)
    {
        var file = new FileInfo(Array.Find(DatabasesAt(path), File.Exists) ?? DatabasesAt(path)[1]);
        _files.Add(OpenSnapshot.Of(file.FullName, cancellationToken).Content);
        string logs = Path.Join(file.Directory?.Parent?.FullName, "wal");
        try
        {
            if (file is { Name: "db", Directory.Name: "snap" } && Directory.Exists(logs))
            {
                _files.AddRange(Directory.GetFiles(logs, "*.wal").Order(StringComparer.Ordinal).Select(File.OpenRead));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotUnreadable, logs, e.Message);
        }
    }

    /// <param name="path">A data directory or a database on the host; null for the member's own.</param>
    /// <param name="folder">Takes the temporary copies.</param>
    /// <returns>The path of the database on the host.</returns>
    /// <exception cref="EtcdHaException"><c>SalvageSourceInUse</c>, <c>SalvageSourceMissing</c>, <c>SnapshotCorrupt</c>.</exception>
    public async Task<string> DownloadAsync(
        ClusterContext context, EtcdMember member, string? path, string folder, CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        path = (path ?? context.Topology.DataDir).TrimEnd('/');
        string[] files = await session.QueryAsync(FilesQuery(context.Topology, member, path), cancellationToken);
        if (files is not [var database, .. var logs])
        {
            throw new EtcdHostException(EtcdError.SalvageSourceMissing, session.HostName, path) { Subject = member };
        }

        if (database == HostDatabase.PathOf(context.Topology))
        {
            await RequireDownAsync(context, member, session, cancellationToken);
        }

        await AddAsync(database);
        foreach (string log in logs.TakeLast(MaxLogFiles))
        {
            try
            {
                await AddAsync(log);
            }
            catch (EtcdHostException e)
            {
                context.Events.Warning($"A part of the write-ahead log is not used. {e.Message}");
            }
        }

        return database;

        async Task AddAsync(string file)
        {
            context.Events.Progress(member, $"Downloading {TerminalText.Line(file)}");
            RemoteFile source = await RemoteFile.OpenAsync(session, file, cancellationToken);
            _files.Add(await OpenSnapshot.DownloadAsync(source, folder, cancellationToken));
        }
    }

    public void Dispose()
    {
        foreach (Stream file in _files)
        {
            file.Dispose();
        }
    }

    private static HostQuery<string[]> FilesQuery(EtcdTopology topology, EtcdMember member, string path) => new(
        $$"""
        for database in {{PosixShell.Join(DatabasesAt(path))}}; do
            [ -f "$database" ] || continue
            case $database in
                {{PosixShell.Quote(HostDatabase.PathOf(topology))}})
                    logs={{PosixShell.Quote(MemberItems.WalDirectory(topology, member))}} ;;
                *) logs=${database%/snap/db}/wal ;;
            esac
            for file in "$database" "$logs"/*.wal; do [ ! -f "$file" ] || printf 'salvage-file|%s\n' "$file"; done
            break
        done
        """.ReplaceLineEndings("\n"),
        answer => answer.Values("salvage-file"));

    private static async Task RequireDownAsync(
        ClusterContext context, EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        HostQuery<IReadOnlyList<EtcdProcess>> query = EtcdProcess.Query(context.Topology);
        if ((await session.QueryAsync(query, cancellationToken)).FirstOrDefault(etcd => etcd.UsesOwnData) is not { } running)
        {
            return;
        }

        IReadOnlyList<EtcdProcess> later = await context.StartPoll(CrashTime).UntilAsync(
            () => session.QueryAsync(query, cancellationToken), now => !now.Any(running.IsSame), cancellationToken);
        if (later.Any(running.IsSame))
        {
            throw new EtcdHostException(EtcdError.SalvageSourceInUse, session.HostName, member) { Subject = member };
        }
    }
}
