using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>Collects the <see cref="ClusterFacts"/> from the staging folder, the hosts and etcd. Changes nothing.</summary>
/// <param name="request">The change that the command is about to make; null if the command changes nothing.</param>
/// <param name="hosts">The command's SSH connections to the hosts.</param>
/// <param name="newHealth">Creates a client for etcd's API.</param>
internal sealed class ClusterFactsReader(
    EtcdTopology topology, string stagingPath, ChangeRequest? request, ClusterHosts hosts, Func<EtcdClusterClient> newHealth,
    int throttleLimit, TimeProvider clock)
{
    private static readonly TimeSpan ProbeTime = TimeSpan.FromSeconds(10);

    public async Task<ClusterFacts> InspectAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        var found = new InspectedHost?[members.Count];
        await Parallel.ForAsync(
            0, members.Count, new ParallelOptions { MaxDegreeOfParallelism = throttleLimit, CancellationToken = cancellationToken },
            async (i, token) => found[i] = await hosts.InspectAsync(members[i], InspectedHost.Query(topology, members[i]), token));
        ClusterFacts facts = await WithMemberListAsync(WithStagingFolder(found.OfType<InspectedHost>()), cancellationToken);
        return await WithHistoryAsync(facts, cancellationToken);
    }

    /// <summary>Combines the inspected hosts with the contents of the staging folder.</summary>
    public ClusterFacts WithStagingFolder(IEnumerable<InspectedHost> inspected)
    {
        // If the command's topology lacks the cluster ID or the initial-cluster-token, take the missing value from the topology in the
        // staging folder. For example, Restore-EtcdCluster has no token at this point, because it generates a new token later.
        EtcdTopology? staged = StagedTopology.Find(stagingPath);
        EtcdTopology known = topology with
        {
            ClusterId = topology.ClusterId ?? staged?.ClusterId,
            ClusterUid = topology.ClusterUid ?? staged?.ClusterUid,
            InitialClusterToken = (topology.IsTokenGenerated ? staged ?? topology : topology).InitialClusterToken,

            // Only a restore gets a topology whose recorded settings have not been read yet.
            BackupSchedule = request is { Operation: ClusterOperation.Restore }
                ? RecordedSettings.Apply(topology, stagingPath).BackupSchedule : topology.BackupSchedule,
        };
        return new(known, ReadStagingFolder(staged), [.. inspected], clock.GetUtcNow());
    }

    /// <summary>Adds what the hosts' files show about the cluster's past: whether it ever had a quorum, and which members it had.</summary>
    public async Task<ClusterFacts> WithHistoryAsync(ClusterFacts facts, CancellationToken cancellationToken) => facts with
    {
        HasCommittedData = !facts.IsBootstrapped && await HasCommittedDataAsync(facts, cancellationToken),
        UnlistedMembers = facts.RunningClusterId is null || facts.IsMemberListOutdated
            ? await FindUnlistedMembersAsync(facts, cancellationToken)
            : [],
    };

    private StagedFacts ReadStagingFolder(EtcdTopology? staged)
    {
        var folder = new StagingFolder(stagingPath);
        return new(stagingPath)
        {
            Topology = staged,
            Record = folder.Record,
            HasCaKey = File.Exists(folder.CaKeyPath),
            IsRotatingCa = new StagedRotation(folder).CurrentPhase is not null,
            Ca = StagedMember.ReadCertificate(folder, folder.CaCertificatePath),
            Leaves = (from member in topology.Members
                      from name in KubeadmCertificates.LeafNames
                      let certificate = StagedMember.ReadCertificate(folder, folder.CertificatePath(StagedAs(member), name))
                      where certificate is not null
                      select KeyValuePair.Create((member.Name, name), certificate)).ToDictionary(),
        };

        // Returns the member with the name under which the staging folder stores its newest certificates. Normally, this is the member's
        // current name. If a command that renames the member was interrupted, the certificates may already be stored under the new name.
        EtcdMember StagedAs(EtcdMember member) => request is { Operation: ClusterOperation.ChangeMember }
            && request.IsTarget(member) && staged?.Members.FirstOrDefault(m => m.Address == member.Address) is { } renamed
            && folder.MissingCertificates(renamed).Count == 0 ? renamed : member;
    }

    // Queries etcd for its member list, and adds the list to the facts about the cluster. Only hosts on which a running etcd was found are
    // queried. This avoids waiting for a second timeout on a host that did not respond over SSH.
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
            EtcdEndpointHealth[] serving =
                [.. (await health.CheckAsync(running, cancellationToken)).Where(row => row is { HasQuorum: true, ClusterId: not null })];
            EtcdEndpointHealth? endpoint = serving.MaxBy(row => (row.ClusterId == facts.ClusterId, row.IsLeader == true));
            IReadOnlyList<EtcdClusterMember>? list = endpoint is not null && endpoint.ClusterId == facts.ClusterId
                ? await health.MembersAsync(running, endpoint.Member!, cancellationToken)
                : null;
            facts = facts with { RunningClusterId = endpoint?.ClusterId, MemberList = list is { Count: > 0 } ? list : null };

            // The keys show whether the member list is outdated. That matters only for a rollback, or if the topology differs.
            bool needsKeys = list is not null && (request is { RollsBack: true } || FreshnessRule.MemberDifferences(facts).Any());
            EtcdMember[] voters = needsKeys ? [.. serving.Select(row => row.Member!)] : [];
            return facts with { UidKeys = await UidKey.ReadAllAsync(health, running, voters, _ => { }, cancellationToken) };
        }
        catch (EtcdCertificateException)
        {
            // etcd cannot be queried without a client certificate, so continue without etcd's member list. If the command needs etcd's API
            // later, it reports the certificate error at that point.
            return facts;
        }
    }

    // Finds running members that the topology does not list, which shows that the topology is outdated. This method is used when the
    // cluster has no quorum, so it reads the member list from files on the hosts instead of querying etcd. Those files may still list a
    // member that was replaced after its host was lost, so a member is returned only if its host responds.
    private async Task<IReadOnlyList<string>> FindUnlistedMembersAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        string?[] found = await Task.WhenAll(facts.Members.SelectMany(h => h.KnownMembers).DistinctBy(known => known.PeerUrl).Select(
            async known => MemberUrl.Parse(known.PeerUrl)?.Host is { } address
                && topology.Members.All(m => m.Address != address && m.DnsName != address) && await IsAliveAsync(new(address, address))
                    ? $"{known.Name} at {known.PeerUrl}"
                    : null));
        return [.. found.OfType<string>()];

        // Checks whether a host responds and still belongs to this cluster. The host is queried over SSH first, because SSH works even if
        // etcd is stopped. If SSH fails, for example because the host key is unknown, the host is queried through etcd's API.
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
                // The health check selects its client certificate by member name, but the staging folder has no certificate for a member
                // that is not in the topology. Query this member under the name of the topology's first member, so that the check finds a
                // certificate.
                EtcdTopology alone = topology with { Members = [member with { Name = topology.Members[0].Name }] };
                return (await health.CheckAsync(alone, cancellationToken))[0].ClusterId == facts.ClusterId;
            }
            catch (EtcdCertificateException)
            {
                return false;
            }
        }
    }

    // Checks whether the cluster ever had a quorum. An existing data directory is no evidence, because etcd creates it before the first
    // quorum. The method reads the members' databases instead: a revision above 1, or a Raft index above the number of members, shows a
    // past quorum. If a database cannot be read, the method returns true.
    private async Task<bool> HasCommittedDataAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        DataPosition?[] positions = await Task.WhenAll(facts.Members.Select(
            host => HostDatabase.PositionAsync(hosts, host.Member, HostDatabase.PathOf(topology), cancellationToken)));
        return positions.Any(p => p is null || p.Revision > 1 || p.Index > (ulong)topology.Members.Count);
    }
}
