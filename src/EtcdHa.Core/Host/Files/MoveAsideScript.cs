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
    /// <summary>The exit code if the data cannot be moved because etcd still uses it.</summary>
    public const int InUse = 78;

    /// <summary>The exit code if etcd is still running at the timeout.</summary>
    public const int StillRunning = 79;

    /// <c>aside FROM TO</c> renames a file or directory. It does nothing if FROM does not exist, and fails if TO exists.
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
    /// Appends a timestamp to a leftover etcd.yaml.stopped, because stopping etcd needs that name. Requires <see cref="Functions"/>.
    /// </summary>
    public static string ArchiveStoppedManifest { get; }
        = $"aside {PosixShell.Quote(MemberSteps.StoppedManifestPath)} {PosixShell.Quote(MemberSteps.StoppedManifestPath)}.$stamp\n";

    /// <summary>The shell functions that move etcd's data aside, and check whether processes are still running.</summary>
    /// <remarks><c>data_aside DIRECTORY LOG</c> moves the "member" folder into a new sibling of the data directory, or renames it in place
    /// if the data directory is a mount point or a link. The data directory itself never moves. LOG, the write-ahead log directory, is
    /// renamed if it is outside "member". The data is in use if a process holds the flock on its database, if an etcd has opened or mounted
    /// it, or if the host's own etcd sees it and has it on its command line. <c>runs PID:START …</c> checks whether any of these
    /// processes is still running.</remarks>
    public static string Functions { get; } = ProcessScan.Functions + Aside + """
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
            for id in $(processes_of "$1" etcd); do
                read_cgroup "$id"
                data_user="process $id${pod:+, Pod $(pod_name)}"
                if is_workload "$id" || has_database "$id" "$1"; then return 0; fi
                if has_other_view "$id" "$1"; then continue; fi
                if { tr '\000' '\n' < "/proc/$id/cmdline"; } 2>/dev/null | sed 's/^--*data-dir=//' | grep -Fxq -e "$1"; then return 0; fi
            done
            data_user=
            [ -f "$1/member/snap/db" ] || return 1
            ! flock -n "$1/member/snap/db" true
        }
        print_data_user() { if in_use "$1" && [ -n "$data_user" ]; then printf 'data-user|%s\n' "$data_user"; fi; }
        require_unused() { if in_use "$1"; then print_data_user "$1"; echo "etcd uses $1 ($data_user)" >&2; exit 78; fi; }
        data_aside() {
            [ -d "$1/member" ] || return 0
            require_unused "$1"
            case $2 in "$1"/member/*) ;; *) aside "$2" "$2.$stamp" ;; esac
            if [ -L "$1" ] || is_mount "$1"; then aside "$1/member" "$1/member.$stamp"
            else mkdir -p -- "$1.$stamp"; aside "$1/member" "$1.$stamp/member"; fi
        }

        """;

    /// <summary>The shell functions that stop a static pod on a Kubernetes node. Requires <see cref="Functions"/>.</summary>
    public static string EndProcesses { get; } = ShellScript.Load("end-processes.sh") + "\n";

    /// <summary>Names the process after <see cref="InUse"/> or <see cref="StillRunning"/>.</summary>
    public static string DataUser(RemoteOutput output) => output.Answer.Value("data-user") ?? "process unknown";

    /// <summary>
    /// Returns a script that stops etcd by moving its manifest away, and waits until the member's processes have exited and the data is not
    /// in use. After a timeout or an interruption it moves the manifest back. Appended commands can do the same with <c>back</c>.
    /// </summary>
    /// <param name="isForGood">Whether to also wait for some time without any etcd. The kubelet may start a crash-looping etcd once more
    /// before it notices that the manifest is gone.</param>
    /// <param name="keptAs">Where the manifest goes; null for a timestamped name in the parent of the static pod folder.</param>
    public static string Stop(string manifest, HostEtcd host, string data, TimeSpan wait, bool isForGood, string? keptAs = null)
    {
        string[] etcds = [.. host.Own.Select(etcd => string.Create(CultureInfo.InvariantCulture, $"{etcd.Id}:{etcd.StartedAt}"))];
        string terminate = host.Kubeconfig is null ? "" : EndProcesses + $$"""
            forget_pods
            ids=$(holding_data {{PosixShell.Quote(data)}})
            for known in {{string.Join(' ', etcds)}}; do ! runs "$known" || ids="$ids ${known%:*}"; done
            signal TERM $ids

            """;

        // Like the kubelet, the script kills a process that has used up its grace period.
        string kill = host.Kubeconfig is null ? ""
            : $"[ \"$(uptime)\" -lt $((began + 30)) ] || signal KILL $(holding_data {PosixShell.Quote(data)})\n";

        // A restarted kubelet has forgotten the pod, so only a start that the container runtime has already begun can follow.
        int calmSeconds = host.Kubeconfig is null ? 3 : 1;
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
            {{terminate}}uptime() { read -r seconds rest < /proc/uptime; echo "${seconds%.*}"; }
            began=$(uptime)
            deadline=$((began + {{(int)Math.Ceiling(wait.TotalSeconds)}}))
            calm=0
            while :; do
                if runs {{string.Join(' ', etcds)}} || in_use {{PosixShell.Quote(data)}}; then
                    calm=0
                    {{kill}}[ "$(uptime)" -lt "$deadline" ] || { print_data_user {{PosixShell.Quote(data)}}; exit {{StillRunning}}; }
                else
                    calm=$((calm + 1))
                    [ "$calm" -lt {{(isForGood ? 4 * calmSeconds : 1)}} ] || break
                fi
                sleep 0.25
            done
            trap - EXIT HUP INT PIPE TERM

            """).ReplaceLineEndings("\n");
    }
}
