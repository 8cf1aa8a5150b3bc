using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Import;

// Which members the cluster has now, and on which hosts they run.
internal sealed partial class ClusterRefresh
{
    // Returns the cluster's current members, in the order in which etcd's --initial-cluster flag lists them.
    private async Task<(IReadOnlyList<EtcdClusterMember> Members, bool IsFromEtcd)> ReadMemberListAsync(
        SurveyedCluster cluster, CancellationToken cancellationToken)
    {
        // The files on the known hosts may name new hosts. Those are inspected too, and their files count as well.
        SurveyedHost[] known = HostsOfCluster(cluster.Id);
        List<EtcdClusterMember> onKnownHosts = ConfiguredMembers(known);
        if (known.All(host => host.ClusterId is null))
        {
            // Without data, only the flags may still name the members that were added by hand.
            EtcdClusterMember[] added = [.. known.SelectMany(host => host.InitialMembers).Where(IsOnOtherHost).DistinctBy(e => e.Host)];
            onKnownHosts.AddRange(added.Take(MostHosts.MaxAddresses));
        }

        await FindHostsAsync(onKnownHosts, entry => FindHostByIdentity(entry, onKnownHosts, cluster.Id), cancellationToken);
        SurveyedHost[] hosts = HostsOfCluster(cluster.Id);
        List<EtcdClusterMember> configured = ConfiguredMembers(hosts);

        IReadOnlyList<EtcdClusterMember> listed = await QueryMostCommonListAsync(hosts, cancellationToken);
        if (listed.Count == 0)
        {
            Warnings.Add("No member responded, so the member list was read from files on the hosts. Check the list before a restore.");
            return (configured, IsFromEtcd: false);
        }

        // A member that was restored without the cluster flags has forgotten the others.
        if (listed.Count == 1 && !listed[0].HasRoutableUrl)
        {
            return (configured, IsFromEtcd: false);
        }

        if (await IsOutdatedAsync(listed, configured, cluster, hosts, cancellationToken))
        {
            Warnings.Add("The cluster has lost data, so the member list was read from files on the hosts. Run Get-EtcdCluster.");
            return (configured, IsFromEtcd: false);
        }

        EtcdClusterMember[] entries = await CompleteEntriesAsync([.. listed.Select(WithNameFromTopology)], cancellationToken);
        return ([.. entries.OrderBy(PlaceOf)], IsFromEtcd: true);

        bool IsOnOtherHost(EtcdClusterMember entry)
            => entry.Name.Length > 0 && entry.Host is not null && onKnownHosts.All(other => other.Name != entry.Name);

        int PlaceOf(EtcdClusterMember entry)
        {
            int index = configured.FindIndex(other => other.Name == entry.Name);
            return index < 0 ? configured.Count : index;
        }
    }

    // The main source is initial-cluster in kubeadmcfg.yaml, which EtcdHa keeps up to date on every host. A manifest supplies only its own
    // member's name and peer URL, because its list of other members may be outdated.
    private List<EtcdClusterMember> ConfiguredMembers(SurveyedHost[] hosts)
    {
        // In a tie, a list that differs from the outdated topology's wins.
        string stale = Given.InitialCluster();
        IEnumerable<string?> changedFirst = hosts.Select(host => host.ConfiguredCluster).OrderBy(text => text == stale);
        List<EtcdClusterMember> entries = [.. InitialClusterFlag.Parse(MostCommon(changedFirst) ?? stale).Where(e => e.Name.Length > 0)];
        foreach (SurveyedHost host in hosts)
        {
            if (host.Name is not { } name || host.PeerUrl is not { } peerUrl)
            {
                continue;
            }

            int index = entries.FindIndex(IsOfHost);
            entries.RemoveAll(IsOfHost);
            entries.Insert(index < 0 ? entries.Count : index, EtcdClusterMember.At(name, peerUrl));

            bool IsOfHost(EtcdClusterMember entry) => entry.Name == name || entry.PeerUrls.Contains(peerUrl);
        }

        return [.. entries.Select(Locate).OfType<EtcdClusterMember>()];
    }

