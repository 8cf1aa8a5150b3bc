using System.Collections.Concurrent;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>The control plane hosts that could be inspected, and the others with their errors.</summary>
internal sealed record InspectedHosts(
    IReadOnlyList<ControlPlaneHost> Hosts, IReadOnlyList<(EtcdSshTarget Target, EtcdHaException Error)> Failures)
{
    /// <summary>Returns the hosts, or throws the first error.</summary>
    public IReadOnlyList<ControlPlaneHost> RequireAll() => Failures.Count == 0 ? Hosts : throw Failures[0].Error;
}

/// <summary>
/// The control plane hosts of one command, each connected on first use. Through them, this folder manages the Kubernetes side of a cluster:
/// which etcd an API server uses, its client certificate and endpoints, requests to it, the stops and starts of the components, and
/// kubeadm's configuration.
/// </summary>
/// <param name="clientMember">The member whose client certificate is copied to hosts that do not run etcd; null for the first
/// member.</param>
internal sealed class ControlPlaneHosts(ClusterContext context, EtcdMember? clientMember = null) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<EtcdSshTarget, ControlPlaneHost> _open = [];

    /// <summary>Whether the sessions allow no change. The context then needs no <see cref="ClusterContext.Run"/>.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Locks hosts in a fixed order. Otherwise two commands could each lock some of the hosts and block each other.</summary>
    public static async Task LockAsync(IEnumerable<ControlPlaneHost> hosts, CancellationToken cancellationToken)
    {
        foreach (ControlPlaneHost host in hosts.OrderBy(host => host.Name, StringComparer.Ordinal))
        {
            await host.Session.AcquireLockAsync(cancellationToken);
        }
    }

    /// <summary>Inspects the topology's control plane hosts.</summary>
    public Task<InspectedHosts> InspectAsync(CancellationToken cancellationToken)
        => InspectAsync(context.Topology.ControlPlaneHosts(), [], cancellationToken);

    /// <summary>Inspects hosts in parallel. Changes nothing.</summary>
    /// <param name="more">Further queries for <see cref="ControlPlaneHost.Answer"/>.</param>
    public async Task<InspectedHosts> InspectAsync(
        IEnumerable<EtcdSshTarget> targets, IReadOnlyList<HostQuery> more, CancellationToken cancellationToken)
    {
        (EtcdSshTarget Target, Task<ControlPlaneHost> Work)[] all = [.. targets.Select(target => (target, InspectOneAsync(target)))];
        await Task.WhenAll(all.Select(Task (one) => one.Work)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        List<ControlPlaneHost> hosts = [];
        List<(EtcdSshTarget, EtcdHaException)> failures = [];
        foreach ((EtcdSshTarget target, Task<ControlPlaneHost> work) in all)
        {
            try
            {
                hosts.Add(await work);
            }
            catch (EtcdHaException e)
            {
                failures.Add((target, e));
            }
        }

        return new(hosts, failures);

        async Task<ControlPlaneHost> InspectOneAsync(EtcdSshTarget target)
            => await (await OpenAsync(target, cancellationToken)).InspectAsync(more, cancellationToken);
    }

    /// <summary>Inspects the nodes of stacked members, through the members' sessions.</summary>
    public async Task<ControlPlaneHost[]> InspectNodesAsync(
        IEnumerable<EtcdMember> members, IReadOnlyList<HostQuery> more, CancellationToken cancellationToken)
    {
        return await Task.WhenAll(members.Select(InspectOneAsync));

        async Task<ControlPlaneHost> InspectOneAsync(EtcdMember member)
        {
            HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
            return await Create(member.SshTargetOrDefault(), context.Hosts.TargetOf(member), session).InspectAsync(more, cancellationToken);
        }
    }

    /// <summary>Connects to a host, and does not inspect it. Calls for the same host must not overlap.</summary>
    /// <exception cref="EtcdSshException">The host is unreachable, its host key is rejected, or the login fails.</exception>
    public async Task<ControlPlaneHost> OpenAsync(EtcdSshTarget target, CancellationToken cancellationToken)
    {
        if (!_open.TryGetValue(target, out ControlPlaneHost? host))
        {
            ResolvedSshTarget resolved = context.Ssh.Targets.Resolve(target, context.Topology);
            HostRun? run = IsReadOnly ? null : context.Run;
            host = Create(target, resolved, await HostSession.OpenAsync(context.Ssh.Connector, resolved, run, cancellationToken));
            _open[target] = host;
        }

        return host;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ControlPlaneHost host in _open.Values)
        {
            await host.Session.DisposeAsync();
        }
    }

    private ControlPlaneHost Create(EtcdSshTarget target, ResolvedSshTarget resolved, HostSession session)
    {
        EtcdTopology topology = context.Topology;
        EtcdMember? own = topology.Members.FirstOrDefault(member => context.Hosts.NameOf(member) == session.HostName);
        EtcdEndpoints endpoints = new(context, session, target, own);
        ApiServerHost server = new(session, ConnectAsync, context.Settings.HealthTimeout, context.Log, context.Clock);
        return new(target, own ?? clientMember ?? topology.Members[0], server, endpoints, new(context, session, target, endpoints));

        Task<ISshTransport> ConnectAsync(CancellationToken token) => context.Ssh.Connector.ConnectAsync(resolved, token);
    }
}
