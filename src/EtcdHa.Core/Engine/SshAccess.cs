using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Engine;

/// <summary>What it takes to reach any host over SSH, such as a control plane host.</summary>
internal sealed record SshAccess(ISshConnector Connector, SshTargetResolver Targets);
