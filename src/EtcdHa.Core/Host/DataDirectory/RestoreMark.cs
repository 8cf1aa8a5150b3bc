using System.Globalization;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>What a restore that was begun says of itself on a host, so that any workstation goes on with it.</summary>
/// <param name="Token">The initial-cluster-token of the cluster that is made.</param>
/// <param name="Source">What it is made of: a file's SHA-256 or a member's name, the ID of the cluster, and the image.</param>
/// <param name="HasStarted">True once members may run with the data: from then on nobody else is given it with the same token.</param>
/// <param name="HasFile">True when the snapshot is there, whole.</param>
/// <param name="IsReady">True when the member's new data is there, whole, and not in its place yet.</param>
internal sealed record RestoreMark(string Token, string Source, RestoreRevisions Revisions, bool HasStarted, bool HasFile, bool IsReady)
{
    /// <summary>Where a restore works on a host: beside the member's data, to be renamed into its place.</summary>
    public static string Folder(EtcdTopology topology) => UnixPath.Join(topology.DataDirectory, "restore");

    /// <summary>Removes the restore's working folder from a host. The old data stays where the restore moved it.</summary>
    public static async Task RemoveFolderAsync(HostSession session, EtcdTopology topology, CancellationToken cancellationToken)
    {
        string script = $"rm -rf -- {PosixShell.Quote(Folder(topology))}\n";
        (await session.ChangeAsync("end the restore", script, TimeSpan.FromMinutes(2), cancellationToken)).ThrowIfNotWritten();
    }

    /// <summary>Null: none was begun, or the last one came to its end.</summary>
    public static HostQuery<RestoreMark?> Query(EtcdTopology topology) => new(
        $$"""
        folder={{PosixShell.Quote(Folder(topology))}}
        if [ -f "$folder/mark" ]; then
            there() { if [ -e "$folder/$1" ]; then echo yes; fi; }
            printf 'restore|%s|%s|%s|%s\n' "$(cat -- "$folder/mark")" "$(there started)" "$(there snapshot.db)" "$(there data/member)"
        fi
        """.ReplaceLineEndings("\n"),
        answer => answer.Rows("restore", 7).FirstOrDefault() is [var token, var source, var from, var to, var started, var file, var data]
            && long.TryParse(from, CultureInfo.InvariantCulture, out long newest)
            && long.TryParse(to, CultureInfo.InvariantCulture, out long first)
            ? new RestoreMark(token, source, new(newest, first), started.Length > 0, file.Length > 0, data.Length > 0)
            : null);
}
