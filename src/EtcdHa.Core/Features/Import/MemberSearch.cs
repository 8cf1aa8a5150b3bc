using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;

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
/// <param name="start">The host at which the import starts.</param>
/// <param name="guessHost">Returns a member with SSH settings for an entry's host.</param>
internal sealed class MemberSearch(
    ClusterContext context, ClusterSurvey survey, SurveyedHost start, Func<EtcdClusterMember, EtcdMember> guessHost)
{
    // Why the etcd on the start host has returned no member list.
    private EtcdHaException? _failure;

    /// <summary>Whether the etcd on the start host has returned a member list.</summary>
    public bool IsAnswering => _failure is null;

    private MemberUrl StartPeerUrl => MemberUrl.Parse(start.PeerUrl ?? "") ?? new("http", "localhost", 2380);

    /// <param name="named">The members that the operator's topology, or an earlier guess, names.</param>
    /// <exception cref="EtcdHaException">etcd does not answer, and no file names the host's member.</exception>
    public async Task<FoundList> FindAsync(
        IReadOnlyList<EtcdClusterMember> named, Action<Message> warn, CancellationToken cancellationToken)
    {
        FoundList own = await ReadOwnListAsync(cancellationToken);
        IEnumerable<EtcdClusterMember> started = OnOtherHosts(own.Entries).Where(entry => entry.Name.Length > 0);
        Task connecting = survey.ConnectAsync(started.Select(guessHost), cancellationToken);

        // If a running etcd lists other members, the slow search of the data and the lists in files are not needed.
        bool isReliable = IsAnswering && own.Doubt is null && own.Entries.Count > 1;
        HostQuery<PeerHints> query = PeerHints.Query(start.DataDirectory, StartPeerUrl.Port, readsData: !isReliable);
        PeerHints? hints = await context.Hosts.TryQueryAsync(start.Via, query, PeerHints.Timeout, cancellationToken);
        EtcdClusterMember[] configured = [];
        string[] expectedHosts = [];
        if (!isReliable)
        {
            configured = OnOtherHosts([.. own.Entries, .. start.InitialMembers, .. named]);
            expectedHosts = [.. configured.Concat(MembersInKubeadmFile()).Select(entry => entry.Host!)];
        }

        string[] unlistedHosts = FindUnlistedHosts(own, hints ?? PeerHints.None);
        PeerAnswer[] answers = await survey.AskPeersAsync(start, [.. expectedHosts.Union(unlistedHosts)], cancellationToken);
        await connecting;

        FoundList? better = ChooseBetterList(own, answers.Select(ListOf));
        if (better is null && own.Doubt is not null)
        {
            better = ChooseBetterList(own, await ReadListsOfOtherHostsAsync(configured, cancellationToken));
        }

        if (better is not null)
        {
            warn(DescribeList(better));
            return better;
        }

        if (own.Doubt is null && own.Entries.Count == 1)
        {
            string[] silentHosts = [.. unlistedHosts.Except(answers.Select(AddressOf))];
            own = own with { Evidence = await FindSignsOfPeersAsync(hints, silentHosts, cancellationToken) };
        }

        own = WithLikelyMembers(own, FindSeparateMembers(answers, expectedHosts), configured);
        bool listsStartMember = own.Entries.Any(entry => entry.Name == start.EffectiveName);
        if (!listsStartMember && _failure is not null)
        {
            throw _failure;
        }

        if (own.Doubt is not null || !IsAnswering)
        {
            warn(DescribeList(own));
        }

        return own;
    }

    // Tries etcd, then its database, and then its flags.
    private async Task<FoundList> ReadOwnListAsync(CancellationToken cancellationToken)
    {
        FoundList? list;
        try
        {
            list = new(await survey.ListAsync(start, cancellationToken), $"etcd on {start.HostName}", start.ClusterId);
        }
        catch (EtcdHaException e) when (e.Id is EtcdError.EtcdMemberListFailed or EtcdError.HostClientCertificateNotFound)
        {
            _failure = e;
            list = await ReadStoredListAsync(start, cancellationToken);
        }

        if (list is null)
        {
            return new(start.InitialMembers, $"the flags on {start.HostName}", start.ClusterId)
            {
                Evidence = NewEvidence(listed: 0) with { IsFromFlags = true },
            };
        }

        bool isAlone = list.Entries.Count == 1;
        if (isAlone && !list.Entries[0].HasRoutableUrl && StartPeerUrl.IsRoutable)
        {
            return list with
            {
                Entries = [list.Entries[0] with { Name = start.EffectiveName, PeerUrls = [start.PeerUrl!] }],
                Evidence = NewEvidence(listed: 1) with { HasLoopbackUrl = true },
            };
        }

        // Only the first node of a stacked cluster bootstraps alone. Any other etcd that answers may be empty just because it is new.
        bool mayHaveLostData = !IsAnswering || (isAlone && start.ManagedBy == EtcdManager.Kubeadm);
        if (mayHaveLostData && await HasLostItsDataAsync(start, cancellationToken))
        {
            return list with { Evidence = NewEvidence(list.Entries.Count) with { IsEmpty = true } };
        }

        return list;
    }

    private async Task<bool> HasLostItsDataAsync(SurveyedHost host, CancellationToken cancellationToken)
    {
        DataPosition? position = await HostDatabase.PositionAsync(context.Hosts, host.Via, host.DatabasePath, cancellationToken);
        string? log = await context.Hosts.QueryIfReachableAsync(host.Via, host.LogQuery, cancellationToken);
        return position?.Revision <= KnownRevision.Empty || EtcdLog.ReportsOtherLeader(log ?? "");
    }

    private async Task<FoundList?> ReadStoredListAsync(SurveyedHost host, CancellationToken cancellationToken)
    {
        StoredMembers? stored = await HostDatabase.MembersAsync(context.Hosts, host.Via, host.DatabasePath, cancellationToken);
        if (stored is null || stored.Current.Count == 0)
        {
            return null;
        }

        EtcdClusterMember[] entries = [.. stored.Current.Select(EtcdClusterMember.Of)];
        return new(entries, $"the database on {host.HostName}", host.ClusterId);
    }

    // kubeadm's file is often outdated, so a host that it lists counts only if it answers with a certificate from this CA.
    private IEnumerable<EtcdClusterMember> MembersInKubeadmFile()
        => OnOtherHosts(InitialClusterFlag.Parse(start.KubeadmFile?["initial-cluster"])).Take(MostHosts.MaxAddresses);

    private string[] FindUnlistedHosts(FoundList own, PeerHints hints)
    {
        IEnumerable<string> hinted = hints.Peers.Union(hints.Endpoints);
        return [.. hinted.Where(host => !IsStartHost(host) && own.Entries.All(entry => entry.Host != host))];
    }

    // Logs in only to hosts that flags or the operator name. Any Kubernetes user can put a URL into the data.
    private async Task<IEnumerable<FoundList>> ReadListsOfOtherHostsAsync(
        EtcdClusterMember[] configured, CancellationToken cancellationToken)
    {
        await survey.InspectAsync(configured.Select(entry => guessHost(entry with { Name = entry.NameOrHost })), cancellationToken);
        IEnumerable<SurveyedHost> withSameCa = survey.Hosts.Where(host => host != start && host.Trusts(start.Ca));
        FoundList?[] lists = await Task.WhenAll(withSameCa.Select(ReadUnlessLostAsync));
        return lists.OfType<FoundList>();

        async Task<FoundList?> ReadUnlessLostAsync(SurveyedHost host)
        {
            if (await HasLostItsDataAsync(host, cancellationToken))
            {
                return null;
            }

            return await ReadStoredListAsync(host, cancellationToken);
        }
    }

    // Prefers a list with a quorum, and then the longest. Returns null if none is better than the start host's own.
    private FoundList? ChooseBetterList(FoundList own, IEnumerable<FoundList> lists)
        => lists.Where(list => IsBetter(list, own)).MaxBy(list => (list.HasQuorum, list.Entries.Count));

    private bool IsBetter(FoundList list, FoundList own)
    {
        if (list.Entries.Count <= 1)
        {
            return false;
        }

        bool isMoreCurrent = list.HasQuorum && !IsAnswering;
        if (list.Entries.Any(IsStartMember))
        {
            return own.Doubt is not null || list.Entries.Count > own.Entries.Count || isMoreCurrent;
        }

        // A list without the start host is of another cluster, unless this cluster has removed that host.
        IEnumerable<EtcdClusterMember> known = own.Entries.Concat(start.InitialMembers);
        bool hasKnownHost = list.Entries.Any(entry => known.Any(other => other.Host == entry.Host));
        return isMoreCurrent && list.ClusterId == own.ClusterId && hasKnownHost;
    }

    // Checks whether a cluster of one has had other members. The revision does not show that kubeadm's first node has started empty,
    // because its API server soon writes to it.
    private async Task<MemberListEvidence> FindSignsOfPeersAsync(
        PeerHints? hints, string[] silentHosts, CancellationToken cancellationToken)
    {
        if (hints is null)
        {
            return NewEvidence(listed: 1) with { IsSearchUnfinished = true };
        }

        // Monitoring connects to the peer port too, but has no such port itself.
        string? connectingPeer = await FindHostWithPeerPortAsync([.. hints.Connected.Intersect(silentHosts)], cancellationToken);

        // Peer URLs with names may be those of an etcd that runs in Kubernetes.
        string? namedPeer = hints.Named.Intersect(silentHosts).FirstOrDefault(host => IpLiteral.TryParse(host, out _));
        StoredMembers? stored = null;
        if (namedPeer is not null)
        {
            stored = await HostDatabase.MembersAsync(context.Hosts, start.Via, start.DatabasePath, cancellationToken);
        }

        bool wasRestored = start.Records
            .Where(record => record.ClusterId == start.ClusterId)
            .Any(record => record.Timeline.Lineage.Any(timeline => timeline.IsRestore));
        return NewEvidence(listed: 1) with
        {
            ConnectingPeer = connectingPeer,
            NamedPeer = namedPeer,
            Stored = stored,
            IsShrinkingExplained = wasRestored,
        };
    }

    private async Task<string?> FindHostWithPeerPortAsync(string[] hosts, CancellationToken cancellationToken)
    {
        bool[] listens =
            await Task.WhenAll(hosts.Select(host => survey.ListensAsync(start, StartPeerUrl with { Host = host }, cancellationToken)));
        int index = Array.IndexOf(listens, true);
        return index < 0 ? null : hosts[index];
    }

    // Returns the peers that each run a cluster of one, as they do after a restore by hand on every node.
    private EtcdClusterMember[] FindSeparateMembers(PeerAnswer[] answers, string[] expectedHosts)
    {
        bool isStacked = start.ManagedBy == EtcdManager.Kubeadm;
        return OnOtherHosts(answers
            .Where(answer => answer.Members.Count == 1)
            .Where(answer => isStacked || expectedHosts.Contains(AddressOf(answer)))
            .Select(answer => answer.Members[0]));
    }

    // A list that may be incomplete gets every member that another source names.
    private static FoundList WithLikelyMembers(FoundList own, EtcdClusterMember[] separate, EtcdClusterMember[] configured)
    {
        own = own with { Evidence = own.Evidence with { SeparatePeer = separate.FirstOrDefault()?.Name } };
        if (own.Doubt is null)
        {
            return own;
        }

        // Of two entries with the same name, the one with a host wins.
        IEnumerable<EtcdClusterMember> entries = own.Entries.Concat(separate).Concat(configured)
            .OrderBy(entry => entry.Host is null)
            .DistinctBy(entry => entry.Host ?? entry.NameOrHost)
            .DistinctBy(entry => entry.NameOrHost);
        return own with { Entries = [.. entries] };
    }

    private string DescribeList(FoundList list)
    {
        string names = string.Join(", ", list.Entries.Select(entry => $"{entry.NameOrHost} ({entry.Host ?? "no address"})"));
        string nextSteps = $"Run Get-EtcdCluster for the next steps. {_failure?.Message}".TrimEnd();
        if (list.Doubt is null)
        {
            return $"The member list was read from {list.Source}. It has: {names}. {nextSteps}";
        }

        return $"The member list is a guess, because {list.Doubt}. It has: {names}. "
            + $"If the cluster has other members, import it from one of them. {nextSteps}";
    }

    private static FoundList ListOf(PeerAnswer answer)
        => new(answer.Members, $"etcd at {AddressOf(answer)}", answer.Health.ClusterId) { HasQuorum = answer.HasQuorum };

    private static string AddressOf(PeerAnswer answer) => answer.Health.Member!.Address;

    private MemberListEvidence NewEvidence(int listed) => new(start.HostName, listed);

    // Returns one entry for each host other than the start host.
    private EtcdClusterMember[] OnOtherHosts(IEnumerable<EtcdClusterMember> entries)
        => [.. entries.Where(entry => entry.Host is not null && !IsStartHost(entry.Host)).DistinctBy(entry => entry.Host)];

    private bool IsStartMember(EtcdClusterMember entry)
    {
        bool isAtStartHost = IsStartHost(entry.Host) || IsStartHost(entry.UrlAtClientHost?.Host);
        bool hasOtherName = entry.Name.Length > 0 && entry.Name != start.EffectiveName;
        return isAtStartHost && !hasOtherName;
    }

    private bool IsStartHost(string? host) => host == StartPeerUrl.Host || start.ClientUrls.Any(url => !url.IsLocal && url.Host == host);
}
