using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Import;

/// <summary>An entry of the member list, with its host.</summary>
/// <param name="Via">The member whose SSH settings should reach the host.</param>
/// <param name="Host">Null if the host is down, or no longer has the member.</param>
internal sealed record FoundMember(EtcdClusterMember Entry, EtcdMember Via, ObservedHost? Host);

/// <summary>The topology of an existing cluster, with the certificates for its staging folder.</summary>
/// <param name="Hosts">The members' hosts that could be inspected.</param>
internal sealed record ImportedCluster(
    EtcdTopology Topology, ImportedCertificates Certificates, IReadOnlyList<string> Warnings, IReadOnlyList<ObservedHost> Hosts);

/// <summary>
/// Reads the topology of an existing cluster from its hosts, and changes nothing. It chooses the cluster, reads the member list, and
/// inspects each member's host. A refresh starts from all hosts of an outdated topology, and an import starts from one host. Both work
/// without a quorum, and with hosts that are down. The rest of this folder derives settings from what the hosts have, and fills the staging
/// folder.
/// </summary>
/// <param name="context">Its topology is the one that the operator supplied. An import starts from the first member.</param>
internal sealed class ClusterImporter(ClusterContext context, IEtcdHealthClient etcd, bool isRefresh)
{
    private static readonly TimeSpan KeyTimeout = TimeSpan.FromSeconds(10);

    private static readonly EtcdError[] HostIsDown =
        [EtcdError.SshConnectTimeout, EtcdError.SshHostUnreachable, EtcdError.SshUnreachableFromJumpHost, EtcdError.EtcdNotRunning];

    private readonly List<string> _warnings = [];
    private readonly ClusterSurvey _survey = new(
        context, etcd,
        isRefresh ? (session, via, token) => ObservedHost.InspectAsync(session, context.Topology, via, token) : ObservedHost.DiscoverAsync);

    private SurveyedCluster[] _clusters = [];

    /// <summary>For a refresh, the UID or ID of the cluster to follow, if EtcdHa cannot confirm that it is the topology's.</summary>
    public string? SourceCluster { get; init; }

    /// <summary>For an import, the Kubernetes version to put in the topology; null to derive it from the manifests.</summary>
    public string? KubernetesVersion { get; init; }

    private EtcdTopology Given => context.Topology;

    /// <returns>Null if an import could not inspect a host that is up. The host's error has then been reported.</returns>
    /// <exception cref="EtcdHostException">The host at which an import starts has no etcd that can be imported.</exception>
    /// <exception cref="EtcdClusterException"><c>EtcdMemberListFailed</c>, <c>RefreshClusterNotFound</c>.</exception>
    /// <exception cref="EtcdCertificateException"><c>HostClientCertificateNotFound</c>.</exception>
    /// <exception cref="EtcdStagingException"><c>StagingFolderClusterMismatch</c>, <c>StagingFolderNotEmpty</c>.</exception>
    /// <exception cref="EtcdTopologyException">The cluster has settings that a topology cannot express.</exception>
    public async Task<ImportedCluster?> ObserveAsync(CancellationToken cancellationToken)
        => isRefresh ? await RefreshAsync(cancellationToken) : await ImportAsync(cancellationToken);

    /// <summary>Reads the CA key from the first host that has it. The caller must zero the returned bytes.</summary>
    /// <exception cref="EtcdCertificateException"><c>HostCaKeyNotFound</c>.</exception>
    public async Task<byte[]> ReadCaKeyAsync(ImportedCluster found, CancellationToken cancellationToken)
    {
        foreach (ObservedHost host in found.Hosts)
        {
            HostSession session = await context.Hosts.OpenAsync(host.Via, cancellationToken);
            RemoteOutput output = await session.RunAsync(
                "read the CA's key", $"cat {PosixShell.Quote(host.CaKeyPath)}\n", KeyTimeout, cancellationToken, repeatable: true);
            byte[] key = output.ExitCode == 0 ? output.Output.ToArray() : [];
            if (key.Length > 0 && CertificateChecks.IsKeyOf(found.Certificates.CaPem, CertificateKey.FromPem(key)))
            {
                return key;
            }

            CryptographicOperations.ZeroMemory(key);
        }

        throw new EtcdCertificateException(EtcdError.HostCaKeyNotFound, found.Hosts[0].CaKeyPath);
    }

