using EtcdHa.Core.Hosts;

namespace EtcdHa.Core.Runs;

/// <summary>The API servers during a CA rotation. An API server reads the etcd CA file only when it starts.</summary>
/// <param name="hosts">The control plane hosts, inspected.</param>
internal sealed class RotationApiServers(IReadOnlyList<ApiServerHost> hosts, TimeSpan timeout, RunEvents events, TimeProvider clock)
{
    private ApiServerHost[] Restartable => [.. hosts.Where(host => host.RestartObstacle is null)];

    private ApiServerRollout Rollout => new([.. hosts.Where(host => host.Exists)], timeout, clock);

    /// <summary>Warnings about API servers that the operator has to restart.</summary>
    public IEnumerable<string> Warnings => hosts.Where(host => host.Found.Processes.Count > 0 && host.RestartObstacle is not null)
        .Select(host => $"{host.HostName}: the API server cannot be restarted automatically, because {host.RestartObstacle}. "
            + "The rotation will stop when you need to restart it.");

    /// <summary>The end of the confirmation of a run that restarts the API servers.</summary>
    public string Effect => Rollout.EffectOf(Restartable);

    /// <summary>Restarts the API servers that are not running or started before the CA file changed, and verifies all of them. An
    /// API server that an interrupted run has restarted is only verified.</summary>
    /// <exception cref="EtcdHostException">Those of <see cref="ApiServerHost.RestartAsync"/>, and <c>ApiServerLastReady</c>.</exception>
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
            => IsDue(host) ? RestartAsync(host, cancellationToken) : host.RequireReadyAsync([], cancellationToken);
    }

    private static Task<bool> IsStaleAsync(ApiServerHost host, string caFile, CancellationToken cancellationToken)
        => host.Session.AskAsync(ProcessStart.IsBeforeChangeOf(ProcessStart.ApiServer, caFile), cancellationToken);

    private Task<EtcdStepResult[]> RestartAsync(ApiServerHost host, CancellationToken cancellationToken)
    {
        events.Progress(null, $"Restarting the API server on {host.HostName}");
        return host.RestartAsync(cancellationToken);
    }
}
