using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Stops and starts one group of Kubernetes components on several hosts at once. Every host is tried, even if one fails.</summary>
internal sealed class StoppedPods(ClusterContext context, StoppedControlPlane group)
{
    private readonly HashSet<HostSession> _failed = [];

    public StoppedControlPlane Group => group;

    public List<HostSession> Hosts { get; init; } = [];

    /// <summary>Whether a host's failure only makes the operation incomplete. Otherwise it is thrown.</summary>
    public bool IsOptional { get; init; }

    /// <summary>Whether components may be stopped, by this command or by an interrupted one.</summary>
    public bool MayBeStopped { get; set; }

    /// <summary>The hosts on which nothing has failed.</summary>
    public IEnumerable<HostSession> Succeeded => Hosts.Except(_failed);

    /// <param name="cancellationToken">A canceled script releases the host's lock, which a start after Ctrl+C needs.</param>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        MayBeStopped = Hosts.Count > 0;
        return OnHostsAsync(Hosts, host => group.StopAsync(host, cancellationToken));
    }

    /// <summary>Moves the manifests back if they may have been moved, and does not wait.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (MayBeStopped)
        {
            await OnHostsAsync(Hosts, host => group.StartAsync(host, cancellationToken));
            MayBeStopped = false;
        }
    }

    /// <exception cref="EtcdHostException"><c>ControlPlaneStartTimeout</c>.</exception>
    public Task RequireRunningAsync(CancellationToken cancellationToken) => OnHostsAsync(
        Succeeded, host => group.RequireRunningAsync(host, context.StartPoll(context.Settings.HealthTimeout), cancellationToken));

    private async Task OnHostsAsync(IEnumerable<HostSession> hosts, Func<HostSession, Task> work)
    {
        (HostSession Host, Task Work)[] all = [.. hosts.Select(host => (host, work(host)))];
        Task running = Task.WhenAll(all.Select(one => one.Work));
        if (!IsOptional)
        {
            await running;
            return;
        }

        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach ((HostSession host, Task finished) in all)
        {
            try
            {
                await finished;
            }
            catch (EtcdHaException e)
            {
                _failed.Add(host);
                context.Events.Incomplete(e);
            }
        }
    }
}
