using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>
/// Opens SSH connections. Code that works on hosts uses this interface, so it does not need to know how a connection is made.
/// </summary>
internal interface ISshConnector
{
    /// <summary>Connects, verifies the host key and logs in.</summary>
    /// <returns>The open connection; the caller disposes it.</returns>
    /// <exception cref="EtcdSshException">The host cannot be reached. Subclasses indicate a rejected host key or a failed
    /// login.</exception>
    Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken);
}
