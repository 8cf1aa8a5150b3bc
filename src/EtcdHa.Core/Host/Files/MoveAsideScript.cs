using System.Globalization;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// Shell functions that rename files instead of deleting them, and that check whether etcd still uses a data directory. A renamed file
/// stays on the same file system, and its new name contains a UTC timestamp. Each rename is synced to disk and reported as
/// <c>moved|OLD PATH|NEW PATH</c>.
/// </summary>
internal static class MoveAsideScript
{
    /// <summary>The exit code of a script that refuses to move a data directory's contents because etcd is still using them.</summary>
    public const int InUse = 78;

    /// <summary>The exit code of the script that stops etcd, if etcd is still running when the timeout expires.</summary>
    public const int StillRunning = 79;

    /// <summary>
    /// The shell function <c>aside FROM TO</c>, which renames the file or directory FROM to TO. It does nothing if FROM does not exist, and
    /// fails if TO already exists.
    /// </summary>
    public const string Aside = """
        aside() {
            [ -e "$1" ] || [ -L "$1" ] || return 0
            [ ! -e "$2" ] || { echo "$2 already exists" >&2; exit 77; }
            mv -T -- "$1" "$2"
            sync -- "${1%/*}/" "${2%/*}/"
            printf 'moved|%s|%s\n' "$1" "$2"
        }

        """;

    /// <summary>
    /// The shell command that renames a leftover etcd.yaml.stopped file by appending a timestamp. EtcdHa stops etcd by renaming the current
    /// manifest to etcd.yaml.stopped, so that file name must be free. A script that uses this command must first include
    /// <see cref="Functions"/>.
    /// </summary>
    public static string ArchiveStoppedManifest { get; }
        = $"aside {PosixShell.Quote(MemberSteps.StoppedManifestPath)} {PosixShell.Quote(MemberSteps.StoppedManifestPath)}.$stamp\n";

    /// <summary>
    /// The shell functions for moving etcd's data to another folder, and for checking whether processes are still running.
    /// </summary>
    /// <remarks>
    /// <para><c>data_aside DIRECTORY LOG</c> moves the "member" folder out of etcd's data directory (DIRECTORY), into a new sibling
    /// directory. If the data directory is a mount point or a link, the "member" folder is instead renamed within the data directory. The
    /// data directory itself is never moved. The write-ahead log directory (LOG) is renamed if it is outside the "member" folder.</para>
    /// <para>A data directory counts as in use if a process holds the file lock (flock) on its database. It also counts as in use if a
    /// process named etcd has the directory on its command line. That second check ignores processes that run as a different user than the
    /// script.</para>
    /// <para><c>runs PID:START …</c> checks whether any of the given processes is still running. Each process is identified by its ID and
    /// its start time.</para>
    /// </remarks>
    public const string Functions = Aside + """
        stamp=$(date -u +%Y%m%dT%H%M%SZ)
        is_mount() { cut -d' ' -f5 /proc/self/mountinfo | grep -Fxq -e "$(cd -- "$1" && pwd -P)"; }
        runs() {
            for etcd; do
                { stat=$(cat "/proc/${etcd%:*}/stat"); } 2>/dev/null || continue
                set -- ${stat##*) }
                if [ "$1" != Z ] && [ "${20}" = "${etcd#*:}" ]; then return 0; fi
            done
            return 1
        }
        in_use() {
            for process in /proc/[0-9]*; do
                { read -r comm < "$process/comm"; } 2>/dev/null || continue
                [ "$comm" = etcd ] && [ -O "$process" ] || continue
                if { tr '\000' '\n' < "$process/cmdline"; } 2>/dev/null | sed 's/^--*data-dir=//' | grep -Fxq -e "$1"; then return 0; fi
            done
            [ -f "$1/member/snap/db" ] || return 1
            ! flock -n "$1/member/snap/db" true
        }
        data_aside() {
            [ -d "$1/member" ] || return 0
            if in_use "$1"; then echo "etcd uses $1" >&2; exit 78; fi
            case $2 in "$1"/member/*) ;; *) aside "$2" "$2.$stamp" ;; esac
            if [ -L "$1" ] || is_mount "$1"; then aside "$1/member" "$1/member.$stamp"
            else mkdir -p -- "$1.$stamp"; aside "$1/member" "$1.$stamp/member"; fi
        }

        """;

    /// <summary>
    /// Returns a script that stops etcd by moving its manifest out of the static pod folder. The script then waits until the given etcd
    /// processes have exited and no other process uses etcd's data. If etcd does not exit, or if the script is interrupted, the script
    /// moves the manifest back, so that the kubelet keeps managing etcd. Commands that are appended to the script can also move the
    /// manifest back, by calling the shell function <c>back</c>.
    /// </summary>
    /// <param name="wait">How long to wait for the processes to exit.</param>
    /// <param name="isForGood">Whether to also wait until 3 seconds have passed without any etcd process. If etcd is crash-looping, the
    /// kubelet may start etcd once more before the kubelet notices that the manifest is gone.</param>
    /// <param name="keptAs">The path to move the manifest to. If null, the manifest moves to the parent of the static pod folder, and gets
    /// a timestamp in its name.</param>
    public static string Stop(
        string manifest, IEnumerable<EtcdProcess> etcds, string data, TimeSpan wait, bool isForGood, string? keptAs = null)
    {
        string folder = UnixPath.Parent(manifest);
        string aside = UnixPath.Join(UnixPath.Parent(folder), manifest[(folder.Length + 1)..]);
        string to = keptAs is null ? PosixShell.Quote(aside) + ".$stamp" : PosixShell.Quote(keptAs);
        return string.Create(CultureInfo.InvariantCulture, $$"""
            manifest={{PosixShell.Quote(manifest)}} out={{to}}
            back() {
                trap '' HUP INT PIPE TERM
                trap - EXIT
                [ ! -e "$out" ] || { mv -T -- "$out" "$manifest"; sync -- "${manifest%/*}/"; }
                trap - HUP INT PIPE TERM
            }
            back_at_end() { trap back EXIT; trap "trap '' HUP INT PIPE TERM; exit 143" HUP INT PIPE TERM; }
            back_at_end
            aside "$manifest" "$out"
            uptime() { read -r seconds rest < /proc/uptime; echo "${seconds%.*}"; }
            deadline=$(($(uptime) + {{(int)Math.Ceiling(wait.TotalSeconds)}}))
            calm=0
            while :; do
                if runs {{string.Join(' ', etcds.Select(e => $"{e.Id}:{e.StartedAt}"))}} || in_use {{PosixShell.Quote(data)}}; then
                    calm=0
                    [ "$(uptime)" -lt "$deadline" ] || exit {{StillRunning}}
                else
                    calm=$((calm + 1))
                    [ "$calm" -lt {{(isForGood ? 12 : 1)}} ] || break
                fi
                sleep 0.25
            done
            trap - EXIT HUP INT PIPE TERM

            """).ReplaceLineEndings("\n");
    }
}
