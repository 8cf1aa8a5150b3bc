using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Engine.Collect;

/// <summary>The part of <see cref="FactCollector"/> that queries etcd. Each method returns one part of the facts.</summary>
internal sealed class EtcdReader(EtcdTopology topology, ClusterHosts hosts, IEtcdClusterClient etcd, FactLimits limits)
{
    /// <param name="inspecting">Awaited only if the quorum is not requested. The health is otherwise checked meanwhile.</param>
    public async Task<IReadOnlyList<EtcdEndpointHealth>> CheckHealthAsync(
        Task<ClusterFacts> inspecting, FactParts parts, CancellationToken cancellationToken)
        => parts.HasFlag(FactParts.Quorum)
            ? await etcd.CheckAsync(topology, cancellationToken)
            : await CheckRunningAsync(await inspecting, cancellationToken);

    /// <param name="comparesVersions">Whether different versions, which may compute different hashes, are compared in an alarm.</param>
    public async Task<Fact<IReadOnlyList<EtcdDataComparison>>> CompareAsync(
        ClusterFacts facts, FactParts parts, bool comparesVersions, CancellationToken cancellationToken)
    {
        // During a CORRUPT alarm, only the comparison shows which member may be removed.
        bool isNeeded = parts.HasFlag(FactParts.Comparison) || (parts.HasFlag(FactParts.Quorum) && facts.View.IsCorrupt);
        bool isComparable = facts.View.HasOneVersion || (comparesVersions && facts.View.IsCorrupt);
        if (!isNeeded || !facts.HasQuorum || !isComparable)
        {
            return new NotRequested();
        }

        return await FactLimits.OrAsync(
            DataComparison.CompareAsync(etcd, facts.View, cancellationToken),
            error => [.. facts.Quorum.Members.Select(m => new EtcdDataComparison
            {
                Topology = topology,
                Member = m.Member,
                Name = m.Name,
                State = EtcdDataState.Unknown,
                Reason = FactLimits.Describe(error, limits.Cutoff),
            })]);
    }

    /// <summary>Has failed only if no healthy voter has answered.</summary>
    public async Task<Fact<IReadOnlyDictionary<EtcdMember, UidKey>>> ReadUidKeysAsync(
        ClusterFacts facts, CancellationToken cancellationToken)
    {
        string? reason = null;
        Fact<IReadOnlyDictionary<EtcdMember, UidKey>> read = await FactLimits.TryAsync(ReadAsync(), limits.Cutoff);
        return read is IReadOnlyDictionary<EtcdMember, UidKey> { Count: 0 } && reason is not null ? new Failed(reason) : read;

        async Task<IReadOnlyDictionary<EtcdMember, UidKey>> ReadAsync()
        {
            IReadOnlyDictionary<EtcdMember, UidKey> keys =
                await UidKey.ReadAllAsync(etcd, facts.Quorum, error => reason = error, cancellationToken);
            if (DataComparison.Sides(facts.Data.Compared).Length < 2)
            {
                return keys;
            }

            return keys.Keys.Zip(await Task.WhenAll(keys.Select(key => WithHashAsync(key.Key, key.Value)))).ToDictionary();
        }

        // The hash is unknown once that revision is compacted.
        async Task<UidKey> WithHashAsync(EtcdMember member, UidKey key) => key.CreateRevision == 0
            ? key
            : key with { HashAtCreation = await FactLimits.OrAsync(HashAsync(member, key.CreateRevision), _ => null) };

        async Task<uint?> HashAsync(EtcdMember member, long revision)
            => (await etcd.HashAsync(topology, member, revision, cancellationToken)).Hash;
    }

    /// <summary>Counts the keys of each member that has answered. A member that fails to count them is left out.</summary>
    public async Task<Fact<IReadOnlyDictionary<string, ServedData>>> CountKeysAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        EtcdMember[] members = [.. facts.View.Answers.Where(row => row.MemberId is not null).Select(row => row.Member!)];
        ServedData?[] sizes = await Task.WhenAll(members.Select(member => FactLimits.OrAsync(CountAsync(member), _ => null)));
        if (sizes.All(size => size is null))
        {
            return new Failed("no member has counted its keys");
        }

        return members.Zip(sizes).Where(m => m.Second is not null).ToDictionary(m => m.First.Name, m => m.Second!);

