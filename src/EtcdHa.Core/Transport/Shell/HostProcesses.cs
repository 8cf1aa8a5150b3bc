namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// Shell functions that identify processes on a host by their real user ID. Any user can fake the name or the arguments of a process, but
/// not its real user ID.
/// </summary>
internal static class HostProcesses
{
    /// <summary>
    /// Defines the shell function <c>uid PID</c>, which prints the real user ID of a process. That ID identifies the user who started the
    /// process, even if the process later gains root privileges.
    /// </summary>
    public const string UidFunction = """
        uid() {
            { while read -r name id others; do [ "$name" != Uid: ] || { echo "$id"; break; }; done < "/proc/$1/status"; } 2>/dev/null || :
        }

        """;

    /// <summary>
    /// Defines the shell function <c>marked</c>, which prints the ID of each process whose command line contains one of the given words.
    /// Only processes of root or of the SSH login user are included.
    /// </summary>
    /// <param name="markers">The words to search for. They may contain only letters, digits and hyphens. In the grep pattern, the first
    /// character of each word is put in brackets, so that grep does not match its own command line.</param>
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