    private async Task<ImportedCluster?> ImportAsync(CancellationToken cancellationToken)
    {
        context.Events.Progress(null, $"Reading the member list from {context.Hosts.NameOf(Given.Members[0])}");
        ObservedHost start = await _survey.InspectAsync(Given.Members[0], cancellationToken);
        (IReadOnlyList<EtcdClusterMember> entries, bool isAnswering) = await MembersKnownToAsync(start, cancellationToken);
        FoundMember[] members = await FindHostsAsync(entries, entry => HostByName(entry, start), cancellationToken);
        if (!AcceptsAbsent(members, start))
        {
            return null;
        }

        string ca = start.Ca
            ?? throw new EtcdCertificateException(EtcdError.HostClientCertificateNotFound, start.HostName, start.CertificateFiles[0].Path);

        // The data directory has the cluster ID even without a quorum, so etcd is queried only for what the files do not show.
        bool hasOwnData = start.ClusterId is not null
            && entries.Any(e => e.Name == NameOf(start) && (e.Id is "" || e.Id == start.MemberId));
        bool hasVersion = ManifestDifference.ImageOf(start.Manifest) is { } image && EtcdImage.Parse(image)?.Tag is not null;
        EtcdEndpointHealth? health = isAnswering && !(hasOwnData && hasVersion) ? await _survey.CheckAsync(start, cancellationToken) : null;
        string? id = hasOwnData ? start.ClusterId : health?.ClusterId ?? Given.ClusterId;
        ObservedHost[] own = [.. members.Select(m => m.Host).OfType<ObservedHost>()];

        // The inspection does not see an etcd that runs under an unexpected user, but its answer shows that it runs.
        ObservedHost[] answering = isAnswering ? [start with { IsEtcdRunning = true }] : [];
        string? uid = id is null ? null : await UidAsync(id, ca, own, answering, cancellationToken);
        EtcdTopology topology = FirstTopology.Of(Given, members, start, KubernetesVersion, health?.Version, _warnings);
        topology = TopologyRules.Validate(topology with
        {
            ClusterId = id,
            ClusterUid = uid,
            CaKeyHost = CaKeyHostOf(members, Given.Members.FirstOrDefault(Given.HoldsCaKey)?.Name),
            BackupSchedule = BackupScheduleRules.Safest(own.Select(h => h.AppliedSettings.Schedule)),
        }).Topology;
        if (topology.ManagedBy == EtcdManager.EtcdHa)
        {
            topology = topology with { Unmanaged = await UnmanagedAsync(topology, own, cancellationToken) };
        }
        else if (topology.ManagedBy == EtcdManager.Kubeadm)
        {
            // kubeadm has one certificates directory for etcd and the API server.
            topology = WithApiServers(
                topology with { ControlPlane = Given.ControlPlane, ControlPlaneCertificatesDirectory = topology.CertificatesDirectory },
                members);
        }

        _warnings.InsertRange(0, FirstTopology.WarningsAbout(topology, own));
        return Result(topology, ca, members, own);
    }

