using System.Globalization;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>The script that looks at paths and units in one round trip, changing nothing, and what it says.</summary>
internal static class StatScript
{
    /// <summary>
    /// Finds the user who logged in (before sudo), their group and home: <c>user</c>, <c>group</c>, <c>home</c>. What lies in the home is
    /// touched by <c>as_user PROGRAM …</c> only: root would go through every link that code in that account puts there. It does not get the
    /// connection's input.
    /// </summary>
    public const string Identity = """
        user=${SUDO_USER:-$(id -un)}
        group=$(id -gn "$user")
        passwd_line() { if command -v getent >/dev/null; then getent passwd "$1"; else grep "^$1:" /etc/passwd; fi; }
        account=$(passwd_line "$user") || account=
        home=${account#*:*:*:*:*:}; home=${home%%:*}
        case $home in /*) ;; *) echo "the user $user has no home directory" >&2; exit 73 ;; esac
        as_user() {
            user_id=$(id -u "$user")
            if [ "$user_id" = 0 ]; then "$@"
            elif command -v setpriv >/dev/null; then
                setpriv --reuid "$user_id" --regid "$(id -g "$user")" --groups "$(id -G "$user" | tr ' ' ,)" "$@"
            else runuser -u "$user" -- "$@"; fi
        } 3<&-

        """;

    /// <summary>
    /// Prints the state of a unit: one call of systemctl, so that its fields belong together. When its process started is taken from /proc:
    /// no other time stamp has a form that needs no parser. It is rounded up, so that a process never seems older than the files that were
    /// placed before its start.
    /// </summary>
    public const string UnitFunction = PosixShell.Newline + """
        unit() {
            shown=$newline$(systemctl show -p LoadState -p ActiveState -p SubState -p UnitFileState -p MainPID -- "$1")
            field() { value=${shown#*"$newline$1="}; value=${value%%"$newline"*}; }
            field MainPID
            pid=$value started=0 args=
            if [ "${pid:-0}" -gt 0 ] && process=$(cat "/proc/$pid/stat" 2>/dev/null); then
                args=$(tr '\000\n' '\037 ' < "/proc/$pid/cmdline") || args=
                set -- ${process##*) }
                started=$(($(sed -n 's/^btime //p' /proc/stat) + ${20} / 100 + 1))
            fi
            printf unit
            for name in LoadState ActiveState SubState UnitFileState; do field "$name"; printf '|%s' "$value"; done
            printf '|%s|%s\n' "$started" "$args"
        }

        """;

    // As UnitFunction prints them in the place of NUL.
    private const char ArgumentSeparator = '\x1f';

    // Three processes whatever the number of paths: starting them takes most of the time. A directory is named with "/." behind it, so that
    // a link to one is followed as before. sha256sum marks a name with a backslash in it by another one at the beginning of the line. Its
    // lines stay in $sums for the questions that follow.
    private static string PathFunction => ShellScript.Load("stat.sh");

    /// <param name="paths">Absolute or <c>~/…</c>.</param>
    public static string Script(IEnumerable<string> paths, IEnumerable<string> units) => Identity + UnitFunction + PathFunction
        + "printf 'user|%s|%s|%s\\n' \"$user\" \"$group\" \"$home\"\n"
        + $"look {PosixShell.Join(paths)}\n"
        + string.Concat(units.Select(unit => $"unit {PosixShell.Quote(unit)}\n"));

    /// <summary>Reads what <see cref="Script"/> printed.</summary>
    /// <exception cref="EtcdHostException"><c>HostAnswerUnreadable</c>: the answer is not of the expected form.</exception>
    public static HostState Read(RemoteAnswer answer, IReadOnlyList<string> paths, IReadOnlyList<string> units)
    {
        string[][] lines = [.. answer.Text.Split('\n').Select(line => line.Split(RemoteAnswer.Separator))];
        PathState[] pathStates = [.. lines.Where(f => f is ["path", _, _, _, _, _]).Select(ReadPath)];
        UnitState[] unitStates = [.. lines.Where(IsUnit).Select(ReadUnit)];
        string[]? user = lines.FirstOrDefault(f => f is ["user", _, _, _]);
        return user is not null && pathStates.Length == paths.Count && unitStates.Length == units.Count
            ? new HostState(
                answer.Host,
                user[1],
                user[2],
                user[3],
                paths.Zip(pathStates).ToDictionary(p => p.First, p => p.Second),
                units.Zip(unitStates).ToDictionary(u => u.First, u => u.Second))
            : throw answer.Unreadable();
    }

    /// <exception cref="EtcdHostException"><c>HostAnswerUnreadable</c>: it printed none.</exception>
    public static UnitState ReadUnitLine(RemoteAnswer answer)
        => answer.Text.Split('\n').Select(line => line.Split(RemoteAnswer.Separator)).FirstOrDefault(IsUnit) is { } fields
            ? ReadUnit(fields)
            : throw answer.Unreadable();

    private static bool IsUnit(string[] fields) => fields is ["unit", _, _, _, _, _, _, ..];

    private static PathState ReadPath(string[] fields)
    {
        PathKind kind = fields[1] switch
        {
            "file" => PathKind.File,
            "directory" => PathKind.Directory,
            "absent" => PathKind.Absent,
            _ => PathKind.Other,
        };
        return kind == PathKind.Absent
            ? PathState.Absent
            : new PathState(kind, fields[2], StepChange.FromOctal(fields[3]), fields[5], Seconds(fields[4]));
    }

    private static UnitState ReadUnit(string[] fields) => new(
        fields[1], fields[2], fields[3], fields[4], Seconds(fields[5]),
        string.Join(RemoteAnswer.Separator, fields[6..]).Split(ArgumentSeparator, StringSplitOptions.RemoveEmptyEntries));

    private static long Seconds(string digits)
        => long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long seconds) ? seconds : 0;
}