    // In a tie, the longer list wins. Empty if no etcd answers.
    private async Task<IReadOnlyList<EtcdClusterMember>> QueryMostCommonListAsync(SurveyedHost[] hosts, CancellationToken cancellationToken)
    {
        IReadOnlyDictionary<EtcdMember, IReadOnlyList<EtcdClusterMember>> answers =
            await Survey.QueryRunningAsync(hosts, Survey.ListAsync, cancellationToken);
        IEnumerable<IReadOnlyList<EtcdClusterMember>> longestFirst = answers.Values.OrderByDescending(list => list.Count);
        return MostHosts.Say(longestFirst, ComparableText, Given.Members.Count)?.Hosts[0] ?? [];

        static string ComparableText(IReadOnlyList<EtcdClusterMember> list)
            => string.Join(' ', list.Select(entry => $"{entry.Id}={entry.Name}={entry.Url}").Order(StringComparer.Ordinal));
    }

    // etcd's member list is part of its data, so it goes back in time with the data.
    private async Task<bool> IsOutdatedAsync(
        IReadOnlyList<EtcdClusterMember> listed, List<EtcdClusterMember> configured, SurveyedCluster cluster, SurveyedHost[] hosts,
        CancellationToken cancellationToken)
    {
        int common = listed.Count(entry => configured.Any(other => other.Url == entry.Url));
        ClusterHistory history = HistoryOnHosts(cluster.Uid, hosts);
        bool listsDiffer = common < listed.Count || common < configured.Count;
        bool hasBreak = false;
        if (listsDiffer)
        {
            IReadOnlyDictionary<EtcdMember, UidKey> keys = await Survey.QueryRunningAsync(hosts, Survey.ReadUidAsync, cancellationToken);
            hasBreak = history.BreakOf(cluster.Id, keys) is not null;
        }

        var evidence = new MemberListEvidence($"{Given}", listed.Count) { Known = common, HasBreak = hasBreak };
        return MemberListVerdict.Of(evidence).Is(MemberListDoubt.Outdated);
    }

    // A member that has never started has no name in etcd's member list, but the topology may have one for its address.
    private EtcdClusterMember WithNameFromTopology(EtcdClusterMember entry)
    {
        if (entry.Name.Length > 0 || entry.Host is not { } host)
        {
            return entry;
        }

        return entry with { Name = Given.Members.FirstOrDefault(member => member.IsAt(host))?.Name ?? "" };
    }

    private async Task<FoundMember[]> FindListedMembersAsync(
        IReadOnlyList<EtcdClusterMember> entries, string clusterId, CancellationToken cancellationToken)
    {
        FoundMember[] members = await FindHostsAsync(entries, entry => FindHostByIdentity(entry, entries, clusterId), cancellationToken);
        for (int i = 0; i < members.Length; i++)
        {
            // The old host of a member that has moved may still have its data and its manifest. Its URL must not replace the listed one.
            bool hasMoved = members[i].Host is { } host && members[i].Entry.HasStartedElsewhere(host.Settings);
            if (!hasMoved)
            {
                members[i] = await WithUrlOfHostAsync(members[i], cancellationToken);
            }
        }

        return members;
    }

