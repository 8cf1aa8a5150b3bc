using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;

namespace EtcdHa.Core.Features.Import;

/// <summary>A member list, with its evidence.</summary>
/// <param name="Source">Where the list was read, such as "the database on node1".</param>
/// <param name="ClusterId">Null if the source does not show it.</param>
internal sealed record FoundList(IReadOnlyList<EtcdClusterMember> Entries, string Source, string? ClusterId)
{
    /// <summary>Why the list may lack members; null if it is known.</summary>
    public string? Doubt => MemberListVerdict.Of(Evidence).Reason;

    public MemberListEvidence Evidence { get; init; } = new(Source, Entries.Count);

    public bool HasQuorum { get; init; }
}

/// <summary>
/// Finds the member list from one host, which may be the broken one. Such a host often knows only itself: kubeadm's first node has no
/// other member in --initial-cluster, and starts a cluster of one when it loses its data. So the search also asks the host's peers.
/// </summary>
/// <param name="guessHost">Returns a member with SSH settings for an entry's host.</param>
internal sealed class MemberSearch(
    ClusterContext context, ClusterSurvey survey, SurveyedHost start, Func<EtcdClusterMember, EtcdMember> guessHost)
{
    private EtcdHaException? _failure;

    /// <summary>Whether the etcd on the start host has returned a member list.</summary>
    public bool IsAnswering => _failure is null;

    private MemberUrl OwnUrl => MemberUrl.Parse(start.PeerUrl ?? "") ?? new("http", "localhost", 2380);

    /// <param name="named">The members that the operator's topology, or an earlier guess, names.</param>
    /// <exception cref="EtcdHaException">etcd does not answer, and no file names the host's member.</exception>
    public async Task<FoundList> FindAsync(
        IReadOnlyList<EtcdClusterMember> named, Action<Message> warn, CancellationToken cancellationToken)
    {
        FoundList own = await OwnListAsync(cancellationToken);
        bool isPlain = IsAnswering && own is { Doubt: null, Entries.Count: > 1 };
        Task connecting = survey.ConnectAsync(Others(own.Entries).Where(e => e.Name.Length > 0).Select(guessHost), cancellationToken);
        PeerHints? searched = await context.Hosts.TryQueryAsync(
            start.Via, PeerHints.Query(start.DataDirectory, OwnUrl.Port, readsData: !isPlain), PeerHints.Timeout, cancellationToken);
        PeerHints hints = searched ?? PeerHints.None;
        EtcdClusterMember[] configured = isPlain ? [] : Others([.. own.Entries, .. start.InitialMembers, .. named]);
        string[] strangers =
            [.. hints.Peers.Union(hints.Endpoints).Where(host => !IsStart(host) && own.Entries.All(entry => entry.Host != host))];

        // kubeadm's file is often outdated, so a host that it lists counts only if it answers with a certificate from this CA.
        string listedByKubeadm = isPlain ? "" : start.KubeadmFile?["initial-cluster"] ?? "";
        string[] expected =
            [.. configured.Concat(Others(EtcdClusterMember.ListOf(listedByKubeadm)).Take(MostHosts.MaxAddresses)).Select(e => e.Host!)];
        PeerAnswer[] answers = await survey.AskPeersAsync(start, [.. expected.Union(strangers)], cancellationToken);
        await connecting;
        FoundList? better = Better(own, answers.Select(ListOf));
        if (better is null && own.Doubt is not null)
        {
            better = Better(own, await StoredListsAsync(configured, cancellationToken));
        }

        if (better is null && own is { Doubt: null, Entries.Count: 1 })
        {
            string[] silent = [.. strangers.Except(answers.Select(answer => answer.Health.Member!.Address))];
            own = own with
            {
                Evidence = searched is null
                    ? Seen(listed: 1) with { IsSearchUnfinished = true }
                    : await SignsOfPeersAsync(hints, silent, cancellationToken),
            };
        }

        FoundList found = better ?? WithSeparateMembers(own, configured, expected, answers);
        if (found.Entries.All(entry => entry.Name != start.EffectiveName) && better is null && _failure is not null)
        {
            throw _failure;
        }

        if (Warning(found, isOwn: better is null) is { } warning)
        {
            warn(warning);
        }

        return found;
    }

    private string? Warning(FoundList found, bool isOwn)
    {
        string names = string.Join(", ", found.Entries.Select(entry => $"{entry.Name} ({entry.Host ?? "no address"})"));
        string? warning = found switch
        {
            { Doubt: { } doubt } => $"The member list is a guess, because {doubt}. It has: {names}. "
                + "If the cluster has other members, import it from one of them.",
            _ when !isOwn || !IsAnswering => $"The member list was read from {found.Source}. It has: {names}.",
            _ => null,
        };
        return warning is null ? null : $"{warning} Run Get-EtcdCluster for the next steps. {_failure?.Message}".TrimEnd();
    }

    private async Task<FoundList> OwnListAsync(CancellationToken cancellationToken)
    {
        FoundList? list;
        try
        {
            list = new(await survey.ListAsync(start, cancellationToken), $"etcd on {start.HostName}", start.ClusterId);
        }
        catch (EtcdHaException e) when (e.Id is EtcdError.EtcdMemberListFailed or EtcdError.HostClientCertificateNotFound)
        {
            _failure = e;
            list = await StoredListAsync(start, cancellationToken);
        }

        if (list is null)
        {
            return new(start.InitialMembers, $"the flags on {start.HostName}", start.ClusterId)
            {
                Evidence = Seen(listed: 0) with { IsFromFlags = true },
            };
        }

        if (list.Entries is [{ HasRoutableUrl: false } alone] && OwnUrl.IsRoutable)
        {
            return list with
            {
                Entries = [alone with { Name = start.EffectiveName, PeerUrls = [start.PeerUrl!] }],
                Evidence = Seen(listed: 1) with { HasLoopbackUrl = true },
            };
        }

        // Only the first node of a stacked cluster bootstraps alone. Other clusters may be new, and still empty.
        bool mayBeNew = !IsAnswering || (list.Entries.Count == 1 && start.ManagedBy == EtcdManager.Kubeadm);
        return mayBeNew && await HasLostItsDataAsync(start, cancellationToken)
            ? list with { Evidence = Seen(list.Entries.Count) with { IsEmpty = true } }
            : list;
    }

    private async Task<bool> HasLostItsDataAsync(SurveyedHost host, CancellationToken cancellationToken)
    {
        DataPosition? position = await HostDatabase.PositionAsync(context.Hosts, host.Via, host.DatabasePath, cancellationToken);
        string? log = await context.Hosts.QueryIfReachableAsync(host.Via, host.LogQuery, cancellationToken);
        return position?.Revision <= KnownRevision.Empty || EtcdLog.ReportsOtherLeader(log ?? "");
    }

    private async Task<FoundList?> StoredListAsync(SurveyedHost host, CancellationToken cancellationToken)
        => await HostDatabase.MembersAsync(context.Hosts, host.Via, host.DatabasePath, cancellationToken) is { Current: [_, ..] stored }
            ? new(
                [.. stored.Select(m => new EtcdClusterMember(m.Id, m.Name, m.PeerUrls, m.ClientUrls, m.IsLearner))],
                $"the database on {host.HostName}", host.ClusterId)
            : null;

    // Logs in only to hosts that flags or the operator name. Any Kubernetes user can put a URL into the data.
    private async Task<IEnumerable<FoundList>> StoredListsAsync(EtcdClusterMember[] configured, CancellationToken cancellationToken)
    {
        await survey.InspectAsync(configured.Select(guessHost), cancellationToken);
        FoundList?[] lists = await Task.WhenAll(survey.Hosts.Where(host => host != start && host.Trusts(start.Ca)).Select(
            async host => await HasLostItsDataAsync(host, cancellationToken) ? null : await StoredListAsync(host, cancellationToken)));
        return lists.OfType<FoundList>();
    }

    private static FoundList ListOf(PeerAnswer answer)
        => new(answer.Members, $"etcd at {answer.Health.Member!.Address}", answer.Health.ClusterId) { HasQuorum = answer.HasQuorum };

    // A peer is of this cluster if it lists the start host. A quorum with the same cluster ID may also have removed that host.
    private FoundList? Better(FoundList own, IEnumerable<FoundList> lists)
    {
        return lists.Where(list => list.Entries.Count > 1 && (list.Entries.Any(IsOfStart) ? IsBetter(list) : HasRemovedStart(list)))
            .MaxBy(list => (list.HasQuorum, list.Entries.Count));

        bool IsOfStart(EtcdClusterMember entry) => (IsStart(entry.Host) || IsStart(entry.UrlAtClientHost?.Host))
            && (entry.Name.Length == 0 || entry.Name == start.EffectiveName);

        bool IsBetter(FoundList list)
            => own.Doubt is not null || list.Entries.Count > own.Entries.Count || (list.HasQuorum && !IsAnswering);

        bool HasRemovedStart(FoundList list) => list.HasQuorum && !IsAnswering && list.ClusterId == own.ClusterId
            && list.Entries.Any(entry => own.Entries.Concat(start.InitialMembers).Any(known => known.Host == entry.Host));
    }

    // An API server soon writes to a first node that has started again, so the revision no longer shows that.
    private async Task<MemberListEvidence> SignsOfPeersAsync(PeerHints hints, string[] silent, CancellationToken cancellationToken)
    {
        // Monitoring connects to the peer port too, but has no such port itself.
        string[] connected = [.. hints.Connected.Intersect(silent)];
        bool[] listen =
            await Task.WhenAll(connected.Select(host => survey.ListensAsync(start, OwnUrl with { Host = host }, cancellationToken)));

        // Peer URLs with names may be those of an etcd that runs in Kubernetes.
        string? named = hints.Named.Intersect(silent).FirstOrDefault(host => IpLiteral.TryParse(host, out _));
        return Seen(listed: 1) with
        {
            ConnectingPeer = connected.Where((_, i) => listen[i]).FirstOrDefault(),
            NamedPeer = named,
            Stored = named is null
                ? null
                : await HostDatabase.MembersAsync(context.Hosts, start.Via, start.DatabasePath, cancellationToken),
            IsShrinkingExplained = start.Records.Any(r => r.ClusterId == start.ClusterId && r.Timeline.Lineage.Any(t => t.IsRestore)),
        };
    }

    // After a restore by hand on every node, no member list has more than one entry.
    private FoundList WithSeparateMembers(FoundList own, EtcdClusterMember[] configured, string[] expected, PeerAnswer[] answers)
    {
        EtcdClusterMember[] alone = Others(
            from answer in answers
            let host = answer.Health.Member!.Address
            where answer.Members.Count == 1 && (start.ManagedBy == EtcdManager.Kubeadm || expected.Contains(host))
            select answer.Members[0]);
        own = own with { Evidence = own.Evidence with { SeparatePeer = alone.FirstOrDefault()?.Name } };
        IEnumerable<EtcdClusterMember> all = own.Entries.Concat(alone).Concat(configured).OrderBy(entry => entry.Host is null);
        return own.Doubt is null ? own : own with { Entries = [.. all.DistinctBy(e => e.Host ?? e.Name).DistinctBy(e => e.Name)] };
    }

    private MemberListEvidence Seen(int listed) => new(start.HostName, listed);

    private EtcdClusterMember[] Others(IEnumerable<EtcdClusterMember> entries)
        => [.. entries.Where(entry => entry.Host is { } host && !IsStart(host)).DistinctBy(e => e.Host)];

    private bool IsStart(string? host) => host == OwnUrl.Host || start.ClientUrls.Any(url => !url.IsLocal && url.Host == host);
}