    private async Task<ImportedCluster> RefreshAsync(CancellationToken cancellationToken)
    {
        EtcdTopology? staged = TopologyStore.FindStaged(context.StagingPath);
        if (staged is null)
        {
            ImportedStaging.RequireEmptyOrImported(context.StagingPath);
        }

        // Use the staged CA and cluster ID only if the staging folder is the topology's. Otherwise the refresh could follow another cluster
        // that now runs on one of the topology's addresses.
        bool isStagedOwn = staged is not null && IsSameCluster(staged, Given);
        EtcdTopology stale = isStagedOwn && Given is { ClusterId: null, IsTokenGenerated: true }
            ? Given with { InitialClusterToken = staged!.InitialClusterToken, ClusterId = staged.ClusterId }
            : Given;
        ClusterIdentity known = isStagedOwn ? IdentityWithStaged(stale, staged!) : ClusterIdentity.Of(stale);
        await _survey.InspectAsync(Given.Members, cancellationToken);
        _clusters = await ClustersAsync(known.Uid, cancellationToken);
        SurveyedCluster cluster = (_clusters.Length > 0
            ? ClusterRecognition.Identify(stale, known, _clusters, SourceCluster)
            : ClusterRecognition.WithoutData(stale, known, _survey.Hosts)) ?? throw NotFound();
        IReadOnlyList<EtcdClusterMember> entries = await AgreedMembersAsync(cluster, cancellationToken);
        FoundMember[] members = await FindHostsAsync(entries, entry => HostByIdentity(entry, cluster.Id), cancellationToken);

        EtcdMember[] current = [.. members.Select(m => Member(m, entries))];
        ObservedHost[] own = [.. members.Select(m => m.Host).OfType<ObservedHost>().OrderBy(h => h.ClusterId is null)];
        string ca = MostCommon(own.Select(h => h.Ca)) ?? throw NotFound();
        ObservedHost[] configured = [.. own.Where(h => h.Name is not null)];
        string? holder = CaKeyHostAmong(current, isStagedOwn ? staged : null);
        bool hasLostCaKey = members.Any(m => m.Entry.Name == holder && m.Host is { Ca: not null, AppliedSettings.HasCaKey: false });
        EtcdTopology topology = Given with
        {
            ClusterId = cluster.Id,
            ClusterUid = known.Uid,
            CaKeyHost = hasLostCaKey ? CaKeyHostOf(members, preferred: null) : holder,
            BackupSchedule = BackupScheduleRules.Safest(own.Select(h => h.AppliedSettings.Schedule)) ?? Given.BackupSchedule,
            InitialClusterToken = configured.Length == 0 ? stale.InitialClusterToken
                : MostCommon(configured.Select(h => h.Settings[MemberArguments.InitialClusterToken])),
            IsTokenGenerated = configured.Length == 0 && stale.IsTokenGenerated,
            Members = current,
        };
        topology = topology with { ClusterUid = cluster.Uid ?? ClusterIdentity.ChooseUid(topology, cluster.Id, Sha256Of(ca), [], []) };
        topology = HostSettings.Apply(
            topology, members.Where(m => m.Host is not null).ToDictionary(m => m.Entry.Name, m => m.Host!), _warnings);
        if (staged is not null && !isStagedOwn && !IsSameCluster(staged, topology))
        {
            throw new EtcdStagingException(EtcdError.StagingFolderClusterMismatch, context.StagingPath, staged, Given);
        }

        if (topology.ManagedBy == EtcdManager.Kubeadm)
        {
            topology = WithApiServers(WithoutFormerNodes(topology), members);
        }

        _warnings.AddRange(members.Where(m => m.Host is null).Select(
            m => $"The settings and certificates of member {m.Entry.Name} were not refreshed from its host. Reason: {Describe(m.Via)}."));
        return Result(TopologyRules.Validate(topology).Topology, ca, members, own);
    }

    // A host that is already listed keeps its SSH settings.
    private static EtcdTopology WithApiServers(EtcdTopology topology, FoundMember[] members)
    {
        EtcdSshTarget[] unlisted =
        [
            .. topology.Members.Where(member => members.Any(m => m.Entry.Name == member.Name && m.Host is { HasApiServer: true }))
                .Select(member => member.SshTargetOrDefault()).Where(target => topology.FindControlPlaneHost(target) is null),
        ];
        return unlisted.Length == 0 ? topology : topology.WithControlPlaneHosts(unlisted);
    }

    // A host that has lost its member stays listed if it still has an API server, as it does in a migration.
    private EtcdTopology WithoutFormerNodes(EtcdTopology refreshed)
    {
        EtcdTopology topology = refreshed with { ControlPlane = TopologyStore.WithSettings(Given, context.StagingPath).ControlPlane };
        foreach (EtcdMember former in Given.Members.Where(old => refreshed.Members.All(m => m.Address != old.Address)))
        {
            bool hasApiServer = _survey.HostAt(former.Address) is { HasApiServer: true };
            if (!hasApiServer && topology.FindControlPlaneHost(former.SshTargetOrDefault()) is { } listed)
            {
                _warnings.Add($"{listed} was removed from controlPlane, because it has no member, and no API server was found on it.");
                topology = topology.WithoutStackedNode(former);
            }
        }

        return topology;
    }

