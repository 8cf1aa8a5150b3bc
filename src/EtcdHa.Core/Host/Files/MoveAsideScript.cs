using System.Globalization;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// Shell functions that move files aside instead of deleting them, and that check whether etcd still uses a data directory. Each move is a
/// synced rename on the same file system to a name with a UTC timestamp, and prints <c>moved|from|to</c>.
/// </summary>
internal static class MoveAsideScript
{
    /// <summary>The exit code if etcd is using the data.</summary>
    public const int InUse = 78;

    /// <summary>The exit code if etcd did not exit in time.</summary>
    public const int StillRunning = 79;

    /// <summary>The shell function <c>aside FROM TO</c>, which renames a path.</summary>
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
    /// The command that moves an outdated stopped manifest aside, before the active manifest is moved to that path. Requires
    /// <see cref="Functions"/>.
    /// </summary>
    public static string ArchiveStoppedManifest { get; }
        = $"aside {PosixShell.Quote(MemberSteps.StoppedManifestPath)} {PosixShell.Quote(MemberSteps.StoppedManifestPath)}.$stamp\n";

    /// <summary>
    /// The shell functions for data directories. <c>data_aside DIRECTORY LOG</c> moves the member folder into a new directory next to the
    /// data directory, or renames it inside the data directory if that is a mount point or a link. The data directory itself stays. Data
    /// counts as in use while etcd, in any container, holds its lock (flock) on the database; another user's process named etcd does not
    /// count. <c>runs PID:START …</c> checks whether any of the given processes is still running.
    /// </summary>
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
    /// Returns a script that moves a manifest out of the static pod folder, and waits until the given etcd processes and any other process
    /// that uses the data have exited. If etcd does not exit, the manifest is put back, so that no etcd runs unmanaged by the kubelet. The
    /// shell function <c>back</c> puts the manifest back, and so does an early exit of the script.
    /// </summary>
    /// <param name="wait">How long to wait for the processes to exit.</param>
    /// <param name="isForGood">Whether no etcd may have run for 3 s. A crash-looping etcd is often absent, and the kubelet may start it
    /// once more before it notices that the manifest is gone.</param>
    /// <param name="keptAs">The path to move the manifest to; null for a timestamped name in the parent of the static pod folder.</param>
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
