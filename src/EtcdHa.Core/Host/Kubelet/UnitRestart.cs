using System.Globalization;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>
/// <para>The scripts that reload systemd, enable and restart the kubelet, wait until it is up, and print the unit's state.</para>
/// <para>The kubelet is up when its main process is unchanged and listens on the healthz port, 127.0.0.1:10248. It opens that port only
/// after it has reached the container runtime and opened the manifest folder (kubelet <c>cmd/kubelet/app/server.go</c>, <c>run</c>). The
/// port is read from /proc, so the check needs no extra program on the host.</para>
/// <para>The kubelet can still exit after opening the port. Unless a later check covers that, the script also waits up to 0.75 s for the
/// kubelet to log the start of its plugin manager, which follows the last startup step that can be fatal (<c>pkg/kubelet/kubelet.go</c>,
/// <c>initializeRuntimeDependentModules</c>).</para>
/// </summary>
internal static class UnitRestart
{
    /// <summary>The exit code if the kubelet did not start. The script's output is then the kubelet's journal.</summary>
    public const int NotRunning = 70;

    private const string Listening = """
        listening() { grep -qE '(0100007F|7F000001):2808 00000000:0000 0A' /proc/net/tcp; }

        """;

    // The script that restarts the kubelet. If the kubelet's healthz port was already open before the restart, another program may own the
    // port. In that case, an open port does not show that the kubelet has started.
    private const string Restart = """
        since=$(date +%s) wait_for=port
        [ "$later" = 1 ] && ! listening || wait_for=start
        systemctl daemon-reload
        [ "$enabled" = 1 ] || systemctl is-enabled --quiet -- "$name" || systemctl enable -- "$name" || :
        systemctl restart -- "$name" || :
        printf 'since|%s\nwait_for|%s\n' "$since" "$wait_for"

        """;

    private static string Wait => PosixShell.Uptime + ShellScript.Load("kubelet-wait.sh");

    /// <summary>Returns the script that reloads systemd, and enables and restarts the kubelet.</summary>
    /// <param name="isEnabled">Whether the kubelet's systemd unit is already known to be enabled.</param>
    /// <param name="isVerifiedLater">Whether a later check of etcd also verifies that the kubelet runs
    /// (<see cref="StepTools.EtcdVerifiesKubelet"/>).</param>
    public static string Script(string unit, bool isEnabled, bool isVerifiedLater)
        => $"name={PosixShell.Quote(unit)} enabled={(isEnabled ? 1 : 0)} later={(isVerifiedLater ? 1 : 0)}\n" + Listening + Restart;

    /// <summary>
    /// Returns a script that waits for the kubelet to start. The script changes nothing, so other scripts can change the host at the same
    /// time.
    /// </summary>
    /// <param name="wait">How long to wait for the kubelet after systemctl has returned.</param>
    /// <param name="restarted">The output of <see cref="Script"/>.</param>
    public static string WaitScript(string unit, TimeSpan wait, RemoteAnswer restarted)
    {
        return StatScript.UnitFunction + Listening + string.Create(
            CultureInfo.InvariantCulture,
            $"name={PosixShell.Quote(unit)} wait={(int)Math.Ceiling(wait.TotalSeconds)} {Assignment("since")} {Assignment("wait_for")}\n")
            + Wait;

        string Assignment(string name) => $"{name}={PosixShell.Quote(restarted.Value(name) ?? throw restarted.Unreadable())}";
    }
}