    private ClusterIdentity IdentityWithStaged(EtcdTopology stale, EtcdTopology staged)
    {
        var folder = new StagingFolder(context.StagingPath);
        return ClusterIdentity.Of(
            stale with { ClusterId = stale.ClusterId ?? staged.ClusterId, ClusterUid = stale.ClusterUid ?? staged.ClusterUid },
            StagedMember.ReadCertificate(folder, folder.CaCertificatePath),
            Given.Members.Select(m => StagedMember.ReadCertificate(folder, folder.CertificatePath(m, KubeadmCertificates.PeerName)))
                .OfType<PlacedCertificate>());
    }

    private ImportedCluster Result(EtcdTopology topology, string ca, FoundMember[] members, ObservedHost[] hosts) => new(
        topology, new(ca, members.Where(m => m.Host is not null).ToDictionary(m => m.Entry.Name, m => m.Host!.Certificates)), _warnings,
        hosts);

    private async Task<FoundMember[]> FindHostsAsync(
        IReadOnlyList<EtcdClusterMember> entries, Func<EtcdClusterMember, ObservedHost?> hostOf, CancellationToken cancellationToken)
    {
        await _survey.InspectAsync(entries.Where(entry => hostOf(entry) is null).Select(GuessHost), cancellationToken);
        return [.. entries.Select(entry => new FoundMember(entry, hostOf(entry)?.Via ?? GuessHost(entry), hostOf(entry)))];
    }

    // Returns a member with guessed SSH settings: those of the topology's member at the same address, of the member with the same name,
    // or of the first member. The topology of an import is written to reach the hosts, so there a name is as good as an address.
    private EtcdMember GuessHost(EtcdClusterMember entry)
    {
        IEnumerable<EtcdMember> candidates = isRefresh ? Given.Members : Given.Members.Skip(1);
        if (candidates.FirstOrDefault(m => IsAt(m, entry) || (!isRefresh && m.Name == entry.Name)) is { } listed)
        {
            return listed;
        }

        string host = UrlOf(entry).Host;
        EtcdSshTarget? like = (Given.Members.FirstOrDefault(m => m.Name == entry.Name) ?? Given.Members[0]).SshTarget;
        return new(entry.Name, host) { SshTarget = At(like, host) };
    }

    // An import builds the topology from the hosts' settings, so a host must run under the entry's name. Its data may be unreadable.
    private ObservedHost? HostByName(EtcdClusterMember entry, ObservedHost start)
    {
        ObservedHost? host = entry.Name == NameOf(start) ? start : _survey.HostAt(GuessHost(entry).Address);
        return host is not null && NameOf(host) == entry.Name && !HasOtherData(host, start) ? host : null;
    }

    // Since the topology was written, a member may have been renamed or moved, and its address reused. So a name alone is no evidence.
    private ObservedHost? HostByIdentity(EtcdClusterMember entry, string id)
    {
        ObservedHost[] witnesses = HostsOfCluster(id);
        return witnesses.FirstOrDefault(h => h.MemberId == entry.Id)
            ?? witnesses.FirstOrDefault(h => h.Name == entry.Name && h.PeerUrl == entry.PeerUrls[0])
            ?? _survey.Hosts.FirstOrDefault(h => IsAt(h.Via, entry) && IsConfiguredAsEntry(h) && TrustsClusterCa(h));

        bool IsConfiguredAsEntry(ObservedHost host) => (host.ClusterId ?? id) == id && (host.Name ?? host.Config?.NodeName) == entry.Name;

        bool TrustsClusterCa(ObservedHost host) => witnesses.Any(witness => host.Trusts(witness.Ca));
    }

