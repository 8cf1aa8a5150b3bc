using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Restarts and verifies the API servers during a CA rotation, because they read the etcd CA file only at startup.</summary>
/// <param name="hosts">The control plane hosts, which must already have been inspected.</param>
internal sealed class RotationApiServers(IReadOnlyList<ApiServerHost> hosts, ClusterContext context)
{
    private ApiServerHost[] Restartable => [.. hosts.Where(host => host.RestartObstacle is null)];

    private ApiServerRollout Rollout => new([.. hosts.Where(host => host.Exists)], context.Settings.HealthTimeout, context.Clock);

    /// <inheritdoc cref="ApiServerRollout.OutageNotice"/>
    public string OutageNotice => Rollout.OutageNotice;

    /// <summary>Warns about API servers that would block the CA rotation. Runs before the rotation changes anything.</summary>
    /// <param name="isEtcdHealthy">Whether etcd is healthy. If not, the API servers are not expected to be ready.</param>
    public async Task WarnAsync(bool isEtcdHealthy, CancellationToken cancellationToken)
    {
        foreach (ApiServerHost host in hosts.Where(host => host.Exists))
        {
            if (host is { RestartObstacle: { } obstacle, Found.Processes.Count: > 0 })
            {
                context.Events.Warning($"{host.HostName}: the API server cannot be restarted automatically, because {obstacle}. "
                    + $"The CA rotation will pause at the point where you must restart it manually{Rollout.OutageNotice}.");
            }
            else if (host.RestartObstacle is { } reason)
            {
                context.Events.Warning(
                    $"{host.HostName}: the API server is not running, and the CA rotation cannot start it, because {reason}.");
            }
            else if (isEtcdHealthy && await host.IsReadyAsync(cancellationToken) == false)
            {
                context.Events.Warning(
                    $"{host.HostName}: the API server is not ready. Repair the API server first. The CA rotation restarts the API server. "
                    + "If the API server is not ready after that restart, "
                    + "the rotation will stop before issuing certificates from the new CA.");
            }
        }
    }

    /// <summary>
    /// Restarts each API server that is not running, or that started before the CA file last changed. Then verifies all of them.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>ApiServerAvailabilityAtRisk</c>, and the errors of
    /// <see cref="ApiServerHost.RestartAsync"/>.</exception>
    public async Task RestartAsync(string caFile, CancellationToken cancellationToken)
    {
        HashSet<ApiServerHost> due = [];
        foreach (ApiServerHost host in hosts)
        {
            await host.InspectAsync(cancellationToken);
            if (await IsStaleAsync(host, caFile, cancellationToken))
            {
                host.RequireRestartable();
                due.Add(host);
            }
        }

        await Rollout.RunAsync(Restartable, IsDue, ApplyAsync, cancellationToken);

        bool IsDue(ApiServerHost host) => due.Contains(host) || host.Found.Processes.Count == 0;

        Task ApplyAsync(ApiServerHost host)
            => IsDue(host)
                ? context.Events.InTurn(host.HostName, () => RestartAsync(host, cancellationToken))
                : host.RequireReadyAsync([], cancellationToken);
    }

    private static Task<bool> IsStaleAsync(ApiServerHost host, string caFile, CancellationToken cancellationToken)
        => host.Session.QueryAsync(ProcessStart.IsApiServerOlderThan(caFile), cancellationToken);

    private Task<EtcdStepResult[]> RestartAsync(ApiServerHost host, CancellationToken cancellationToken)
    {
        context.Events.Progress(null, $"Restarting the API server on {host.HostName}");
        return host.RestartAsync(cancellationToken);
    }
}
