using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// Restarts the API servers after etcd has been restored, because their caches still hold data from before the restore. An API server also
/// gets new endpoints or certificates if the restore has made its own useless. A problem with an API server never stops a restore that has
/// begun. Such problems are reported after the restore.
/// </summary>
/// <remarks>
/// A load balancer cannot be identified while etcd is down. Until the restored cluster answers at such an endpoint, only the controllers on
/// its host are stopped.
/// </remarks>
/// <param name="context">The restored cluster.</param>
internal sealed class RestoreApiServers(ClusterContext context, RestoreScope scope)
{
    private readonly List<Server> _servers = [];
    private readonly List<string> _restarted = [];
    private readonly List<(string Host, EtcdHaException Error)> _failures = [];

    /// <summary>The restored cluster's CA certificate in PEM format; null if a new CA will be created.</summary>
    public string? Ca { get; init; }

    /// <summary>The members that have no host yet.</summary>
    public IReadOnlyList<EtcdMember> Missing { get; init; } = [];

    /// <summary>The hosts whose controllers may be those of another cluster, and must keep running.</summary>
    public HashSet<string> OfOtherClusters { get; } = [];

    /// <summary>The other components on the hosts of these API servers.</summary>
    public ExternalControllers Controllers { get; } = new(context);

    /// <inheritdoc cref="ApiServerRollout.OutageNotice"/>
    public string OutageNotice => new ApiServerRollout(_servers, context.Settings.HealthTimeout, context.Clock).OutageNotice;

    public IReadOnlyList<EtcdPhaseChange> Changes =>
    [
        .. On(s => s.NeedsFiles, $"replace the etcd CA and client certificate in {Topology.ControlPlaneCertificatesDir}"),
        .. On(s => s.NeedsEndpoints, $"set --etcd-servers to {string.Join(',', Present.ClientUrls())}, also in {KubeadmConfigMap.Name}"),
        .. On(_ => true, "restart the API server and the kubelet"),
        .. On(s => s is { HasAdminConfig: true, NeedsEndpoints: false }, $"update {KubeadmConfigMap.Name}, if it has outdated endpoints"),
    ];

    /// <summary>The message about the Kubernetes components that the operator still has to restart.</summary>
    public Message Advice
    {
        get
        {
            if (_restarted.Count > 0)
            {
                return $"etcd was restored. The API server was restarted on {string.Join(", ", _restarted)}. Restart any other API server. "
                    + Controllers.Advice;
            }

            if (HasFailed)
            {
                return "etcd was restored. No API server has been restarted successfully. " + Controllers.Advice;
            }

            return "etcd was restored. No API server was restarted. "
                + ShellSteps.Step(
                    Effect.StartsControlPlane, "Restart all API servers now. On each control plane host, run:",
                    "pkill --ns 1 --nslist net -x kube-apiserver")
                + Controllers.Advice;
        }
    }

    /// <summary>Whether an API server could not be inspected or restarted.</summary>
    public bool HasFailed => _failures.Count > 0;

    /// <summary>Returns the error to report after <see cref="RestartAsync"/>, if <see cref="HasFailed"/>.</summary>
    public EtcdClusterException Failure()
        => Failure(Topology, _servers.Select(s => s.HostName).Union(_failures.Select(f => f.Host)).Except(_restarted), _failures);

    /// <summary>Returns the error for the API servers on some hosts, which are not ready after a restore.</summary>
    public static EtcdClusterException Failure(
        EtcdTopology topology, IEnumerable<string> hosts, IReadOnlyList<(string Host, EtcdHaException Error)> failures)
    {
        string left = string.Join(", ", hosts);
        string why = string.Join(" ", failures.Select(f => f.Error.Message));
        return new(failures[0].Error, EtcdError.RestoreApiServerRestartFailed, topology, left, why) { Subject = topology };
    }

    private EtcdTopology Topology => context.Topology;

    private EtcdTopology Present => Topology with { Members = [.. Topology.Members.Except(Missing)] };

    private IEnumerable<ControlPlaneHost> Hosts => _servers.Select(server => server.Host);

    private Server[] Restartable => [.. _servers.Where(server => server.Host.ApiServer.RestartObstacle is null)];