    // If no host has data with this cluster ID, returns the hosts without data that still have the expected member's manifest.
    private ObservedHost[] HostsOfCluster(string id) => _survey.Hosts.Any(h => h.ClusterId == id)
        ? [.. _survey.Hosts.Where(h => h.ClusterId == id)]
        : [.. _survey.Hosts.Where(h => h.ClusterId is null && h.Name == h.Via.Name)];

    // A host that is down, wiped or reused causes only a warning. Any other problem, such as an unknown host key, is one that the operator
    // can fix, so it stops an import.
    private bool AcceptsAbsent(FoundMember[] members, ObservedHost start)
    {
        bool isAccepted = true;
        foreach ((EtcdClusterMember entry, EtcdMember via, _) in members.Where(m => m.Host is null))
        {
            ObservedHost? host = _survey.HostAt(via.Address);
            Exception error = host is null ? _survey.FailureAt(via.Address)!
                : new EtcdHostException(EtcdError.MemberNameMismatch, host.HostName, entry.Name, NameOf(host)) { Subject = via };
            bool isReused = host is not null && HasOtherData(host, start);
            if (isReused || (error is EtcdHaException known && HostIsDown.Contains(known.Id)))
            {
                _warnings.Add((isReused ? $"{host!.HostName} has the data of another cluster." : error.Message)
                    + $" The topology assumes that {entry.Name} is configured like the other members. "
                    + "If its host returns, run Import-EtcdCluster -Refresh. Otherwise, run Get-EtcdCluster for the next steps.");
            }
            else
            {
                context.Events.HostFailed(via with { Name = entry.Name }, error);
                isAccepted = false;
            }
        }

        return isAccepted;
    }

    // If etcd does not answer, the list comes from the database, because a cluster that was built by hand may have no kubeadmcfg.yaml.
    private async Task<(IReadOnlyList<EtcdClusterMember> Entries, bool IsAnswering)> MembersKnownToAsync(
        ObservedHost start, CancellationToken cancellationToken)
    {
        try
        {
            return (Named(await _survey.ListAsync(start, cancellationToken)), true);
        }
        catch (EtcdHaException e) when (e.Id is EtcdError.EtcdMemberListFailed or EtcdError.HostClientCertificateNotFound)
        {
            IReadOnlyList<EtcdSnapshotMember>? stored =
                await HostDatabase.MembersAsync(context.Hosts, start.Via, start.DatabasePath, cancellationToken);
            IReadOnlyList<EtcdClusterMember> entries = stored is [_, ..]
                ? [.. stored.Select(m => new EtcdClusterMember(m.Id, m.Name, m.PeerUrls, m.ClientUrls, m.IsLearner))]
                : EntriesOf(start.Settings["initial-cluster"] ?? "");
            if (entries.All(entry => entry.Name != NameOf(start)))
            {
                throw;
            }

            _warnings.Add($"{e.Message} The member list was read from the {(stored is [_, ..] ? "database" : "initial-cluster flag")} on "
                + $"{start.HostName} instead. Check the list, and then run Get-EtcdCluster for the next steps.");
            return (Named(entries), false);
        }
    }

