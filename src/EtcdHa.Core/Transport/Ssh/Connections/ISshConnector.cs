using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>Opens SSH connections. The seam between what is done on hosts and how they are reached.</summary>
internal interface ISshConnector
{
    /// <summary>Connects, verifies the host key and logs in.</summary>
    /// <returns>The open connection; the caller disposes it.</returns>
    /// <exception cref="EtcdSshException">The host cannot be reached; its subclasses: host key refused, login refused.</exception>
    Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken);
}