    // Since the topology was written, a member may have been renamed or moved, and its address reused. So a name alone is no evidence.
    private SurveyedHost? FindHostByIdentity(EtcdClusterMember entry, IReadOnlyList<EtcdClusterMember> entries, string clusterId)
    {
        // Any host can claim another member's ID, so the host at a member's address stands only for that member.
        SurveyedHost[] ofCluster = HostsOfCluster(clusterId);
        SurveyedHost[] atOwnAddress = [.. ofCluster.Where(host => IsAt(host.Via, entry))];
        IEnumerable<SurveyedHost> atNoListedAddress = ofCluster
            .Where(host => !IsAt(host.Via, entry))
            .Where(host => !entries.Any(other => IsAt(host.Via, other)));
        SurveyedHost[] candidates = [.. atOwnAddress, .. atNoListedAddress];
        return candidates.FirstOrDefault(host => host.MemberId == entry.Id)
            ?? candidates.FirstOrDefault(host => host.Name == entry.Name && host.PeerUrl == $"{UrlOf(entry)}")
            ?? Survey.Hosts.FirstOrDefault(host => IsAt(host.Via, entry) && IsConfiguredAsEntry(host) && TrustsClusterCa(host));

        bool IsConfiguredAsEntry(SurveyedHost host)
        {
            string? name = host.Name ?? host.Config?.NodeName;
            if (name is null)
            {
                // During a restore, a host has the cluster's data, but may have no file that names its member.
                return host.ClusterId == clusterId;
            }

            bool hasOtherData = host.ClusterId is not null && host.ClusterId != clusterId;
            return name == entry.Name && !hasOtherData;
        }

        bool TrustsClusterCa(SurveyedHost host) => ofCluster.Any(other => host.Trusts(other.Ca));
    }

    // If no host has data with this cluster ID, returns the hosts without data that still have the expected member's manifest.
    private SurveyedHost[] HostsOfCluster(string clusterId)
    {
        SurveyedHost[] withData = [.. Survey.Hosts.Where(host => host.ClusterId == clusterId)];
        if (withData.Length > 0)
        {
            return withData;
        }

        return [.. Survey.Hosts.Where(host => host.ClusterId is null && host.Name == host.Via.Name)];
    }

    // A member with a DNS name keeps its peer URL when it gets a new host.
    private async Task<FoundMember> FollowDnsNameAsync(FoundMember member, string clusterId, CancellationToken cancellationToken)
    {
        MemberUrl url = UrlOf(member.Entry);
        bool hasOwnHost = member.Host is { } host && (host.IsEtcdRunning || host.MemberId == member.Entry.Id);
        if (url.IsAddress || hasOwnHost)
        {
            return member;
        }

        SurveyedHost? resolver = HostsOfCluster(clusterId).FirstOrDefault();
        if (resolver is null)
        {
            return member;
        }

        string? address = await ResolveAsync(url.Host, resolver, cancellationToken);
        if (address is null)
        {
            return member;
        }

        EtcdClusterMember moved = EtcdClusterMember.At(member.Entry.Name, (url with { Host = address }).ToString());
        await Survey.InspectAsync([GuessFromListedMember(moved, keepsHostKeyPolicy: true)], cancellationToken);
        SurveyedHost? newHost = Survey.HostAt(address);
        if (newHost is null || newHost.MemberId != member.Entry.Id)
        {
            return member;
        }

        return new(member.Entry, newHost.Via, newHost);
    }

    // Returns the members of the outdated topology that the member list has neither by name nor by address.
    private EtcdMember[] FindUnlistedMembers(FoundMember[] listed)
        => [.. Given.Members.Where(member => !listed.Any(found => found.Entry.Name == member.Name || IsAt(member, found.Entry)))];