    /// <summary>Checks that no API server would be taken away from an etcd cluster that still works.</summary>
    /// <exception cref="EtcdClusterException"><c>RestoreOriginalRunning</c>.</exception>
    public async Task RequireOriginalGoneAsync(CancellationToken cancellationToken)
    {
        foreach (Server server in _servers.Where(s => s.HasOnlyOldEndpoints))
        {
            if (await server.IsReadyAsync(cancellationToken) == true)
            {
                string endpoints = string.Join(", ", server.Host.ApiServer.Found.Manifest!.Servers);
                throw new EtcdClusterException(
                    EtcdError.RestoreOriginalRunning, Topology, $"the API server on {server.HostName} is ready, and uses {endpoints}",
                    $"{OldHosts.Alternatives} To replace the old cluster, shut down its hosts, and then run the command again.");
            }
        }
    }

    /// <summary>Checks that every API server can decrypt the restored data. Otherwise it cannot list Secrets.</summary>
    /// <param name="stacked">The API servers beside stacked members, which this class does not restart.</param>
    /// <param name="source">The data to restore.</param>
    /// <param name="mayLackKeys">Whether a missing key is only a warning.</param>
    /// <exception cref="EtcdClusterException"><c>RestoreEncryptionKeyMissing</c>.</exception>
    public async Task RequireEncryptionKeysAsync(
        IEnumerable<ControlPlaneHost> stacked, RestoreSource source, bool mayLackKeys, CancellationToken cancellationToken)
    {
        foreach (ApiServerHost server in Hosts.Concat(stacked).Select(host => host.ApiServer))
        {
            if (server.Found.Manifest is not { } manifest
                || source.EncryptionKeys(cancellationToken) is not { Count: > 0 } keys)
            {
                continue;
            }

            EncryptionConfiguration? configured = await server.ReadEncryptionAsync([], cancellationToken);
            if (configured is null)
            {
                context.Events.Warning($"The snapshot needs the encryption keys {string.Join(", ", keys)}. They were not checked on "
                    + $"{server.HostName}, because {manifest.EncryptionConfigPath} does not exist there.");
            }
            else if (string.Join(", ", keys.Where(key => !configured.Has(key))) is { Length: > 0 } missing)
            {
                if (!mayLackKeys)
                {
                    throw new EtcdClusterException(EtcdError.RestoreEncryptionKeyMissing, source, missing, server.HostName)
                    {
                        Subject = Topology,
                    };
                }

                context.Events.Warning($"The API server on {server.HostName} cannot decrypt the values that need {missing}.");
            }
        }
    }

    /// <summary>The keys of a member's data are known only if that member still answers.</summary>
    /// <inheritdoc cref="RequireEncryptionKeysAsync" path="/param"/>
    public async Task RequireKeysOfSurvivorAsync(
        IEnumerable<ControlPlaneHost> stacked, RestoreSource source, bool mayLackKeys, CancellationToken cancellationToken)
    {
        if (source.Survivor is { } survivor && !mayLackKeys)
        {
            await EncryptionKeyGuard.RequireRestartableAsync(
                context, Hosts.Concat(stacked).Select(host => host.ApiServer), cancellationToken, survivor);
        }
    }

    /// <summary>Warns about the components that an interrupted command has stopped, and that this restore has not started.</summary>
    /// <param name="stacked">The nodes of the restored members, if they are stacked.</param>
    public async Task WarnAboutStoppedAsync(
        ControlPlaneHosts controlPlane, IEnumerable<EtcdMember> stacked, CancellationToken cancellationToken)
    {
        try
        {
            InspectedHosts external = await controlPlane.InspectAsync(Hosts.Select(host => host.Target), [], cancellationToken);
            ControlPlaneHost[] nodes = await controlPlane.InspectNodesAsync(stacked, [], cancellationToken);
            foreach (ControlPlaneHost host in external.Hosts.Concat(nodes).Where(host => host.Stopped.Any()))
            {
                context.Events.Warning($"kube-controller-manager is still stopped on {host}. For the next step, run:"
                    + CommandText.Status(Topology, context.StagingPath));
            }

            external.RequireAll();
        }
        catch (EtcdHaException e)
        {
            context.Events.Warning($"The state of kube-controller-manager is unknown. {e.Message}");
        }
    }

    /// <summary>Warns about each API server whose Kubernetes CA is not the snapshot's, as after a new kubeadm init.</summary>
    /// <inheritdoc cref="RequireEncryptionKeysAsync" path="/param"/>
    public async Task WarnAboutOtherCaAsync(
        IEnumerable<ControlPlaneHost> stacked, RestoreSource source, CancellationToken cancellationToken)
    {
        PlacedCertificate? stored = null;
        foreach (ApiServerHost server in Hosts.Concat(stacked).Select(host => host.ApiServer))
        {
            if (server.Found.Manifest?.ClientCaPath is { } path
                && (stored ??= source.KubernetesCas(cancellationToken)).Fingerprints.Any()
                && await server.Session.QueryAsync(PlacedCertificate.Query(path), cancellationToken) is { } own && !own.Overlaps(stored))
            {
                context.Events.Warning($"The Kubernetes CA {path} on {server.HostName} is not the one in the snapshot. The snapshot's "
                    + "nodes and pods will not trust this API server, and their service account tokens may be invalid. Copy the old "
                    + "/etc/kubernetes/pki and kubeconfig files to that host first. Without them, join every node again, and recreate "
                    + "all pods and token Secrets.");
            }
        }
    }

