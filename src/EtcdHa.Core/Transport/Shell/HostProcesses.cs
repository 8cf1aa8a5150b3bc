namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// Shell functions that identify processes by their real user ID. Any user can fake a process name or arguments, but not that ID.
/// </summary>
internal static class HostProcesses
{
    /// <summary>
    /// Defines <c>uid PID</c>, which prints the real user ID of a process: the user who started it, even if the program then becomes root.
    /// </summary>
    public const string UidFunction = """
        uid() {
            { while read -r name id others; do [ "$name" != Uid: ] || { echo "$id"; break; }; done < "/proc/$1/status"; } 2>/dev/null || :
        }

        """;

    /// <summary>
    /// Defines <c>marked</c>, which prints the PIDs of processes that have a marker in their arguments and belong to root or the login
    /// user.
    /// </summary>
    /// <param name="markers">Words of letters, digits and hyphens. The pattern brackets the first character so that grep does not match its
    /// own command line.</param>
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
