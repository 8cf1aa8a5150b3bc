using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// The controller managers and schedulers of a cluster with external etcd. A garbage collector that remembers an owner as deleted would
/// delete its restored dependents. They stop before etcd does, because a kubelet whose API server hangs is slow to stop a pod. A problem
/// with them never stops the restore.
/// </summary>
internal sealed class ExternalControllers(ClusterContext context)
{
    private static readonly StoppedControlPlane Pods = StoppedControlPlane.ForExternalRestore;

    private readonly List<HostSession> _hosts = [];
    private readonly List<HostSession> _withOneComponent = [];
    private HostSession[] _stopped = [];
    private HostSession[] _restarted = [];
    private bool _needsStart;

    public Phase Stop => new("stop-controllers", "Stop the controller managers and the schedulers, to empty their caches")
    {
        Pending = Change.OnHosts(_hosts.Select(host => host.HostName), $"move their manifests to {Pods.Folder}"),
        Apply = async _ =>
        {
            // A canceled script would release the host's lock, which the start after Ctrl+C needs.
            _needsStart = true;
            _stopped = await OnHostsAsync(_hosts, host => Pods.StopAsync(host, CancellationToken.None));
        },
    };

    public Phase Start => new("start-controllers", "Start the controller managers and the schedulers")
    {
        Pending = Change.OnHosts(_hosts.Select(host => host.HostName), "move their manifests back"),
        Apply = async token =>
        {
            Poll poll = context.StartPoll(context.Settings.HealthTimeout);
            HostSession[] started = await StartAsync(token);
            _restarted = await OnHostsAsync(started.Intersect(_stopped), host => Pods.RequireRunningAsync(host, poll, token));
        },
    };

    /// <summary>The sentences about what the operator still has to restart.</summary>
    public Message Advice
    {
        get
        {
            string hosts = string.Join(", ", _restarted.Except(_withOneComponent).Select(host => host.HostName));
            string where = hosts.Length == 0 ? "On each"
                : $"The controller manager and the scheduler were restarted on {hosts}. On any other";
            return "The other Kubernetes components also cache data from before the restore. "
                + ShellSteps.Step(
                    Effect.StartsControlPlane, $"{where} control plane host, run:",
                    "pkill --ns 1 --nslist net -x 'kube-(controller|scheduler)'")
                + ShellSteps.Step("Restart the Pods of operators and other controllers. On every node, run:", ShellSteps.RestartKubelet);
        }
    }

    /// <summary>Adds a host whose API server uses the restored cluster. Changes nothing.</summary>
    public async Task InspectAsync(HostSession host, CancellationToken cancellationToken)
    {
        ControlPlanePods found = await host.QueryAsync(Pods.Query, cancellationToken);
        if (found.Obstacle is { } obstacle)
        {
            context.Events.Warning($"The controller manager and the scheduler on {host.HostName} will not be restarted: {obstacle}.");
        }
        else if (found.Installed.Count > 0)
        {
            _hosts.Add(host);
            _withOneComponent.AddRange(found.Installed.Count == 1 ? [host] : []);
        }
    }

    /// <summary>Moves the manifests back if this run has moved them away. Returns the hosts on which that has succeeded.</summary>
    public async Task<HostSession[]> StartAsync(CancellationToken cancellationToken)
    {
        HostSession[] started = await OnHostsAsync(_needsStart ? _hosts : [], host => Pods.StartAsync(host, cancellationToken));
        _needsStart = false;
        return started;
    }

    private async Task<HostSession[]> OnHostsAsync(IEnumerable<HostSession> hosts, Func<HostSession, Task> work)
    {
        return [.. (await Task.WhenAll(hosts.Select(TryAsync))).OfType<HostSession>()];

        async Task<HostSession?> TryAsync(HostSession host)
        {
            try
            {
                await work(host);
                return host;
            }
            catch (EtcdHaException e)
            {
                context.Events.Incomplete(e);
                return null;
            }
        }
    }
}
