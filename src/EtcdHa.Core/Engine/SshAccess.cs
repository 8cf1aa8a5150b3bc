using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Engine;

/// <summary>The connector and target resolver for reaching any host over SSH, such as a control plane host.</summary>
internal sealed record SshAccess(ISshConnector Connector, SshTargetResolver Targets)
{
    /// <summary>
    /// Creates a probe that queries members directly and falls back to SSH. If the topology sets throughSsh, the probe starts with SSH.
    /// </summary>
    public HealthProbe ProbeFor(EtcdTopology topology)
        => new(new EtcdHealthClient(), Connector, Targets, directFirst: !topology.ThroughSsh);
}