    // Returns the cluster's current members, in the order in which etcd's --initial-cluster flag lists them.
    private async Task<IReadOnlyList<EtcdClusterMember>> AgreedMembersAsync(SurveyedCluster cluster, CancellationToken cancellationToken)
    {
        await FindHostsAsync(ConfiguredMembers(HostsOfCluster(cluster.Id)), entry => HostByIdentity(entry, cluster.Id), cancellationToken);
        ObservedHost[] hosts = HostsOfCluster(cluster.Id);
        List<EtcdClusterMember> configured = ConfiguredMembers(hosts);
        IReadOnlyDictionary<EtcdMember, IReadOnlyList<EtcdClusterMember>> answers =
            await _survey.QueryRunningAsync(hosts, _survey.ListAsync, cancellationToken);
        IReadOnlyList<EtcdClusterMember>? listed = answers.Values
            .GroupBy(list => string.Join(' ', list.Select(e => $"{e.Id}={e.Name}={e.PeerUrls[0]}").Order(StringComparer.Ordinal)))
            .MaxBy(g => g.Count())?.First();
        if (listed is null)
        {
            _warnings.Add("No member responded, so the member list was read from files on the hosts. Check the list before a restore.");
            return configured;
        }

        int common = listed.Count(entry => configured.Any(known => known.PeerUrls[0] == entry.PeerUrls[0]));
        ClusterHistory history = new ClusterHistory(new(cluster.Uid)).With("a host", hosts.SelectMany(host => host.Records));
        if (common < Math.Max(listed.Count, configured.Count) && history.IsMemberListOutdated(
            cluster.Id, await _survey.QueryRunningAsync(hosts, _survey.ReadUidAsync, cancellationToken), listed.Count, common))
        {
            _warnings.Add("The cluster has lost data, so the member list was read from files on the hosts. Run Get-EtcdCluster.");
            return configured;
        }

        // A member that has never started has no name in etcd's member list, but the topology may have one for its address.
        EtcdClusterMember[] named = Named(
            [.. listed.Select(e => e.Name.Length > 0 ? e : e with { Name = Given.Members.FirstOrDefault(m => IsAt(m, e))?.Name ?? "" })]);
        return [.. named.OrderBy(e => configured.TakeWhile(c => c.Name != e.Name).Count())];
    }

    private EtcdClusterMember[] Named(IReadOnlyList<EtcdClusterMember> entries)
    {
        _warnings.AddRange(entries.Where(e => e.Name.Length == 0)
            .Select(e => $"Member {e.Id} at {e.PeerUrls[0]} was added but never started, so the topology does not list it."));
        return [.. entries.Where(e => e.Name.Length > 0)];
    }

    // The main source is initial-cluster in kubeadmcfg.yaml, which EtcdHa keeps up to date on every host. A manifest supplies only its own
    // member's name and peer URL, because its list of other members may be outdated.
    private List<EtcdClusterMember> ConfiguredMembers(ObservedHost[] witnesses)
    {
        string stale = Given.InitialCluster();
        string cluster = MostCommon(witnesses.Select(h => h.Config?.ExtraArgs.LastOrDefault(a => a.Name == "initial-cluster")?.Value)
            .OrderBy(text => text == stale)) ?? stale;
        List<EtcdClusterMember> entries = [.. EntriesOf(cluster)];
        foreach (ObservedHost host in witnesses.Where(h => h is { Name: not null, PeerUrl: not null }))
        {
            int index = entries.FindIndex(e => e.Name == host.Name || e.PeerUrls[0] == host.PeerUrl);
            entries.RemoveAll(e => e.Name == host.Name || e.PeerUrls[0] == host.PeerUrl);
            entries.Insert(index < 0 ? entries.Count : index, Entry(host.Name!, host.PeerUrl!));
        }

        return entries;
    }

    private async Task<SurveyedCluster[]> ClustersAsync(string? knownUid, CancellationToken cancellationToken)
    {
        IGrouping<string, ObservedHost>[] groups = [.. _survey.Hosts.Where(h => h.ClusterId is not null).GroupBy(h => h.ClusterId!)];
        EtcdTopology expected = Given with { ClusterUid = SourceCluster ?? knownUid };
        return await Task.WhenAll(groups.Select(async group =>
        {
            // The quorum matters only if the hosts have the data of different clusters.
            var health = _survey.QueryRunningAsync(groups.Length > 1 ? group : [], _survey.CheckAsync, cancellationToken);
            string?[] keys = await KeysAsync(group.Key, [.. group], [.. group], cancellationToken);
            string uid = ClusterIdentity.ChooseUid(
                expected, group.Key, Sha256Of(MostCommon(group.Select(h => h.Ca))), [.. group.SelectMany(h => h.Records)], keys);

            // A UID that was only derived, or taken from the topology, says nothing about whose cluster this is.
            bool isOnHosts = keys.Contains(uid) || group.Any(h => h.Identity.Uid == uid);
            return new SurveyedCluster(group.Key, isOnHosts ? uid : null, [.. group], (await health).Values.Any(r => r.HasQuorum == true));
        }));
    }

