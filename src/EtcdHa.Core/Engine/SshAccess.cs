using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Engine;

/// <summary>What it takes to reach any host over SSH, such as a control plane host.</summary>
internal sealed record SshAccess(ISshConnector Connector, SshTargetResolver Targets)
{
    /// <summary>Queries members directly unless the topology sets throughSsh, and through SSH if that fails.</summary>
    public HealthProbe ProbeFor(EtcdTopology topology)
        => new(new EtcdHealthClient(), Connector, Targets, directFirst: !topology.ThroughSsh);
}
