using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Restore;

/// <summary>Looks for survivors of the cluster outside the plan of a restore. Changes nothing.</summary>
/// <param name="isResumed">Whether an interrupted run of this restore has passed the checks. Silent peers then count as gone.</param>
internal sealed class OldHostSearch(ClusterContext context, RestoreRequest request, RestoreState state, bool isResumed)
{
    private EtcdTopology Original => request.Original ?? context.Topology;

    // A new workstation has the old CA only in the backup.
    private PlacedCertificate[] Cas => field ??=
    [
        .. new[] { SavedCa, context.Guard?.Facts.Staged.Ca }.Concat(context.Guard?.Facts.OwnHosts.Select(host => host.Ca) ?? [])
            .OfType<PlacedCertificate>(),
    ];

    private PlacedCertificate? SavedCa
    {
        get
        {
            string? saved = request is { SnapshotPath: { } path, SourceCluster: null } ? new BackupFiles(path).ReadCa() : null;
            return saved is null ? null : new(saved, default);
        }
    }

    private ClusterIdentity Cluster => field ??= WithSavedCa(context.Guard?.Facts.Identity ?? ClusterIdentity.Of(Original));

    private string StopCommand => Original.ManagedBy == EtcdManager.Systemd
        ? new SystemdInstructions(state.Facts).Systemctl("disable --now", state.Members[0])
        : $"mv {MemberItems.ManifestPath} {MemberItems.StoppedManifestPath}";

    public async Task<OldHosts> FindAsync(CancellationToken cancellationToken)
    {
        if (request.IsCopy)
        {
            return OldHosts.None;
        }

        ClusterFacts facts = state.Facts;
        EtcdTopology? staged = StagedTopology.Find(context.StagingPath);
        bool isOwn = staged is not null && TopologyComparison.IsSameCluster(staged, Original);
        IReadOnlyList<OldPeer> named = OldPeers.Of(facts, request, isOwn ? staged : null);
        OldPeer[] peers = [.. named.Concat(await HintsAsync(facts, cancellationToken)).DistinctBy(peer => peer.Address)];
        OldPeer[] lost = [.. context.Topology.Members.Where(member => !state.Hosts.ContainsKey(member.Name)).Select(AsLost)];
        if (peers.Length == 0 && lost.Length == 0)
        {
            return OldHosts.None;
        }

        PeerProbe probe = await ProbeAsync(cancellationToken);
        return new(await Task.WhenAll(peers.Concat(lost).Select(peer => InspectAsync(peer, probe, cancellationToken))))
        {
            StopCommand = StopCommand,
        };
    }

    /// <summary>
    /// Finds the lost hosts on which the old cluster has a quorum again. Nothing less stops a restore that has replaced all data.
    /// </summary>
    public async Task<OldHosts> FindReturnedAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<LostHost>?[] recorded = await Task.WhenAll(
            state.Members.Select(member => context.Hosts.QueryIfReachableAsync(member, LostHost.Query, cancellationToken)));
        LostHost[] lost =
            [.. recorded.SelectMany(hosts => hosts ?? []).Where(host => host.ClusterId != state.Desired.ClusterId).Distinct()];
        if (lost.Length == 0)
        {
            return OldHosts.None;
        }

        PeerProbe probe = await ProbeAsync(cancellationToken);
        OldHost?[] found = await Task.WhenAll(lost.Select(AskAsync));
        return new([.. found.OfType<OldHost>()]) { StopCommand = StopCommand };

