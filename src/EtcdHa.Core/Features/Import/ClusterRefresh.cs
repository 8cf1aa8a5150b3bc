using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Import;

/// <summary>Updates an outdated topology from the hosts of its cluster.</summary>
internal sealed partial class ClusterRefresh(ClusterContext context, IEtcdHealthClient etcd) : ClusterImporter(
    context, new(context, etcd, (session, via, token) => SurveyedHost.InspectAsync(session, context.Topology, via, token)))
{
    // The clusters whose data is on the outdated topology's hosts.
    private SurveyedCluster[] _clusters = [];

    /// <summary>The UID or ID of the cluster to follow, if EtcdHa cannot confirm that it is the topology's.</summary>
    public string? SourceCluster { get; init; }

    /// <summary>Whether the operator states that the cluster has no members besides those that the refresh finds.</summary>
    public bool ConfirmsMemberList { get; init; }

    /// <summary>Asks the operator about changes that have one source. By default, none is confirmed.</summary>
    public Func<IReadOnlyList<RefreshQuestion>, Task<bool>> Confirm { get; init; } = _ => Task.FromResult(false);

    /// <exception cref="EtcdClusterException"><c>RefreshUnconfirmed</c>: the members, the cluster ID or the CA were declined.</exception>
    public override async Task<ImportedCluster?> ObserveAsync(CancellationToken cancellationToken)
    {
        EtcdTopology? staged = StagedTopology.Find(Context.StagingPath);
        if (staged is null)
        {
            ImportedStaging.RequireEmptyOrImported(Context.StagingPath);
        }

        // Use the staged CA and cluster ID only if the staging folder is the topology's. Otherwise the refresh could follow another cluster
        // that now runs on one of the topology's addresses.
        EtcdTopology? ownStaged = staged is not null && IsSameCluster(staged, Given) ? staged : null;
        EtcdTopology givenWithToken = WithStagedToken(ownStaged);
        ClusterIdentity known = ReadKnownIdentity(givenWithToken, ownStaged);

        await Survey.InspectAsync(Given.Members, cancellationToken);
        _clusters = await FindClustersAsync(known.Uid, cancellationToken);
        SurveyedCluster cluster = ChooseCluster(givenWithToken, known) ?? throw ClusterNotFound();

        (IReadOnlyList<EtcdClusterMember> entries, bool isFromEtcd) = await ReadMemberListAsync(cluster, cancellationToken);
        FoundMember[] listed = await FindListedMembersAsync(entries, cluster.Id, cancellationToken);
        FoundMember[] followed = await Task.WhenAll(listed.Select(member => FollowDnsNameAsync(member, cluster.Id, cancellationToken)));
        FoundMember[] unremoved = await FindUnremovedMembersAsync(listed, known, cancellationToken);
        FoundMember[] members = [.. followed, .. unremoved];
        RefuseDeclinedHosts(members);
        RequireDistinctNames(members);

        bool isListConfirmed = ConfirmsMemberList || (isFromEtcd && entries.Count > 1);
        EtcdTopology found = Given with
        {
            ClusterId = cluster.Id,
            ClusterUid = cluster.Uid ?? known.Uid,
            MemberListGuessed = Given.MemberListGuessed && !isListConfirmed,
            Members = [.. members.Select(member => ToTopologyMember(member, members))],
        };
        Dictionary<string, SurveyedHost> hosts = members.Where(m => m.Host is not null).ToDictionary(m => m.Entry.Name, m => m.Host!);
        (EtcdTopology topology, ImportedCertificates certificates, RefreshQuestion[] declined) =
            await ApplyConfirmedChangesAsync(givenWithToken, found, hosts);
        topology = topology with
        {
            ClusterUid = topology.ClusterUid ?? ClusterUid.Derive(cluster.Id, Sha256Of(certificates.CaPem)),
            CaKeyHost = await FollowCaKeyHostAsync(topology, hosts, ownStaged, certificates.CaPem, cancellationToken),
        };

        // The staging folder may be more current than the outdated topology, and then matches only the refreshed one.
        if (staged is not null && ownStaged is null && !IsSameCluster(staged, topology))
        {
            throw new EtcdStagingException(EtcdError.StagingFolderClusterMismatch, Context.StagingPath, staged, Given);
        }

        if (topology.ManagedBy == EtcdManager.Kubeadm)
        {
            topology = WithApiServers(WithoutFormerNodes(topology), members);
        }

        foreach (FoundMember member in members.Where(member => member.Host is null))
        {
            Warnings.Add($"The settings and certificates of member {member.Entry.Name} were not refreshed from its host. "
                + $"Reason: {DescribeHost(member.Via)}.");
        }

        SurveyedHost[] withDataFirst = [.. hosts.Values.OrderBy(host => host.ClusterId is null)];
        return CreateResult(TopologyRules.Validate(topology).Topology, certificates, withDataFirst) with
        {
            Record = RecordOfLaterTimeline(givenWithToken, topology, withDataFirst),
            Lost = FindLostHosts(listed, givenWithToken, known),
            Declined = declined,
        };
    }

    protected override EtcdMember GuessHost(EtcdClusterMember entry)
        => Given.Members.FirstOrDefault(m => IsAt(m, entry)) ?? GuessFromListedMember(entry, keepsHostKeyPolicy: true);

    // A refresh overwrites the staging folder, so topologies without a UID must share most of their members.
    private static bool IsSameCluster(EtcdTopology one, EtcdTopology other)
    {
        if (!TopologyComparison.IsSameCluster(one, other))
        {
            return false;
        }

        if (one.ClusterId is not null && one.ClusterId == other.ClusterId)
        {
            return true;
        }

        if (ClusterIdentity.Of(one).Owns(ClusterIdentity.Of(other)) == Ownership.Ours)
        {
            return true;
        }

        int sharedMembers = one.Members.Count(m => other.Members.Any(o => o.Name == m.Name && o.Address == m.Address));
        return sharedMembers > one.Members.Count / 2;
    }

    // If the operator's topology has no token of its own, the staged copy has the one with which the cluster was installed.
    // The cluster ID is taken with it. In everything else, the result equals Given.
    private EtcdTopology WithStagedToken(EtcdTopology? ownStaged)
    {
        if (ownStaged is null || !Given.InitialClusterTokenGenerated)
        {
            return Given;
        }

        if (Given.ClusterId is not null && Given.ClusterId != ownStaged.ClusterId)
        {
            return Given;
        }

        return Given with { InitialClusterToken = ownStaged.InitialClusterToken, ClusterId = ownStaged.ClusterId };
    }

    private ClusterIdentity ReadKnownIdentity(EtcdTopology givenWithToken, EtcdTopology? ownStaged)
    {
        if (ownStaged is null)
        {
            return ClusterIdentity.Of(givenWithToken);
        }

        var folder = new StagingFolder(Context.StagingPath);
        EtcdTopology withIds = givenWithToken with
        {
            ClusterId = givenWithToken.ClusterId ?? ownStaged.ClusterId,
            ClusterUid = givenWithToken.ClusterUid ?? ownStaged.ClusterUid,
        };
        IEnumerable<PlacedCertificate> peers = Given.Members
            .Select(member => StagedMember.ReadCertificate(folder, folder.CertificatePath(member, KubeadmCertificates.PeerName)))
            .OfType<PlacedCertificate>();
        return ClusterIdentity.Of(withIds, StagedMember.ReadCa(folder), peers);
    }

    private async Task<SurveyedCluster[]> FindClustersAsync(string? knownUid, CancellationToken cancellationToken)
    {
        ILookup<string, SurveyedHost> hostsById = Survey.Hosts.Where(h => h.ClusterId is not null).ToLookup(h => h.ClusterId!);

        // This UID only decides between several that the hosts have. A cluster ID in SourceCluster matches none of them.
        EtcdTopology withPreferredUid = Given with { ClusterUid = SourceCluster ?? knownUid };

        // The quorum matters only if the hosts have the data of different clusters.
        bool checksQuorum = hostsById.Count > 1;
        return await Task.WhenAll(hostsById.Select(group => InspectClusterAsync(group.Key, [.. group])));

        async Task<SurveyedCluster> InspectClusterAsync(string id, SurveyedHost[] hosts)
        {
            Task<bool> hasQuorum = checksQuorum ? HasQuorumAsync(hosts, cancellationToken) : Task.FromResult(false);
            string?[] keys = await ReadUidKeysAsync(id, hosts, queried: hosts, cancellationToken);
            string? ca = MostCommon(hosts.Select(host => host.Ca));
            ClusterRecord[] records = [.. hosts.SelectMany(host => host.Records)];
            string uid = ClusterIdentity.ChooseUid(withPreferredUid, id, Sha256Of(ca), records, keys);

            // A UID that was only derived, or taken from the topology, says nothing about whose cluster this is.
            bool isOnHosts = keys.Contains(uid) || hosts.Any(host => host.Identity.Uid == uid);
            return new(id, isOnHosts ? uid : null, hosts, await hasQuorum);
        }
    }

    private async Task<bool> HasQuorumAsync(SurveyedHost[] hosts, CancellationToken cancellationToken)
    {
        IReadOnlyDictionary<EtcdMember, EtcdEndpointHealth> answers =
            await Survey.QueryRunningAsync(hosts, Survey.CheckAsync, cancellationToken);
        return answers.Values.Any(health => health.HasQuorum == true);
    }

    private SurveyedCluster? ChooseCluster(EtcdTopology givenWithToken, ClusterIdentity known) => _clusters.Length > 0
        ? ClusterRecognition.Identify(givenWithToken, known, _clusters, SourceCluster)
        : ClusterRecognition.IdentifyWithoutData(givenWithToken, known, Survey.Hosts);

    // Once the topology lists a host, every command sends it the password.
    private void RefuseDeclinedHosts(FoundMember[] members)
    {
        foreach (FoundMember member in members)
        {
            if (Survey.FailureAt(member.Via.Address) is EtcdSshException { Id: EtcdError.PasswordSharingUnconfirmed } declined)
            {
                throw declined;
            }
        }
    }

    // The member keeps its settings from the outdated topology, where it is found by name, or by address if it was renamed.
    private EtcdMember ToTopologyMember(FoundMember found, FoundMember[] all)
    {
        EtcdClusterMember entry = found.Entry;
        MemberUrl url = UrlOf(entry);
        EtcdMember? old = Given.Members.FirstOrDefault(m => m.Name == entry.Name)
            ?? Given.Members.FirstOrDefault(m => IsAt(m, entry) && all.All(other => other.Entry.Name != m.Name));
        string address = FindAddress(found, old)
            ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberAddressUnknown, entry.Name, url);
        EtcdMember member = (old ?? new(entry.Name, address)) with
        {
            Name = entry.Name,
            Address = address,
            DnsName = url.IsAddress ? null : url.Host,
            Ssh = found.Via.Ssh,
        };
        return member.EffectivePeerPort(Given) == url.Port ? member : member with { PeerPort = url.Port };
    }

    private string? FindAddress(FoundMember member, EtcdMember? old)
    {
        MemberUrl url = UrlOf(member.Entry);
        if (url.IsAddress)
        {
            return url.Host;
        }

        if (member.Host is null)
        {
            return old?.Address;
        }

        MemberUrl? listener = MemberUrl.Parse(member.Host.Settings["listen-peer-urls"] ?? "");
        if (listener is not null && !listener.IsWildcard)
        {
            return listener.Host;
        }

        if (IpLiteral.TryParse(member.Via.Address, out _))
        {
            return member.Via.Address;
        }

        return Given.Members.FirstOrDefault(m => m.Name == member.Via.Name)?.Address;
    }

    // The first pass assumes that everything is confirmed, and so finds the questions. If the operator declines one, a second pass uses
    // the real answers. It can raise further questions, which count as declined.
    private async Task<(EtcdTopology Topology, ImportedCertificates Certificates, RefreshQuestion[] Declined)> ApplyConfirmedChangesAsync(
        EtcdTopology givenWithToken, EtcdTopology found, Dictionary<string, SurveyedHost> hosts)
    {
        string[] onKnownHosts = [.. hosts.Keys.Where(name => Given.Members.Any(member => member.Address == hosts[name].Via.Address))];
        var decisions = new RefreshDecisions(onKnownHosts, Given.Members.Count, isConfirmed: _ => true);
        (EtcdTopology topology, ImportedCertificates certificates) = ApplyChanges(givenWithToken, found, hosts, decisions);
        HashSet<RefreshQuestion> confirmed = await AskOperatorAsync(decisions.Questions);
        if (!confirmed.IsSupersetOf(decisions.Questions))
        {
            decisions = new(onKnownHosts, Given.Members.Count, confirmed.Contains);
            (topology, certificates) = ApplyChanges(givenWithToken, found, hosts, decisions);
        }

        Warnings.AddRange([.. decisions.Warnings]);
        return (topology, certificates, [.. decisions.Questions.Except(confirmed)]);
    }

    private (EtcdTopology Topology, ImportedCertificates Certificates) ApplyChanges(
        EtcdTopology givenWithToken, EtcdTopology found, Dictionary<string, SurveyedHost> hosts, RefreshDecisions decisions)
    {
        var settings = new RefreshedSettings(givenWithToken, hosts, decisions);
        if (SourceCluster is null)
        {
            settings.CheckClusterId(found);
        }

        settings.CheckMembers(found, mayDrop: ConfirmsMemberList);
        var files = new RefreshedCertificates(Context.Staging, hosts, decisions, Context.Clock.GetUtcNow());
        string ca = files.ChooseCa() ?? throw ClusterNotFound();
        Dictionary<string, SurveyedHost> signed = files.WithoutForged(ca);
        EtcdTopology refreshed = HostSettings.Apply(settings.WithTokenAndSchedule(found), signed, decisions);
        return (refreshed, new(ca, files.ChooseLeaves(refreshed, signed)));
    }

    // Asks about the changes of each source together, and about the required ones first. Returns the confirmed changes.
    private async Task<HashSet<RefreshQuestion>> AskOperatorAsync(IEnumerable<RefreshQuestion> questions)
    {
        HashSet<RefreshQuestion> confirmed = [];
        var groups = questions.Distinct()
            .GroupBy(question => (question.IsRequired, question.Source))
            .OrderByDescending(group => group.Key.IsRequired);
        foreach (var group in groups)
        {
            if (await Confirm([.. group]))
            {
                confirmed.UnionWith(group);
            }
            else if (group.Key.IsRequired)
            {
                throw ImportReport.Unconfirmed(Given, group, "Nothing was changed");
            }
        }

        return confirmed;
    }

    // A refresh never gives the key to another host. It follows a rename, and a move to a host that already has the key.
    private async Task<string?> FollowCaKeyHostAsync(
        EtcdTopology refreshed, Dictionary<string, SurveyedHost> hosts, EtcdTopology? ownStaged, string ca,
        CancellationToken cancellationToken)
    {
        EtcdTopology before = TopologyResolver.ResolveSettings(Given, ownStaged);
        EtcdMember? old = before.Members.FirstOrDefault(before.HasCaKey);
        if (old is null)
        {
            return before.CaKeyHost;
        }

        EtcdMember? current = refreshed.Members.FirstOrDefault(m => m.Name == old.Name)
            ?? refreshed.Members.FirstOrDefault(m => m.Address == old.Address && HasNewName(m));
        if (current is null)
        {
            return EtcdTopology.NoCaKeyHost;
        }

        SurveyedHost? host = hosts.GetValueOrDefault(current.Name);
        if (current.Address != old.Address)
        {
            return await HasCaKeyAsync(host, ca, cancellationToken) ? current.Name : EtcdTopology.NoCaKeyHost;
        }

        // A host that is down, or that has lost all its certificates, does not show that the key was removed on purpose.
        bool isKeyRemoved = host?.Ca is not null && !host.AppliedSettings.HasCaKey;
        return isKeyRemoved ? EtcdTopology.NoCaKeyHost : current.Name;

        bool HasNewName(EtcdMember member) => Given.Members.All(given => given.Name != member.Name);
    }

    // A host that has lost its member stays listed if it still has an API server, as it does in a migration.
    private EtcdTopology WithoutFormerNodes(EtcdTopology refreshed)
    {
        EtcdTopology recorded = TopologyResolver.ResolveSettings(Given, StagedTopology.Find(Context.StagingPath));
        EtcdTopology topology = refreshed with { ControlPlane = recorded.ControlPlane };
        foreach (EtcdMember former in Given.Members.Where(old => refreshed.Members.All(m => m.Address != old.Address)))
        {
            bool hasApiServer = Survey.HostAt(former.Address)?.HasApiServer == true;
            if (!hasApiServer && topology.FindControlPlaneHost(former.SshTargetOrDefault()) is { } listed)
            {
                Warnings.Add($"{listed} was removed from controlPlane, because it has no member, and no API server was found on it.");
                topology = topology.WithoutStackedNode(former);
            }
        }

        return topology;
    }

    // The hosts may have gone back to a time before a restore that only the outdated topology shows. The refresh overwrites that evidence,
    // so the staging folder gets a record of the restore, from which the status can report the loss. Returns null if none is needed.
    private ClusterRecord? RecordOfLaterTimeline(EtcdTopology givenWithToken, EtcdTopology refreshed, SurveyedHost[] hosts)
    {
        if (givenWithToken.ClusterUid is not { } uid || uid != refreshed.ClusterUid)
        {
            return null;
        }

        if (givenWithToken.ClusterId is not { } laterId || laterId == refreshed.ClusterId)
        {
            return null;
        }

        ClusterHistory history = HistoryOnHosts(uid, hosts);
        bool isRecorded = Context.Staging.Record?.ClusterId == laterId;
        if (isRecorded || !history.IsBefore(refreshed.ClusterId!, laterId))
        {
            return null;
        }

        // Without a revision, the history returns the last timeline that it knows for the cluster ID.
        Timeline running = history.TimelineOf(refreshed.ClusterId!, hasKey: true, revision: null);

        // A restore begins the first timeline of a new cluster ID. The topology does not say which revision was restored.
        const int FirstNumber = 0;
        const long UnknownRevision = 0;
        Timeline restored = running.Next(laterId, FirstNumber, TimelineOrigin.Restore, UnknownRevision);
        return new(restored, uid, KnownRevision.Empty);
    }

    private static ClusterHistory HistoryOnHosts(string? uid, SurveyedHost[] hosts)
        => new ClusterHistory(new(uid)).With("a host", hosts.SelectMany(host => host.Records));

    private EtcdClusterException ClusterNotFound()
    {
        string hosts = string.Join("; ", Given.Members.Select(member => $"{member}: {DescribeHost(member)}"));
        return new(EtcdError.RefreshClusterNotFound, Given, hosts) { Subject = Given };
    }

    private string DescribeHost(EtcdMember member)
    {
        SurveyedHost? host = Survey.HostAt(member.Address);
        if (host is null)
        {
            return Survey.FailureAt(member.Address)?.Message.TrimEnd('.') ?? "the host could not be reached";
        }

        if (host.ClusterId is null)
        {
            return $"{member.Address} has no etcd data";
        }

        string cluster = _clusters.FirstOrDefault(found => found.Id == host.ClusterId)?.Name ?? host.ClusterId;
        return $"host {member.Address} has the data of member {host.Name ?? host.MemberId} from cluster {cluster}";
    }

    private string? MostCommon(IEnumerable<string?> values) => MostHosts.Say(values.OfType<string>(), v => v, Given.Members.Count)?.Value;
}
