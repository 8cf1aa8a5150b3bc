using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// The controller managers and schedulers of a cluster with external etcd. A garbage collector that remembers an owner as deleted would
/// delete its restored dependents. They stop before etcd does, because a kubelet whose API server hangs is slow to stop a pod. A problem
/// with them never stops the restore.
/// </summary>
internal sealed class ExternalControllers(ClusterContext context)
{
    private readonly List<HostSession> _withOneComponent = [];
    private HostSession[] _restarted = [];

    public StoppedPods Pods { get; } = new(context, StoppedControlPlane.ForExternalRestore) { IsOptional = true };

    public Phase Stop => new("stop-controllers", "Stop the controller managers and the schedulers, to empty their caches")
    {
        Pending = Change.OnHosts(Pods.Hosts.Select(host => host.HostName), $"move their manifests to {Pods.Group.Folder}"),
        Apply = _ => Pods.StopAsync(CancellationToken.None),
    };

    public Phase Start => new("start-controllers", "Start the controller managers and the schedulers")
    {
        Pending = Change.OnHosts(Pods.Hosts.Select(host => host.HostName), "move their manifests back"),
        Apply = async token =>
        {
            await Pods.StartAsync(token);
            await Pods.RequireRunningAsync(token);
            _restarted = [.. Pods.Succeeded];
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
    public void Add(ControlPlaneHost host)
    {
        ControlPlanePods found = host.Answer.Of(Pods.Group.Query);
        if (found.Obstacle is { } obstacle)
        {
            context.Events.Warning($"The controller manager and the scheduler on {host} will not be restarted: {obstacle}.");
            return;
        }

        if (found.Installed.Count > 0)
        {
            Pods.Hosts.Add(host.Session);
        }

        if (found.Installed.Count == 1)
        {
            _withOneComponent.Add(host.Session);
        }
    }
}