        async Task<OldHost?> AskAsync(LostHost host)
        {
            PeerAnswer? answer = await probe.AskAsync(host.Address, host.ClientPort, cancellationToken);
            return answer is { HasQuorum: true } && answer.Health.ClusterId == host.ClusterId
                ? new(new(host.Address, Url: null, "the record of the lost hosts"), OldHostState.Running) { Quorum = answer.Members }
                : null;
        }
    }

    /// <summary>
    /// Inspects some of the hosts that an earlier search has found, and keeps its result for the others. It always queries the lost
    /// members: a closed port may have opened since, and a silent one is waited for only once.
    /// </summary>
    public async Task<OldHosts> InspectAgainAsync(OldHosts found, Func<OldHost, bool> isDue, CancellationToken cancellationToken)
    {
        if (!found.All.Any(IsDue))
        {
            return found;
        }

        PeerProbe probe = await ProbeAsync(cancellationToken);
        return found with
        {
            All = await Task.WhenAll(
                found.All.Select(async host => IsDue(host) ? await InspectAsync(host.Peer, probe, cancellationToken) : host)),
        };

        bool IsDue(OldHost host) => host.Peer.IsLost || isDue(host);
    }

    private OldPeer AsLost(EtcdMember member)
        => new(MemberUrl.Parse(member.PeerUrl(context.Topology))!, "the topology") { Member = member, IsLost = true };

    // The operator has declared the member lost, so only a sign of life counts against that.
    private async Task<OldHost> InspectLostAsync(OldPeer peer, CancellationToken cancellationToken)
    {
        EtcdMember[] reachable = [.. state.Hosts.Values.Select(host => host.Member)];
        var probe = new UnreachableProbe(context.Topology, context.Hosts, context.Etcd, reachable, PeerProbe.Timeout);
        EtcdMember member = peer.Member!;
        UnreachableState found = await probe.ObserveAsync(member, Cluster.ClusterIds, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        if (request.IsStoppedBy(member, found))
        {
            return new(peer, OldHostState.Running) { Lost = found };
        }

        if (found != UnreachableState.Gone)
        {
            context.Events.Warning(RestoreRule.LostMemberWarning(context.Topology, member, found));
        }

        return new(peer, OldHostState.Gone) { Lost = found };
    }

    private async Task<PeerProbe> ProbeAsync(CancellationToken cancellationToken)
        => new(context, new EtcdHealthClient(), state.Members[0], await CredentialsAsync(cancellationToken));

    private ClusterIdentity WithSavedCa(ClusterIdentity cluster) => cluster with { Cas = [.. cluster.Cas, .. SavedCa?.Fingerprints ?? []] };

    // The hints matter only if no database has a list with other members.
    private async Task<IEnumerable<OldPeer>> HintsAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        EtcdTopology topology = context.Topology;
        bool hasList = !topology.MemberListGuessed && facts.Hosts.Any(host => host.StoredMembers?.Current.Count > 1);
        IEnumerable<OldPeer>[] found = await Task.WhenAll(facts.OwnHosts.Where(host => !hasList && host.IsInstalled).Select(async host =>
        {
            MemberUrl own = MemberUrl.Parse(host.Member.PeerUrl(topology))!;
            PeerHints? hints = await context.Hosts.QueryIfReachableAsync(
                host.Member, PeerHints.Query(topology.DataDir, own.Port, readsData: true), cancellationToken);
            return (hints?.Peers ?? []).Where(address => !topology.HasMemberAt(address))
                .Select(address => new OldPeer(own with { Host = address }, $"the host of {host.Member}") { MayBeSilent = true });
        }));
        return found.SelectMany(peers => peers);
    }

    private async Task<EtcdClientCredentials?> CredentialsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return ClientCertificateFiles.Read(context.StagingPath, Original, Original.Members[0], EtcdClientIdentity.Healthcheck);
        }
        catch (EtcdCertificateException)
        {
            EtcdTopology reachable = context.Topology with { Members = state.Members };
            return await HostCredentials.FindAnyAsync(context.Hosts, reachable, cancellationToken);
        }
    }

    // A new workstation may be able to use only one of SSH, etcd's API and the peer port.
    private async Task<OldHost> InspectAsync(OldPeer peer, PeerProbe probe, CancellationToken cancellationToken)
    {
        if (peer.IsLost)
        {
            return await InspectLostAsync(peer, cancellationToken);
        }

        bool isDeclared = isResumed || request.LostMembers.Contains(peer.Address);
        if (peer.Url is null)
        {
            return new(peer, isDeclared ? OldHostState.Gone : Unknown(peer));
        }

        using var asking = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<PlacedCertificate?> certificate = probe.CertificateAsync(peer.Url, asking.Token);
        Task<PeerAnswer?> question =
            probe.AskAsync(peer.Url.Host, (peer.Member ?? Original.Members[0]).EffectiveClientPort(Original), asking.Token);
        HostFacts? host = await LogInAsync(peer, cancellationToken);

        // A static pod without data serves nothing. A service may have its data where the inspection does not look.
        if (host is { ClusterId: null, Etcd.ReadFailure: null } && Original.ManagedBy != EtcdManager.Systemd)
        {
            await asking.CancelAsync();
            await Task.WhenAll(certificate, question).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return new(peer, StateOf(host, peer.Member!)) { HasAnswered = true };
        }

        PeerAnswer? answer = await question;
        PlacedCertificate? presented = await certificate;
        OldHostState found;
        if (host is not null && (answer is null || OwnerOf(host) == Ownership.Foreign))
        {
            found = StateOf(host, peer.Member!);
        }
        else
        {
            found = answer is null ? StateOf(presented, peer) : StateOf(answer, peer);
        }

        return new(peer, found == OldHostState.Silent && isDeclared ? OldHostState.Gone : found)
        {
            Quorum = answer is { HasQuorum: true } ? answer.Members : null,
            HasAnswered = host is not null || answer is not null || presented is not null,
        };
    }

    // Only a topology has SSH settings that the operator has chosen for the host.
    private async Task<HostFacts?> LogInAsync(OldPeer peer, CancellationToken cancellationToken)
    {
        if (peer.Member is not { } old)
        {
            return null;
        }

        EtcdMember byAddress = old with { Name = old.Address };
        HostFacts? host = await context.Hosts.QueryIfReachableAsync(byAddress, HostFacts.Query(Original, old), cancellationToken);
        await context.Hosts.CloseAsync(byAddress);
        return host;
    }

    // The peer has the cluster's CA, but clusters can share one.
    private OldHostState StateOf(PeerAnswer answer, OldPeer peer)
    {
        bool hasKnownId = Cluster.ClusterIds.Contains(answer.Health.ClusterId) || peer.Ids.Contains(answer.Health.MemberId);
        EtcdClusterMember[] planned = [.. answer.Members.Where(e => e.Host is { } host && context.Topology.HasMemberAt(host))];
        bool listsPlannedHost = planned.Length > 0;
        bool isAlias = peer is { Member: null, Ids.Count: 0 } && planned.Any(entry => entry.Id == answer.Health.MemberId);
        if (isAlias || (!hasKnownId && !listsPlannedHost && Cluster.Owns(new(answer.Uid)) == Ownership.Foreign))
        {
            return OldHostState.Gone;
        }

        // A member that has left can never regain a quorum.
        if (!answer.HasQuorum && peer.HasLeft)
        {
            return OldHostState.Gone;
        }

        return hasKnownId || listsPlannedHost || peer.Member is not null || answer.Members is [{ HasRoutableUrl: false }]
            ? OldHostState.Running
            : Unknown(peer);
    }

    // etcd serves no clients until its first quorum, but its peer port shows its CA.
    private OldHostState StateOf(PlacedCertificate? presented, OldPeer peer)
    {
        if (presented?.Document is null || Cas.Length == 0 || Original.Members.Any(member => member.HasSeparatePeerCa(Original)))
        {
            return Unknown(peer);
        }

        bool hasOwnCa = Cas.Any(ca => CertificateChain.Verify(presented.Documents, ca.Documents, context.Clock.GetUtcNow()).Ca is not null);
        if (!hasOwnCa || peer.HasLeft)
        {
            return OldHostState.Gone;
        }

        return peer.MayBeSilent ? OldHostState.Silent : OldHostState.Running;
    }

    private static OldHostState Unknown(OldPeer peer) => peer.MayBeSilent ? OldHostState.Gone : OldHostState.Silent;

    private OldHostState StateOf(HostFacts host, EtcdMember old)
    {
        Ownership owner = OwnerOf(host);
        if (!host.Etcd.MayRun || owner == Ownership.Foreign)
        {
            return OldHostState.Gone;
        }

        if (owner == Ownership.Ours || HasToken(host))
        {
            return host is { ClusterId: null, Etcd.ReadFailure: null } ? OldHostState.Empty : OldHostState.Running;
        }

        if (host.Etcd.Settings?["name"] != old.Name)
        {
            return OldHostState.Gone;
        }

        // The operator must decide about a member that only has the same name. One with data and another CA cannot serve the clients.
        if (host.ClusterId is not null && (Cluster.Cas.Count == 0 || Cluster.Cas.Intersect(host.Identity.Cas).Any()))
        {
            return OldHostState.Running;
        }

        context.Events.Warning($"The old host {old.Address} has an etcd member named {old}, but no record of this cluster. It is left "
            + "as it is. If that member belongs to this cluster, shut down its host before you restore.");
        return OldHostState.Gone;
    }

    // A cluster that has got a new UID since the topology was written still serves the same clients.
    private Ownership OwnerOf(HostFacts host)
    {
        Ownership owner = Cluster.Owns(host.Identity);
        return owner == Ownership.Foreign && Cluster.HasSameIdAndCa(host.Identity) ? Ownership.Unknown : owner;
    }

    private bool HasToken(HostFacts host) => EtcdIds.AreUnique(Original) && host.Etcd.Settings is { } settings
        && settings["name"] == host.Member.Name && settings[MemberArguments.InitialClusterToken] == Original.InitialClusterToken;
}
