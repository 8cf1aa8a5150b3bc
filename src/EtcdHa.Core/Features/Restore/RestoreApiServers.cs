using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// Restarts the API servers after etcd has been restored, because their caches still hold data from before the restore. A problem with an
/// API server never stops the restore. Such problems are reported after the restore.
/// </summary>
/// <param name="open">Connects to a control plane host.</param>
internal sealed class RestoreApiServers(
    EtcdTopology topology, Func<EtcdSshTarget, CancellationToken, Task<ApiServerHost>> open, TimeSpan timeout, RunEvents events,
    TimeProvider clock)
{
    private readonly List<ApiServerHost> _servers = [];
    private readonly List<string> _restarted = [];
    private readonly List<(string Host, EtcdHaException Error)> _failures = [];

    /// <inheritdoc cref="ApiServerRollout.OutageNotice"/>
    public string OutageNotice => new ApiServerRollout(_servers, timeout, clock).OutageNotice;

    public IEnumerable<string> RestartableHosts => Restartable.Select(server => server.HostName);

    /// <summary>The message that tells the operator which Kubernetes components still have to be restarted after the etcd
    /// restore.</summary>
    public string Advice => "etcd was restored. "
        + (_restarted.Count > 0 ? $"The API server was restarted on {string.Join(", ", _restarted)}. Restart any other API server. "
            : "No API server was restarted. Restart all API servers now. ")
        + "The other Kubernetes components also cache data from before the restore. On each control plane host, run "
        + "'sudo kill $(pidof kube-controller-manager kube-scheduler)'; the kubelet starts them again. Then run "
        + "'sudo systemctl restart kubelet' on every node, and restart operators and other controllers with 'kubectl rollout restart'.";

    /// <summary>The error to report after <see cref="RestartAsync"/>; null if every API server was restarted.</summary>
    public EtcdClusterException? Failure
    {
        get
        {
            string left = string.Join(", ", _servers.Select(s => s.HostName).Union(_failures.Select(f => f.Host)).Except(_restarted));
            string why = string.Join(" ", _failures.Select(f => f.Error.Message));
            return _failures.Count == 0 ? null
                : new EtcdClusterException(
                    _failures[0].Error, EtcdError.RestoreApiServerRestartFailed, topology, left, why)
                { Subject = topology };
        }
    }

    private ApiServerHost[] Restartable => [.. _servers.Where(server => server.RestartObstacle is null)];

    /// <summary>Finds the API servers, and warns about each one that will not be restarted. Changes nothing.</summary>
    public async Task InspectAsync(CancellationToken cancellationToken)
    {
        foreach (EtcdSshTarget target in topology.ControlPlaneHosts())
        {
            int known = _servers.Count;
            try
            {
                await InspectAsync(await open(target, cancellationToken), cancellationToken);
            }
            catch (EtcdHaException e)
            {
                bool isInspected = _servers.Count > known;
                _failures.Add((isInspected ? _servers[^1].HostName : target.ToString(), e));
                events.Warning($"The API server on {_failures[^1].Host} will not be restarted after the restore. {e.Message}");
            }
        }
    }

    /// <summary>Restarts the API servers one at a time. Failed restarts are collected and reported through <see cref="Failure"/>.</summary>
    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        // Restart every API server, even if no other API server is ready and the restart causes an outage. Without a restart, the API
        // server's cache would keep data from before the restore, which is worse than a short outage.
        _failures.AddRange(await ApiServerRollout.RestartAllAsync(Restartable, ApplyAsync, cancellationToken));

        async Task ApplyAsync(ApiServerHost server)
        {
            events.Progress(null, $"Restarting the API server on {server.HostName}");
            await server.RestartAsync(cancellationToken);
            _restarted.Add(server.HostName);
        }
    }

    private async Task InspectAsync(ApiServerHost host, CancellationToken cancellationToken)
    {
        await host.InspectAsync(cancellationToken);

        // Restart an API server only if its etcd endpoints include at least one restored member. This rule protects the production API
        // servers when a restore is tested on separate hosts. The topology for such a test may be a copy of the production topology that
        // still lists the production control plane hosts.
        if (host.Found.Manifest is { } manifest
            && !ControlPlaneInspector.UsesMembers(
                (await ControlPlaneInspector.InspectApiServerAsync(host.Session, topology, cancellationToken)).Rows))
        {
            events.Warning($"The API server on {host.HostName} will not be restarted, because it uses no member of {topology}: "
                + $"{string.Join(", ", manifest.Servers)}. "
                + "To point it at the restored cluster, run Update-EtcdExternalConfig -AllowOtherCluster.");
        }
        else if (host.Exists)
        {
            _servers.Add(host);
            host.RequireRestartable();
        }
    }
}