    // A host outside the member list may be another side of a split, or have the data from before a restore by hand. The status must
    // still see it, so it leaves the topology only if the cluster has removed it, or has replaced its data by a restore.
    private async Task<FoundMember[]> FindUnremovedMembersAsync(
        FoundMember[] listed, ClusterIdentity known, CancellationToken cancellationToken)
    {
        EtcdMember[] unlisted = FindUnlistedMembers(listed);

        // The database of a listed member shows whom the cluster has removed, and its records show the restores.
        SurveyedHost? witness = listed.Select(member => member.Host).FirstOrDefault(host => host?.ClusterId is not null);
        if (unlisted.Length == 0 || witness is null)
        {
            return [];
        }

        SurveyedHost[] withMemberData =
            [.. unlisted.Select(member => Survey.HostAt(member.Address)).OfType<SurveyedHost>().Where(HasDataOfUnlistedMember)];
        StoredMembers? stored = await HostDatabase.MembersAsync(Context.Hosts, witness.Via, witness.DatabasePath, cancellationToken);
        Timeline? timeline = witness.Records.FirstOrDefault(record => record.ClusterId == witness.ClusterId)?.Timeline;
        IReadOnlyDictionary<EtcdMember, EtcdEndpointHealth> answers =
            await Survey.QueryRunningAsync(withMemberData, Survey.CheckAsync, cancellationToken);
        var evidence = new MemberListEvidence(witness.HostName, listed.Length)
        {
            IsStacked = Given.ManagedBy == EtcdManager.Kubeadm,
            Stored = stored,
            IsShrinkingExplained = ConfirmsMemberList || Given.Members.Count == 1 || IsReplacedByRestore(Given.ClusterId ?? ""),
            Absent = [.. unlisted.Select(Classify)],
            Known = Given.Members.Count - unlisted.Length,
        };

        FoundMember[] kept = [.. MemberListVerdict.Of(evidence).InDoubt.Select(ToFoundMember)];
        foreach (FoundMember member in kept)
        {
            Warnings.Add($"{member.Via} is not in the member list, but was never removed, so the topology keeps it. "
                + "Run Get-EtcdCluster for the next steps.");
        }

        return kept;

        bool HasDataOfUnlistedMember(SurveyedHost host)
        {
            if (host.PeerUrl is null || host.MemberId is null || host.Name != host.Via.Name)
            {
                return false;
            }

            bool isOfCluster = known.Owns(host.Identity) != Ownership.Foreign && host.Trusts(witness.Ca);
            return isOfCluster && listed.All(member => member.Host != host);
        }

        bool IsReplacedByRestore(string clusterId) => timeline?.IsRestoredSince(clusterId) == true;

        AbsentMember Classify(EtcdMember member)
        {
            SurveyedHost? host = Survey.HostAt(member.Address);
            if (host is null || HasUnknownData(host))
            {
                return new(member, HostContent.Unreachable);
            }

            if (host.ClusterId is null)
            {
                return new(member, HostContent.NoData);
            }

            if (!withMemberData.Contains(host))
            {
                return new(member, HostContent.OtherData);
            }

            // A host that has a quorum is a side of a split, even if a restore was meant to replace its data.
            bool hasQuorum = answers.GetValueOrDefault(host.Via)?.HasQuorum == true;
            if (!hasQuorum && IsReplacedByRestore(host.ClusterId))
            {
                return new(member, HostContent.OtherData);
            }

            return new(member, HostContent.OwnData, host.MemberId, Answers: answers.ContainsKey(host.Via));
        }

        FoundMember ToFoundMember(AbsentMember absent)
        {
            if (absent.Content == HostContent.OwnData && Survey.HostAt(absent.Member.Address) is { } host)
            {
                return new(EtcdClusterMember.At(host.Name!, host.PeerUrl!), host.Via, host);
            }

            var entry = EtcdClusterMember.At(absent.Member.Name, absent.Member.PeerUrl(Given));
            return new(entry, absent.Member, FindHostByIdentity(entry, [listed[0].Entry, entry], witness.ClusterId!));
        }
    }

    // Returns the unlisted hosts that may still have this cluster's data. That includes a member that the topology keeps for now: when a
    // later refresh drops it, the topology no longer has its cluster ID. It also includes one that seems removed, because
    // --force-new-cluster removes members without their knowledge.
    private List<LostHost> FindLostHosts(FoundMember[] listed, EtcdTopology stale, ClusterIdentity known)
    {
        List<LostHost> lost = [];
        foreach (EtcdMember member in FindUnlistedMembers(listed))
        {
            SurveyedHost? host = Survey.HostAt(member.Address);
            if (host is not null && known.Owns(host.Identity) == Ownership.Foreign)
            {
                continue;
            }

            string? clusterId = host is null || HasUnknownData(host) ? stale.ClusterId : host.ClusterId;
            if (clusterId is not null)
            {
                lost.Add(new(member.Address, member.EffectiveClientPort(Given), clusterId));
            }
        }

        return lost;
    }

    private static bool HasUnknownData(SurveyedHost host) => host.ClusterId is null && host.IsDataUnreadable;
}
