using System.Net;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Import;

/// <summary>Imports a cluster that has no topology yet. It starts from the host of the context's first member.</summary>
internal sealed class FirstImport(ClusterContext context, IEtcdHealthClient etcd) : ClusterImporter(
    context, new(context, etcd, (session, via, token) => SurveyedHost.DiscoverAsync(session, via, mayGuess: false, token)))
{
    private static readonly EtcdError[] HostIsDown =
    [
        EtcdError.SshConnectTimeout, EtcdError.SshHostUnreachable, EtcdError.SshUnreachableFromJumpHost, EtcdError.SshNoAnswer,
        EtcdError.SshProxyCommandFailed, EtcdError.EtcdNotRunning,
    ];

    // If the workstation has reached no host at a DNS name, this has the address to which the start host resolves the name.
    private readonly Dictionary<string, string> _addressesByName = [];

    /// <summary>The Kubernetes version to put in the topology; null to derive it from the manifests.</summary>
    public string? KubernetesVersion { get; init; }

    // The first member only stands for the host at which the import starts.
    private IEnumerable<EtcdMember> OtherGivenMembers => Given.Members.Skip(1);

    public override async Task<ImportedCluster?> ObserveAsync(CancellationToken cancellationToken)
    {
        Context.Events.Progress(null, $"Reading the member list from {Context.Hosts.NameOf(Given.Members[0])}");
        var origin = new StartSearch(Context, Survey, etcd, GuessHost);
        SurveyedHost start = await origin.FindAsync(cancellationToken);
        var search = new MemberSearch(Context, Survey, start, GuessHost);
        FoundList list = await search.FindAsync(FindExpectedMembers(start), Warnings.Add, cancellationToken);
        EtcdClusterMember[] entries = await CompleteEntriesAsync(list.Entries, cancellationToken);
        FoundMember[] members = await FindMembersAsync(entries, start, list, cancellationToken);
        RequireDistinctNames(members);
        if (!AcceptAbsentHosts(members, start, list))
        {
            return null;
        }

        if (members.All(member => member.Host is null))
        {
            throw new EtcdClusterException(EtcdError.MemberHostsNotFound, start.HostName, start.EffectiveName, list.Source);
        }

        for (int i = 0; i < members.Length; i++)
        {
            members[i] = await WithUrlOfHostAsync(members[i], cancellationToken);
            members[i] = await WithAddressAsync(members[i], start, cancellationToken);
        }

        SurveyedHost[] hosts = [.. members.Select(member => member.Host).OfType<SurveyedHost>()];
        string ca = ChooseCa(start, hosts, members.Length);

        // The data directory has the cluster ID even without a quorum, so etcd is queried only for what the files do not show.
        string? id = ReliableClusterId(list, entries, start);
        bool hasVersion = HasImageTag(start.Manifest);
        EtcdEndpointHealth? health = null;
        if (search.IsAnswering && (id is null || !hasVersion))
        {
            health = await Survey.CheckAsync(start, cancellationToken);
        }

        id ??= health?.ClusterId ?? Given.ClusterId;
        SurveyedHost? answering = FindAnsweringHost(id, start, search.IsAnswering, hosts, list);
        EtcdTopology topology = FirstTopology.Create(Given, members, start, KubernetesVersion, health?.Version, Warnings);
        id ??= FindRecordedId(topology, hosts);
        topology = topology with
        {
            ClusterId = id,
            ClusterUid = id is null ? null : await ChooseUidAsync(id, ca, hosts, answering, cancellationToken),
            MemberListGuessed = list.Doubt is not null,
            ControlPlane = origin.ControlPlaneHost is { } named ? [named] : topology.ControlPlane,
            CaKeyHost = await FindCaKeyHostAsync(members, ca, cancellationToken),
            BackupSchedule = ChooseBackupSchedule(hosts, members.Length),
        };
        topology = TopologyRules.Validate(topology).Topology;
        if (topology.ManagedBy == EtcdManager.EtcdHa)
        {
            topology = WithPinnedImageTag(topology, hosts);
            topology = topology with { Unmanaged = await FindUnmanagedFilesAsync(topology, hosts, cancellationToken) };
        }
        else if (topology.ManagedBy == EtcdManager.Kubeadm)
        {
            topology = WithStackedControlPlane(topology, members);
        }

        if (origin.ControlPlaneHost is { } only)
        {
            Warnings.Add($"The topology lists only {only} under controlPlane. Get-EtcdCluster names the other control plane hosts.");
        }

        Warnings.InsertRange(0, [.. FirstTopology.WarningsAbout(topology, hosts)]);
        ImportedCertificates certificates =
            new(ca, members.Where(m => m.Host is not null).ToDictionary(m => m.Entry.Name, m => m.Host!.Certificates));
        if (ImportReport.Access(certificates) is { } access)
        {
            Warnings.Add(access);
        }

        return CreateResult(topology, certificates, hosts);
    }

    // The operator lists members only to say how to reach their hosts, so a matching name is as good as a matching address.
    protected override EtcdMember GuessHost(EtcdClusterMember entry)
        => OtherGivenMembers.FirstOrDefault(member => IsAt(member, entry) || member.Name == entry.Name)
            ?? GuessFromListedMember(AtResolvedAddress(entry), keepsHostKeyPolicy: false);

    private EtcdClusterMember AtResolvedAddress(EtcdClusterMember entry)
    {
        if (entry.Url is { } url && _addressesByName.TryGetValue(url.Host, out string? address))
        {
            return entry with { GuessedUrl = url with { Host = address } };
        }

        return entry;
    }

    // If an earlier import of this cluster had to guess the member list, this one must not forget the members that it found.
    private List<EtcdClusterMember> FindExpectedMembers(SurveyedHost start)
    {
        bool hasSameCa = start.Trusts(Context.Staging.Files.ReadText(Context.Staging.CaCertificatePath));
        EtcdTopology? staged = StagedTopology.Find(Context.StagingPath);
        List<EtcdClusterMember> expected = [.. OtherGivenMembers.Select(m => EtcdClusterMember.At(m.Name, m.PeerUrl(Given)))];
        if (hasSameCa && staged is not null && staged.MemberListGuessed)
        {
            expected.AddRange(staged.Members.Select(m => EtcdClusterMember.At(m.Name, m.PeerUrl(staged))));
        }

        return expected;
    }

    // Looks for each member's host at its peer URL, then at the address that the start host has for that name, and then at its client URL.
    private async Task<FoundMember[]> FindMembersAsync(
        EtcdClusterMember[] entries, SurveyedHost start, FoundList list, CancellationToken cancellationToken)
    {
        FoundMember[] members = await FindHostsAsync(entries, HostOf, cancellationToken);
        await ResolveUnreachedNamesAsync(members, start, cancellationToken);
        if (_addressesByName.Count > 0)
        {
            members = await FindHostsAsync(entries, HostOf, cancellationToken);
        }

        FoundMember[] retried = await FindHostsAsync([.. members.Select(AtClientHostIfNotFound)], HostOf, cancellationToken);
        return [.. members.Zip(retried, (first, second) => second.Host is null ? first : second)];

        SurveyedHost? HostOf(EtcdClusterMember entry) => FindHostByName(entry, start, list);
    }

    private static EtcdClusterMember AtClientHostIfNotFound(FoundMember member)
    {
        if (member.Host is null && member.Entry.UrlAtClientHost is { } url)
        {
            return member.Entry with { GuessedUrl = url };
        }

        return member.Entry;
    }

    // The names may resolve only in the hosts' network.
    private async Task ResolveUnreachedNamesAsync(FoundMember[] members, SurveyedHost start, CancellationToken cancellationToken)
    {
        foreach (string name in members.Where(member => member.Host is null).Select(member => member.Via.Address))
        {
            bool isUnreached = Survey.FailureAt(name) is EtcdSshException error && HostIsDown.Contains(error.Id);
            if (!isUnreached || DnsNames.AsHostName(name) is null)
            {
                continue;
            }

            if (await ResolveAsync(name, start, cancellationToken) is { } address)
            {
                _addressesByName[name] = address;
            }
        }
    }

    // An import builds the topology from the hosts' settings, so a host must run under the entry's name. Its data may be unreadable.
    private SurveyedHost? FindHostByName(EtcdClusterMember entry, SurveyedHost start, FoundList list)
    {
        SurveyedHost? host = entry.Name == start.EffectiveName ? start : Survey.HostAt(GuessHost(entry).Address);
        if (host is null || host.EffectiveName != entry.Name)
        {
            return null;
        }

        return HasDataOfOtherCluster(host, start, list) ? null : host;
    }

    private static bool HasDataOfOtherCluster(SurveyedHost host, SurveyedHost start, FoundList list)
    {
        bool hasOtherId = host.ClusterId is not null && list.ClusterId is not null && host.ClusterId != list.ClusterId;
        if (host == start || !hasOtherId)
        {
            return false;
        }

        // The ID is not enough: a member that was restored by hand, or that has missed a restore, has another one too.
        if (host.Identity.Uid is { } uid && start.Identity.Uid is { } startUid)
        {
            return uid != startUid;
        }

        return !host.Trusts(start.Ca)
            || host.Settings[MemberArguments.InitialClusterToken] != start.Settings[MemberArguments.InitialClusterToken];
    }

    // Reports each member whose host was not found, and returns whether the import may go on. A host that is down, wiped or reused causes
    // only a warning. Any other problem, such as an unknown host key, is one that the operator can fix, so it stops the import.
    private bool AcceptAbsentHosts(FoundMember[] members, SurveyedHost start, FoundList list)
    {
        bool isAccepted = true;
        foreach ((EtcdClusterMember entry, EtcdMember via, _) in members.Where(member => member.Host is null))
        {
            SurveyedHost? host = Survey.HostAt(via.Address);
            if (host is not null && HasDataOfOtherCluster(host, start, list))
            {
                WarnAboutAbsentHost(entry, $"{host.HostName} has the data of another cluster.");
                continue;
            }

            Exception error = host is null
                ? Survey.FailureAt(via.Address)!
                : new EtcdHostException(EtcdError.MemberNameMismatch, host.HostName, entry.Name, host.EffectiveName) { Subject = via };
            bool isDown = error is EtcdHaException known && HostIsDown.Contains(known.Id);
            if (isDown || host?.Doubt is not null)
            {
                WarnAboutAbsentHost(entry, error.Message);
                continue;
            }

            Context.Events.HostFailed(via with { Name = entry.Name }, error);
            isAccepted = false;
        }

        return isAccepted;
    }

    private void WarnAboutAbsentHost(EtcdClusterMember entry, string problem)
        => Warnings.Add($"{problem} The topology assumes that {entry.Name} is configured like the other members. "
            + "If its host returns, run Import-EtcdCluster <topology file> -Refresh. Otherwise, run Get-EtcdCluster for the next steps.");

    // Resolves the name in the peer URL, because an etcd that listens on all addresses does not show which one is the member's.
    private async Task<FoundMember> WithAddressAsync(FoundMember member, SurveyedHost start, CancellationToken cancellationToken)
    {
        MemberUrl url = UrlOf(member.Entry);
        if (url.IsAddress)
        {
            return member;
        }

        // A host may resolve its own name to a loopback address, so another host is queried if there is one.
        SurveyedHost resolver = start;
        if (member.Host == start)
        {
            resolver = Survey.Hosts.FirstOrDefault(host => host != start) ?? start;
        }

        string? address = await ResolveAsync(url.Host, resolver, cancellationToken);
        if (address is null || member.Host is null)
        {
            return member with { Address = address };
        }

        HostSession session = await Context.Hosts.OpenAsync(member.Host.Via, cancellationToken);
        HostAnswer answer = await session.QueryAsync([AddressCheck.Addresses], cancellationToken, mayFail: true);
        return member with { Address = address, OwnsAddress = answer.Of(AddressCheck.Addresses).Contains(IPAddress.Parse(address)) };
    }

    private string ChooseCa(SurveyedHost start, SurveyedHost[] hosts, int memberCount)
    {
        // The start host comes first, so that it decides a tie. It may have been removed from the cluster.
        IEnumerable<SurveyedHost> withCa = hosts.Prepend(start).Distinct().Where(host => host.Ca is not null);
        HostClaim<SurveyedHost, string?>? mostCommon = MostHosts.Say(withCa, host => host.Ca?.Trim(), memberCount);
        if (mostCommon is null)
        {
            throw new EtcdCertificateException(EtcdError.HostClientCertificateNotFound, start.HostName, start.CaPath);
        }

        WarnAboutOtherValues("CA file", mostCommon.Others);
        return mostCommon.Hosts[0].Ca!;
    }

    private EtcdBackupScheduleSettings? ChooseBackupSchedule(SurveyedHost[] hosts, int memberCount)
    {
        HostClaim<SurveyedHost, EtcdBackupScheduleSettings?>? mostCommon =
            MostHosts.Say(hosts, host => host.AppliedSettings.Schedule, memberCount);
        if (mostCommon is null)
        {
            return null;
        }

        WarnAboutOtherValues("backup schedule", mostCommon.Others);
        return mostCommon.IsUndisputed ? mostCommon.Value : null;
    }

    private void WarnAboutOtherValues(string setting, IEnumerable<SurveyedHost> hosts)
    {
        foreach (SurveyedHost host in hosts)
        {
            Warnings.Add($"The {setting} of {host.EffectiveName} was not imported, because other hosts have another one.");
        }
    }

    // Returns the cluster ID that came with the member list; null if there is none, or if it may be that of other data on the start host.
    private static string? ReliableClusterId(FoundList list, EtcdClusterMember[] entries, SurveyedHost start)
    {
        bool isFromOtherHost = list.ClusterId != start.ClusterId || list.HasQuorum;
        bool listsDataOfStart = entries
            .Where(entry => entry.Name == start.EffectiveName)
            .Any(entry => entry.Id.Length == 0 || entry.Id == start.MemberId);
        return isFromOtherHost || listsDataOfStart ? list.ClusterId : null;
    }

    private static bool HasImageTag(string manifest)
        => ManifestDifference.ImageOf(manifest) is { } image && EtcdImage.Parse(image)?.Tag is not null;

    // Finds the ID of a cluster that has lost all data. A reused host keeps its old records, so the ID must follow from a unique token.
    private static string? FindRecordedId(EtcdTopology topology, SurveyedHost[] hosts) => hosts
        .SelectMany(host => host.Records)
        .Select(record => record.ClusterId)
        .FirstOrDefault(id => EtcdIds.AreUnique(topology) && BootstrapIds.IsBootstrappedBySubset(topology, id));

    // Returns a host whose etcd can return the cluster's UID key; null if there is none.
    private static SurveyedHost? FindAnsweringHost(
        string? clusterId, SurveyedHost start, bool isStartAnswering, SurveyedHost[] hosts, FoundList list)
    {
        bool hasOtherData = start.ClusterId is not null && start.ClusterId != clusterId;
        if (isStartAnswering && !hasOtherData)
        {
            // The inspection does not see an etcd that runs under an unexpected user, but its answer shows that it runs.
            return start with { IsEtcdRunning = true };
        }

        return list.HasQuorum ? hosts.FirstOrDefault(host => host != start && host.ClusterId == clusterId) : null;
    }

    private async Task<string> ChooseUidAsync(
        string id, string ca, SurveyedHost[] hosts, SurveyedHost? answering, CancellationToken cancellationToken)
    {
        string?[] keys = [];
        if (answering is not null)
        {
            keys = await ReadUidKeysAsync(id, hosts, [answering], cancellationToken);
        }

        string uid = ClusterIdentity.ChooseUid(Given, id, Sha256Of(ca), [.. hosts.SelectMany(host => host.Records)], keys);
        string? key = keys.FirstOrDefault();
        if (key is not null && key != uid)
        {
            Warnings.Add($"The data has the cluster UID {key}, but the hosts have no record of that cluster. EtcdHa treats them as a "
                + "copy, with a UID of its own. If they are the original cluster after a restore by hand, export the new "
                + "topology, and run this before any other command:"
                + new CommandLine($"Import-EtcdCluster <topology file> -Refresh -SourceCluster {CommandText.Argument(key)}"));
        }

        return uid;
    }

    // The host that the operator has named is tried first. Copies of the key on other hosts are reported later, as drift.
    private async Task<string> FindCaKeyHostAsync(FoundMember[] members, string ca, CancellationToken cancellationToken)
    {
        if (Given.CaKeyHost == EtcdTopology.NoCaKeyHost)
        {
            return EtcdTopology.NoCaKeyHost;
        }

        foreach (FoundMember member in members.OrderByDescending(member => member.Entry.Name == Given.CaKeyHost))
        {
            if (await HasCaKeyAsync(member.Host, ca, cancellationToken))
            {
                return member.Entry.Name;
            }
        }

        return EtcdTopology.NoCaKeyHost;
    }

    private EtcdTopology WithStackedControlPlane(EtcdTopology topology, FoundMember[] members)
    {
        // kubeadm has one certificates directory for etcd and the API server.
        topology = topology with
        {
            ControlPlane = topology.ControlPlane ?? Given.ControlPlane,
            ControlPlaneCertificatesDir = topology.CertificatesDir,
        };
        return WithApiServers(topology, members);
    }

    // An upgrade writes the image tag into kubeadmcfg.yaml even if it is kubeadm's default.
    private static EtcdTopology WithPinnedImageTag(EtcdTopology topology, SurveyedHost[] hosts)
    {
        EtcdTopology pinned = topology with { ImageTag = EtcdImage.TagOf(topology) };
        return hosts.Any(host => HasGeneratedConfig(pinned, host)) ? pinned : topology;
    }

    // Returns the kinds of files that someone else has written. They work as they are, so an installation has no reason to replace them.
    private async Task<EtcdUnmanagedFiles> FindUnmanagedFilesAsync(
        EtcdTopology topology, SurveyedHost[] hosts, CancellationToken cancellationToken)
    {
        bool[] hasGeneratedKubeletFiles =
            await Task.WhenAll(hosts.Select(host => HasGeneratedKubeletFilesAsync(topology, host, cancellationToken)));
        EtcdUnmanagedFiles unmanaged = EtcdUnmanagedFiles.None;
        if (hasGeneratedKubeletFiles.Contains(false))
        {
            unmanaged |= EtcdUnmanagedFiles.Kubelet;
        }

        if (!hosts.All(host => HasGeneratedConfig(topology, host)))
        {
            unmanaged |= EtcdUnmanagedFiles.KubeadmConfig;
        }

        return unmanaged;
    }

    private static bool HasGeneratedConfig(EtcdTopology topology, SurveyedHost host)
        => InitialClusterState.AreEquivalent(KubeadmConfigWriter.Write(topology, MemberOn(host, topology)), host.KubeadmConfig);

    private async Task<bool> HasGeneratedKubeletFilesAsync(EtcdTopology topology, SurveyedHost host, CancellationToken cancellationToken)
    {
        EtcdMember member = MemberOn(host, topology);
        HostSession session = await Context.Hosts.OpenAsync(host.Via, cancellationToken);
        var target = new MemberTarget(topology, member, session.HostName, "");
        try
        {
            KubeletDecision kubelet = await session.QueryAsync(KubeletInstaller.Query(target, target.Kubelet), cancellationToken);
            return kubelet.Changes.All(change => change.Item is not FileItem || change.Change == EtcdChange.Unchanged);
        }
        catch (EtcdHostException)
        {
            return false;
        }
    }

    private static EtcdMember MemberOn(SurveyedHost host, EtcdTopology topology)
        => topology.Members.First(member => member.Name == host.EffectiveName);
}
