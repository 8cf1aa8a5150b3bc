using System.Globalization;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>
/// Stops and starts the API server, the controller manager and the scheduler of a control plane node. Their manifests wait unchanged in
/// <see cref="Folder"/>, so the components stay stopped after a reboot.
/// </summary>
internal static class StoppedControlPlane
{
    public const string Folder = EtcdTopology.DefaultManifestDirectory + ".stopped";

    // The kubelet's default grace period. An API server that cannot reach etcd uses all of it.
    private const int GraceSeconds = 30;

    private const string Manifests = "kube-apiserver.yaml kube-controller-manager.yaml kube-scheduler.yaml";

    // Linux shortens a process name to 15 characters.
    private const string Processes = "$(on_host_network kube-apiserver kube-controller kube-scheduler)";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    /// <summary>The result is true if a manifest is waiting in <see cref="Folder"/>.</summary>
    public static HostQuery<bool> Query { get; } = new(
        $"for file in {Folder}/*.yaml; do [ ! -e \"$file\" ] || echo 'control-plane-stopped|'; done",
        answer => answer.Value("control-plane-stopped") is not null);

    /// <summary>The result is true if the host's API server, whether stopped or not, is configured to use etcd on that host.</summary>
    public static HostQuery<bool> IsStackedQuery { get; } = new(
        $$"""
        if grep -qsE -e '--etcd-servers=.*//(127\.0\.0\.1|localhost|\[::1\]):' {{HostApiServer.Path}} {{Folder}}/kube-apiserver.yaml; then
            echo 'stacked|'
        fi
        """.ReplaceLineEndings("\n"),
        answer => answer.Value("stacked") is not null);

    private static string Begin => MoveAsideScript.Functions
        + $"running={EtcdTopology.DefaultManifestDirectory} stopped={Folder} outside={UnixPath.Parent(Folder)}\n";

    /// <summary>Moves the manifests away, and waits until the processes have exited. It is safe to repeat.</summary>
    public static async Task StopAsync(HostSession session, CancellationToken cancellationToken)
    {
        string script = Begin + MoveAsideScript.EndProcesses + string.Create(CultureInfo.InvariantCulture, $$"""
            mkdir -p -- "$stopped"
            for name in {{Manifests}}; do
                [ -e "$running/$name" ] || continue
                aside "$stopped/$name" "$outside/$name.$stamp"
                aside "$running/$name" "$stopped/$name"
            done
            forget_pods
            signal TERM {{Processes}}
            tries=0
            while [ -n "{{Processes}}" ]; do
                tries=$((tries + 1))
                [ "$tries" -lt {{GraceSeconds * 2}} ] || signal KILL {{Processes}}
                [ "$tries" -lt {{GraceSeconds * 4}} ] || { echo 'the control plane processes keep running' >&2; exit 1; }
                sleep 0.5
            done

            """).ReplaceLineEndings("\n");
        (await session.ChangeAsync("stop the control plane", script, Timeout, cancellationToken)).ThrowIfFailed();
    }

    /// <summary>Moves the manifests back, and does not wait. A manifest that somebody has created in the meantime is kept.</summary>
    public static async Task StartAsync(HostSession session, CancellationToken cancellationToken)
    {
        string script = Begin + $$"""
            for name in {{Manifests}}; do
                if [ -e "$running/$name" ]; then aside "$stopped/$name" "$outside/$name.$stamp"
                else aside "$stopped/$name" "$running/$name"; fi
            done
            rmdir -- "$stopped" 2>/dev/null || :

            """.ReplaceLineEndings("\n");
        (await session.ChangeAsync("start the control plane", script, Timeout, cancellationToken)).ThrowIfFailed();
    }
}
