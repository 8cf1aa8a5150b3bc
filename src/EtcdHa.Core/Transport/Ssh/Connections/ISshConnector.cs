using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>
/// Opens SSH connections. This is how the rest of the core uses Transport/Ssh, which follows OpenSSH in reading ssh_config, verifying host
/// keys and logging in. Connectors in this folder add pooling and retries around the one that uses SSH.NET.
/// </summary>
internal interface ISshConnector
{
    /// <summary>Connects, verifies the host key and logs in.</summary>
    /// <returns>The open connection; the caller disposes it.</returns>
    /// <exception cref="EtcdSshException">The host cannot be reached. Subclasses indicate a rejected host key or a failed
    /// login.</exception>
    Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken);

    /// <summary>How long a connection attempt has been waiting for the host's first byte; zero if none is waiting for it.</summary>
    TimeSpan SilenceOf(ResolvedSshTarget target) => TimeSpan.Zero;
}
