using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.ControlPlane;

/// <summary>
/// Stops and starts some Kubernetes components of a control plane host. Their manifests wait unchanged in a folder, so the components stay
/// stopped after a reboot. Each kind of operation has its own folder, and so starts only what it has stopped.
/// </summary>
internal sealed class StoppedControlPlane
{
    public const string ControllerManager = "kube-controller-manager";

    public const string RestoreFolder = Running + ".stopped";

    private const string Running = EtcdTopology.DefaultManifestDirectory;
    private const string ApiServer = "kube-apiserver";
    private const string Scheduler = "kube-scheduler";

    // These components keep no data. An API server that has watches, or cannot reach etcd, would use the kubelet's whole 30 seconds.
    private const int GraceSeconds = 3;

    private const int ExitSeconds = 60;

    // A kubelet that misses a change in its manifest folder reads the folder again every 20 seconds.
    private const int KubeletSeconds = 25;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly string[] _components;

    private StoppedControlPlane(string folder, params string[] components)
    {
        Folder = folder;
        _components = components;
    }

    public static StoppedControlPlane ForStackedRestore { get; } = new(RestoreFolder, ApiServer, ControllerManager, Scheduler);

    public static StoppedControlPlane ForExternalRestore { get; } = new(RestoreFolder, ControllerManager, Scheduler);

    public static StoppedControlPlane ForObjectRestore { get; } = new(Running + ".stopped-for-objects", ControllerManager);

    /// <summary>The hold after the restore of a salvaged backup. No command starts these components.</summary>
    public static StoppedControlPlane Held { get; } = new(Running + ".held", ControllerManager, Scheduler)
    {
        Sources = $"{RestoreFolder} {ForObjectRestore.Folder} {Running}",
    };

    public string Folder { get; }

    // The folders from which a stop takes the manifests. The last one that has a manifest counts.
    private string Sources { get; init; } = Running;

    /// <summary>The result is true if a component's only manifest is waiting in <see cref="Folder"/>.</summary>
    public HostQuery<bool> IsStoppedQuery => field ??= new(
        $$"""
        for file in {{Folder}}/*.yaml; do
            if [ -e "$file" ] && [ ! -e "{{Running}}/${file##*/}" ]; then echo 'control-plane-stopped|{{Folder}}'; fi
        done
        """.ReplaceLineEndings("\n"),
        answer => answer.Values("control-plane-stopped").Contains(Folder));

    public HostQuery<ControlPlanePods> Query => field ??= new(
        ProcessScan.Functions + $$"""
        # shellcheck disable=SC2043
        for name in {{Names}}; do
            if [ -e "{{Running}}/$name.yaml" ] || [ -e "{{Folder}}/$name.yaml" ]; then echo "component-manifest|$name"; fi
            [ -z "$(processes_of {{ProcessScan.KubernetesFolder}} "$name")" ] || echo "component-process|$name"
            for file in {{Running}}/*; do
                [ "${file##*/}" = "$name.yaml" ] || ! grep -qsE "^[^#]*image.*$name" "$file" || printf 'component-copy|%s\n' "$file"
            done
        done
        """.ReplaceLineEndings("\n"),
        ReadComponents)
    {
        Items = [new UnitItem(MemberItems.KubeletUnit, [], "")],
    };

    /// <summary>The script with which an operator starts the components. It overwrites no manifest.</summary>
    public string ManualStart => $"for file in {Folder}/*.yaml; do to={Running}/${{file##*/}}; "
        + $"[ ! -e \"$to\" ] || to={UnixPath.Parent(Folder)}/${{file##*/}}.$(date +%s); "
        + $"[ ! -e $file ] || mv $file $to; done; rmdir {Folder} 2>/dev/null || :";

    /// <summary>The script with which an operator stops the components.</summary>
    public string ManualStop => $"mkdir -p {Folder} && cd {Running} && mv -b {string.Join(".yaml ", _components)}.yaml {Folder}";

    private string Names => string.Join(' ', _components);

    private string Begin => MoveAsideScript.Functions + MoveAsideScript.EndProcesses
        + $"running={Running} stopped={Folder} outside={UnixPath.Parent(Folder)}\n";

    /// <summary>The result is true if the host's API server, stopped or not, is configured to use the member on that host.</summary>
    public static HostQuery<bool> IsStackedQuery(EtcdMember member)
    {
        string[] hosts = ["127.0.0.1", "localhost", "::1", member.Address];
        string patterns = string.Join(' ', hosts.Select(host => "-e " + PosixShell.Quote("//" + EtcdUrls.HostAndPort(host, 0)[..^1])));
        return new(
            $"if grep -hs -e --etcd-servers= {ApiServerFacts.Path} {RestoreFolder}/kube-apiserver.yaml | grep -qF {patterns}; then\n"
                + "echo 'stacked|'; fi",
            answer => answer.Value("stacked") is not null);
    }

