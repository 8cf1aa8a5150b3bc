using System.Globalization;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Sessions;

/// <summary>Builds the script that applies directory and file changes on a host.</summary>
/// <remarks>The script writes each file from standard input to a private temporary directory, and verifies it. It then renames and syncs
/// the files, so that a power failure cannot leave an empty file. Files in the SSH user's home come after root's files and are written as
/// that user, because root would follow the user's symbolic links. The script removes its temporary directories at exit, and a later
/// command removes those that a power failure left. It is safe to repeat after a dropped connection.</remarks>
internal static class HostPlacement
{
    private static string Functions => ShellScript.Load("placement.sh");

    /// <summary>Returns the script, and the file contents for its standard input.</summary>
    /// <param name="changes">From <see cref="ItemComparer"/>. Unchanged files and systemd units are skipped.</param>
    /// <param name="placement">A unique ID of letters and digits, for the names of the temporary directories.</param>
    /// <param name="attempt">From 1 to 9.</param>
    public static (string Script, IReadOnlyList<ReadOnlyMemory<byte>> Inputs) Script(
        IEnumerable<ItemChange> changes, HostState state, string placement, int attempt = 1)
    {
        ItemChange[] pending = [.. changes.Where(c => c.Change != EtcdChange.Unchanged)];
        StagedChange[] all = Stages(pending, state);
        StagedChange[] files = [.. all.Where(f => !f.Item.IsInHome)];
        StagedChange[] own = [.. all.Where(f => f.Item.IsInHome)];
        string id = string.Create(CultureInfo.InvariantCulture, $"{placement}.{attempt}");
        string[] lines =
        [
            .. pending.Where(c => c.Item is DirectoryItem)
                .Select(c => Line("make_directory", c.Path, c.Mode!, c.Owner!)),
            .. MakeStages(files, id),
            .. StageAll(files),
            own.Length > 0 ? StatScript.Identity : "",
            .. own.Select(file => "input | as_user sh -c " + PosixShell.Quote(OwnScript([file], id))),
            .. PutAll(files),
        ];
        return (Functions + string.Join('\n', lines) + "\n", [.. files.Concat(own).Select(f => f.Item.Content)]);
    }

    private static string OwnScript(StagedChange[] file, string id)
        => "set -eu; umask 077; input() { cat; }\n" + PosixShell.Sync + "\n" + Functions
        + string.Join('\n', [.. MakeStages(file, id), .. StageAll(file), .. PutAll(file)]) + "\n";

    private static StagedChange[] Stages(ItemChange[] pending, HostState state)
    {
        var directories = new List<string>();
        var files = new List<StagedChange>();
        foreach (ItemChange change in pending)
        {
            if (change.Item is FileItem item)
            {
                string directory = state.Resolve(item.StageIn).TrimEnd('/');
                if (!directories.Contains(directory))
                {
                    directories.Add(directory);
                }

                files.Add(new StagedChange(change, item, directories.IndexOf(directory), directory, files.Count));
            }
        }

        return [.. files];
    }

    // The traps that delete the temporary directories are set first. They include SIGPIPE, because a write to a closed connection would
    // otherwise kill the shell before it cleans up.
    private static IEnumerable<string> MakeStages(StagedChange[] files, string id)
    {
        StagedChange[] stages = [.. files.DistinctBy(f => f.Stage)];
        return files.Length == 0 ? [] :
        [
            string.Join(' ', stages.Select(s => $"{s.Variable}={PosixShell.Quote(s.StageIn)}/.etcdha.{id}")),
            PosixShell.AtExit("cleanup " + string.Join(' ', stages.Select(s => $"\"${s.Variable}\""))),
            .. stages.Select(s => $"make_stage \"${s.Variable}\""),
            .. files.Where(f => f.Parent != f.StageIn).DistinctBy(f => (f.Stage, f.Parent))
                .Select(f => Line($"same_file_system \"${f.Variable}\"", f.Parent)),
        ];
    }

    // One sha256sum verifies all files, because a process per file is slow. Only after a mismatch are they verified one by one.
    private static IEnumerable<string> StageAll(StagedChange[] files) => files.Length == 0 ? [] :
    [
        .. files.Select(f => Line($"stage {f.Word}", f.Change.Path)),
        $"if [ \"$(sha256sum -- {Words(files)} | cut -c1-64)\" != {Sums(files)} ]; then",
        .. files.Select(f => Line($"verify {f.Word}", f.Item.Sha256, f.Change.Path)),
        "fi",
        .. files.GroupBy(f => f.Change.Owner!).Select(owned => $"chown -- {PosixShell.Quote(owned.Key)} {Words(owned)}"),
        .. files.GroupBy(f => f.Change.Mode).Select(alike => $"chmod -- {alike.Key} {Words(alike)}"),
        $"sync -- {Words(files)}",
    ];

    // Signals are ignored during the renames, so that the script cannot stop between replacing a certificate and replacing its key.
    private static IEnumerable<string> PutAll(StagedChange[] files) => files.Length == 0 ? [] :
    [
        "trap '' HUP INT PIPE TERM",
        .. files.Where(f => f.Change.BackupPath is not null).Select(f => Line("keep", f.Change.Path, f.Change.BackupPath!)),
        .. files.Select(f => Line($"put {f.Word}", f.Change.Path)),
        Line("sync --", [.. files.Select(f => f.Parent).Distinct()]),
    ];

    private static string Words(IEnumerable<StagedChange> files) => string.Join(' ', files.Select(f => f.Word));

    private static string Sums(IEnumerable<StagedChange> files) => PosixShell.Quote(string.Join('\n', files.Select(f => f.Item.Sha256)));

    private static string Line(string command, params string[] arguments) => $"{command} {PosixShell.Join(arguments)}";

    private sealed record StagedChange(ItemChange Change, FileItem Item, int Stage, string StageIn, int Number)
    {
        public string Parent => UnixPath.Parent(Change.Path);

        public string Variable => string.Create(CultureInfo.InvariantCulture, $"stage{Stage}");

        public string Word => string.Create(CultureInfo.InvariantCulture, $"\"${Variable}/{Number}\"");
    }
}
