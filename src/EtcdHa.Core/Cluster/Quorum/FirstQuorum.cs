using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Finds a new cluster that cannot become healthy, because too few of its members are installed.</summary>
internal static class FirstQuorum
{
    private static readonly TimeSpan HostTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Returns the error <c>TooFewMembersStarted</c>; null if waiting may help.</summary>
    /// <param name="others">The members that the command has left out.</param>
    public static async Task<EtcdHaException?> RefusalAsync(
        EtcdTopology topology, ClusterHosts hosts, EtcdMember[] others, CancellationToken cancellationToken)
        => Refusal(topology, await AbsentAsync(topology, hosts, others, cancellationToken));

    /// <summary>Returns those of some members whose hosts are known to have neither a manifest nor a running etcd.</summary>
    public static async Task<EtcdMember[]> AbsentAsync(
        EtcdTopology topology, ClusterHosts hosts, EtcdMember[] members, CancellationToken cancellationToken)
    {
        HostEtcd?[] found = await Task.WhenAll(
            members.Select(member => hosts.TryQueryAsync(member, HostEtcd.Query(topology, member), HostTimeout, cancellationToken)));
        return [.. members.Where((_, i) => found[i] is { MayRun: false })];
    }

    /// <inheritdoc cref="RefusalAsync" path="/summary"/>
    public static EtcdHaException? Refusal(EtcdTopology topology, EtcdMember[] absent)
    {
        int size = topology.Members.Count;
        return QuorumRule.IsMajority(size - absent.Length, size) ? null : new EtcdClusterException(
            EtcdError.TooFewMembersStarted, topology, size - absent.Length, size, QuorumRule.MajorityOf(size),
            string.Join(", ", absent.AsEnumerable()));
    }
}
