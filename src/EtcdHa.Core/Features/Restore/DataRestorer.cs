using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// Restores one member's data from a snapshot. The new data is first built next to the old data. Then the old data is moved aside, and the
/// new data is renamed into its place. Each step may be interrupted and repeated.
/// </summary>
/// <param name="target">The member to restore. Its topology already has the initial-cluster-token of the restored cluster.</param>
internal sealed class DataRestorer(HostSession session, MemberTarget target)
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LongTimeout = TimeSpan.FromMinutes(30);

    private EtcdTopology Topology => target.Topology;

    private string Begin => $"folder={PosixShell.Quote(RestoreRecord.Folder(Topology))} data={PosixShell.Quote(Topology.DataDir)}\n";

    /// <summary>
    /// Creates the working folder, with a record that identifies this restore. The files of another restore are deleted, and a folder that
    /// EtcdHa did not create is renamed.
    /// </summary>
    public Task MarkAsync(
        string source, RestoreRevisions revisions, RestoreSwitches switches, bool isDamaged,
        CancellationToken cancellationToken) => ChangeAsync(
        "begin the restore",
        $"mark={PosixShell.Quote($"{Topology.InitialClusterToken}|{source}|{revisions.NewestKnown}|{revisions.First}")}\n"
            + $"switches={PosixShell.Quote(switches.ToString())} is_damaged={(isDamaged ? "yes" : "")}\n"
            + ShellScript.Load("restore-mark.sh"),
        ShortTimeout, cancellationToken);

    /// <summary>Records the file name of the snapshot that undoes a rollback.</summary>
    public Task MarkUndoAsync(string name, CancellationToken cancellationToken) => ChangeAsync(
        "record the saved snapshot", $"echo {PosixShell.Quote(name)} > \"$folder/undo\"\n", ShortTimeout, cancellationToken);

    /// <summary>Records when etcd has stopped. A newer write-ahead log shows later that the member has run again.</summary>
    public Task MarkStoppedAsync(CancellationToken cancellationToken) => ChangeAsync(
        "record that the member has stopped", "[ ! -f \"$folder/mark\" ] || echo > \"$folder/stopped\"\n", ShortTimeout,
        cancellationToken);

    /// <summary>
    /// Hard-links the member's database as snapshot.db. etcd must be stopped and stay stopped, so that the database no longer changes.
    /// </summary>
    public Task KeepDatabaseAsync(CancellationToken cancellationToken) => ChangeAsync(
        "keep the member's data",
        "if [ -e \"$data/member/snap/db\" ]; then ln -f -- \"$data/member/snap/db\" \"$folder/snapshot.db\"; fi\n",
        ShortTimeout, cancellationToken);

    /// <summary>
    /// Deletes the files of an interrupted restore unless their snapshot has the checksum <paramref name="sha256"/>. A surviving member's
    /// database may have changed since the interruption.
    /// </summary>
    public Task DeleteStaleFilesAsync(string sha256, CancellationToken cancellationToken) => ChangeAsync(
        "delete stale files of an interrupted restore",
        RemoteFile.Sha256Function + $$"""
        if [ "$(cat -- "$folder/sum" 2>/dev/null)" != {{sha256}} ]; then
            rm -rf -- "$folder/data"
            [ "$(sha256 2>/dev/null < "$folder/snapshot.db")" = {{sha256}} ] || rm -f -- "$folder/snapshot.db"
            echo {{sha256}} > "$folder/sum"
        fi

        """,
        LongTimeout, cancellationToken);

    /// <inheritdoc cref="RemoteFile.UploadAsync"/>
    public async Task UploadAsync(FileStream file, string sha256, Action<long> progress, CancellationToken cancellationToken)
    {
        string part = UnixPath.Join(RestoreRecord.Folder(Topology), "snapshot.part");
        await RemoteFile.UploadAsync(session, file, sha256, part, progress, cancellationToken);
        await ChangeAsync(
            "keep the snapshot",
            """
            sync -- "$folder/snapshot.part"
            mv -T -- "$folder/snapshot.part" "$folder/snapshot.db"

            """,
            LongTimeout, cancellationToken);
    }

    /// <summary>Restores the snapshot into a new data directory on the member's host. The member's current data is not changed.</summary>
    /// <param name="raiseBy">The amount to add to the etcd revision, so that watching clients never see the revision decrease. 0 leaves the
    /// revision unchanged.</param>
    /// <param name="hasChecksum">Whether the snapshot file ends with a checksum. False if the file is a member's own database.</param>
    public Task BuildAsync(EtcdTools tool, long raiseBy, bool hasChecksum, CancellationToken cancellationToken)
    {
        string[] words =
        [
            tool.Program, "snapshot", "restore", "/work/snapshot.db", "--data-dir=/work/making", "--name=" + target.Member.Name,
            "--initial-cluster=" + Topology.InitialCluster(), "--initial-cluster-token=" + Topology.InitialClusterToken,
            "--initial-advertise-peer-urls=" + target.Member.PeerUrl(Topology),
            .. raiseBy > 0
                ? ["--bump-revision=" + raiseBy.ToString(CultureInfo.InvariantCulture), "--mark-compacted"] : Array.Empty<string>(),
            .. hasChecksum ? [] : new[] { "--skip-hash-check" },
        ];
        return ChangeAsync(
            "restore the snapshot",
            $$"""
            {{tool.Functions(RestoreRecord.Folder(Topology))}}rm -rf -- "$folder/making"
            {{PosixShell.AtExit("stop_containers \"$folder\"")}}
            run {{PosixShell.Join(words)}} >&2
            find "$folder/making" -exec sync -- {} +
            mv -T -- "$folder/making" "$folder/data"

            """,
            LongTimeout, cancellationToken);
    }

    /// <summary>Renames the old data, and moves the restored data into its place. etcd must be stopped.</summary>
    /// <exception cref="EtcdHostException"><c>DataDirectoryInUse</c>: etcd is still running, and nothing was moved.</exception>
    public async Task SwapAsync(CancellationToken cancellationToken)
    {
        string log = MemberItems.WalDirectory(Topology, target.Member);
        string owner = target.Access.Etcd is { IsRoot: false } user ? user.ToString() : "";
        string variables = $"log={PosixShell.Quote(log)} owner={PosixShell.Quote(owner)}\n"
            + $"stopped_manifest={PosixShell.Quote(MemberItems.StoppedManifestPath)}\n";
        RemoteOutput output = await session.ChangeAsync(
            "move the restored data into place",
            MoveAsideScript.Functions + Script(variables + ShellScript.Load("restore-swap.sh")),
            ShortTimeout, cancellationToken);
        if (output.ExitCode == MoveAsideScript.InUse)
        {
            throw new EtcdHostException(
                EtcdError.DataDirectoryInUse, session.HostName, Topology.DataDir, MoveAsideScript.DataUser(output))
            {
                Subject = target.Member,
            };
        }

        output.ThrowIfFailed();
    }

    /// <summary>
    /// Records for a resumed restore that members may already be running with the restored data. Does nothing if the working folder has
    /// already been deleted.
    /// </summary>
    public Task MarkStartedAsync(CancellationToken cancellationToken) => ChangeAsync(
        "record that the restored members are starting",
        "[ ! -d \"$folder\" ] || { : > \"$folder/started\"; sync -- \"$folder\"; }\n", ShortTimeout,
        cancellationToken);

    private string Script(string text) => Begin + text.ReplaceLineEndings("\n");

    private async Task ChangeAsync(string what, string script, TimeSpan time, CancellationToken cancellationToken)
        => (await session.ChangeAsync(what, Script(script), time, cancellationToken)).ThrowIfNotWritten();
}
