using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>A control plane host with an open SSH connection.</summary>
/// <param name="Member">The member whose client certificate this host gets. If the host runs etcd, this is its own member.</param>
internal sealed record ControlPlaneHost(ClientRenewal Client, ApiServerHost ApiServer, EtcdMember Member)
{
    public HostSession Session => ApiServer.Session;

    public string Name => Session.HostName;
}

/// <summary>
/// The control plane hosts of one command, each connected on first use. Not thread-safe. Through them, this folder manages the Kubernetes
/// side of a cluster: the API servers' client certificates and etcd endpoints, their restarts, and kubeadm's configuration.
/// </summary>
/// <param name="clientMember">The member whose client certificate is copied to hosts that do not run etcd; null for the first
/// member.</param>
internal sealed class ControlPlaneHosts(ClusterContext context, EtcdMember? clientMember = null) : IAsyncDisposable
{
    private readonly Dictionary<EtcdSshTarget, ControlPlaneHost> _open = [];

    /// <exception cref="EtcdSshException">The host is unreachable, its host key is rejected, or the login fails.</exception>
    public async Task<ControlPlaneHost> OpenAsync(EtcdSshTarget host, CancellationToken cancellationToken)
    {
        if (_open.TryGetValue(host, out ControlPlaneHost? open))
        {
            return open;
        }

        EtcdTopology topology = context.Topology;
        SshAccess ssh = context.Ssh;
        ResolvedSshTarget target = ssh.Targets.Resolve(host, topology);
        HostSession session = await HostSession.OpenAsync(ssh.Connector, target, context.Run, cancellationToken);
        var probe = new HealthProbe(new EtcdHealthClient(), ssh.Route with { From = host });
        ControlPlaneHost opened = new(
            new(topology, context.StagingPath, session, probe, context.Log, context.Clock),
            new(session, token => ssh.Connector.ConnectAsync(target, token), context.Settings.HealthTimeout, context.Log, context.Clock),
            topology.Members.FirstOrDefault(m => context.Hosts.NameOf(m) == session.HostName) ?? clientMember ?? topology.Members[0]);
        _open[host] = opened;
        return opened;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ControlPlaneHost host in _open.Values)
        {
            await host.Session.DisposeAsync();
        }
    }
}
