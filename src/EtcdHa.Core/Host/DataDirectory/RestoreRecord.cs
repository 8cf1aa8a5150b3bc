using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>The switches of Restore-EtcdCluster that a resumed restore needs, and that the hosts' state does not show.</summary>
[Flags]
internal enum RestoreSwitches
{
    None = 0,
    Rollback = 1 << 0,
    SkipHashCheck = 1 << 1,
    AllowMissingEncryptionKey = 1 << 2,
}

/// <summary>The progress of an unfinished restore, saved on a host so that any workstation can continue it.</summary>
/// <param name="Token">The initial-cluster-token of the restored cluster.</param>
/// <param name="Source">Identifies the data by the snapshot's SHA-256 (or the surviving member's name), the cluster ID and the
/// image.</param>
/// <param name="HasStarted">Whether members may already run on the restored data. No further host may then be restored with this
/// token.</param>
/// <param name="HasFile">Whether the snapshot is completely uploaded.</param>
/// <param name="IsReady">Whether the restored data is built, and only has to be moved into place.</param>
internal sealed record RestoreRecord(string Token, string Source, RestoreRevisions Revisions, bool HasStarted, bool HasFile, bool IsReady)
{
    /// <summary>Whether etcd panicked on the old data. The kubelet deletes the log that shows this when the member is stopped.</summary>
    public bool WasDamaged { get; init; }

    public RestoreSwitches Switches { get; init; }

    /// <summary>Whether the write-ahead log is unchanged since the restore stopped the member; null if it has not stopped it.</summary>
    public bool? HasStayedStopped { get; init; }

    /// <summary>The file name of the snapshot that a rollback has saved in its staging folder; null if it has saved none.</summary>
    public string? UndoSnapshot { get; init; }

    /// <summary>The snapshot's SHA-256, or the surviving member's name.</summary>
    public string SourceId => Source.Split(' ')[0];

    public bool IsOfSnapshot => SourceId.Length == 64 && SourceId.All(char.IsAsciiHexDigit);

    /// <summary>The ID of the restored cluster; null if the record is invalid.</summary>
    public string? ClusterId => Source.Split(' ') is [_, "for", var id, ..] ? id : null;

    /// <summary>Checks whether this restore has put the host's data in place.</summary>
    public bool HasReplacedDataOf(HostEtcd host) => host.DataIds is { } ids && EtcdIds.Hex(ids.ClusterId) == ClusterId;

    /// <summary>
    /// The folder in which a restore builds the new data. It is inside the data directory, so that a rename can move the data into place.
    /// </summary>
    public static string Folder(EtcdTopology topology) => UnixPath.Join(topology.DataDir, "restore");

    /// <summary>The member's old data, which the restore renamed, is not deleted.</summary>
    public static async Task RemoveFolderAsync(HostSession session, EtcdTopology topology, CancellationToken cancellationToken)
    {
        string script = $"rm -rf -- {PosixShell.Quote(Folder(topology))}\n";
        (await session.ChangeAsync("finish the restore", script, TimeSpan.FromMinutes(2), cancellationToken)).ThrowIfNotWritten();
    }

    /// <summary>Returns a query for the size of an unfinished restore's files, in bytes.</summary>
    public static HostQuery<long> SizeQuery(EtcdTopology topology) => new(
        $$"""
        folder={{PosixShell.Quote(Folder(topology))}}
        if [ -f "$folder/mark" ]; then printf 'restore-kib|%s\n' "$(du -sk -- "$folder" | cut -f1)"; fi
        """.ReplaceLineEndings("\n"),
        answer => long.TryParse(answer.Value("restore-kib"), CultureInfo.InvariantCulture, out long size) ? size * 1024 : 0);

    /// <summary>Returns a query for the host's restore record. The result is null if there is no unfinished restore.</summary>
    public static HostQuery<RestoreRecord?> Query(EtcdTopology topology, EtcdMember member) => new(
        $"folder={PosixShell.Quote(Folder(topology))} log={PosixShell.Quote(MemberItems.WalDirectory(topology, member))}\n"
            + ShellScript.Load("restore-record.sh"),
        Read);

    private static RestoreRecord? Read(HostAnswer answer)
    {
        if (answer.Rows("restore", 7).FirstOrDefault() is not [var token, var source, var from, var to, var started, var file, var data])
        {
            return null;
        }

        if (!long.TryParse(from, CultureInfo.InvariantCulture, out long newest)
            || !long.TryParse(to, CultureInfo.InvariantCulture, out long first))
        {
            return null;
        }

        return new RestoreRecord(token, source, new(newest, first), started.Length > 0, file.Length > 0, data.Length > 0)
        {
            WasDamaged = answer.Value("restore-damaged") == "yes",
            Switches = Enum.TryParse(answer.Value("restore-switches"), out RestoreSwitches switches) ? switches : RestoreSwitches.None,
            HasStayedStopped = answer.Value("restore-stopped") is { } stayed ? stayed == "yes" : null,
            UndoSnapshot = answer.Value("restore-undo"),
        };
    }
}
