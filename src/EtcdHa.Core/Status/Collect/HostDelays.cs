using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Collect;

/// <summary>Decides which hosts were too slow, and which did not answer at all.</summary>
internal sealed class HostDelays(Inspection[] inspections, ClusterHosts hosts, FactLimits limits)
{
    /// <summary>Decided at once, because a later connection of another check would change it.</summary>
    public int BehindFailedProxy { get; } = inspections.Count(one => HasProxyFailed(one, hosts));

    /// <inheritdoc cref="StatusFacts.TimedOutHosts"/>
    public EtcdMember[] TimedOut => [.. inspections.Where(HasTimedOut).Select(one => one.Member)];

    /// <inheritdoc cref="StatusFacts.SlowHosts"/>
    public EtcdMember[] Slow(ClusterView view)
    {
        IEnumerable<EtcdMember> slowMembers = view.Answers.Where(row => row.IsSlow).Select(row => row.Member!);
        return [.. TimedOut.Union(slowMembers).Intersect(inspections.Where(IsSlow).Select(one => one.Member))];
    }

    private static bool HasProxyFailed(Inspection one, ClusterHosts hosts) => one.Error switch
    {
        EtcdSshException ssh => ssh.IsProxySilent || ssh.Id is EtcdError.SshProxyCommandFailed or EtcdError.SshProxyLoginFailed,
        OperationCanceledException => !hosts.IsConnected(one.Member) && hosts.TargetOf(one.Member).ProxyCommand is not null,
        _ => false,
    };

    private bool HasTimedOut(Inspection one)
        => one.Error is EtcdSshException { Id: EtcdError.SshNoAnswer or EtcdError.SshConnectTimeout }
            || (one.Error is not null && IsSlow(one));

    // A host that accepts no connection has been given up before the limit for a host. A silent proxy does not show whether its host is
    // dead or slow.
    private bool IsSlow(Inspection one) => one.Error switch
    {
        null => one.Took > limits.SilentHost,
        OperationCanceledException or EtcdTimeoutException => true,
        EtcdSshException { IsLoginSlow: true } or EtcdSshException { IsProxySilent: true } => true,
        EtcdSshException { Id: EtcdError.SshConnectTimeout } => one.Took > 2 * limits.SilentHost,
        _ => false,
    };
}