    private async Task<string> UidAsync(
        string id, string ca, ObservedHost[] hosts, ObservedHost[] answering, CancellationToken cancellationToken)
    {
        string?[] keys = await KeysAsync(id, hosts, answering, cancellationToken);
        string uid = ClusterIdentity.ChooseUid(Given, id, Sha256Of(ca), [.. hosts.SelectMany(h => h.Records)], keys);
        if (keys is [{ } key] && key != uid)
        {
            _warnings.Add($"The data has the cluster UID {key}, but the hosts have no record of that cluster. EtcdHa treats them as a "
                + "copy, with a UID of its own. If they are the original cluster after a restore by hand, run "
                + $"Import-EtcdCluster -Refresh -SourceCluster {key} on the new topology before any other command.");
        }

        return uid;
    }

    // etcd's key matters only for a cluster without a record, such as one that was restored by hand.
    private async Task<string?[]> KeysAsync(string id, ObservedHost[] hosts, ObservedHost[] queried, CancellationToken cancellationToken)
        => hosts.Any(h => h.Records.Any(record => record.ClusterId == id)) ? []
            : [.. (await _survey.QueryRunningAsync(queried, _survey.ReadUidAsync, cancellationToken)).Values.Select(key => key.Uid)];

    // Returns the kinds of files that someone else has written. They work as they are, so an installation has no reason to replace them.
    private async Task<EtcdUnmanagedFiles> UnmanagedAsync(EtcdTopology topology, ObservedHost[] found, CancellationToken cancellationToken)
    {
        EtcdUnmanagedFiles[] all = await Task.WhenAll(found.Select(async host =>
        {
            EtcdMember member = topology.Members.First(m => m.Name == NameOf(host));
            HostSession session = await context.Hosts.OpenAsync(host.Via, cancellationToken);
            bool hasOwnConfig = InitialClusterState.AreEquivalent(KubeadmConfigWriter.Write(topology, member), host.KubeadmConfig);
            bool hasOwnKubeletFiles =
                await HasOwnKubeletFilesAsync(session, new(topology, member, session.HostName, ""), cancellationToken);
            return (hasOwnConfig ? EtcdUnmanagedFiles.None : EtcdUnmanagedFiles.KubeadmConfig)
                | (hasOwnKubeletFiles ? EtcdUnmanagedFiles.None : EtcdUnmanagedFiles.Kubelet);
        }));
        return all.Aggregate((some, more) => some | more);
    }

    private static async Task<bool> HasOwnKubeletFilesAsync(HostSession session, MemberTarget target, CancellationToken cancellationToken)
    {
        try
        {
            KubeletDecision kubelet = await session.QueryAsync(KubeletInstaller.Query(target, target.Kubelet), cancellationToken);
            return kubelet.Changes.All(change => change.Step is not FileStep || change.Change == EtcdChange.Unchanged);
        }
        catch (EtcdHostException)
        {
            return false;
        }
    }

    // Follows a rename of the member that has the CA key. Returns "none" if that member was removed.
    private string? CaKeyHostAmong(EtcdMember[] members, EtcdTopology? staged)
    {
        EtcdTopology decided = TopologyStore.WithCaKeyHost(Given, staged);
        if (decided.Members.FirstOrDefault(decided.HoldsCaKey) is not { } holder)
        {
            return decided.CaKeyHost;
        }

        EtcdMember? current = members.FirstOrDefault(m => m.Name == holder.Name)
            ?? members.FirstOrDefault(m => m.Address == holder.Address && Given.Members.All(old => old.Name != m.Name));
        return current?.Name ?? EtcdTopology.NoCaKeyHost;
    }

    private EtcdClusterException NotFound()
        => new(EtcdError.RefreshClusterNotFound, Given, string.Join("; ", Given.Members.Select(m => $"{m}: {Describe(m)}")))
        {
            Subject = Given,
        };

    private string Describe(EtcdMember member) => _survey.HostAt(member.Address) switch
    {
        null => (_survey.FailureAt(member.Address)?.Message ?? "the host could not be reached").TrimEnd('.'),
        { ClusterId: { } id } host => $"host {member.Address} has the data of member {host.Name ?? host.MemberId} from cluster "
            + (Array.Find(_clusters, cluster => cluster.Id == id)?.Name ?? id),
        _ => $"{member.Address} has no etcd data",
    };

