using System.Globalization;
using EtcdHa.Core.Remote;

namespace EtcdHa.Core.Hosts;

/// <summary>
/// The script that reloads systemd, enables and restarts the kubelet's unit, waits until it is up, and then prints its state. Up means: the
/// same main process runs, and it listens on its healthz port, 127.0.0.1:10248. The kubelet opens that port only after it has reached the
/// container runtime and opened the manifest folder (kubelet <c>cmd/kubelet/app/server.go</c>, <c>run</c>), so this is the proof that it
/// reads the folder; read from /proc, it needs no program on the host. A kubelet may still end after that: unless something
/// else will prove it, its process must have run for three quarters of a second.
/// </summary>
internal static class UnitRestart
{
    /// <summary>Exit status: it did not come up. Output is then its journal, error output what systemctl said.</summary>
    public const int NotRunning = 70;

    private const string Body = """
        uptime() { read -r up rest < /proc/uptime; up=${up%.*}; }
        listening() { grep -qE '(0100007F|7F000001):2808 00000000:0000 0A' /proc/net/tcp; }
        process() {
            shown=$(systemctl show -p MainPID -p SubState -- "$name")
            case $shown in *SubState=running*) echo "$shown" ;; esac
        }
        is_up() {
            listening || { pause=0.05; return 1; }
            before=$now pause=$steady
            now=$(process)
            [ -n "$now" ] && [ "$now" = "$before" ]
        }
        since=$(date +%s) steady=0.75 pause=0.05
        [ "$later" = 1 ] && ! listening || pause=$steady
        systemctl daemon-reload
        [ "$enabled" = 1 ] || systemctl is-enabled --quiet -- "$name" || systemctl enable -- "$name" || :
        systemctl restart -- "$name" || :
        now=$(process)
        uptime
        deadline=$((up + wait + 1))
        until sleep "$pause"; is_up; do
            uptime
            [ "$up" -ge "$deadline" ] || continue
            journal() { journalctl "$@" --since "@$since" -n 60 --no-pager -q -o cat 2>/dev/null || :; }
            own=$(journal "_SYSTEMD_UNIT=$name")
            if [ -n "$own" ]; then printf '%s\n' "$own"; else journal -u "$name"; fi
            exit 70
        done
        unit "$name"

        """;

    /// <param name="wait">Time allowed to come up once systemctl has returned.</param>
    /// <param name="isEnabled">True when it was just seen to be.</param>
    /// <param name="isProvenLater">As <see cref="StepTools.EtcdProvesKubelet"/>.</param>
    public static string Script(string unit, TimeSpan wait, bool isEnabled, bool isProvenLater)
        => HostLook.UnitFunction + string.Create(
            CultureInfo.InvariantCulture, $"name={PosixShell.Quote(unit)} wait={(int)Math.Ceiling(wait.TotalSeconds)}\n")
            + $"enabled={(isEnabled ? 1 : 0)} later={(isProvenLater ? 1 : 0)}\n" + Body;
}
