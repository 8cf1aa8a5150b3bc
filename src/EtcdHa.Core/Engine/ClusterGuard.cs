using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Locks;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Decides whether a command may change the members' hosts. This class inspects all reachable hosts, including hosts that the command will
/// not change, and checks them against the <see cref="SafetyRules"/>. The check is repeated when the command locks the hosts. If a host
/// turns out to belong to another cluster, this class also prevents the command from connecting to that host again.
/// </summary>
/// <param name="hosts">The command's SSH connections to the hosts.</param>
/// <param name="newHealth">Creates a client for etcd's API.</param>
internal sealed class ClusterGuard(
    EtcdTopology topology, string stagingPath, ChangeRequest request, ClusterHosts hosts, Func<EtcdClusterClient> newHealth,
    int throttleLimit,
    TimeProvider clock) : IHostGuard
{
    // How long the result of inspecting the hosts stays valid. The hosts can change while a command waits at a confirmation prompt. If the
    // result is older than this limit when the command locks the hosts, the command therefore inspects the hosts again.
    private static readonly TimeSpan InspectionMaxAge = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, EtcdHostException> _foreign = new(StringComparer.Ordinal);
    private readonly ClusterFactsReader _reader = new(topology, stagingPath, request, hosts, newHealth, throttleLimit, clock);

    private ClusterFacts _facts = null!;
    private long _inspectedAt;
    private bool _hasLocked;

    public ChangeRequest Request => request;

    /// <summary>
    /// The topology that the command should use. Normally this is the operator's topology, unchanged. If that topology has no cluster ID
    /// and the cluster already exists, the cluster ID that was found on the hosts is added.
    /// </summary>
    public EtcdTopology Topology
        => topology.ClusterId is null && _facts.IsBootstrapped ? topology with { ClusterId = _facts.ClusterId } : topology;

    /// <summary>The members whose hosts have no etcd data of this cluster.</summary>
    public IReadOnlyList<EtcdMember> MembersWithoutData => [.. _facts.WithoutData.Select(h => h.Member)];

    /// <summary>Inspects the cluster and throws if one of the <see cref="SafetyRules"/> forbids the command. Changes nothing.</summary>
    /// <exception cref="EtcdClusterException"><c>BootstrapRefused</c>, <c>LocalStateStale</c>, <c>MinorVersionChange</c>,
    /// <c>OperationUnfinished</c>, <c>RestoreUnfinished</c>.</exception>
    /// <exception cref="EtcdHostException"><c>HostBelongsToOtherCluster</c>, <c>HostIdentityMismatch</c>,
    /// <c>MemberDataMissing</c>.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        await CheckAsync(topology.Members, cancellationToken);
        hosts.Guard = this;
    }

    /// <summary>Checks that a member's new host does not belong to another cluster.</summary>
    /// <exception cref="EtcdHostException"><c>HostBelongsToOtherCluster</c>.</exception>
    public async Task CheckNewHostAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        InspectedHost? host = await hosts.InspectAsync(member, InspectedHost.Query(topology, member), cancellationToken);
        if ((host is null ? RefusalOf(hosts.NameOf(member)) : HostIdentityRule.OfForeignHost(_facts, host)) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <summary>
    /// Performs two cleanup tasks that an earlier command may have left undone: recording the cluster ID in the topology, and removing the
    /// temporary files of a finished restore from the hosts. Do not call this method when -WhatIf is set.
    /// </summary>
    public async Task FinishBookkeepingAsync(HostRun run, CancellationToken cancellationToken)
    {
        if (topology.ClusterId is null && _facts is { IsBootstrapped: true, Staged.Topology: not null })
        {
            TopologyRecorder.RecordClusterId(topology, stagingPath, _facts.ClusterId!, run.Log.Warning);
        }

        if (request.Operation is not (ClusterOperation.Restore or ClusterOperation.Auxiliary))
        {
            foreach (InspectedHost host in UnfinishedRule.WithFinishedRestore(_facts))
            {
                HostSession session = await hosts.OpenAsync(host.Member, cancellationToken);
                session.Begin(run);
                await RestoreRecord.RemoveFolderAsync(session, topology, cancellationToken);
                await session.ReleaseLockAsync();
            }
        }
    }

    public EtcdHostException? RefusalOf(string hostName) => _foreign.GetValueOrDefault(hostName);

    public async Task LockedAsync(CancellationToken cancellationToken)
    {
        bool isFirstLock = !_hasLocked;
        _hasLocked = true;
        EtcdMember[] connected = [.. topology.Members.Where(hosts.IsConnected)];
        bool isCurrent = clock.GetElapsedTime(_inspectedAt) < InspectionMaxAge && connected.All(m => _facts.Hosts.Any(h => h.Member == m));
        if (isFirstLock && !isCurrent)
        {
            await CheckAsync(connected, cancellationToken);
        }
    }

    private async Task CheckAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        _facts = await _reader.InspectAsync(members, cancellationToken);
        _inspectedAt = clock.GetTimestamp();
        if (SafetyRules.Refusal(_facts, request) is { } refusal)
        {
            throw refusal;
        }

        foreach (InspectedHost host in _facts.Hosts)
        {
            if (HostIdentityRule.OfForeignHost(_facts, host) is { } foreign)
            {
                _foreign[host.HostName] = foreign;
                await hosts.CloseAsync(host.Member);
            }
        }
    }
}
