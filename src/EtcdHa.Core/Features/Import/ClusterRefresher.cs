using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// Discovers a cluster's current members and settings by inspecting the hosts that an outdated topology lists. This class changes nothing.
/// It works even if the cluster has no quorum or some hosts are unreachable.
/// </summary>
/// <param name="given">The outdated topology.</param>
/// <param name="importer">Reads the member list from etcd.</param>
internal sealed class ClusterRefresher(
    EtcdTopology given, string stagingPath, ClusterImporter importer, ISshConnector connector, SshTargetResolver targets,
    int throttleLimit, RunEvents events)
{
    private readonly ConcurrentDictionary<string, SurveyedHost> _hosts = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _failures = new(StringComparer.Ordinal);
    private readonly List<string> _warnings = [];
    private SurveyedCluster[] _clusters = [];

    /// <summary>The UID or ID of the cluster to follow, if EtcdHa cannot confirm that it is the topology's.</summary>
    public string? SourceCluster { get; init; }

    private SurveyedHost[] Hosts => [.. _hosts.OrderBy(h => h.Key, StringComparer.Ordinal).Select(h => h.Value)];

    /// <summary>Discovers the cluster's current members and settings, starting from the hosts of an outdated topology.</summary>
    /// <exception cref="EtcdClusterException"><c>RefreshClusterNotFound</c>.</exception>
    /// <exception cref="EtcdStagingException"><c>StagingFolderClusterMismatch</c>, <c>StagingFolderNotEmpty</c>.</exception>
    public async Task<ImportedCluster> ObserveAsync(CancellationToken cancellationToken)
    {
        EtcdTopology? staged = StagedTopology.Find(stagingPath);
        if (staged is null)
        {
            ImportedStaging.RequireEmptyOrImported(stagingPath);
        }

        // Check that the staging folder belongs to the cluster in the topology before using the folder's CA and cluster ID. If the folder
        // belonged to another cluster that now runs on one of the topology's addresses, EtcdHa could import that cluster by mistake.
        bool isStagedOwn = staged is not null && IsSameCluster(staged, given);
        var folder = new StagingFolder(stagingPath);
        EtcdTopology stale = isStagedOwn && given is { ClusterId: null, IsTokenGenerated: true }
            ? given with { InitialClusterToken = staged!.InitialClusterToken, ClusterId = staged.ClusterId }
            : given;
        ClusterIdentity known = !isStagedOwn ? ClusterIdentity.Of(stale) : ClusterIdentity.Of(
            stale with { ClusterId = stale.ClusterId ?? staged!.ClusterId, ClusterUid = stale.ClusterUid ?? staged!.ClusterUid },
            StagedMember.ReadCertificate(folder, folder.CaCertificatePath),
            given.Members.Select(m => StagedMember.ReadCertificate(folder, folder.CertificatePath(m, KubeadmCertificates.PeerName)))
                .OfType<PlacedCertificate>());
        await SurveyAsync(given.Members, cancellationToken);
        _clusters = await ClustersAsync(known.Uid, cancellationToken);
        SurveyedCluster cluster = (_clusters.Length > 0
            ? ClusterRecognition.Identify(stale, known, _clusters, SourceCluster)
            : ClusterRecognition.WithoutData(stale, known, Hosts)) ?? throw NotFound();
        string id = cluster.Id;
        IReadOnlyList<EtcdClusterMember> entries = await MembersAsync(cluster, cancellationToken);
        await SurveyAsync(entries.Where(e => HostOf(e, id) is null).Select(GuessHost), cancellationToken);

        (EtcdMember Member, SurveyedHost? Host)[] members = [.. entries.Select(e => (Member(e, entries, HostOf(e, id)), HostOf(e, id)))];
        SurveyedHost[] own = [.. members.Select(m => m.Host).OfType<SurveyedHost>().OrderBy(h => h.ClusterId is null)];
        string current = MostCommon(own.Select(h => h.Ca)) ?? throw NotFound();
        SurveyedHost[] configured = [.. own.Where(h => h.Name is not null)];
        EtcdTopology topology = HostSettings.Apply(
            given with
            {
                ClusterId = id,
                ClusterUid = (SourceCluster is null ? known.Uid ?? cluster.Uid : cluster.Uid ?? known.Uid)
                    ?? ClusterUid.Derive(id, new PlacedCertificate(current, default).Document?.Sha256),
                CaKeyHost = CaKeyHostOf(members, CaKeyHostAmong([.. members.Select(m => m.Member)], isStagedOwn ? staged : null)),
                BackupSchedule = BackupScheduleRules.Safest(own.Select(h => h.Decisions.Schedule)) ?? given.BackupSchedule,
                InitialClusterToken = configured.Length == 0 ? stale.InitialClusterToken
                    : MostCommon(configured.Select(h => h.Files.Settings[MemberArguments.InitialClusterToken])),
                IsTokenGenerated = configured.Length == 0 && stale.IsTokenGenerated,
                Members = [.. members.Select(m => m.Member)],
            },
            members.Where(m => m.Host is not null).ToDictionary(m => m.Member.Name, m => m.Host!),
            _warnings);
        if (staged is not null && !isStagedOwn && !IsSameCluster(staged, topology))
        {
            throw new EtcdStagingException(EtcdError.StagingFolderClusterMismatch, stagingPath, staged, given);
        }

        _warnings.AddRange(members.Where(m => m.Host is null).Select(
            m => $"The settings and certificates of member {m.Member} were not refreshed from its host. "
                + $"Reason: {Describe(m.Member.Address)}."));
        return new(
            TopologyRules.Validate(topology).Topology,
            new(current, members.Where(m => m.Host is not null).ToDictionary(m => m.Member.Name, m => m.Host!.Certificates)),
            _warnings,
            [.. own.Select(h => (h.Via, ClusterImporter.KeyPathOf(h.Files)))]);
    }

    // A refresh overwrites the staging folder, so files without a UID must share most of their members.
    private static bool IsSameCluster(EtcdTopology one, EtcdTopology other) => StagedTopology.IsSameCluster(one, other)
        && ((one.ClusterId is not null && one.ClusterId == other.ClusterId)
            || ClusterIdentity.Of(one).Owns(ClusterIdentity.Of(other)) == Ownership.Ours
            || one.Members.Count(m => other.Members.Any(o => (o.Name, o.Address) == (m.Name, m.Address))) > one.Members.Count / 2);

    private static string? MostCommon(IEnumerable<string?> values) => values.OfType<string>().GroupBy(v => v).MaxBy(g => g.Count())?.Key;

    private static MemberUrl UrlOf(EtcdClusterMember entry) => MemberUrl.Parse(entry.PeerUrls[0])
        ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberAddressUnknown, entry.Name, entry.PeerUrls[0]);

    private static bool IsAt(EtcdMember member, EtcdClusterMember entry)
        => UrlOf(entry).Host is var host && (member.Address == host || member.DnsName == host);

    // Returns the name of the member whose host stores the CA's private key. Normally, this is the expected member, which the caller passes
    // in the parameter "decided". If that member's host has the CA certificate but not the key, this method returns another member whose
    // host has the key. If there is no such member, it returns "none".
    private static string? CaKeyHostOf((EtcdMember Member, SurveyedHost? Host)[] members, string? decided)
        => members.Any(m => m.Member.Name == decided && m.Host is { Ca: not null, Decisions.HasCaKey: false })
            ? members.FirstOrDefault(m => m.Host?.Decisions.HasCaKey == true).Member?.Name ?? EtcdTopology.NoCaKeyHost
            : decided;

    // Returns the CaKeyHost value for the refreshed topology. If the member whose host has the CA key was renamed, the value is the
    // member's new name. If that member was removed from the cluster, the value is "none".
    private string? CaKeyHostAmong(EtcdMember[] members, EtcdTopology? staged)
    {
        EtcdTopology decided = StagedTopology.WithCaKeyHost(given, staged);
        return decided.Members.FirstOrDefault(decided.HoldsCaKey) is not { } holder ? decided.CaKeyHost
            : (members.FirstOrDefault(m => m.Name == holder.Name)
                ?? members.FirstOrDefault(m => m.Address == holder.Address && given.Members.All(old => old.Name != m.Name)))?.Name
                ?? EtcdTopology.NoCaKeyHost;
    }

    private EtcdClusterException NotFound()
        => new(EtcdError.RefreshClusterNotFound, given, string.Join("; ", given.Members.Select(m => $"{m}: {Describe(m.Address)}")))
        {
            Subject = given,
        };

    private string Describe(string address) => _hosts.GetValueOrDefault(address) switch
    {
        null => _failures.GetValueOrDefault(address, "the host could not be reached").TrimEnd('.'),
        { ClusterId: { } id } host => $"host {address} has the data of member {host.Name ?? host.MemberId} from cluster "
            + (Array.Find(_clusters, cluster => cluster.Id == id)?.Name ?? id),
        _ => $"{address} has no etcd data",
    };

    private Task SurveyAsync(IEnumerable<EtcdMember> members, CancellationToken cancellationToken) => ParallelHosts.ForEachHostAsync(
        [.. members.Where(m => !_hosts.ContainsKey(m.Address) && !_failures.ContainsKey(m.Address)).DistinctBy(m => m.Address)],
        throttleLimit,
        events with { HostFailed = (member, error) => _failures[member.Address] = error.Message },
        async (member, token) =>
        {
            events.Progress(member, "Inspecting");

            // Use a separate ClusterHosts instance for each host. ClusterHosts keeps only one SSH connection per member name, so a single
            // instance could not connect to both the old host and the new host of a replaced member.
            await using ClusterHosts hosts = Connect();
            _hosts[member.Address] = await SurveyedHost.InspectAsync(await hosts.OpenAsync(member, token), given, member, token);
        },
        cancellationToken);

    private ClusterHosts Connect() => new(connector, member => targets.Resolve(member, given));

    // Returns the hosts whose etcd data has the given cluster ID. If there are none, returns the hosts that have no etcd data but still
    // have the etcd manifest of the member that is expected to run there.
    private SurveyedHost[] HostsOfCluster(string id) => Hosts.Any(h => h.ClusterId == id)
        ? [.. Hosts.Where(h => h.ClusterId == id)]
        : [.. Hosts.Where(h => h.ClusterId is null && h.Name == h.Via.Name)];

    private SurveyedHost? HostOf(EtcdClusterMember entry, string id)
    {
        SurveyedHost[] witnesses = HostsOfCluster(id);
        return witnesses.FirstOrDefault(h => h.MemberId == entry.Id)
            ?? witnesses.FirstOrDefault(h => h.Name == entry.Name && h.PeerUrl == entry.PeerUrls[0])
            ?? Hosts.FirstOrDefault(h => IsAt(h.Via, entry) && (h.ClusterId ?? id) == id && (h.Name ?? h.Config?.NodeName) == entry.Name
                && witnesses.Any(witness => h.Trusts(witness.Ca)));
    }

    // Returns the cluster's current members, in the order in which etcd's --initial-cluster flag lists them.
    private async Task<IReadOnlyList<EtcdClusterMember>> MembersAsync(SurveyedCluster cluster, CancellationToken cancellationToken)
    {
        string id = cluster.Id;
        var configured = ConfiguredMembers(HostsOfCluster(id));
        await SurveyAsync(configured.Where(e => HostOf(e, id) is null).Select(GuessHost), cancellationToken);
        configured = ConfiguredMembers(HostsOfCluster(id));
        IReadOnlyList<EtcdClusterMember>?[] lists = await Task.WhenAll(
            HostsOfCluster(id).Where(h => h.IsEtcdRunning)
                .Select(h => TryAsync(h, hosts => importer.ListAsync(hosts, h.Via, h.Files, cancellationToken))));
        if (lists.OfType<IReadOnlyList<EtcdClusterMember>>()
            .GroupBy(list => string.Join(' ', list.Select(e => $"{e.Id}={e.Name}={e.PeerUrls[0]}").Order(StringComparer.Ordinal)))
            .MaxBy(g => g.Count())?.First() is not { } listed)
        {
            _warnings.Add("No member responded, so the member list was read from files on the hosts. Check the list before a restore.");
            return configured;
        }

        // See ClusterFacts.IsMemberListOutdated.
        int common = listed.Count(entry => configured.Any(known => known.PeerUrls[0] == entry.PeerUrls[0]));
        bool differs = common < Math.Max(listed.Count, configured.Count);
        if (differs && QuorumRule.IsMajority(common, listed.Count) && await HasLostDataAsync(cluster, cancellationToken))
        {
            _warnings.Add("The cluster has lost data, so the member list was read from files on the hosts. Run Get-EtcdCluster.");
            return configured;
        }

        // A member that has never started has an empty name in etcd's member list. Look up its name in the topology, by its address. If the
        // topology has no member at that address, the unnamed member is left out of the refreshed topology.
        EtcdClusterMember[] named =
        [
            .. listed.Select(e => e.Name.Length > 0 ? e : e with { Name = given.Members.FirstOrDefault(m => IsAt(m, e))?.Name ?? "" }),
        ];
        _warnings.AddRange(named.Where(e => e.Name.Length == 0).Select(
            e => $"Member {e.Id} at {e.PeerUrls[0]} was added but never started, so the topology does not list it."));
        return
        [
            .. named.Where(e => e.Name.Length > 0).OrderBy(e => configured.TakeWhile(c => c.Name != e.Name).Count()),
        ];
    }

    private async Task<bool> HasLostDataAsync(SurveyedCluster cluster, CancellationToken cancellationToken)
    {
        SurveyedHost[] hosts = HostsOfCluster(cluster.Id);
        Dictionary<EtcdMember, UidKey> keys = [];
        foreach (SurveyedHost host in hosts.Where(h => h.IsEtcdRunning))
        {
            if (await TryAsync(host, session => importer.ReadUidAsync(session, host.Via, host.Files, cancellationToken)) is { } key)
            {
                keys[host.Via] = key;
            }
        }

        ClusterHistory history = new ClusterHistory(new(cluster.Uid)).With("a host", hosts.SelectMany(host => host.Records));
        return history.LossOf(cluster.Id, keys) is not null;
    }

    private async Task<SurveyedCluster[]> ClustersAsync(string? knownUid, CancellationToken cancellationToken)
    {
        IGrouping<string, SurveyedHost>[] groups = [.. Hosts.Where(h => h.ClusterId is not null).GroupBy(h => h.ClusterId!)];
        return await Task.WhenAll(groups.Select(async group =>
        {
            // The quorum matters only if the hosts have the data of different clusters. A cluster that was restored by hand has no record.
            SurveyedHost[] running = [.. group.Where(h => h.IsEtcdRunning)];
            string? recorded = MostCommon(group.Select(h => h.Identity.Uid));
            Task<EtcdEndpointHealth?[]> health = Task.WhenAll(running.Where(_ => groups.Length > 1)
                .Select(h => TryAsync(h, hosts => importer.CheckAsync(hosts, h.Via, h.Files, cancellationToken))));
            UidKey?[] keys = await Task.WhenAll(running.Where(_ => recorded is null)
                .Select(h => TryAsync(h, hosts => importer.ReadUidAsync(hosts, h.Via, h.Files, cancellationToken))));
            string?[] known = [knownUid, SourceCluster, .. group.SelectMany(h => h.Records).Select(record => record.Uid)];
            string? ca = MostCommon(group.Select(h => h.Identity.Cas is [var first, ..] ? first : null));
            string? stored = MostCommon(
                keys.Select(key => key?.Uid).OfType<string>().Where(uid => ClusterIdentity.IsOwnKey(uid, group.Key, ca, known)));
            return new SurveyedCluster(group.Key, recorded ?? stored, [.. group], (await health).Any(row => row?.HasQuorum == true));
        }));
    }

    private async Task<T?> TryAsync<T>(SurveyedHost host, Func<ClusterHosts, Task<T>> query)
        where T : class
    {
        try
        {
            await using ClusterHosts hosts = Connect();
            return await query(hosts);
        }
        catch (EtcdHaException e)
        {
            events.Verbose($"{host.Via}: {e.Message}");
            return null;
        }
    }

    // Builds the cluster's member list from the configuration files on the hosts. The main source is the initial-cluster argument in
    // kubeadmcfg.yaml, because EtcdHa keeps that argument up to date on every host. A host's etcd manifest supplies only the name and peer
    // URL of the member on that host, because the manifest's list of other members may be outdated.
    private List<EtcdClusterMember> ConfiguredMembers(SurveyedHost[] witnesses)
    {
        string stale = given.InitialCluster();
        string cluster = MostCommon(witnesses.Select(h => h.Config?.ExtraArgs.LastOrDefault(a => a.Name == "initial-cluster")?.Value)
            .OrderBy(text => text == stale)) ?? stale;
        List<EtcdClusterMember> entries = [.. EntriesOf(cluster)];
        foreach (SurveyedHost host in witnesses.Where(h => h is { Name: not null, PeerUrl: not null }))
        {
            int index = entries.FindIndex(e => e.Name == host.Name || e.PeerUrls[0] == host.PeerUrl);
            entries.RemoveAll(e => e.Name == host.Name || e.PeerUrls[0] == host.PeerUrl);
            entries.Insert(index < 0 ? entries.Count : index, Entry(host.Name!, host.PeerUrl!));
        }

        return entries;
    }

    /// <summary>Returns the members that a value of <c>--initial-cluster</c> lists. Their IDs are empty.</summary>
    internal static IReadOnlyList<EtcdClusterMember> EntriesOf(string initialCluster)
        => [.. initialCluster.Split(',').Select(e => e.Split('=', 2)).Where(e => e.Length == 2).Select(e => Entry(e[0], e[1]))];

    private static EtcdClusterMember Entry(string name, string url) => new("", name, [url], [], IsLearner: false);

    // Converts an entry of etcd's member list to a member with guessed SSH settings. If the topology already has a member at the same
    // address, that member is returned. For a new address, the SSH settings are copied from the topology member with the same name. If the
    // name is new too, they are copied from the topology's first member.
    private EtcdMember GuessHost(EtcdClusterMember entry)
    {
        string host = UrlOf(entry).Host;
        EtcdSshTarget? like = (given.Members.FirstOrDefault(m => m.Name == entry.Name) ?? given.Members[0]).SshTarget;
        return given.Members.FirstOrDefault(m => IsAt(m, entry)) ?? new(entry.Name, host) { SshTarget = At(like, host) };
    }

    private static EtcdSshTarget? At(EtcdSshTarget? target, string host) => target is null ? null : target with
    {
        HostName = host,
        HostKeyFingerprint = null,
        HostKeyPolicy = target.HostKeyPolicy == EtcdHostKeyPolicy.Pinned ? null : target.HostKeyPolicy,
    };

    // Converts an entry of etcd's member list to a member of the refreshed topology. The member's settings are copied from the matching
    // member of the outdated topology. Members are matched by name, or by address if the member was renamed.
    private EtcdMember Member(EtcdClusterMember entry, IReadOnlyList<EtcdClusterMember> entries, SurveyedHost? host)
    {
        MemberUrl url = UrlOf(entry);
        EtcdMember via = host?.Via ?? GuessHost(entry);
        EtcdMember? old = given.Members.FirstOrDefault(m => m.Name == entry.Name)
            ?? given.Members.FirstOrDefault(m => IsAt(m, entry) && entries.All(e => e.Name != m.Name));
        string address = url.IsAddress ? url.Host
            : MemberUrl.Parse(host?.Files.Settings["listen-peer-urls"] ?? "") is { Host: not ("0.0.0.0" or "::") } listener ? listener.Host
            : old?.Address ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberAddressUnknown, entry.Name, url);
        EtcdMember member = (old ?? new(entry.Name, address)) with
        {
            Name = entry.Name,
            Address = address,
            DnsName = url.IsAddress ? null : url.Host,
            SshTarget = via.SshTarget,
        };
        return member.EffectivePeerPort(given) == url.Port ? member : member with { PeerPort = url.Port };
    }
}
