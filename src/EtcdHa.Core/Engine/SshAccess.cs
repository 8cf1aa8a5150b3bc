using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Engine;

/// <summary>The connector and target resolver for reaching any host over SSH, such as a control plane host.</summary>
internal sealed record SshAccess(ISshConnector Connector, SshTargetResolver Targets)
{
    /// <summary>The command's route to etcd.</summary>
    public EtcdRoute Route { get; init; } = new(Connector, Targets);
}