    /// <summary>Finds the API servers, and warns about each one that will not be restarted. Changes nothing.</summary>
    /// <param name="found">The hosts, with the answer to the query of <see cref="StoppedControlPlane.ForExternalRestore"/>.</param>
    public async Task InspectAsync(InspectedHosts found, CancellationToken cancellationToken)
    {
        foreach ((EtcdSshTarget target, EtcdHaException error) in found.Failures)
        {
            LeaveOut(target.ToString(), error);
        }

        foreach (ControlPlaneHost host in found.Hosts)
        {
            try
            {
                await InspectAsync(host, cancellationToken);
            }
            catch (EtcdHaException e)
            {
                LeaveOut(host.Name, e);
            }
        }

        void LeaveOut(string host, EtcdHaException error)
        {
            _failures.Add((host, error));
            context.Events.Warning($"The API server on {host} will not be restarted after the restore. {error.Message}");
        }
    }

    /// <summary>Restarts the API servers one at a time. Failed restarts are reported through <see cref="Failure()"/>.</summary>
    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(Restartable.Where(server => !server.IsIdentified).Select(server => IdentifyAsync(server, cancellationToken)));
        _servers.RemoveAll(server => !server.IsIdentified);

        // Restart even if no other API server is ready. A cache with data from before the restore is worse than a short outage.
        _failures.AddRange(await ApiServerRollout.RestartAllAsync(
            Restartable, server => context.Events.InTurn(server.HostName, () => ApplyAsync(server)), cancellationToken));

        Server[] restarted = [.. _servers.Where(s => _restarted.Contains(s.HostName))];
        if ((Array.Find(restarted, s => s.HasAdminConfig) ?? Array.Find(restarted, s => s.NeedsEndpoints)) is { } server)
        {
            await UpdateKubeadmConfigAsync(server, cancellationToken);
        }

