using System.Globalization;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>
/// The scripts that reload systemd, enable and restart the kubelet's unit, wait until it is up, and then print its state. Up means: the
/// same main process runs, and it listens on its healthz port, 127.0.0.1:10248. The kubelet opens that port only after it has reached the
/// container runtime and opened the manifest folder (kubelet <c>cmd/kubelet/app/server.go</c>, <c>run</c>), so this is the proof that it
/// reads the folder; read from /proc, it needs no program on the host. A kubelet may still end after that: unless something
/// else will prove it, it must tell that it starts its plugin manager, which comes behind the last start that ends it on failure
/// (<c>pkg/kubelet/kubelet.go</c>, <c>initializeRuntimeDependentModules</c>), or else have run for three quarters of a second.
/// </summary>
internal static class UnitRestart
{
    /// <summary>Exit status: it did not come up. Output is then its journal.</summary>
    public const int NotRunning = 70;

    private const string Listening = """
        listening() { grep -qE '(0100007F|7F000001):2808 00000000:0000 0A' /proc/net/tcp; }

        """;

    // A port that was open before may be another program's.
    private const string Restart = """
        since=$(date +%s) proof=port
        [ "$later" = 1 ] && ! listening || proof=start
        systemctl daemon-reload
        [ "$enabled" = 1 ] || systemctl is-enabled --quiet -- "$name" || systemctl enable -- "$name" || :
        systemctl restart -- "$name" || :
        printf 'since|%s\nproof|%s\n' "$since" "$proof"

        """;

    private static string Wait => PosixShell.Uptime + ShellScript.Load("kubelet-wait.sh");

    /// <param name="isEnabled">True when it was just seen to be.</param>
    /// <param name="isProvenLater">As <see cref="StepTools.EtcdVerifiesKubelet"/>.</param>
    public static string Script(string unit, bool isEnabled, bool isProvenLater)
        => $"name={PosixShell.Quote(unit)} enabled={(isEnabled ? 1 : 0)} later={(isProvenLater ? 1 : 0)}\n" + Listening + Restart;

    /// <summary>It changes nothing, so that the host may be changed meanwhile.</summary>
    /// <param name="wait">Time allowed to come up once systemctl has returned.</param>
    /// <param name="restarted">What <see cref="Script"/> printed.</param>
    public static string WaitScript(string unit, TimeSpan wait, RemoteAnswer restarted)
    {
        return StatScript.UnitFunction + Listening + string.Create(
            CultureInfo.InvariantCulture,
            $"name={PosixShell.Quote(unit)} wait={(int)Math.Ceiling(wait.TotalSeconds)} {Told("since")} {Told("proof")}\n") + Wait;

        string Told(string name) => $"{name}={PosixShell.Quote(restarted.Value(name) ?? throw restarted.Unreadable())}";
    }
}