    // The member keeps its settings from the outdated topology, where it is found by name, or by address if it was renamed.
    private EtcdMember Member(FoundMember found, IReadOnlyList<EtcdClusterMember> entries)
    {
        (EtcdClusterMember entry, EtcdMember via, ObservedHost? host) = found;
        MemberUrl url = UrlOf(entry);
        EtcdMember? old = Given.Members.FirstOrDefault(m => m.Name == entry.Name)
            ?? Given.Members.FirstOrDefault(m => IsAt(m, entry) && entries.All(e => e.Name != m.Name));
        string? known = url.IsAddress ? url.Host : ListenAddressOf(host) ?? old?.Address;
        string address = known ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberAddressUnknown, entry.Name, url);
        EtcdMember member = (old ?? new(entry.Name, address)) with
        {
            Name = entry.Name,
            Address = address,
            DnsName = url.IsAddress ? null : url.Host,
            SshTarget = via.SshTarget,
        };
        return member.EffectivePeerPort(Given) == url.Port ? member : member with { PeerPort = url.Port };
    }

    private static string? ListenAddressOf(ObservedHost? host)
        => MemberUrl.Parse(host?.Settings["listen-peer-urls"] ?? "") is { Host: not ("0.0.0.0" or "::") } listener ? listener.Host : null;

    // Copies of the key on other hosts are reported later, as drift.
    private static string CaKeyHostOf(FoundMember[] members, string? preferred)
        => members.Where(m => m.Host?.AppliedSettings.HasCaKey == true).OrderBy(m => m.Entry.Name != preferred).FirstOrDefault()?.Entry.Name
            ?? EtcdTopology.NoCaKeyHost;

    private static string NameOf(ObservedHost host) => host.Name ?? "default";

    private static bool HasOtherData(ObservedHost host, ObservedHost start) => host.ClusterId is { } id && id != (start.ClusterId ?? id);

    private static string? Sha256Of(string? ca) => ca is null ? null : new PlacedCertificate(ca, default).Document?.Sha256;

    // A refresh overwrites the staging folder, so files without a UID must share most of their members.
    private static bool IsSameCluster(EtcdTopology one, EtcdTopology other)
    {
        if (!TopologyStore.IsSameCluster(one, other))
        {
            return false;
        }

        bool hasSameId = one.ClusterId is not null && one.ClusterId == other.ClusterId;
        int sharedMembers = one.Members.Count(m => other.Members.Any(o => (o.Name, o.Address) == (m.Name, m.Address)));
        return hasSameId || ClusterIdentity.Of(one).Owns(ClusterIdentity.Of(other)) == Ownership.Ours
            || sharedMembers > one.Members.Count / 2;
    }

    private static string? MostCommon(IEnumerable<string?> values) => values.OfType<string>().GroupBy(v => v).MaxBy(g => g.Count())?.Key;

    private static MemberUrl UrlOf(EtcdClusterMember entry) => MemberUrl.Parse(entry.PeerUrls[0])
        ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberAddressUnknown, entry.Name, entry.PeerUrls[0]);

    private static bool IsAt(EtcdMember member, EtcdClusterMember entry)
        => UrlOf(entry).Host is var host && (member.Address == host || member.DnsName == host);

    private static IReadOnlyList<EtcdClusterMember> EntriesOf(string initialCluster)
        => [.. initialCluster.Split(',').Select(e => e.Split('=', 2)).Where(e => e.Length == 2).Select(e => Entry(e[0], e[1]))];

    private static EtcdClusterMember Entry(string name, string url) => new("", name, [url], [], IsLearner: false);

    private EtcdSshTarget? At(EtcdSshTarget? target, string host) => target is null ? null : target with
    {
        HostName = host,
        HostKeyFingerprint = null,
        HostKeyPolicy = !isRefresh || target.HostKeyPolicy == EtcdHostKeyPolicy.Pinned ? null : target.HostKeyPolicy,
    };
}
