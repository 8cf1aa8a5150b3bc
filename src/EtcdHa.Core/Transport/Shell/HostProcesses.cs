namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// Shell functions that identify processes on a host by their real user ID. Any user can fake the name or the arguments of a process, but
/// not its real user ID.
/// </summary>
internal static class HostProcesses
{
    /// <c>uid PID</c> prints the real user ID, which names the user who started the process even if it has gained root since.
    public const string UidFunction = """
        uid() {
            { while read -r name id others; do [ "$name" != Uid: ] || { echo "$id"; break; }; done < "/proc/$1/status"; } 2>/dev/null || :
        }

        """;

    /// <c>marked</c> prints the ID of each process of root or the SSH user whose command line contains one of the markers, except in a
    /// container. The brackets in the pattern keep grep from matching its own command line.
    /// <param name="markers">Only letters, digits and hyphens.</param>
    public static string MarkedFunction(IEnumerable<string> markers) => UidFunction + $$"""
        marked() {
            user=${SUDO_UID:-$(uid self)}
            set -- {{string.Join(' ', markers.Select(m => $"-e '[{m[0]}]{m[1..]}'"))}}
            for pid in $(grep -l "$@" /proc/[0-9]*/cmdline 2>/dev/null | cut -d/ -f3); do
                # shellcheck disable=SC3013
                [ ! -e "/proc/$pid/root" ] || [ "/proc/$pid/root" -ef / ] || continue
                case $(uid "$pid") in 0 | "$user") echo "$pid" ;; esac
            done
        }

        """.ReplaceLineEndings("\n");
}
