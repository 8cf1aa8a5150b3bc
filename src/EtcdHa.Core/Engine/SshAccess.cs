using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Engine;

/// <summary>The connector and target resolver for reaching any host over SSH, such as a control plane host.</summary>
internal sealed record SshAccess(ISshConnector Connector, SshTargetResolver Targets)
{
    /// <summary>
    /// Creates the object that checks the members' health. It connects to each member directly, and uses an SSH tunnel if the direct
    /// connection fails. If the topology sets throughSsh, it uses the SSH tunnel from the start.
    /// </summary>
    public HealthProbe ProbeFor(EtcdTopology topology)
        => new(new EtcdHealthClient(), Connector, Targets, directFirst: !topology.ThroughSsh);
}
