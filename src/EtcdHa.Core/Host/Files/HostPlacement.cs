using System.Globalization;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// <para>Builds the script that applies directory and file changes on a host. The script first creates the directories. It then reads each
/// file from standard input, writes it to a private temporary directory, and verifies it. Finally, it renames the files to their real paths
/// and syncs them to disk, so that a power failure cannot leave an empty file.</para>
/// <para>Files in the SSH user's home directory are written as that user, because root would follow any symbolic links that the user has
/// placed there. The script first writes root's files to their temporary directories, and then writes the SSH user's files.</para>
/// <para>The script removes its temporary directories when it exits. If a power failure leaves any behind, a later EtcdHa command removes
/// them.</para>
/// <para>The script is safe to run again after a dropped connection: it removes the temporary directories of earlier attempts, and installs
/// the same content again.</para>
/// </summary>
internal static class HostPlacement
{
    private static string Functions => ShellScript.Load("placement.sh");

    /// <summary>
    /// Returns the shell script that applies file and directory changes on a host. Also returns the file contents that must be sent to the
    /// script's standard input.
    /// </summary>
    /// <param name="changes">The changes that <see cref="StepComparer"/> found. Unchanged files and all systemd units are skipped.</param>
    /// <param name="placement">A unique ID of letters and digits, used in the names of the temporary directories.</param>
    /// <param name="attempt">The number of this attempt to run the script, from 1 to 9.</param>
    public static (string Script, IReadOnlyList<ReadOnlyMemory<byte>> Inputs) Script(
        IEnumerable<StepChange> changes, HostState state, string placement, int attempt = 1)
    {
        StepChange[] pending = [.. changes.Where(c => c.Change != EtcdChange.Unchanged)];
        StagedChange[] all = Stages(pending, state);
        StagedChange[] files = [.. all.Where(f => !f.Step.IsInHome)];
        StagedChange[] own = [.. all.Where(f => f.Step.IsInHome)];
        string id = string.Create(CultureInfo.InvariantCulture, $"{placement}.{attempt}");
        string[] lines =
        [
            .. pending.Where(c => c.Step is DirectoryStep)
                .Select(c => Line("make_directory", c.Path, c.Mode!, c.Owner!)),
            .. MakeStages(files, id),
            .. StageAll(files),
            own.Length > 0 ? StatScript.Identity : "",
            .. own.Select(file => "input | as_user sh -c " + PosixShell.Quote(OwnScript([file], id))),
            .. PutAll(files),
        ];
        return (Functions + string.Join('\n', lines) + "\n", [.. files.Concat(own).Select(f => f.Step.Content)]);
    }

    private static string OwnScript(StagedChange[] file, string id) => "set -eu; umask 077; input() { cat; }\n" + Functions
        + string.Join('\n', [.. MakeStages(file, id), .. StageAll(file), .. PutAll(file)]) + "\n";

    private static StagedChange[] Stages(StepChange[] pending, HostState state)
    {
        var directories = new List<string>();
        var files = new List<StagedChange>();
        foreach (StepChange change in pending)
        {
            if (change.Step is FileStep step)
            {
                string directory = state.Resolve(step.StageIn).TrimEnd('/');
                if (!directories.Contains(directory))
                {
                    directories.Add(directory);
                }

                files.Add(new StagedChange(change, step, directories.IndexOf(directory), directory, files.Count));
            }
        }

        return [.. files];
    }

    // Returns the shell script lines that create temporary directories for the files being copied to a host. The lines first set shell
    // traps that delete these directories when the script exits. SIGPIPE is trapped too, because a write to a closed SSH connection would
    // otherwise kill the shell before it deletes the directories.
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

    // Returns the script lines that write the temporary files and verify their checksums. One sha256sum call verifies all files, because
    // starting a process per file is slow. Only if that call finds a mismatch does the script verify the files one by one.
    private static IEnumerable<string> StageAll(StagedChange[] files) => files.Length == 0 ? [] :
    [
        .. files.Select(f => Line($"stage {f.Word}", f.Change.Path)),
        $"if [ \"$(sha256sum -- {Words(files)} | cut -c1-64)\" != {Sums(files)} ]; then",
        .. files.Select(f => Line($"verify {f.Word}", f.Step.Sha256, f.Change.Path)),
        "fi",
        .. files.GroupBy(f => f.Change.Owner!).Select(owned => $"chown -- {PosixShell.Quote(owned.Key)} {Words(owned)}"),
        .. files.GroupBy(f => f.Change.Mode).Select(alike => $"chmod -- {alike.Key} {Words(alike)}"),
        $"sync -- {Words(files)}",
    ];

    // Returns the script lines that rename the temporary files to their final paths. The script ignores signals meanwhile, so that it
    // cannot be stopped between replacing a certificate and replacing its private key.
    private static IEnumerable<string> PutAll(StagedChange[] files) => files.Length == 0 ? [] :
    [
        "trap '' HUP INT PIPE TERM",
        .. files.Where(f => f.Change.BackupPath is not null).Select(f => Line("keep", f.Change.Path, f.Change.BackupPath!)),
        .. files.Select(f => Line($"put {f.Word}", f.Change.Path)),
        Line("sync --", [.. files.Select(f => f.Parent).Distinct()]),
    ];

    private static string Words(IEnumerable<StagedChange> files) => string.Join(' ', files.Select(f => f.Word));

    private static string Sums(IEnumerable<StagedChange> files) => PosixShell.Quote(string.Join('\n', files.Select(f => f.Step.Sha256)));

    private static string Line(string command, params string[] arguments) => $"{command} {PosixShell.Join(arguments)}";

    private sealed record StagedChange(StepChange Change, FileStep Step, int Stage, string StageIn, int Number)
    {
        public string Parent => UnixPath.Parent(Change.Path);

        public string Variable => string.Create(CultureInfo.InvariantCulture, $"stage{Stage}");

        public string Word => string.Create(CultureInfo.InvariantCulture, $"\"${Variable}/{Number}\"");
    }
}