        async Task<ServedData?> CountAsync(EtcdMember member) => await etcd.CallAsync(topology, member, ServedData.Read, cancellationToken);
    }

    public async Task<Fact<KubernetesUse>> ReadKubernetesAsync(ClusterFacts facts, FactParts parts, CancellationToken cancellationToken)
    {
        if (!parts.HasFlag(FactParts.Kubernetes) || facts is not { HasQuorum: true, View.Endpoint: { } voter })
        {
            return new NotRequested();
        }

        return await FactLimits.TryAsync(etcd.CallAsync(topology, voter, KubernetesUse.Read, cancellationToken), limits.Cutoff);
    }

    public async Task<Fact<IReadOnlyDictionary<string, UnreachableState>>> ProbeUnreachableAsync(
        ClusterFacts facts, FactParts parts, CancellationToken cancellationToken)
    {
        // A dead member costs a second timeout, which is not worth it after a health check of all members has found a quorum.
        bool hasAskedAll = parts.HasFlag(FactParts.Quorum) && facts.HasQuorum;
        if (!parts.HasFlag(FactParts.Unreachable) || hasAskedAll)
        {
            return new NotRequested();
        }

        EtcdMember[] silent = [.. facts.Unreachable.Where(member => !facts.Answers(member))];
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(limits.Peer);
        var probe = new UnreachableProbe(topology, hosts, etcd, [.. facts.OwnHosts.Select(host => host.Member)], limits.Peer);
        UnreachableState[] states = await Task.WhenAll(silent.Select(member => probe.ObserveAsync(member, [facts.ClusterId], limit.Token)));
        return silent.Select(member => member.Name).Zip(states).ToDictionary();
    }

    // Finds running members that an outdated topology lacks. Without a quorum, the member list comes from files on the hosts. These may
    // still list a member that was replaced, so a member counts only if its etcd answers. OldPeers has the ones that are silent.
    public async Task<IReadOnlyList<string>> FindUnlistedMembersAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        var named = from host in facts.Members
                    from known in host.KnownMembers.Take(MostHosts.MaxAddresses)
                    let url = known.PeerUrlFor(topology)
                    where url is not null && !topology.HasMemberAt(url.Host)
                    select (Witness: host.Member, Address: url.Host, Description: $"{known.NameOrHost} at {url}");
        string?[] found = await Task.WhenAll(named.DistinctBy(peer => peer.Address).Select(
            async peer => await AnswersAsync(peer.Address, peer.Witness) ? peer.Description : null));
        return [.. found.OfType<string>()];

        async Task<bool> AnswersAsync(string address, EtcdMember witness)
        {
            // The name selects the staged client certificate, and the SSH target is the start of a tunnel.
            EtcdMember peer = new(topology.Members[0].Name, address) { Ssh = witness.SshTargetOrDefault() };
            return (await etcd.CheckAsync(topology with { Members = [peer] }, cancellationToken))[0].ClusterId == facts.ClusterId;
        }
    }

    // Queries only the hosts on which etcd runs. A host that did not answer over SSH would cost a second timeout. A DNS
    // name may lead to another host by now.
    private async Task<IReadOnlyList<EtcdEndpointHealth>> CheckRunningAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        EtcdMember[] running =
        [
            .. facts.OwnHosts.Where(h => h.Etcd.IsRunning || (h.Member.DnsName is not null && facts.IsBootstrapped))
                .Select(h => h.Member),
        ];

        // The first members of an installation complete no handshake until they are a majority.
        bool isFirstInstallation = !facts.IsBootstrapped && facts.Hosts.Count == topology.Members.Count
            && running.All(member => facts.HostOf(member)!.Recorded(OperationKind.Installation) is not null);
        if (isFirstInstallation && running.Length < facts.Majority)
        {
            running = [];
        }

        IReadOnlyList<EtcdEndpointHealth> rows =
            running.Length == 0 ? [] : await etcd.CheckAsync(topology with { Members = running }, cancellationToken);
        return [.. rows, .. topology.Members.Except(running).Select(NotQueried)];

        EtcdEndpointHealth NotQueried(EtcdMember member)
            => new() { Endpoint = member.ClientUrl(topology), Member = member, Healthy = false, Took = default, Error = "not queried" };
    }
}
