using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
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

    private const string Processes = "$(on_host_network kube-apiserver kube-controller-manager kube-scheduler)";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    /// <summary>The result is true if a component's only manifest is waiting in <see cref="Folder"/>.</summary>
    public static HostQuery<bool> Query { get; } = new(
        $$"""
        for file in {{Folder}}/*.yaml; do
            if [ -e "$file" ] && [ ! -e "{{EtcdTopology.DefaultManifestDirectory}}/${file##*/}" ]; then echo 'control-plane-stopped|'; fi
        done
        """.ReplaceLineEndings("\n"),
        answer => answer.Value("control-plane-stopped") is not null);

    private static string Begin => MoveAsideScript.Functions
        + $"running={EtcdTopology.DefaultManifestDirectory} stopped={Folder} outside={UnixPath.Parent(Folder)}\n";

    /// <summary>The result is true if the host's API server, stopped or not, is configured to use the member on that host.</summary>
    public static HostQuery<bool> IsStackedQuery(EtcdMember member)
    {
        string[] hosts = ["127.0.0.1", "localhost", "::1", member.Address];
        string patterns = string.Join(' ', hosts.Select(host => "-e " + PosixShell.Quote("//" + EtcdUrls.HostAndPort(host, 0)[..^1])));
        return new(
            $"if grep -hs -e --etcd-servers= {HostApiServer.Path} {Folder}/kube-apiserver.yaml | grep -qF {patterns}; then\n"
                + "echo 'stacked|'; fi",
            answer => answer.Value("stacked") is not null);
    }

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

    /// <summary>Renames <see cref="Folder"/> on a node that has left the cluster, so that its control plane stays stopped.</summary>
    public static async Task AbandonAsync(HostSession session, CancellationToken cancellationToken)
    {
        string script = Begin + "aside \"$stopped\" \"$stopped.$stamp\"\n";
        (await session.ChangeAsync("archive the control plane's manifests", script, Timeout, cancellationToken)).ThrowIfFailed();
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
