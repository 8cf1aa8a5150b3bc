using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>
/// <para>The shell scripts that manage a host's lock file and journal file. The scripts run as root. Both files consist of lines with
/// fields separated by '|'.</para>
/// <para>The lock file records which EtcdHa command has locked the host, and when that command last renewed the lock. The lock file is in
/// /run, so a reboot removes it. Scripts use flock(1) so that only one script at a time modifies the lock file.</para>
/// <para>While a script is changing the host, the script also holds a flock on a separate file. No other command can lock the host until
/// that script exits, even if the workstation that started the script has disconnected.</para>
/// <para>The journal file survives a reboot. Each update replaces the journal file atomically and flushes it to disk.</para>
/// </summary>
internal static class HostLockScript
{
    /// <summary>The exit code if another command holds the host's lock.</summary>
    public const int Locked = 90;

    /// <summary>The exit code if this command has lost the host's lock.</summary>
    public const int Lost = 91;

    /// <summary>The exit code if another command changed the host after this command inspected it.</summary>
    public const int ChangedMeanwhile = 92;

    /// <summary>The exit code if a script of an earlier command is still running on the host.</summary>
    public const int StepRunning = 93;

    /// <summary>The exit code if the host has no flock command.</summary>
    public const int NoFlock = 94;

    /// <summary>
    /// A marker line in the output of a remote script that changes the host. The marker is printed after the host's lock is acquired. It
    /// separates the output of the locking code from the output of the actual change.
    /// </summary>
    public const string StartMarker = "begun|";

    /// <summary>
    /// The script that is added to every query of a host. The script prints the host's change counter, a number that increases whenever
    /// EtcdHa changes the host. If the host's journal shows an unfinished EtcdHa command, the script also prints that command's ID.
    /// </summary>
    public const string ChangeCounterQuery = Changes + """
        changes; printf 'changes|%s\n' "$changes"
        ! [ -f /var/lib/etcdha/run ] || { value_after /var/lib/etcdha/run 'run|'; printf 'open|%s\n' "$value"; }

        """;

    /// <summary>
    /// The read-only script that prints the host's lock file and the EtcdHa commands recorded in the host's journal, newest last.
    /// </summary>
    public static string ReadJournal => ReadHolder + """
        for file in /var/lib/etcdha/runs/* "$journal"; do print_file journal "$file"; done

        """;

    /// <summary>The read-only script that prints the host's lock file.</summary>
    public static string ReadHolder => Functions + """
        if [ -e "$lock" ]; then
            now
            [ ! -e /run/etcdha/step ] || flock -n /run/etcdha/step true || busy=1
            print_holder
        fi

        """;

    private const string Changes = "changes() { changes=; [ ! -r /run/etcdha/changes ] || read -r changes < /run/etcdha/changes || :; }\n";

    // The shell functions that are shared by the scripts that lock and unlock a host. The functions must work in dash, bash and BusyBox.
    // They therefore avoid flock -w, which BusyBox does not support.
    private static string Functions => Changes + ShellScript.Load("lock-functions.sh");

    // The script that acquires the host's lock. If an earlier EtcdHa command was interrupted on the host, this script also deletes that
    // command's temporary files. The host's journal lists the directories that contain those files. Deleting the files is safe, because no
    // script of the interrupted command is still running.
    private static string Begin => ShellScript.Load("lock-acquire.sh");

    // The shell code that is appended to every script that changes the host. It writes the script's exit code to the host's journal. If the
    // exit code is 128 or more, the journal records that a signal stopped the script.
    private const string End = """

        )
        code=$?
        now
        count
        how='done'; [ "$code" -lt 128 ] || how=stopped
        printf '%s|%s|%s\n' "$how" "$clock" "$code" | write_journal
        exit "$code"

        """;

    private const string AddRun = "[ -f \"$journal\" ] || who | write_journal\n";

    /// <summary>Returns a script that only acquires the lock, or confirms that this command holds it.</summary>
    public static string Acquire(HostRun run, bool isHeld)
        => Variables(run, isHeld, null) + Functions + Begin + AddRun + $"echo '{StartMarker}'\n";

