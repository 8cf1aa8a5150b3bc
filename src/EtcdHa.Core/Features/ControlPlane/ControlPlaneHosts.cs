using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>A control plane host with an open SSH connection.</summary>
/// <param name="Member">The etcd member whose client certificate is copied to this control plane host. If the control plane host also runs
/// etcd, this is the member on that same host.</param>
internal sealed record ControlPlaneHost(ClientRenewal Client, ApiServerHost ApiServer, EtcdMember Member)
{
    public HostSession Session => ApiServer.Session;

    public string Name => Session.HostName;
}

/// <summary>
/// Holds the SSH connections to the control plane hosts while a cmdlet runs. Each connection is opened when it is first needed. This class
/// is not thread-safe.
/// </summary>
/// <param name="clientMember">The etcd member whose client certificate is copied to control plane hosts that do not run etcd themselves. If
/// null, the topology's first member is used.</param>
internal sealed class ControlPlaneHosts(ClusterContext context, EtcdMember? clientMember = null) : IAsyncDisposable
{
    private readonly Dictionary<EtcdSshTarget, ControlPlaneHost> _open = [];

    /// <summary>Returns the SSH connection to a control plane host, and connects if necessary.</summary>
    /// <exception cref="EtcdSshException">The host is unreachable, its host key is rejected, or the login fails.</exception>
    public async Task<ControlPlaneHost> OpenAsync(EtcdSshTarget host, CancellationToken cancellationToken)
    {
        if (_open.TryGetValue(host, out ControlPlaneHost? open))
        {
            return open;
        }

        (EtcdTopology topology, SshAccess ssh) = (context.Topology, context.Ssh);
        ResolvedSshTarget target = ssh.Targets.Resolve(host, topology);
        HostSession session = await HostSession.OpenAsync(ssh.Connector, target, context.Run, cancellationToken);
        var probe = new HealthProbe(new EtcdHealthClient(), ssh.Connector, ssh.Targets, host);
        return _open[host] = new(
            new(topology, context.StagingPath, session, probe, context.Log, context.Clock),
            new(session, token => ssh.Connector.ConnectAsync(target, token), context.Settings.HealthTimeout, context.Log, context.Clock),
            topology.Members.FirstOrDefault(m => context.Hosts.NameOf(m) == session.HostName) ?? clientMember ?? topology.Members[0]);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ControlPlaneHost host in _open.Values)
        {
            await host.Session.DisposeAsync();
        }
    }
}
