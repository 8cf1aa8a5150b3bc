using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using static EtcdHa.Core.Engine.FactLimits;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Collects the <see cref="ClusterFacts"/> from the staging folder, the hosts and etcd. Changes nothing. A member or a host that does not
/// answer is a fact, not an error.
/// </summary>
internal sealed class ClusterFactsReader(
    EtcdTopology topology, string stagingPath, ClusterHosts hosts, IEtcdClusterClient etcd, TimeProvider clock)
{
    private readonly HostFactsReader _hostReader = new(topology, hosts, clock);

    // The hosts that were connected, and whose inspection took longer than a dead host is waited for, or did not finish.
    private readonly ConcurrentDictionary<EtcdMember, bool> _slow = new();

    private readonly TaskCompletionSource<Task<ClusterFacts>> _queried = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the hosts and the members' health, so that a higher layer need not wait for the other facts.</summary>
    public Task<ClusterFacts> Queried => _queried.Task.Unwrap();

    /// <summary>The change that the command is about to make; null if the command changes nothing.</summary>
    public ChangeRequest? Request { get; init; }

    public FactLimits Limits { get; init; } = None;

    /// <summary>The maximum number of hosts to inspect at the same time.</summary>
    public int ThrottleLimit { get; init; } = topology.Members.Count;

    /// <summary>The client of a status, for <see cref="FactParts.Peers"/> and the second health check of slow members.</summary>
    public EtcdClusterClient? StatusClient { get; init; }

    /// <summary>A query of a higher layer that runs in the same batch as the inspection of a member's host.</summary>
    public Func<EtcdMember, HostQuery>? ExtraQuery { get; init; }

    /// <param name="resolved">Becomes <see cref="ClusterFacts.Topology"/>. It may know more than the topology of the queries.</param>
    /// <param name="members">The members whose hosts are inspected.</param>
    public async Task<ClusterFacts> ReadAsync(
        EtcdTopology resolved, IReadOnlyList<EtcdMember> members, FactParts parts, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limits.Cutoff);
        Task<ClusterFacts> inspecting = InspectAsync(resolved, parts.HasFlag(FactParts.Hosts) ? members : [], parts, limit.Token);
        Task<ClusterFacts> reading = WithEtcdAsync(inspecting, parts, limit.Token);
        LostHost[] returned = await new LostHostProbe(topology, etcd).ReturnedAsync(inspecting, reading, limit.Token);
        ClusterFacts facts = await WithHistoryAsync(await reading with { ReturnedHosts = returned }, limit.Token);
        cancellationToken.ThrowIfCancellationRequested();
        return facts with { IsCutOff = limit.IsCancellationRequested };
    }

    /// <summary>Queries etcd again, and keeps what is known about the hosts and the staging folder.</summary>
    public async Task<ClusterFacts> RequeryAsync(ClusterFacts known, FactParts parts, CancellationToken cancellationToken)
    {
        ClusterFacts facts = new(known.Topology, known.Staged, known.Hosts, clock.GetUtcNow())
        {
            Parts = parts | FactParts.Hosts,
            HostErrors = known.HostErrors,
            HasCommittedData = known.HasCommittedData,
            UnlistedMembers = known.UnlistedMembers,
        };
        facts = await WithEtcdAsync(Task.FromResult(facts), parts, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return facts;
    }

    /// <summary>Counts the keys of each member that has answered. A member that fails to count them is left out.</summary>
    public async Task<ClusterFacts> WithServedDataAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        EtcdMember[] members = [.. facts.View.Answers.Where(row => row.MemberId is not null).Select(row => row.Member!)];
        ServedData?[] sizes = await Task.WhenAll(members.Select(member => OrAsync(CountAsync(member), _ => null)));
        return facts with { Served = members.Zip(sizes).Where(m => m.Second is not null).ToDictionary(m => m.First.Name, m => m.Second!) };

        async Task<ServedData?> CountAsync(EtcdMember member) => await etcd.CallAsync(topology, member, ServedData.Read, cancellationToken);
    }

    private async Task<ClusterFacts> WithEtcdAsync(Task<ClusterFacts> inspecting, FactParts parts, CancellationToken cancellationToken)
    {
        Task<ClusterFacts> querying = QueryAsync(inspecting, parts, cancellationToken);
        _queried.TrySetResult(querying);
        ClusterFacts facts = await querying;
        Task<Dictionary<string, UnreachableState>> probing = ProbeUnreachableAsync(facts, cancellationToken);
        facts = await WithDetailsAsync(facts, parts, cancellationToken) with { UnreachableStates = await probing };
        if (Request is KeepDataRequest && facts is { HasQuorum: true, View.Endpoint: { } voter })
        {
            facts = await OrAsync(WithKubernetesAsync(facts, voter, cancellationToken), _ => facts);
        }

        // Only the database shows which members the cluster has removed.
        bool needsRemoved = facts.ListVerdict.InDoubt.Count > 0 || facts.Membership.Absent.Any(other => other.Content == HostContent.OwnData);
        if (needsRemoved && facts.View.Endpoint is { } endpoint && facts.HostOf(endpoint) is { } serving)
        {
            StoredMembers? stored =
                await OrAsync(HostDatabase.MembersAsync(hosts, endpoint, HostDatabase.PathOf(topology), cancellationToken), _ => null);
            facts = facts with { Hosts = [.. facts.Hosts.Select(host => host == serving ? host with { StoredMembers = stored } : host)] };
        }

        // The keys show whether the member list is outdated. Their revisions must be read after all other revisions.
        bool needsKeys = parts.HasFlag(FactParts.UidKeys) || FreshnessRule.MemberDifferences(facts).Any();
        return needsKeys
            ? await OrAsync(WithUidKeysAsync(facts, cancellationToken), e => facts with { UidKeyError = Describe(e, Limits.Cutoff) })
            : facts;
    }

    private async Task<ClusterFacts> WithKubernetesAsync(ClusterFacts facts, EtcdMember member, CancellationToken cancellationToken)
        => facts with { Kubernetes = await etcd.CallAsync(topology, member, KubernetesUse.Read, cancellationToken) };

    // A restore that the module runs itself probes the lost members with the old peers, and again before it replaces data.
    private async Task<Dictionary<string, UnreachableState>> ProbeUnreachableAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        bool printsRestore = Request is RestoreRequest && !ManagerRule.Allows(topology, Request);
        bool isNeeded = printsRestore || facts.Parts.HasFlag(FactParts.Peers);
        if (!isNeeded || facts.HasQuorum)
        {
            return [];
        }

        EtcdMember[] silent = [.. facts.Unreachable.Where(member => !facts.Answers(member))];
        TimeSpan timeout = printsRestore ? PeerProbe.Timeout : Limits.Peer;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        var probe = new UnreachableProbe(topology, hosts, etcd, [.. facts.OwnHosts.Select(host => host.Member)], timeout);
        UnreachableState[] states = await Task.WhenAll(silent.Select(member => probe.ObserveAsync(member, [facts.ClusterId], limit.Token)));
        return silent.Select(member => member.Name).Zip(states).ToDictionary();
    }

    private async Task<ClusterFacts> InspectAsync(
        EtcdTopology resolved, IReadOnlyList<EtcdMember> members, FactParts parts, CancellationToken cancellationToken)
    {
        var found = new HostFacts?[members.Count];
        var errors = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        ConcurrentBag<EtcdMember> timedOut = [];
        ConcurrentBag<EtcdMember> behindFailedProxy = [];
        OutageWaits waits = new(topology, members, hosts, etcd);
        await Parallel.ForAsync(0, members.Count, new ParallelOptions { MaxDegreeOfParallelism = ThrottleLimit }, async (i, _) =>
        {
            EtcdMember member = members[i];
            long start = clock.GetTimestamp();
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(Limits.Host);
            try
            {
                limit.Token.ThrowIfCancellationRequested();
                HostFacts host = await _hostReader.InspectAsync(
                    member, parts, ExtraQuery?.Invoke(member), Request?.NeedsHost(member) == true, limit.Token);
                found[i] = host;
                _slow[member] = clock.GetElapsedTime(start) > Limits.SilentHost;
                if (host.ClusterId is null || host.ClusterId == topology.ClusterId)
                {
                    BeginWaits(member);
                }
            }
            catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
            {
                errors[member.Name] = Describe(e, Limits.Host);
                if (e is EtcdHaException error)
                {
                    hosts.Remember(member, error);
                }

                if (HasProxyFailed(member, e))
                {
                    behindFailedProxy.Add(member);
                }

                // A host that accepts no connection has been given up before the limit for a host. A silent proxy does not show
                // whether its host is dead or slow.
                _slow[member] = e is OperationCanceledException or EtcdTimeoutException or EtcdSshException { IsLoginSlow: true }
                    or EtcdSshException { IsProxySilent: true }
                    || (e is EtcdSshException { Id: EtcdError.SshConnectTimeout } && clock.GetElapsedTime(start) > 2 * Limits.SilentHost);
                if (_slow[member] || e is EtcdSshException { Id: EtcdError.SshNoAnswer or EtcdError.SshConnectTimeout })
                {
                    timedOut.Add(member);
                }
            }
        });
        await waits.EndAsync();

        return new(resolved, ReadStagingFolder(), [.. found.OfType<HostFacts>()], clock.GetUtcNow())
        {
            Parts = parts,
            HostErrors = errors,
            TimedOutHosts = [.. members.Intersect(timedOut)],
            HaveAllProxiesFailed = behindFailedProxy.Count == topology.Members.Count,
        };

        // Other commands may never query the members of dead hosts.
        void BeginWaits(EtcdMember inspected)
        {
            if (Request is RestoreRequest)
            {
                waits.BeginForRestore(inspected, cancellationToken);
            }
            else if (parts.HasFlag(FactParts.Peers))
            {
                waits.BeginForStatus(inspected, Limits, cancellationToken);
            }
        }
    }

    private bool HasProxyFailed(EtcdMember member, Exception error) => error switch
    {
        EtcdSshException ssh => ssh.IsProxySilent || ssh.Id is EtcdError.SshProxyCommandFailed or EtcdError.SshProxyLoginFailed,
        OperationCanceledException => !hosts.IsConnected(member) && hosts.TargetOf(member).ProxyCommand is not null,
        _ => false,
    };

    // Checks the members' health while the hosts are inspected.
    private async Task<ClusterFacts> QueryAsync(Task<ClusterFacts> inspecting, FactParts parts, CancellationToken cancellationToken)
    {
        using var optional = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<IReadOnlyList<EtcdMember>> forcing = Task.FromResult<IReadOnlyList<EtcdMember>>([]);
        Task<DateTimeOffset?> expiry = Task.FromResult<DateTimeOffset?>(null);
        if (parts.HasFlag(FactParts.Peers) && StatusClient is { } client)
        {
            forcing = OrAsync(client.ForcingNewClusterAsync(topology, optional.Token), _ => []);
            expiry = OrAsync(client.EarliestPeerExpiryAsync(topology, optional.Token), _ => null);
        }

        ClusterFacts facts;
        try
        {
            IReadOnlyList<EtcdEndpointHealth> rows = parts.HasFlag(FactParts.Quorum)
                ? await etcd.CheckAsync(topology, cancellationToken)
                : await CheckRunningAsync(await inspecting, cancellationToken);

            // The checks of the ports hang if a firewall drops traffic. Once the members have answered, they get only a little more time.
            optional.CancelAfter(Limits.Member / 4);
            facts = await inspecting;
            facts = facts.With(await ViewOfAsync(facts, rows, parts, cancellationToken));
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            optional.CancelAfter(Limits.Member / 4);
            facts = await inspecting;
            facts = facts.With(ClusterView.NotQueried(facts.Topology, Describe(e, Limits.Cutoff)));
            facts = facts with { EtcdFailure = e as EtcdHaException };
        }

        EtcdMember[] slowMembers = [.. facts.View.Answers.Where(row => row.IsSlow).Select(row => row.Member!)];
        return facts with
        {
            ForcingNewCluster = await forcing,
            CertificateNotAfter = await WithCaExpiryAsync(facts, await expiry),
            SlowHosts = [.. facts.TimedOutHosts.Union(slowMembers).Where(member => _slow.GetValueOrDefault(member))],
        };
    }

    // The second check begins after the inspections, because they compete with etcd for the host's processors.
    private async Task<ClusterView> ViewOfAsync(
        ClusterFacts facts, IReadOnlyList<EtcdEndpointHealth> rows, FactParts parts, CancellationToken cancellationToken)
    {
        if (StatusClient is not null && rows.Any(row => row.IsSlow))
        {
            rows = await StatusClient.CheckSlowAgainAsync(topology, rows, Limits.SlowMember, cancellationToken);
        }

        var observer = new ClusterObserver(facts.Topology, etcd, hosts, clock);
        ClusterView view = await observer.ViewOfAsync(rows, facts.Hosts.ToDictionary(h => h.Member.Name, h => h.Etcd), cancellationToken);
        return view.IsTooSlow && StatusClient is null && parts.HasFlag(FactParts.Quorum)
            ? await observer.ObservePatientlyAsync([], cancellationToken)
            : view;
    }

    // The CA alone says nothing about the members' certificates, which expire years earlier.
    private async Task<DateTimeOffset?> WithCaExpiryAsync(ClusterFacts facts, DateTimeOffset? peers)
    {
        if (StatusClient is null || (peers is null && facts.Health.All(row => row.CertificateNotAfter is null)))
        {
            return null;
        }

        return new[] { peers, await OrAsync(StatusClient.CaExpiryAsync(topology, CancellationToken.None), _ => null) }.Min();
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

    // Compares the data and the connections of the healthy members, and reads the logs and databases of the others.
    private async Task<ClusterFacts> WithDetailsAsync(ClusterFacts facts, FactParts parts, CancellationToken cancellationToken)
    {
        Task<IReadOnlyList<EtcdDataComparison>> comparison = CompareAsync(facts, parts, cancellationToken);
        Task<HostFacts[]> explained = Task.WhenAll(facts.Hosts.Select(host => WithFaultsAsync(facts, host, parts, cancellationToken)));
        Task<FoundCauses> causes = parts.HasFlag(FactParts.Causes)
            ? new CauseReader(facts, hosts, clock).ReadAsync(cancellationToken)
            : Task.FromResult(FoundCauses.None);
        PeerChecks? peers = parts.HasFlag(FactParts.Peers) && StatusClient is { } client ? new(facts, client, Limits.Peer) : null;
        Task<string[]> listening = peers?.ListeningUnlistedAsync(cancellationToken) ?? Task.FromResult<string[]>([]);
        Task<PeerUrlCheck[]> peerUrls = peers?.PeerUrlsAsync(cancellationToken) ?? Task.FromResult<PeerUrlCheck[]>([]);
        PeerLink[] links = peers is null ? [] : await peers.LinksAsync(cancellationToken);
        EtcdMember[] awaiting = parts.HasFlag(FactParts.Peers) ? AwaitingFirstQuorum(facts) : [];

        return facts with
        {
            Hosts = [.. (await explained).Select(h => awaiting.Contains(h.Member) ? h with { IsAwaitingFirstQuorum = true } : h)],
            Comparison = await comparison,
            Links = links,
            PeerUrls = await peerUrls,
            ListeningUnlisted = await listening,
            Causes = await causes,
        };
    }

    private async Task<HostFacts> WithFaultsAsync(ClusterFacts facts, HostFacts host, FactParts parts, CancellationToken cancellationToken)
    {
        if (!parts.HasFlag(FactParts.Faults) || facts.IsForeign(host.Member))
        {
            return host;
        }

        if (!facts.IsUpToDate(host.Member))
        {
            return await _hostReader.ExplainAsync(host, cancellationToken);
        }

        // etcd refuses every read during a CORRUPT alarm, so only the database shows the UID key.
        return facts.View.IsCorrupt ? host with { HasUidKey = await OrAsync(SearchKeyAsync(), _ => null) } : host;

        async Task<bool?> SearchKeyAsync()
        {
            HostSession session = await hosts.OpenAsync(host.Member, cancellationToken);
            return await session.QueryAsync(HostDatabase.HasUidKeyQuery(topology), cancellationToken);
        }
    }

    // etcd completes no handshake before its first quorum. A handshake that hangs on the member's own host rules out the network, and a
    // prompt inspection rules out the load.
    private static EtcdMember[] AwaitingFirstQuorum(ClusterFacts facts)
    {
        IEnumerable<EtcdMember> hanging = facts.Health.Where(row => row is { HasHandshakeTimedOut: true, From: not null })
            .Select(row => row.Member).OfType<EtcdMember>();
        return facts.AreHostsSkipped || facts.RespondingClusterId is not null ? [] : [.. hanging.Except(facts.SlowHosts)];
    }

    private async Task<IReadOnlyList<EtcdDataComparison>> CompareAsync(
        ClusterFacts facts, FactParts parts, CancellationToken cancellationToken)
    {
        // During a CORRUPT alarm, only the comparison shows which member may be removed. Different versions may compute different hashes,
        // so their data is compared only if the operator has chosen a member.
        bool isNeeded = parts.HasFlag(FactParts.Comparison) || (parts.HasFlag(FactParts.Quorum) && facts.View.IsCorrupt);
        bool isComparable = facts.View.HasOneVersion || (Request is not null && facts.View.IsCorrupt);
        if (!isNeeded || !facts.HasQuorum || !isComparable)
        {
            return [];
        }

        return await OrAsync(
            DataComparison.CompareAsync(etcd, facts.View, cancellationToken),
            error => [.. facts.Quorum.Members.Select(m => new EtcdDataComparison
            {
                Topology = topology,
                Member = m.Member,
                Name = m.Name,
                State = EtcdDataState.Unknown,
                Reason = Describe(error, Limits.Cutoff),
            })]);
    }

    private async Task<ClusterFacts> WithUidKeysAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        string? reason = null;
        IReadOnlyDictionary<EtcdMember, UidKey> keys =
            await UidKey.ReadAllAsync(etcd, facts.Quorum, error => reason = error, cancellationToken);
        if (DataComparison.Sides(facts.Comparison).Length > 1)
        {
            keys = keys.Keys.Zip(await Task.WhenAll(keys.Select(key => WithHashAsync(key.Key, key.Value)))).ToDictionary();
        }

        return facts with { UidKeys = keys, UidKeyError = reason };

        // The hash is unknown once that revision is compacted.
        async Task<UidKey> WithHashAsync(EtcdMember member, UidKey key) => key.CreateRevision == 0
            ? key
            : key with { HashAtCreation = await OrAsync(HashAsync(member, key.CreateRevision), _ => null) };

        async Task<uint?> HashAsync(EtcdMember member, long revision)
            => (await etcd.HashAsync(topology, member, revision, cancellationToken)).Hash;
    }

    // Adds what the hosts' files show about the cluster's past: whether it ever had a quorum, and which members it had.
    private async Task<ClusterFacts> WithHistoryAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        if (!facts.IsBootstrapped)
        {
            facts = facts with { HasCommittedData = await OrAsync(HasCommittedDataAsync(facts, cancellationToken), _ => true) };
        }

        if (facts.RunningClusterId is null || facts.ListVerdict.Is(MemberListDoubt.Outdated))
        {
            facts = facts with { UnlistedMembers = await OrAsync(FindUnlistedMembersAsync(facts, cancellationToken), _ => []) };
        }

        return facts;
    }

    private StagedFacts ReadStagingFolder()
    {
        EtcdTopology? staged = StagedTopology.Find(stagingPath);
        var folder = new StagingFolder(stagingPath);
        return new(stagingPath)
        {
            Topology = staged,
            TopologyPath = folder.TopologyPath,
            Record = folder.Record,
            SeenSettings = SeenSettings.Read(folder),
            LostHosts = LostHost.ParseLines(folder.Files.ReadText(folder.LostHostsPath)),
            RestoreSource = folder.RestoreSource is { } source && File.Exists(source.Path) ? source : null,
            CaPath = folder.CaCertificatePath,
            CaKeyPath = folder.CaKeyPath,
            HasCaKey = File.Exists(folder.CaKeyPath),
            IsRotatingCa = new StagedRotation(folder).CurrentPhase is not null,
            WasLockedOut = new StagedRotation(folder).WasLockedOut,
            Ca = StagedMember.ReadCa(folder),
            Leaves = (from member in topology.Members
                      from name in KubeadmCertificates.LeafNames
                      let certificate = StagedMember.ReadCertificate(folder, folder.CertificatePath(StagedAs(member), name))
                      where certificate is not null
                      select KeyValuePair.Create((member.Name, name), certificate)).ToDictionary(),
        };

        // After an interrupted rename, the newest certificates may already be staged under the new name.
        EtcdMember StagedAs(EtcdMember member)
        {
            if (Request is not { Operation: ClusterOperation.ChangeMember } || !Request.IsTarget(member))
            {
                return member;
            }

            EtcdMember? renamed = staged?.Members.FirstOrDefault(m => m.Address == member.Address);
            return renamed is not null && folder.MissingCertificates(renamed).Count == 0 ? renamed : member;
        }
    }

    // Finds running members that an outdated topology lacks. Without a quorum, the member list comes from files on the hosts. These may
    // still list a member that was replaced, so a member counts only if its etcd answers. OldPeers has the ones that are silent.
    private async Task<IReadOnlyList<string>> FindUnlistedMembersAsync(ClusterFacts facts, CancellationToken cancellationToken)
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

    // A data directory is no evidence of a past quorum, because etcd creates it before the first one. A revision above 1 is, and so is a
    // Raft index above the number of members. An unreadable database counts as committed data.
    private async Task<bool> HasCommittedDataAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        DataPosition?[] positions = await Task.WhenAll(facts.Members.Select(
            host => HostDatabase.PositionAsync(hosts, host.Member, HostDatabase.PathOf(topology), cancellationToken)));
        return positions.Any(p => p is null || p.Revision > 1 || p.Index > (ulong)topology.Members.Count);
    }
}
