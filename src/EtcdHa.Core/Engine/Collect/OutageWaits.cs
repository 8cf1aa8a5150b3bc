using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Engine.Collect;

/// <summary>
/// Runs the other waits of an outage while the logins to dead hosts are waited for: for a leader, and for the dead members' ports. No
/// answer is kept. The command remembers only what it has waited for in vain, so the checks that follow are current, and need not wait.
/// </summary>
/// <param name="members">The members whose hosts are being inspected.</param>
internal sealed class OutageWaits(
    EtcdTopology topology, IReadOnlyList<EtcdMember> members, ClusterHosts hosts, IEtcdClusterClient etcd, FactLimits limits)
{
    private readonly ConcurrentBag<Task> _waits = [];

    /// <summary>Does nothing unless another host is silent.</summary>
    /// <param name="inspected">A member whose host has just been inspected.</param>
    public void Begin(EtcdMember inspected, FactParts parts, CancellationToken cancellationToken)
    {
        if (parts.HasFlag(FactParts.OutageWaits))
        {
            _waits.Add(WaitForAllAsync(inspected, cancellationToken));
        }
        else if (parts.HasFlag(FactParts.Unreachable))
        {
            _waits.Add(WaitForPortsWithoutQuorumAsync(inspected, cancellationToken));
        }
    }

    /// <summary>Never throws, because the later checks meet the same errors and report them.</summary>
    public async Task EndAsync() => await Task.WhenAll(_waits).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task WaitForAllAsync(EtcdMember inspected, CancellationToken cancellationToken)
    {
        EtcdMember[] silent = [.. members.Where(hosts.IsSilent)];
        if (silent.Length > 0)
        {
            Task probing = ProbeAsync(inspected, silent, cancellationToken);
            await Task.WhenAll(probing, etcd.CheckAsync(topology, cancellationToken));
        }
    }

    // The health check waits for the leader at the same time.
    private async Task WaitForPortsWithoutQuorumAsync(EtcdMember inspected, CancellationToken cancellationToken)
    {
        EtcdMember[] silent = [.. members.Where(hosts.IsSilent)];
        if (!QuorumRule.IsMajority(members.Count - silent.Length, members.Count))
        {
            // A host without tunnels tests a port for a fixed time, which a short status does not have.
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(limits.SilentHost);
            await ProbeAsync(inspected, silent, limit.Token);
        }
    }

    private async Task ProbeAsync(EtcdMember from, EtcdMember[] silent, CancellationToken cancellationToken)
    {
        var probe = new UnreachableProbe(topology, hosts, etcd, [from], limits.Peer);
        await Task.WhenAll(silent.Select(member => probe.ObserveAsync(member, [], cancellationToken)));
    }
}
