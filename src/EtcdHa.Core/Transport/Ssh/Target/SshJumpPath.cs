namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>The hosts met on the way, so that a chain of jump hosts ends.</summary>
internal sealed class SshJumpPath(params string[] hosts)
{
    // Far above any chain in use; each hop costs a connection.
    private const int MaximumHosts = 16;

    /// <summary>Goes on to a host.</summary>
    /// <param name="subject">What named it.</param>
    /// <returns>The longer path; this one is not changed.</returns>
    /// <exception cref="EtcdTopologyException"><c>SshJumpHostLoop</c>: it is on the path already; <c>SshJumpHostsTooMany</c>.</exception>
    public SshJumpPath Through(ResolvedSshTarget target, object subject)
    {
        string host = target.ToString();
        return hosts.Contains(host) ? throw new EtcdTopologyException(EtcdError.SshJumpHostLoop, host, hosts[0]) { Subject = subject }
            : hosts.Length > MaximumHosts
                ? throw new EtcdTopologyException(EtcdError.SshJumpHostsTooMany, hosts[0], MaximumHosts) { Subject = subject }
            : new SshJumpPath([.. hosts, host]);
    }
}
