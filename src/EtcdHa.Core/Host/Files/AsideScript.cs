using System.Globalization;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// Shell functions that move things out of their place and delete nothing: a rename on the same file system, with a time stamp in UTC,
/// synced. Each prints a line <c>moved|from|to</c>. And those that tell whether etcd still uses a data directory.
/// </summary>
internal static class AsideScript
{
    /// <summary>Exit status: etcd uses the data.</summary>
    public const int InUse = 78;

    /// <summary>Exit status: etcd did not end in time.</summary>
    public const int StillRuns = 79;

    /// <summary><c>aside FROM TO</c> renames.</summary>
    public const string Aside = """
        aside() {
            [ -e "$1" ] || [ -L "$1" ] || return 0
            [ ! -e "$2" ] || { echo "$2 is there already" >&2; exit 77; }
            mv -T -- "$1" "$2"
            sync -- "${1%/*}/" "${2%/*}/"
            printf 'moved|%s|%s\n' "$1" "$2"
        }

        """;

    /// <summary>Makes room for the manifest of a member that is stopped: one that waits there although another took its place is an old
    /// one. After <see cref="Functions"/>.</summary>
    public static string MakeRoom { get; }
        = $"aside {PosixShell.Quote(MemberSteps.StoppedManifestPath)} {PosixShell.Quote(MemberSteps.StoppedManifestPath)}.$stamp\n";

    /// <summary>
    /// <c>data_aside DIRECTORY LOG</c> moves the member of a data directory into a directory of its own beside it, or within it where that
    /// is a mount point or a link; the directory itself stays. etcd holds a lock (flock) on its database while it runs, in whatever
    /// container; a process of another user that calls itself etcd does not count. <c>runs PID:START …</c> tells whether one of these very
    /// processes is still there.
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
    /// Takes a manifest out of its folder and waits for the end of the etcds that ran, and of any other on their data. One that does not
    /// end keeps its manifest: what the kubelet does not know of nobody looks after. <c>back</c> puts it back; so does an end of the script
    /// before it came to that.
    /// </summary>
    /// <param name="wait">Time they have to end.</param>
    /// <param name="isForGood">True: none must have run for 3 s. One that fails at each start is often not there, and the kubelet may start
    /// it once more before it misses the manifest.</param>
    /// <param name="keptAs">Where the manifest goes; null: above its folder, with a time stamp.</param>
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
                    [ "$(uptime)" -lt "$deadline" ] || exit {{StillRuns}}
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
