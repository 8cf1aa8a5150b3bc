using System.Globalization;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// Restarts the API server of one control plane host, and verifies that the API server becomes ready. For the restart, this class
/// atomically replaces the API server's manifest, and the kubelet then starts a new pod. Because the replacement is atomic, the host still
/// has a manifest if the workstation crashes. The new pod does not inherit the old pod's CrashLoopBackOff delay.
/// </summary>
/// <param name="connect">Opens another connection to the host, for the readiness check.</param>
/// <param name="timeout">How long to wait for the API server to become ready.</param>
internal sealed class ApiServerHost(
    HostSession session, Func<CancellationToken, Task<ISshTransport>> connect, TimeSpan timeout, OperationLog log, TimeProvider clock)
    : IApiServer
{
    // How long to wait for the kubelet to start the new API server pod after a manifest change. A kubelet normally starts the new pod
    // within a few seconds after the old pod has exited.
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan KubeletRestartTime = TimeSpan.FromSeconds(60);

    private HostApiServer? _found;

    public HostSession Session => session;

    public string HostName => session.HostName;

    /// <summary>The state of the API server on this host. <see cref="InspectAsync"/> reads the state and updates this property.</summary>
    public HostApiServer Found
    {
        get => _found ?? throw new InvalidOperationException($"{HostName} has not been inspected.");
        set => _found = value;
    }

    /// <summary>
    /// Whether the host has an API server manifest or a running API server. False, for example, if <c>kubeadm init</c> has not run on the
    /// host yet.
    /// </summary>
    public bool Exists => Found.Text.Length > 0 || Found.Processes.Count > 0;

    /// <summary>
    /// The reason why the API server cannot be restarted by changing its static pod manifest; null if such a restart is possible.
    /// </summary>
    public string? RestartObstacle => Found.Manifest is null ? $"the API server is not a static pod in {HostApiServer.Path}"
        : Found.File.Kind != PathKind.File || RestartedPod.Annotate(Found.Text, clock.GetUtcNow()) is null
            ? $"{HostApiServer.Path} is not a regular file in kubeadm's format"
        : !Found.IsKubeletRunning ? "the kubelet is not running"
        : null;

    public async Task InspectAsync(CancellationToken cancellationToken)
        => Found = await session.QueryAsync(HostApiServer.Query, cancellationToken);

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

    /// <summary>Throws if the API server cannot be restarted by changing its manifest.</summary>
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
    /// Waits until the API server is ready and uses the expected etcd endpoints. The expected endpoints are the ones that
    /// <see cref="InspectAsync"/> last read from the API server's manifest.
    /// </summary>
    /// <param name="old">The API server processes from before the restart. The method also waits for these processes to exit.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerRestartTimeout</c>: the API server did not become ready in time.</exception>
    public async Task RequireReadyAsync(IReadOnlyList<ApiServerProcess> old, CancellationToken cancellationToken)
    {
        if (await WaitAsync(Found.Manifest!.Servers, old, cancellationToken) is { } why)
        {
            throw RestartTimeout(why);
        }
    }

    public EtcdHostException RestartTimeout(string why)
        => new(EtcdError.ApiServerRestartTimeout, HostName, timeout.TotalSeconds, why) { Subject = HostName };

    /// <summary>Replaces the API server's static pod manifest on the host.</summary>
    /// <param name="keepsCopy">Whether to keep a copy of the old manifest. The copy is stored outside the manifests directory, because the
    /// kubelet runs every manifest in that directory.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerManifestChanged</c>.</exception>
    public async Task<EtcdStepResult[]> ReplaceManifestAsync(string old, string text, bool keepsCopy, CancellationToken cancellationToken)
    {
        string outside = UnixPath.Parent(EtcdTopology.DefaultManifestDirectory);
        var step = new FileStep(HostApiServer.Path, Encoding.UTF8.GetBytes(text), Found.File.Owner, Found.File.Mode, outside);
        HostState state = await session.ObserveAsync([step], cancellationToken);
        string sha256 = Sha256Sum.Of(Encoding.UTF8.GetBytes(old));
        if (state.Paths[step.Path].Sha256 != sha256)
        {
            throw new EtcdHostException(EtcdError.ApiServerManifestChanged, HostName, step.Path) { Subject = HostName };
        }

        string kept = UnixPath.Join(outside, $"kube-apiserver.yaml.{sha256[..8]}");
        StepChange[] changes =
        [
            .. StepComparer.Compare([step], state).Select(c => c.Change == EtcdChange.Unchanged || !keepsCopy ? c
                : c with { BackupPath = kept, Reason = $"{c.Reason}; the old file is kept as {kept}" }),
        ];
        return await FilePlacement.PlaceAsync(session, changes, state, new StepTools(log), cancellationToken);
    }

    /// <summary>
    /// Waits until the API server is ready and uses the given etcd endpoints. If the kubelet does not start the API server, this method
    /// restarts the kubelet, at most once.
    /// </summary>
    /// <param name="old">The API server processes from before the restart. The method also waits for these processes to exit.</param>
    /// <returns>Null if the API server is ready; otherwise the reason why it was not ready at the timeout.</returns>
    public async Task<string?> WaitAsync(
        IReadOnlyList<string> endpoints, IReadOnlyList<ApiServerProcess> old, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, timeout, ApiServerRollout.Pause);
        (long seenAt, bool isKubeletRestarted) = (clock.GetTimestamp(), false);
        string? why;
        do
        {
            try
            {
                HostApiServer now = await session.QueryAsync(HostApiServer.Query, cancellationToken);
                if (now.Processes.Count > 0)
                {
                    seenAt = clock.GetTimestamp();
                }
                else if (!isKubeletRestarted && now.IsKubeletRunning && clock.GetElapsedTime(seenAt) >= StartTime)
                {
                    isKubeletRestarted = true;
                    await RestartKubeletAsync(cancellationToken);
                }

                why = now.Processes.Any(p => old.Any(o => (o.Id, o.StartedAt) == (p.Id, p.StartedAt)))
                    ? "the old kube-apiserver process is still running"
                    : now.Processes is [] ? "no kube-apiserver process is running"
                    : !now.Processes.All(p => p.Servers.SequenceEqual(endpoints)) ? "the API server uses unexpected etcd endpoints"
                    : await ApiServerHealth.ProblemAsync(connect, UrlOf(now.Manifest), cancellationToken, WarnNotVerified);
            }
            catch (EtcdHaException e) when (e is EtcdSshException or EtcdTimeoutException)
            {
                why = e.Message;
            }
        }
        while (why is not null && await poll.NextAsync(cancellationToken));
        return why;
    }

    // Restarts the kubelet to unblock a new API server pod that does not start. A kubelet that has never reached an API server does not
    // delete the old pod, so the new pod waits forever. The restart makes the kubelet forget the old pod and that pod's CrashLoopBackOff
    // delay.
    private async Task RestartKubeletAsync(CancellationToken cancellationToken)
    {
        log.Warning($"{HostName}: the kubelet has not started the API server. Restarting the kubelet. Running containers are not stopped.");
        try
        {
            RemoteOutput restarted = await session.ChangeAsync(
                "restart the kubelet", $"systemctl restart -- {MemberSteps.KubeletUnit}\n", KubeletRestartTime, cancellationToken);
            restarted.ThrowIfFailed();
        }
        catch (EtcdHaException e)
        {
            // Report the failed kubelet restart as a warning instead of throwing. The caller can then keep waiting for the API server, and
            // can still roll back its change.
            log.Warning($"{HostName}: the kubelet could not be restarted. Run 'sudo systemctl restart kubelet' there. {e.Message}");
        }
    }

    private void WarnNotVerified() => log.Warning(
        $"{HostName}: the API server is running, but its readiness could not be checked, because it rejects anonymous requests. "
            + "To check its readiness, run 'kubectl get --raw /readyz' against this API server.");

    private static Uri UrlOf(ApiServerManifest? manifest)
    {
        string address = manifest?["bind-address"] is { } bound and not ("0.0.0.0" or "::") ? bound : "127.0.0.1";
        int port = int.TryParse(manifest?["secure-port"], CultureInfo.InvariantCulture, out int given) ? given : 6443;
        return new("https://" + EtcdUrls.HostAndPort(address, port));
    }
}
