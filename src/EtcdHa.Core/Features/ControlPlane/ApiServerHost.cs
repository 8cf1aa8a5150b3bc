using System.Globalization;
using System.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// Restarts the API server of one control plane host by replacing its manifest, and waits until it is ready. The replacement is atomic, so
/// the host keeps a manifest if the workstation crashes. The new pod does not inherit the old pod's CrashLoopBackOff delay.
/// </summary>
/// <param name="connect">Opens another connection to the host, for the readiness check.</param>
/// <param name="timeout">How long to wait for the API server to become ready.</param>
internal sealed class ApiServerHost(
    HostSession session, Func<CancellationToken, Task<ISshTransport>> connect, TimeSpan timeout, OperationLog log, TimeProvider clock)
    : IApiServer
{
    // A kubelet normally starts the new pod within a few seconds after the old pod has exited.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan KubeletRestartTimeout = TimeSpan.FromSeconds(60);

    private ApiServerFacts? _found;

    public HostSession Session => session;

    public string HostName => session.HostName;

    /// <summary>The result of the last <see cref="InspectAsync"/>.</summary>
    public ApiServerFacts Found
    {
        get => _found ?? throw new InvalidOperationException($"{HostName} has not been inspected.");
        set => _found = value;
    }

    public bool Exists => Found.Exists;

    /// <inheritdoc cref="ApiServerProcess.NewerEncryptionFile"/>
    public string? NewerEncryptionFile => Found.Processes is [var process, ..] ? process.NewerEncryptionFile : null;

    /// <summary>Opens another connection to the host, for a tunnel.</summary>
    public Func<CancellationToken, Task<ISshTransport>> Connect => connect;

    public Kubectl Kubectl => new(session, Found.Manifest);

    /// <summary>
    /// Whether the running API server serves data from before a restore. A new manifest then ends it at once. The kubelet would give it 30
    /// seconds, and would start the new pod only 10 to 15 seconds later (kubelet: allowPodStart).
    /// </summary>
    public bool HasStaleCache { get; set; }

    /// <summary>Why a change of the manifest cannot restart the API server; null if it can.</summary>
    public string? RestartObstacle
    {
        get
        {
            if (Found.Manifest is null)
            {
                return $"the API server is not a static pod in {ApiServerFacts.Path}";
            }

            if (Found.File.Kind != PathKind.File || RestartedPod.Annotate(Found.Text, clock.GetUtcNow()) is null)
            {
                return $"{ApiServerFacts.Path} is not a regular file in kubeadm's format";
            }

            return Found.IsKubeletRunning ? null : "the kubelet is not running";
        }
    }

    public async Task InspectAsync(CancellationToken cancellationToken)
        => Found = await session.QueryAsync(ApiServerFacts.Query, cancellationToken);

    /// <summary>Returns null if the host has no manifest, or lacks the file that the manifest names.</summary>
    public async Task<EncryptionConfiguration?> ReadEncryptionAsync(IReadOnlyList<string> types, CancellationToken cancellationToken)
    {
        if (Found.Manifest?.EncryptionConfigPath is { } path)
        {
            return await session.QueryAsync(EncryptionConfiguration.Query(path, types), cancellationToken);
        }

        return Found.Manifest is null ? null : EncryptionConfiguration.None;
    }

    public async Task<bool?> IsReadyAsync(CancellationToken cancellationToken)
    {
        bool isConnected = false;
        string? problem = await ApiServerHealth.ProblemAsync(ConnectAsync, UrlOf(Found.Manifest), cancellationToken);
        return isConnected ? problem is null : null;

        async Task<ISshTransport> ConnectAsync(CancellationToken token)
        {
            ISshTransport transport = await connect(token);
            isConnected = true;
            return transport;
        }
    }

    /// <summary>Checks whether the API server passes /readyz, which includes a read from etcd.</summary>
    public async Task<bool> CanReadEtcdAsync(CancellationToken cancellationToken)
    {
        if (Found.Processes.Count == 0)
        {
            return false;
        }

        // The API server may reject anonymous requests, and the host may forbid tunnels.
        bool isAnonymousAllowed = true;
        string? problem = await ApiServerHealth.ProblemAsync(
            connect, UrlOf(Found.Manifest), cancellationToken, unauthorized: () => isAnonymousAllowed = false);
        return (problem is null && isAnonymousAllowed)
            || (await Kubectl.RunAsync(["get", "--raw", "/readyz"], cancellationToken)).Problem is null;
    }

    /// <exception cref="EtcdHostException"><c>ApiServerNotFound</c>.</exception>
    public ApiServerManifest RequireManifest()
        => Found.Manifest ?? throw new EtcdHostException(EtcdError.ApiServerNotFound, HostName, ApiServerFacts.Path) { Subject = HostName };

    /// <exception cref="EtcdHostException"><c>ApiServerManualRestartRequired</c>.</exception>
    public void RequireRestartable()
    {
        if (RestartObstacle is { } obstacle)
        {
            throw new EtcdHostException(EtcdError.ApiServerManualRestartRequired, HostName, obstacle) { Subject = HostName };
        }
    }

    /// <summary>Restarts the API server and waits until the new process is ready.</summary>
    /// <exception cref="EtcdHostException"><c>ApiServerManualRestartRequired</c>, <c>ApiServerManifestChanged</c>,
    /// <c>ApiServerRestartTimeout</c>.</exception>
    public async Task<EtcdStepResult[]> RestartAsync(CancellationToken cancellationToken)
    {
        await InspectAsync(cancellationToken);
        RequireRestartable();
        string restarted = RestartedPod.Annotate(Found.Text, clock.GetUtcNow())!;
        EtcdStepResult[] steps = await ReplaceManifestAsync(Found.Text, restarted, keepsCopy: false, cancellationToken);
        await RequireReadyAsync(Found.Processes, cancellationToken);
        return [.. steps.Select(step => step with { Change = EtcdChange.Restarted, Reason = $"set {RestartedPod.Annotation}" })];
    }

    /// <summary>
    /// Waits until the API server is ready and uses the etcd endpoints that <see cref="InspectAsync"/> last read from its manifest.
    /// </summary>
    /// <param name="old">The processes from before the restart, which must exit.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerRestartTimeout</c>.</exception>
    public async Task RequireReadyAsync(IReadOnlyList<ApiServerProcess> old, CancellationToken cancellationToken)
    {
        if (await WaitAsync(Found.Manifest!.Servers, old, cancellationToken) is { } why)
        {
            throw RestartTimeout(why);
        }
    }

    public EtcdHostException RestartTimeout(string why)
        => new(EtcdError.ApiServerRestartTimeout, HostName, timeout.TotalSeconds, why) { Subject = HostName };

    /// <param name="keepsCopy">Whether to keep the old manifest. The copy is outside the manifests directory, where the kubelet would run
    /// it.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerManifestChanged</c>.</exception>
    public async Task<EtcdStepResult[]> ReplaceManifestAsync(string old, string text, bool keepsCopy, CancellationToken cancellationToken)
    {
        string outside = UnixPath.Parent(EtcdTopology.DefaultManifestDirectory);
        var item = new FileItem(ApiServerFacts.Path, Encoding.UTF8.GetBytes(text), Found.File.Owner, Found.File.Mode, outside);
        HostState state = await session.ObserveAsync([item], cancellationToken);
        string sha256 = Sha256Sum.Of(Encoding.UTF8.GetBytes(old));
        if (state.Paths[item.Path].Sha256 != sha256)
        {
            throw new EtcdHostException(EtcdError.ApiServerManifestChanged, HostName, item.Path) { Subject = HostName };
        }

        string kept = UnixPath.Join(outside, $"kube-apiserver.yaml.{sha256[..8]}");
        ItemChange[] changes =
        [
            .. ItemComparer.Compare([item], state).Select(c => c.Change == EtcdChange.Unchanged || !keepsCopy ? c
                : c with { BackupPath = kept, Reason = $"{c.Reason}; the old file is kept as {kept}" }),
        ];
        ApiServerFacts? stale = HasStaleCache ? await session.QueryAsync(ApiServerFacts.Query, cancellationToken) : null;
        EtcdStepResult[] results = await FilePlacement.PlaceAsync(session, changes, state, new ChangeTools(log), cancellationToken);
        if (stale is not null)
        {
            await RestartKubeletAsync(endFirst: stale.Processes, cancellationToken);
        }

        return results;
    }

    /// <summary>
    /// Waits until the API server is ready and uses the given endpoints. Restarts the kubelet once if it does not start the API server.
    /// </summary>
    /// <param name="old">The processes from before the restart, which must exit.</param>
    /// <returns>Null if the API server is ready; otherwise why it was not ready at the timeout.</returns>
    public async Task<string?> WaitAsync(
        IReadOnlyList<string> endpoints, IReadOnlyList<ApiServerProcess> old, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, timeout, ApiServerRollout.Pause);
        long seenAt = clock.GetTimestamp();
        bool isKubeletRestarted = false;
        string? why;
        do
        {
            try
            {
                ApiServerFacts now = await session.QueryAsync(ApiServerFacts.Query, cancellationToken);
                if (now.Processes.Count > 0)
                {
                    seenAt = clock.GetTimestamp();
                }
                else if (!isKubeletRestarted && now.IsKubeletRunning && clock.GetElapsedTime(seenAt) >= StartTimeout)
                {
                    isKubeletRestarted = true;
                    log.Warning($"{HostName}: the kubelet has not started the API server. Restarting the kubelet. "
                        + "Running containers are not stopped.");
                    await RestartKubeletAsync(endFirst: [], cancellationToken);
                }

                why = ProcessProblem(now, endpoints, old)
                    ?? await ApiServerHealth.ProblemAsync(connect, UrlOf(now.Manifest), cancellationToken, WarnNotVerified);
            }
            catch (EtcdHaException e) when (e is EtcdSshException or EtcdTimeoutException)
            {
                why = e.Message;
            }
        }
        while (why is not null && await poll.NextAsync(cancellationToken));
        return why;
    }

    private static string? ProcessProblem(ApiServerFacts now, IReadOnlyList<string> endpoints, IReadOnlyList<ApiServerProcess> old)
    {
        if (now.Processes.Any(p => old.Any(o => (o.Id, o.StartedAt) == (p.Id, p.StartedAt))))
        {
            return "the old kube-apiserver process is still running";
        }

        if (now.Processes is [])
        {
            return now.IsKubeletRunning ? "no kube-apiserver process is running" : "the kubelet is not running";
        }

        return now.Processes.All(p => p.Servers.SequenceEqual(endpoints)) ? null : "the API server uses unexpected etcd endpoints";
    }

    // A kubelet that has never reached an API server does not delete the old pod, so the new pod waits forever. A restart makes the kubelet
    // forget the old pod and its CrashLoopBackOff delay.
    private async Task RestartKubeletAsync(IEnumerable<ApiServerProcess> endFirst, CancellationToken cancellationToken)
    {
        IEnumerable<string> known = endFirst.Select(p => string.Create(CultureInfo.InvariantCulture, $"{p.Id}:{p.StartedAt}"));
        string script = MoveAsideScript.Functions + MoveAsideScript.EndProcesses + $$"""
            for known in {{PosixShell.Join(known)}}; do
                for name in TERM KILL; do
                    ! runs "$known" || signal "$name" "${known%:*}"
                    for try in 1 2 3 4 5 6 7 8; do ! runs "$known" || sleep 0.25; done
                done
            done
            systemctl restart -- {{MemberItems.KubeletUnit}}

            """.ReplaceLineEndings("\n");
        try
        {
            RemoteOutput restarted = await session.ChangeAsync("restart the kubelet", script, KubeletRestartTimeout, cancellationToken);
            restarted.ThrowIfFailed();
        }
        catch (EtcdHaException e)
        {
            // Only a warning, so that the caller can keep waiting and can still roll back its change.
            log.Warning(
                ShellSteps.Step($"{HostName}: the kubelet could not be restarted. {e.Message} Run there:", ShellSteps.RestartKubelet));
        }
    }

    private void WarnNotVerified() => log.Warning(
        $"{HostName}: the API server is running, but its readiness could not be checked, because it rejects anonymous requests. "
            + "To check its readiness, run this against that API server:" + new CommandLine("kubectl get --raw /readyz", Effect.Reads));

    public static Uri UrlOf(ApiServerManifest? manifest)
    {
        string address = manifest?["bind-address"] is { } bound and not ("0.0.0.0" or "::") ? bound : "127.0.0.1";
        int port = int.TryParse(manifest?["secure-port"], CultureInfo.InvariantCulture, out int given) ? given : 6443;

        // With invalid flags, only an API server from before the edit can be running.
        MemberUrl? url = MemberUrl.Parse("https://" + EtcdUrls.HostAndPort(address, port));
        return url is null ? UrlOf(null) : new($"{url}");
    }
}