    /// <summary>Moves the manifests away, and waits until the processes have exited. It is safe to repeat.</summary>
    public Task StopAsync(HostSession session, CancellationToken cancellationToken)
    {
        // A kubelet whose API server keeps running normally stops the pods by itself, and is then not restarted.
        int patience = _components.Contains(ApiServer) ? 0 : KubeletSeconds * 2;
        string script = $"kubernetes={ProcessScan.KubernetesFolder} names={PosixShell.Quote(Names)} sources={PosixShell.Quote(Sources)}\n"
            + $"term_at={patience} kill_at={patience + (GraceSeconds * 2)} fail_at={patience + (ExitSeconds * 2)}\n"
            + ShellScript.Load("stop-control-plane.sh");
        return RunAsync(session, $"stop {this}", script, cancellationToken);
    }

    /// <summary>Renames <see cref="Folder"/> on a node that has left the cluster, so that its control plane stays stopped.</summary>
    public Task AbandonAsync(HostSession session, CancellationToken cancellationToken)
        => RunAsync(session, "archive the control plane's manifests", "aside \"$stopped\" \"$stopped.$stamp\"", cancellationToken);

    /// <summary>Moves the manifests back, and does not wait. A manifest that somebody has created in the meantime is kept.</summary>
    public Task StartAsync(HostSession session, CancellationToken cancellationToken)
    {
        string script = $$"""
            for name in {{Names}}; do
                if [ -e "$running/$name.yaml" ]; then aside "$stopped/$name.yaml" "$outside/$name.yaml.$stamp"
                else aside "$stopped/$name.yaml" "$running/$name.yaml"; fi
            done
            rmdir -- "$stopped" 2>/dev/null || :
            """;
        return RunAsync(session, $"start {this}", script, cancellationToken);
    }

    /// <summary>
    /// Waits until each component with a manifest has a process. If that takes long, it restarts the kubelet once, because a pod keeps its
    /// CrashLoopBackOff delay when its manifest returns.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>ControlPlaneStartTimeout</c>.</exception>
    public async Task RequireRunningAsync(HostSession session, Poll poll, CancellationToken cancellationToken)
    {
        bool isKubeletRestarted = false;
        while ((await session.QueryAsync(Query, cancellationToken)).NotRunning is [_, ..] missing)
        {
            if (!isKubeletRestarted && poll.Elapsed.TotalSeconds >= KubeletSeconds)
            {
                isKubeletRestarted = true;
                await RunAsync(session, "restart the kubelet", "forget_pods", cancellationToken);
            }

            if (!await poll.NextAsync(cancellationToken))
            {
                throw new EtcdHostException(EtcdError.ControlPlaneStartTimeout, session.HostName, string.Join(", ", missing));
            }
        }
    }

    public override string ToString() => string.Join(", ", _components);

    private ControlPlanePods ReadComponents(HostAnswer answer) => new(
        [.. _components.Intersect(answer.Values("component-manifest"))], [.. _components.Intersect(answer.Values("component-process"))],
        answer.Value("component-copy"), answer.State.Units[MemberItems.KubeletUnit].IsRunning);

    private async Task RunAsync(HostSession session, string what, string script, CancellationToken cancellationToken)
        => (await session.ChangeAsync(what, $"{Begin}{script}\n".ReplaceLineEndings("\n"), Timeout, cancellationToken)).ThrowIfFailed();
}

/// <summary>The state of the components of a <see cref="StoppedControlPlane"/> on one host.</summary>
/// <param name="Installed">The components that have kubeadm's manifest, also if this kind of operation has moved it away.</param>
/// <param name="OtherManifest">Another file from which the kubelet would start one of the components; null if there is none.</param>
internal sealed record ControlPlanePods(
    IReadOnlyList<string> Installed, IReadOnlyList<string> Running, string? OtherManifest, bool IsKubeletRunning)
{
    public IReadOnlyList<string> NotRunning => [.. Installed.Except(Running)];

    /// <summary>Why the components cannot be stopped and started again; null if they can.</summary>
    public string? Obstacle
    {
        get
        {
            if (OtherManifest is not null)
            {
                return $"the kubelet also runs the manifest {TerminalText.Line(OtherManifest)}";
            }

            if (Running.Except(Installed).FirstOrDefault() is { } other)
            {
                return $"{other} runs without the manifest {EtcdTopology.DefaultManifestDirectory}/{other}.yaml";
            }

            return Installed.Count > 0 && !IsKubeletRunning ? "the kubelet is not running" : null;
        }
    }
}
