using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>
/// The safety check that every command passes before it changes a member's host. The guard inspects all reachable hosts, including hosts
/// that the command does not target, and applies <see cref="SafetyRules"/>. Afterwards the guard blocks connections to hosts of another
/// cluster, and checks the rules again when the command takes the hosts' locks.
/// </summary>
/// <param name="hosts">The command's connections.</param>
/// <param name="newHealth">Creates a client for etcd's API.</param>
internal sealed class ClusterGuard(
    EtcdTopology topology, string stagingPath, ChangeRequest request, ClusterHosts hosts, Func<EtcdClusterClient> newHealth,
    int throttleLimit,
    TimeProvider clock) : IHostGuard
{
    // A command that takes its locks this soon has not waited for a confirmation, so a second inspection would find the same.
    private static readonly TimeSpan InspectionMaxAge = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan ProbeTime = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, EtcdHostException> _foreign = new(StringComparer.Ordinal);

    private ClusterFacts _facts = null!;
    private long _inspectedAt;
    private bool _hasLocked;

    public ChangeRequest Request => request;

    /// <summary>
    /// The topology to work with. If the cluster has been bootstrapped, the topology has the cluster ID, even if no ID was recorded.
    /// </summary>
    public EtcdTopology Topology
        => topology.ClusterId is null && _facts.IsBootstrapped ? topology with { ClusterId = _facts.ClusterId } : topology;

    /// <summary>The members whose hosts have none of the cluster's data.</summary>
    public IReadOnlyList<EtcdMember> MembersWithoutData => [.. _facts.WithoutData.Select(h => h.Member)];

    /// <summary>Inspects the cluster and applies the rules. Changes nothing.</summary>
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
    /// Completes the bookkeeping of earlier runs: records the cluster ID, and removes the working files of a finished restore. Must not be
    /// called with -WhatIf.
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
        _facts = await InspectAsync(members, cancellationToken);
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

    private async Task<ClusterFacts> InspectAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        var found = new InspectedHost?[members.Count];
        await Parallel.ForAsync(
            0, members.Count, new ParallelOptions { MaxDegreeOfParallelism = throttleLimit, CancellationToken = cancellationToken },
            async (i, token) => found[i] = await hosts.InspectAsync(members[i], InspectedHost.Query(topology, members[i]), token));

        // A restore does not resolve its topology against the staging folder, because it replaces the token.
        EtcdTopology? staged = StagedTopology.Find(stagingPath);
        EtcdTopology known = topology with
        {
            ClusterId = topology.ClusterId ?? staged?.ClusterId,
            InitialClusterToken = (topology.IsTokenGenerated ? staged ?? topology : topology).InitialClusterToken,
        };
        StagedFacts local = ReadStagingFolder(staged);
        ClusterFacts facts = await WithMemberListAsync(
            new(known, local, [.. found.OfType<InspectedHost>()], clock.GetUtcNow()), cancellationToken);
        return facts with
        {
            HasCommittedData = !facts.IsBootstrapped && await HasCommittedDataAsync(facts, cancellationToken),
            UnlistedMembers = facts.RunningClusterId is null ? await FindUnlistedMembersAsync(facts, cancellationToken) : [],
        };
    }

    private StagedFacts ReadStagingFolder(EtcdTopology? staged)
    {
        var folder = new StagingFolder(stagingPath);
        return new(stagingPath)
        {
            Topology = staged,
            HasCaKey = File.Exists(folder.CaKeyPath),
            IsRotatingCa = new StagedRotation(folder).CurrentPhase is not null,
            Ca = StagedMember.ReadCertificate(folder, folder.CaCertificatePath),
            Leaves = (from member in topology.Members
                      from name in KubeadmCertificates.LeafNames
                      let certificate = StagedMember.ReadCertificate(folder, folder.CertificatePath(StagedAs(member), name))
                      where certificate is not null
                      select KeyValuePair.Create((member.Name, name), certificate)).ToDictionary(),
        };

        // An interrupted rename has staged the member's newest certificates under the new name.
        EtcdMember StagedAs(EtcdMember member) => request.Operation is ClusterOperation.ChangeMember && request.IsTarget(member)
            && staged?.Members.FirstOrDefault(m => m.Address == member.Address) is { } renamed
            && folder.MissingCertificates(renamed).Count == 0 ? renamed : member;
    }

    // Only members with a running etcd are queried, so a host that is down does not cause a second timeout.
    private async Task<ClusterFacts> WithMemberListAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        EtcdTopology running = topology with
        {
            Members = [.. facts.Hosts.Where(h => h.Etcd.Own.Count > 0 && facts.RoleOf(h) != HostRole.Foreign).Select(h => h.Member)],
        };
        if (running.Members.Count == 0)
        {
            return facts;
        }

        await using EtcdClusterClient health = newHealth();
        try
        {
            EtcdEndpointHealth? endpoint = (await health.CheckAsync(running, cancellationToken))
                .Where(row => row is { HasQuorum: true, ClusterId: not null })
                .MaxBy(row => (row.ClusterId == facts.ClusterId, row.IsLeader == true));
            IReadOnlyList<EtcdClusterMember>? list = endpoint is not null && endpoint.ClusterId == facts.ClusterId
                ? await health.MembersAsync(running, endpoint.Member!, cancellationToken)
                : null;
            return facts with { RunningClusterId = endpoint?.ClusterId, MemberList = list is { Count: > 0 } ? list : null };
        }
        catch (EtcdCertificateException)
        {
            // Without a client certificate, only the hosts' facts are available. A command that needs etcd's API reports this error itself.
            return facts;
        }
    }

    // Without a quorum, the last known member list comes from the hosts' files. A listed address that is not in the topology belongs either
    // to a lost host that the operator has replaced in the topology, or to a live member that is missing from a stale topology.
    private async Task<IReadOnlyList<string>> FindUnlistedMembersAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        string?[] found = await Task.WhenAll(facts.Members.SelectMany(h => h.KnownMembers).DistinctBy(known => known.PeerUrl).Select(
            async known => MemberUrl.Parse(known.PeerUrl)?.Host is { } address
                && topology.Members.All(m => m.Address != address && m.DnsName != address) && await IsAliveAsync(new(address, address))
                    ? $"{known.Name} at {known.PeerUrl}"
                    : null));
        return [.. found.OfType<string>()];

        // The host's SSH key may be unknown and etcd may be stopped, so try both SSH and etcd's API.
        async Task<bool> IsAliveAsync(EtcdMember member)
        {
            HostEtcd? host = await hosts.TryQueryAsync(member, HostEtcd.Query(topology, member), ProbeTime, cancellationToken);
            await hosts.CloseAsync(member);
            if (host is not null)
            {
                return host.DataIds is { } ids && EtcdIds.Hex(ids.ClusterId) == facts.ClusterId;
            }

            await using EtcdClusterClient health = newHealth();
            try
            {
                // The name selects the client certificate in the staging folder.
                EtcdTopology alone = topology with { Members = [member with { Name = topology.Members[0].Name }] };
                return (await health.CheckAsync(alone, cancellationToken))[0].ClusterId == facts.ClusterId;
            }
            catch (EtcdCertificateException)
            {
                return false;
            }
        }
    }

    // etcd creates its data directory before it has a quorum. Until then, the Raft log has one entry for each initial member, and nothing
    // else has been applied. An unreadable database is assumed to hold committed data.
    private async Task<bool> HasCommittedDataAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        DataPosition?[] positions = await Task.WhenAll(facts.Members.Select(
            host => HostDatabase.PositionAsync(hosts, host.Member, HostDatabase.PathOf(topology), cancellationToken)));
        return positions.Any(p => p is null || p.Revision > 1 || p.Index > (ulong)topology.Members.Count);
    }
}