        async Task ApplyAsync(Server server)
        {
            ControlPlaneHost host = server.Host;
            context.Events.Progress(null, $"Restarting the API server on {server.HostName}");
            host.ApiServer.HasStaleCache = true;
            if (server.NeedsFiles)
            {
                await host.Client.ReplaceCaAsync(host.Member, new(), cancellationToken);
            }

            if (server.NeedsEndpoints)
            {
                (_, ApiServerEndpoint[] endpoints) = await host.FindUseAsync(Present, cancellationToken);
                var update = new ApiServerUpdate(Present, context.StagingPath, host, context.Log)
                {
                    Endpoints = ApiServerEndpoint.DesiredUrls(endpoints, Present),
                    AlwaysRestarts = true,
                };
                await update.ObserveAsync(mayBeOthers: true, cancellationToken);
                await update.RunAsync(host.Member, cancellationToken);
            }
            else
            {
                await host.ApiServer.RestartAsync(cancellationToken);
            }

            _restarted.Add(server.HostName);
        }
    }

    private IEnumerable<EtcdPhaseChange> On(Func<Server, bool> isAffected, string action) =>
        from server in Restartable.Where(isAffected)
        select new EtcdPhaseChange(server.HostName, server.IsIdentified ? action : $"if it uses the restored cluster: {action}");

    private async Task InspectAsync(ControlPlaneHost host, CancellationToken cancellationToken)
    {
        if (!host.ApiServer.Exists)
        {
            return;
        }

        (EtcdUse present, ApiServerEndpoint[] endpoints) = await host.FindUseAsync(Topology, cancellationToken);
        EtcdUse use = scope.UseAfterRestore(present, endpoints);
        if (scope.MayStopControllers(use))
        {
            Controllers.Add(host);
        }
        else
        {
            OfOtherClusters.Add(host.Name);
        }

        if (use == EtcdUse.OtherCluster)
        {
            string urls = string.Join(", ", endpoints.Select(endpoint => endpoint.Url));
            context.Events.Warn(
                $"The API server on {host} will not be restarted, because it does not use {Topology}: {urls}.",
                new FollowUp.RedirectApiServers());
            return;
        }

        bool isIdentified = use == EtcdUse.ThisCluster;
        bool needsFiles = host.ApiServer.Found.Manifest is not null && await TrustsOtherCaAsync(host.Session, cancellationToken);
        _servers.Add(new(host, NeedsEndpoints: isIdentified && scope.HasOldEndpoint(endpoints), needsFiles)
        {
            IsIdentified = isIdentified,
            HasOnlyOldEndpoints = isIdentified && present != EtcdUse.ThisCluster,
        });
        host.ApiServer.RequireRestartable();
    }

    private async Task IdentifyAsync(Server server, CancellationToken cancellationToken)
    {
        string why;
        EtcdUse use = EtcdUse.Unknown;
        try
        {
            ApiServerEndpoint[] endpoints =
                await server.Host.Endpoints.WaitForIdentityAsync(Present, server.Host.ApiServer.Found.Servers, cancellationToken);
            use = ApiServerEndpoint.UseOf(endpoints);
            server.IsIdentified = use == EtcdUse.ThisCluster;
            string? error = endpoints.Select(endpoint => endpoint.Error).FirstOrDefault(text => text is not null);
            why = use == EtcdUse.OtherCluster ? "Another etcd answers there." : $"{error ?? "The host forbids SSH tunnels"}.";
        }
        catch (EtcdHaException e)
        {
            why = e.Message;
        }

        if (server.IsIdentified)
        {
            return;
        }

        EtcdHostException problem = new(
            EtcdError.ApiServerNotIdentified, server.HostName, string.Join(", ", server.Host.ApiServer.Found.Servers), why,
            string.Join(", ", Present.ClientUrls()))
        {
            Subject = server.HostName,
        };
        if (scope.MayBeDrill || use == EtcdUse.OtherCluster)
        {
            context.Events.Warning(problem.Message);
        }
        else
        {
            context.Events.Incomplete(problem);
        }
    }

    private async Task<bool> TrustsOtherCaAsync(HostSession session, CancellationToken cancellationToken)
    {
        const string CaName = KubeadmCertificates.CaName;
        IReadOnlyDictionary<string, PlacedCertificate> found = await session.QueryAsync(
            PlacedCertificate.Query(Topology.ControlPlaneCertificatesDir, [CaName]), cancellationToken);
        return Ca is null || (found.TryGetValue(CaName, out PlacedCertificate? ca) && !ca.Overlaps(new(Ca, default)));
    }

    // kubeadm keeps its configuration in etcd, so the restore has brought back the endpoints from the time of the snapshot. kubeadm would
    // write them into the manifest at the next upgrade.
    private async Task UpdateKubeadmConfigAsync(Server server, CancellationToken cancellationToken)
    {
        HostSession session = server.Host.Session;
        string why = "";
        try
        {
            // kubectl connects through the load balancer, which may still send requests to an API server that has just restarted.
            TimeSpan wait = server.HasAdminConfig ? EtcdEndpoints.LoadBalancerDelay : TimeSpan.Zero;
            KubeadmConfigMap? found = await context.StartPoll(wait).UntilAsync(
                () => session.QueryAsync(KubeadmConfigMap.Query, cancellationToken), config => config is not null, cancellationToken);
            if (found is not null)
            {
                if (!server.NeedsEndpoints
                    && !await server.Host.Endpoints.AreOutdatedAsync(Topology, found.Endpoints, [], cancellationToken))
                {
                    return;
                }

                var update = new KubeadmConfigUpdate(Present, context.StagingPath, server.Host, found);
                await update.ObserveAsync(cancellationToken);
                if (await update.RunAsync(cancellationToken) is not null)
                {
                    return;
                }
            }
        }
        catch (EtcdHaException e)
        {
            why = " " + e.Message;
        }

        context.Events.Warn(
            $"kubeadm's ClusterConfiguration was not updated.{why} This matters only if kubeadm manages this control plane.",
            new FollowUp.UpdateApiServers());
    }

    private sealed record Server(ControlPlaneHost Host, bool NeedsEndpoints, bool NeedsFiles) : IApiServer
    {
        /// <summary>Whether the API server is known to belong to the cluster. Otherwise nothing of it may be changed.</summary>
        public bool IsIdentified { get; set; }

        public bool HasOnlyOldEndpoints { get; init; }

        public bool HasAdminConfig => Host is { HasAdminConfig: true, ApiServer.Found.Manifest: not null };

        public string HostName => Host.Name;

        public Task<bool?> IsReadyAsync(CancellationToken cancellationToken) => Host.ApiServer.IsReadyAsync(cancellationToken);
    }
}
