namespace EtcdHa.Core.Transport.Shell;

/// <summary>Shell functions that tell whose a process is: name and arguments are anybody's to choose, the real user is not.</summary>
internal static class HostProcesses
{
    /// <summary><c>uid PID</c> prints a process's real user: who started it, also where the program becomes root.</summary>
    public const string UidFunction = """
        uid() {
            { while read -r name id others; do [ "$name" != Uid: ] || { echo "$id"; break; }; done < "/proc/$1/status"; } 2>/dev/null || :
        }

        """;

    /// <summary><c>marked</c> prints the processes of root and of the user who logged in that have a marker in their arguments.</summary>
    /// <param name="markers">Letters, digits and hyphens; in brackets, or grep's own command line would match too.</param>
    public static string MarkedFunction(IEnumerable<string> markers) => UidFunction + $$"""
        marked() {
            user=${SUDO_UID:-$(uid self)}
            set -- {{string.Join(' ', markers.Select(m => $"-e '[{m[0]}]{m[1..]}'"))}}
            for pid in $(grep -l "$@" /proc/[0-9]*/cmdline 2>/dev/null | cut -d/ -f3); do
                case $(uid "$pid") in 0 | "$user") echo "$pid" ;; esac
            done
        }

        """.ReplaceLineEndings("\n");
}
