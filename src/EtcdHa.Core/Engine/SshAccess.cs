using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Engine;

/// <summary>The connector and target resolver for reaching any host over SSH, such as a control plane host.</summary>
internal sealed record SshAccess(ISshConnector Connector, SshTargetResolver Targets)
{
    /// <summary>The probe connects directly and falls back to an SSH tunnel. With throughSsh, it always uses the tunnel.</summary>
    public HealthProbe ProbeFor(EtcdTopology topology)
        => new(new EtcdHealthClient(), Connector, Targets, directFirst: !topology.ThroughSsh);
}
