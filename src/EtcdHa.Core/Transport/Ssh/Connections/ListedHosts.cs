using System.Collections.Concurrent;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>
/// The connector through which a command opens every connection. It refuses a host that the operator has neither listed nor named. A known
/// host key is not enough, because it shows who a host is, not that the host may have the operator's passwords.
/// </summary>
internal sealed class ListedHosts : ISshConnector
{
    private readonly ISshConnector _connector;
    private readonly ConcurrentDictionary<string, bool> _names = new(StringComparer.OrdinalIgnoreCase);

    /// <param name="names">The <see cref="EtcdSshTarget.Host"/> of each host.</param>
    public ListedHosts(ISshConnector connector, IEnumerable<string> names)
    {
        _connector = connector;
        Add(names);
    }

    /// <summary>Returns the names of the hosts of a topology's members and control plane. A member on loopback has no host.</summary>
    public static IEnumerable<string> NamesIn(EtcdTopology topology)
    {
        IEnumerable<EtcdSshTarget> memberHosts = topology.Members.Where(m => !MemberRules.IsLocal(m)).Select(m => m.SshTargetOrDefault());
        return memberHosts.Concat(topology.ControlPlaneHosts()).Select(host => host.Host);
    }

    public bool Contains(string name) => _names.ContainsKey(IpLiteral.Canonical(name));

    /// <summary>Only an import may add hosts, because the operator starts it in order to find them.</summary>
    public void Add(IEnumerable<string> names)
    {
        foreach (string name in names)
        {
            _names[IpLiteral.Canonical(name)] = true;
        }
    }

    /// <exception cref="EtcdSshException"><c>SshHostNotListed</c>, or the error of the connection.</exception>
    public async Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        // Only the operator's SSH settings can name a jump host.
        if (!target.IsJumpHost && !Contains(target.Name))
        {
            throw new EtcdSshException(EtcdError.SshHostNotListed, target.Name) { Subject = target.Name };
        }

        return await _connector.ConnectAsync(target, cancellationToken);
    }

    public TimeSpan SilenceOf(ResolvedSshTarget target) => _connector.SilenceOf(target);
}
