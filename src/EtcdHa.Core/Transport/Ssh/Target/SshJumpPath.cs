namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>Tracks the hosts in a chain of jump hosts, to detect loops and overlong chains.</summary>
internal sealed class SshJumpPath(params string[] hosts)
{
    // The limit is far above any real chain. Each hop costs a connection.
    private const int MaximumHosts = 16;

    /// <summary>Appends a host to the path.</summary>
    /// <param name="subject">The member or target that refers to the host, for errors.</param>
    /// <returns>A new, longer path. This path is not changed.</returns>
    /// <exception cref="EtcdTopologyException"><c>SshJumpHostLoop</c>: the host is already on the path;
    /// <c>SshJumpHostsTooMany</c>.</exception>
    public SshJumpPath Append(ResolvedSshTarget target, object subject)
    {
        string host = target.ToString();
        return hosts.Contains(host) ? throw new EtcdTopologyException(EtcdError.SshJumpHostLoop, host, hosts[0]) { Subject = subject }
            : hosts.Length > MaximumHosts
                ? throw new EtcdTopologyException(EtcdError.SshJumpHostsTooMany, hosts[0], MaximumHosts) { Subject = subject }
            : new SshJumpPath([.. hosts, host]);
    }
}