    /// <summary>
    /// Adds locking and journaling to a script that changes the host. The returned script holds the host's lock while it runs, and records
    /// its start and end in the host's journal.
    /// </summary>
    /// <param name="isHeld">Whether the current EtcdHa command acquired the host's lock earlier. If true, the script fails if the command
    /// no longer holds the lock.</param>
    /// <param name="seen">The value of the host's change counter when the current command inspected the host. The counter increases
    /// whenever EtcdHa changes the host, so a different value reveals a change by another command. Pass null to skip this check.</param>
    /// <param name="stages">The directories in which the script creates temporary files. The journal records these directories, so that a
    /// later command can delete files that a power failure left behind.</param>
    public static string Wrap(HostRun run, bool isHeld, string? seen, string step, IEnumerable<string> stages, string text)
    {
        IEnumerable<string> staged = stages.Select(stage => $"printf 'stage|%s\\n' {Quote(stage)}; ");

        // The script that changes the host runs in a subshell. The parent shell ignores signals, so it keeps its file lock (flock) until
        // the subshell has exited. If a signal could end the parent shell early, another EtcdHa command could lock the host while the
        // subshell is still changing it.
        return Variables(run, isHeld, seen) + Functions + Begin + $$"""
            count
            { [ -f "$journal" ] || who; {{string.Concat(staged)}}printf 'step|%s|%s\n' "$clock" {{Quote(step)}}; } | write_journal
            echo '{{StartMarker}}'
            trap : HUP INT PIPE TERM
            set +e
            (
            exec 8>&-
            set -eu

            """ + text + End;
    }

    /// <summary>Returns the heartbeat script, which renews the lock.</summary>
    public static string Heartbeat(HostRun run) => Variables(run, true, null) + Functions + """
        open_mutex
        [ "$(field "$lock" run)" = "$run" ] || exit 91
        now
        since=$(field "$lock" since)
        write_lock

        """;

    /// <summary>
    /// Returns a script that releases the host's lock. If the current EtcdHa command is still changing the host, the script first waits for
    /// that change to end. The script also archives the host's journal, unless the journal shows that the last change was interrupted.
    /// </summary>
    public static string Release(HostRun run) => Variables(run, true, null) + $"failed={(run.HasFailed ? 1 : "")}\n" + Functions + """
        exec 8>>/run/etcdha/step
        take 8 || exit 93
        open_mutex
        [ "$(field "$lock" run)" = "$run" ] || exit 91
        now
        printf '%send|%s\n' "${failed:+failed|
        }" "$clock" | write_journal
        last='done'
        while IFS='|' read -r name _; do case $name in step | 'done' | stopped) last=$name ;; esac; done < "$journal"
        [ "$last" != 'done' ] || keep_journal
        rm -f -- "$lock"

        """;

    /// <summary>
    /// The script that forcibly removes the host's lock and prints which EtcdHa command held the lock. If that command is still changing
    /// the host, the script waits up to ten seconds for the change to finish. If the change does not finish in that time, the script fails.
    /// </summary>
    public static string Break => Functions + """
        [ -e "$lock" ] || exit 0
        meant=$(field "$lock" run) || :
        exec 8>>/run/etcdha/step
        take 8 || busy=1
        open_mutex
        [ -e "$lock" ] || exit 0
        now
        print_holder
        [ -z "${busy-}" ] && [ "$(field "$lock" run)" = "$meant" ] || exit 90
        rm -f -- "$lock"

        """;

    private static string Variables(HostRun run, bool isHeld, string? seen)
    {
        RunIdentity who = run.Identity;
        return FormattableString.Invariant($$"""
            run={{Quote(who.RunId)}} owner={{Quote(who.Owner)}} pid={{who.ProcessId}} command={{Quote(who.Command)}}
            cluster={{Quote(who.Cluster)}}
            held={{(isHeld ? 1 : 0)}} seen={{Quote(seen ?? "any")}} expiry={{(int)Math.Ceiling(run.Times.Expiry.TotalSeconds)}}

            """);
    }

    private static string Quote(string text) => PosixShell.Quote(text);
}
