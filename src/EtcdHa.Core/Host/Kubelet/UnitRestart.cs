using System.Globalization;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>
/// <para>The shell scripts that enable and restart the kubelet, wait until it has started, and print the state of its systemd unit.</para>
/// <para>The kubelet counts as started when two conditions hold: it listens on its healthz port (127.0.0.1:10248), and systemd has not
/// restarted it automatically in the meantime. The kubelet opens that port only after it has connected to the container runtime and opened
/// the static pod folder (see the function <c>run</c> in <c>cmd/kubelet/app/server.go</c>). The scripts look up the port in /proc, so they
/// need no extra program on the host.</para>
/// <para>The kubelet can still fail after opening the port. The scripts therefore wait up to 0.75 s more, until the kubelet logs the start
/// of its plugin manager. After that log line, no startup step can make the kubelet exit (see <c>initializeRuntimeDependentModules</c> in
/// <c>pkg/kubelet/kubelet.go</c>). The scripts skip this extra wait if a later check of etcd would reveal a failed kubelet anyway.</para>
/// </summary>
internal static class UnitRestart
{
    /// <summary>The exit code if the kubelet does not start. The script then also prints the kubelet's log.</summary>
    public const int NotRunning = 70;

    private const string Listening = """
        listening() { grep -qE '(0100007F|7F000001):2808 00000000:0000 0A' /proc/net/tcp; }

        """;

    // Prints what the second script must wait for: "port" (the healthz port is open) or "start" (the kubelet has also logged its startup
    // message). A port that was open before the restart may belong to another program, so it means "start".
    private const string Restart = """
        since=$(date +%s) wait_for=port
        [ "$later" = 1 ] && ! listening || wait_for=start
        systemctl daemon-reload
        [ "$enabled" = 1 ] || systemctl is-enabled --quiet -- "$name" || systemctl enable -- "$name" || :
        systemctl restart -- "$name" || :
        printf 'since|%s\nwait_for|%s\n' "$since" "$wait_for"

        """;

    private static string Wait => PosixShell.Uptime + ShellScript.Load("kubelet-wait.sh");

    /// <param name="isEnabled">Whether the unit is already known to be enabled.</param>
    /// <param name="isVerifiedLater">Allows a shorter wait. See <see cref="ChangeTools.EtcdVerifiesKubelet"/>.</param>
    public static string Script(string unit, bool isEnabled, bool isVerifiedLater)
        => $"name={PosixShell.Quote(unit)} enabled={(isEnabled ? 1 : 0)} later={(isVerifiedLater ? 1 : 0)}\n" + Listening + Restart;

    /// <summary>The script is read-only, so it can run while other scripts change the host.</summary>
    /// <param name="wait">Counts from the return of <c>systemctl restart</c>.</param>
    /// <param name="restarted">The output of <see cref="Script"/>.</param>
    /// <param name="lacksRuntime">Whether the host has no running container runtime, so that a kubelet that exits will exit again.</param>
    public static string WaitScript(string unit, TimeSpan wait, RemoteAnswer restarted, bool lacksRuntime)
    {
        return StatScript.Functions + Listening + $"hopeless={(lacksRuntime ? 1 : 0)}\n" + string.Create(
            CultureInfo.InvariantCulture,
            $"name={PosixShell.Quote(unit)} wait={(int)Math.Ceiling(wait.TotalSeconds)} {Assignment("since")} {Assignment("wait_for")}\n")
            + Wait;

        string Assignment(string name) => $"{name}={PosixShell.Quote(restarted.Value(name) ?? throw restarted.Unreadable())}";
    }
}
