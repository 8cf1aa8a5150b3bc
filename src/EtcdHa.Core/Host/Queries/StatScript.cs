using System.Globalization;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Queries;

/// <summary>Builds the read-only script that inspects paths and systemd units in one round trip, and parses its output.</summary>
internal static class StatScript
{
    /// <summary>
    /// The script that sets the shell variables <c>user</c>, <c>group</c> and <c>home</c> for the SSH login user, even under sudo. It also
    /// defines <c>as_user PROGRAM …</c>, which runs a program as that user, without the SSH connection's standard input. Always use
    /// <c>as_user</c> for files in the user's home directory, because root would follow any symbolic link that the user creates there.
    /// </summary>
    public static string Identity => ShellScript.Load("identity.sh");

    /// <summary>Defines <c>$newline</c>, and the shell functions of text-functions.sh and units.sh.</summary>
    public static string Functions => PosixShell.Newline + ShellScript.Load("text-functions.sh") + ShellScript.Load("units.sh");

    // Replaces the NUL characters between the command-line arguments of a process.
    private const char ArgumentSeparator = '\x1f';

    // Starts only two processes for any number of paths. It appends "/." to each directory, so that a link to a directory is followed.
    // Later parts of the script use the output of sha256sum in $sums. A line there starts with a backslash if its file name contains one.
    private static string PathFunction => ShellScript.Load("stat.sh");

    /// <param name="paths">Each is absolute or starts with <c>~/</c>.</param>
    /// <param name="others">More units, whose properties later parts of the script read. They have no properties if systemd fails.</param>
    public static string Script(IEnumerable<string> paths, IReadOnlyList<string> units, IEnumerable<string>? others = null)
    {
        string[] shown = [.. units.Union(others ?? [])];
        string show = $"show_units {PosixShell.Join(shown)}{(units.Count == 0 ? " 2>/dev/null || :" : "")}\n";
        return Identity + Functions + PathFunction
            + "printf 'user|%s|%s|%s\\n' \"$user\" \"$group\" \"$home\"\n"
            + $"stat_paths {PosixShell.Join(paths)}\n"
            + (shown.Length == 0 ? "" : show)
            + string.Concat(units.Select(unit => $"unit {PosixShell.Quote(unit)}\n"));
    }

    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>.</exception>
    public static HostState Read(RemoteAnswer answer, IReadOnlyList<string> paths, IReadOnlyList<string> units)
    {
        string[][] lines = [.. answer.Text.Split('\n').Select(line => line.Split(RemoteAnswer.Separator))];
        PathState[] pathStates = [.. lines.Where(f => f is ["path", _, _, _, _, _]).Select(ReadPath)];
        UnitState[] unitStates = [.. lines.Where(IsUnit).Select(ReadUnit)];
        string[]? user = lines.FirstOrDefault(f => f is ["user", _, _, _]);
        if (user is null || pathStates.Length != paths.Count || unitStates.Length != units.Count)
        {
            throw answer.Unreadable();
        }

        return new HostState(
            answer.Host,
            user[1],
            user[2],
            user[3],
            paths.Zip(pathStates).ToDictionary(p => p.First, p => p.Second),
            units.Zip(unitStates).ToDictionary(u => u.First, u => u.Second));
    }

    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>: the response has no line that describes a unit.</exception>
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
        if (kind == PathKind.Absent)
        {
            return PathState.Absent;
        }

        var state = new PathState(kind, fields[2], ItemChange.FromOctal(fields[3]), fields[5], Number(fields[4]));
        if (fields[2].Split(':') is not [var user, var group, var userId, var groupId])
        {
            return state;
        }

        return state with { Owner = $"{NameOr(user, userId)}:{NameOr(group, groupId)}", Ids = new(Number(userId), Number(groupId)) };

        static string NameOr(string name, string id) => name == "UNKNOWN" ? id : name;
    }

    private static UnitState ReadUnit(string[] fields) => new(
        fields[1], fields[2], fields[3], fields[4], Number(fields[5]),
        string.Join(RemoteAnswer.Separator, fields[6..]).Split(ArgumentSeparator, StringSplitOptions.RemoveEmptyEntries));

    private static long Number(string digits)
        => long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;
}
