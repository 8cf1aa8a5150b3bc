namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>Tracks the hosts in a chain of jump hosts, to detect loops and overlong chains.</summary>
internal sealed class SshJumpPath(params string[] hosts)
{
    // Far above any real chain. Each jump host needs its own connection.
    private const int MaximumHosts = 16;

    /// <summary>Returns a new chain that ends with the host.</summary>
    /// <param name="subject">The member or SSH target that uses this jump host, for an exception's Subject.</param>
    /// <exception cref="EtcdTopologyException"><c>SshJumpHostLoop</c>: the host is already in the chain. <c>SshJumpHostsTooMany</c>: the
    /// chain is too long.</exception>
    public SshJumpPath Append(ResolvedSshTarget target, object subject)
    {
        string host = target.ToString();
        if (hosts.Contains(host))
        {
            throw new EtcdTopologyException(EtcdError.SshJumpHostLoop, host, hosts[0]) { Subject = subject };
        }

        if (hosts.Length > MaximumHosts)
        {
            throw new EtcdTopologyException(EtcdError.SshJumpHostsTooMany, hosts[0], MaximumHosts) { Subject = subject };
        }

        return new SshJumpPath([.. hosts, host]);
    }
}
