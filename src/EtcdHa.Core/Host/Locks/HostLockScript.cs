using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>
/// The lock and the journal of a host, as shell text that runs as root. The lock is a file in /run, so that a restart of the host clears
/// it; it holds who works there and the last sign of life, and changes under an advisory lock (flock) only. While a script changes the host
/// it holds another one: no other run takes over before the script has ended, whatever became of its workstation. The journal lies on disk
/// and is replaced whole and synced. Lines of both are fields between bars.
/// </summary>
internal static class HostLockScript
{
    /// <summary>Exit status: another run holds the lock.</summary>
    public const int Locked = 90;

    /// <summary>Exit status: this run held the lock and no longer does.</summary>
    public const int Lost = 91;

    /// <summary>Exit status: the host was changed by another run after this one had looked at it.</summary>
    public const int ChangedMeanwhile = 92;

    /// <summary>Exit status: a step of a run that has ended still runs.</summary>
    public const int StepRuns = 93;

    /// <summary>Exit status: the host has no flock.</summary>
    public const int NoFlock = 94;

    /// <summary>The line behind which a script's own output begins.</summary>
    public const string Begun = "begun|";

    /// <summary>Goes into every look: how often the host was changed, and a run in the journal that has not come to its end.</summary>
    public const string Look = Changes + """
        changes; printf 'changes|%s\n' "$changes"
        ! [ -f /var/lib/etcdha/run ] || printf 'open|%s\n' "$(sed -n 's/^run|//p' /var/lib/etcdha/run)"

        """;

    /// <summary>Prints the lock and every run of the journal, newest last; it changes nothing.</summary>
    public static string Tell => Functions + """
        now
        [ ! -e /run/etcdha/step ] || flock -n /run/etcdha/step true || busy=1
        tell_holder
        for file in /var/lib/etcdha/runs/* "$journal"; do tell journal "$file"; done

        """;

    private const string Changes = "changes() { changes=; [ ! -r /run/etcdha/changes ] || read -r changes < /run/etcdha/changes || :; }\n";

    // dash, bash and busybox alike; busybox's flock has no -w.
    private static string Functions => Changes + ShellScript.Load("lock-functions.sh");

    // What an interrupted run staged lies beside its files, below the directories it named; no script of it runs any more.
    private static string Begin => ShellScript.Load("lock-acquire.sh");

    // From 128 on a signal ended it.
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

    /// <summary>Takes the lock, or finds it held already, and does nothing else.</summary>
    public static string Acquire(HostRun run, bool isHeld)
        => Variables(run, isHeld, null) + Functions + Begin + AddRun + $"echo '{Begun}'\n";

    /// <summary>A script that changes the host, behind the lock and with its beginning and end in the journal.</summary>
    /// <param name="isHeld">Whether this run knows that it holds the lock: then it must still be there.</param>
    /// <param name="seen">How often the host had been changed when this run looked at it; null: that does not matter.</param>
    /// <param name="stages">Directories it may leave a staging directory in, should the host lose its power.</param>
    public static string Around(HostRun run, bool isHeld, string? seen, string step, IEnumerable<string> stages, string text)
    {
        IEnumerable<string> staged = stages.Select(stage => $"printf 'stage|%s\\n' {Quote(stage)}; ");

        // A signal that stops the script lets this shell live until the script has ended: until then nobody takes over.
        return Variables(run, isHeld, seen) + Functions + Begin + $$"""
            count
            { [ -f "$journal" ] || who; {{string.Concat(staged)}}printf 'step|%s|%s\n' "$clock" {{Quote(step)}}; } | write_journal
            echo '{{Begun}}'
            trap : HUP INT PIPE TERM
            set +e
            (
            exec 8>&-
            set -eu

            """ + text + End;
    }

    /// <summary>A sign of life.</summary>
    public static string Beat(HostRun run) => Variables(run, true, null) + Functions + """
        open_mutex
        [ "$(field "$lock" run)" = "$run" ] || exit 91
        now
        since=$(field "$lock" since)
        write_lock

        """;

    /// <summary>Gives the lock back once no step runs any more. A journal whose last step has ended goes to those that are over.</summary>
    public static string Release(HostRun run) => Variables(run, true, null) + $"failed={(run.HasFailed ? 1 : "")}\n" + Functions + """
        exec 8>>/run/etcdha/step
        take 8 || exit 93
        open_mutex
        [ "$(field "$lock" run)" = "$run" ] || exit 91
        now
        printf '%send|%s\n' "${failed:+failed|
        }" "$clock" | write_journal
        case $(grep -E '^(step|done|stopped)\|' "$journal" | tail -n 1) in '' | 'done|'*) keep_journal ;; esac
        rm -f -- "$lock"

        """;

    /// <summary>Takes the lock away from whoever holds it now, unless a step runs for ten seconds more; prints whose it was.</summary>
    public static string Break => Functions + """
        [ -e "$lock" ] || exit 0
        meant=$(field "$lock" run) || :
        exec 8>>/run/etcdha/step
        take 8 || busy=1
        open_mutex
        [ -e "$lock" ] || exit 0
        now
        tell_holder
        [ -z "${busy-}" ] && [ "$(field "$lock" run)" = "$meant" ] || exit 90
        rm -f -- "$lock"

        """;

    private static string Variables(HostRun run, bool isHeld, string? seen)
    {
        RunIdentity who = run.Identity;
        return FormattableString.Invariant($$"""
            run={{Quote(who.RunId)}} owner={{Quote(who.Owner)}} pid={{who.ProcessId}} command={{Quote(who.Command)}}
            cluster={{Quote(who.Cluster)}} plan={{Quote(who.PlanHash)}}
            held={{(isHeld ? 1 : 0)}} seen={{Quote(seen ?? "any")}} expiry={{(int)Math.Ceiling(run.Times.Expiry.TotalSeconds)}}

            """);
    }

    private static string Quote(string text) => PosixShell.Quote(text);
}
