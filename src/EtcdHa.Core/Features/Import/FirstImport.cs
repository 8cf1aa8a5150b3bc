using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Features.Import;

/// <summary>Imports a cluster that has no topology yet. It starts from the host of the context's first member.</summary>
internal sealed class FirstImport(ClusterContext context, IEtcdHealthClient etcd)
    : ClusterImporter(context, new(context, etcd, ObservedHost.DiscoverAsync))
{
    private static readonly EtcdError[] HostIsDown =
        [EtcdError.SshConnectTimeout, EtcdError.SshHostUnreachable, EtcdError.SshUnreachableFromJumpHost, EtcdError.EtcdNotRunning];

    /// <summary>The Kubernetes version to put in the topology; null to derive it from the manifests.</summary>
    public string? KubernetesVersion { get; init; }

    public override async Task<ImportedCluster?> ObserveAsync(CancellationToken cancellationToken)
    {
        Context.Events.Progress(null, $"Reading the member list from {Context.Hosts.NameOf(Given.Members[0])}");
        ObservedHost start = await Survey.InspectAsync(Given.Members[0], cancellationToken);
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
        EtcdEndpointHealth? health = isAnswering && !(hasOwnData && hasVersion) ? await Survey.CheckAsync(start, cancellationToken) : null;
        string? id = hasOwnData ? start.ClusterId : health?.ClusterId ?? Given.ClusterId;
        ObservedHost[] own = [.. members.Select(m => m.Host).OfType<ObservedHost>()];

        // The inspection does not see an etcd that runs under an unexpected user, but its answer shows that it runs.
        ObservedHost[] answering = isAnswering ? [start with { IsEtcdRunning = true }] : [];
        string? uid = id is null ? null : await UidAsync(id, ca, own, answering, cancellationToken);
        EtcdTopology topology = FirstTopology.Of(Given, members, start, KubernetesVersion, health?.Version, Warnings);
        topology = TopologyRules.Validate(topology with
        {
            ClusterId = id,
            ClusterUid = uid,
            CaKeyHost = CaKeyHostOf(members, Given.Members.FirstOrDefault(Given.HoldsCaKey)?.Name),
            BackupSchedule = BackupScheduleRules.Safest(own.Select(h => h.AppliedSettings.Schedule)),
        }).Topology;
        if (topology.ManagedBy == EtcdManager.EtcdHa)
        {
            // An upgrade writes the image tag into kubeadmcfg.yaml even if it is kubeadm's default.
            EtcdTopology pinned = topology with { ImageTag = EtcdImage.TagOf(topology) };
            if (own.Any(host => HasOwnConfig(pinned, host)))
            {
                topology = pinned;
            }

            topology = topology with { Unmanaged = await UnmanagedAsync(topology, own, cancellationToken) };
        }
        else if (topology.ManagedBy == EtcdManager.Kubeadm)
        {
            // kubeadm has one certificates directory for etcd and the API server.
            topology = WithApiServers(
                topology with { ControlPlane = Given.ControlPlane, ControlPlaneCertificatesDirectory = topology.CertificatesDirectory },
                members);
        }

        Warnings.InsertRange(0, FirstTopology.WarningsAbout(topology, own));
        return Result(topology, ca, members, own);
    }

    // The topology of an import is written to reach the hosts, so a name is as good as an address. Its first member is only the start.
    protected override EtcdMember GuessHost(EtcdClusterMember entry)
        => Given.Members.Skip(1).FirstOrDefault(m => IsAt(m, entry) || m.Name == entry.Name)
            ?? LikeListedMember(entry, keepsHostKeyPolicy: false);

    // An import builds the topology from the hosts' settings, so a host must run under the entry's name. Its data may be unreadable.
    private ObservedHost? HostByName(EtcdClusterMember entry, ObservedHost start)
    {
        ObservedHost? host = entry.Name == NameOf(start) ? start : Survey.HostAt(GuessHost(entry).Address);
        return host is not null && NameOf(host) == entry.Name && !HasOtherData(host, start) ? host : null;
    }

    // A host that is down, wiped or reused causes only a warning. Any other problem, such as an unknown host key, is one that the operator
    // can fix, so it stops an import.
    private bool AcceptsAbsent(FoundMember[] members, ObservedHost start)
    {
        bool isAccepted = true;
        foreach ((EtcdClusterMember entry, EtcdMember via, _) in members.Where(m => m.Host is null))
        {
            ObservedHost? host = Survey.HostAt(via.Address);
            Exception error = host is null ? Survey.FailureAt(via.Address)!
                : new EtcdHostException(EtcdError.MemberNameMismatch, host.HostName, entry.Name, NameOf(host)) { Subject = via };
            bool isReused = host is not null && HasOtherData(host, start);
            if (isReused || (error is EtcdHaException known && HostIsDown.Contains(known.Id)))
            {
                Warnings.Add((isReused ? $"{host!.HostName} has the data of another cluster." : error.Message)
                    + $" The topology assumes that {entry.Name} is configured like the other members. "
                    + "If its host returns, run Import-EtcdCluster -Refresh. Otherwise, run Get-EtcdCluster for the next steps.");
            }
            else
            {
                Context.Events.HostFailed(via with { Name = entry.Name }, error);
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
            return (Named(await Survey.ListAsync(start, cancellationToken)), true);
        }
        catch (EtcdHaException e) when (e.Id is EtcdError.EtcdMemberListFailed or EtcdError.HostClientCertificateNotFound)
        {
            IReadOnlyList<EtcdSnapshotMember>? stored =
                await HostDatabase.MembersAsync(Context.Hosts, start.Via, start.DatabasePath, cancellationToken);
            IReadOnlyList<EtcdClusterMember> entries = stored is [_, ..]
                ? [.. stored.Select(m => new EtcdClusterMember(m.Id, m.Name, m.PeerUrls, m.ClientUrls, m.IsLearner))]
                : EntriesOf(start.Settings["initial-cluster"] ?? "");
            if (entries.All(entry => entry.Name != NameOf(start)))
            {
                throw;
            }

            Warnings.Add($"{e.Message} The member list was read from the {(stored is [_, ..] ? "database" : "initial-cluster flag")} on "
                + $"{start.HostName} instead. Check the list, and then run Get-EtcdCluster for the next steps.");
            return (Named(entries), false);
        }
    }

    private async Task<string> UidAsync(
        string id, string ca, ObservedHost[] hosts, ObservedHost[] answering, CancellationToken cancellationToken)
    {
        string?[] keys = await KeysAsync(id, hosts, answering, cancellationToken);
        string uid = ClusterIdentity.ChooseUid(Given, id, Sha256Of(ca), [.. hosts.SelectMany(h => h.Records)], keys);
        if (keys is [{ } key] && key != uid)
        {
            Warnings.Add($"The data has the cluster UID {key}, but the hosts have no record of that cluster. EtcdHa treats them as a "
                + "copy, with a UID of its own. If they are the original cluster after a restore by hand, run "
                + $"Import-EtcdCluster -Refresh -SourceCluster {key} on the new topology before any other command.");
        }

        return uid;
    }

    // Returns the kinds of files that someone else has written. They work as they are, so an installation has no reason to replace them.
    private async Task<EtcdUnmanagedFiles> UnmanagedAsync(EtcdTopology topology, ObservedHost[] found, CancellationToken cancellationToken)
    {
        EtcdUnmanagedFiles[] all = await Task.WhenAll(found.Select(async host =>
        {
            EtcdMember member = topology.Members.First(m => m.Name == NameOf(host));
            HostSession session = await Context.Hosts.OpenAsync(host.Via, cancellationToken);
            bool hasOwnKubeletFiles =
                await HasOwnKubeletFilesAsync(session, new(topology, member, session.HostName, ""), cancellationToken);
            return (HasOwnConfig(topology, host) ? EtcdUnmanagedFiles.None : EtcdUnmanagedFiles.KubeadmConfig)
                | (hasOwnKubeletFiles ? EtcdUnmanagedFiles.None : EtcdUnmanagedFiles.Kubelet);
        }));
        return all.Aggregate((some, more) => some | more);
    }

    private static bool HasOwnConfig(EtcdTopology topology, ObservedHost host) => InitialClusterState.AreEquivalent(
        KubeadmConfigWriter.Write(topology, topology.Members.First(m => m.Name == NameOf(host))), host.KubeadmConfig);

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

    private static string NameOf(ObservedHost host) => host.Name ?? "default";

    private static bool HasOtherData(ObservedHost host, ObservedHost start) => host.ClusterId is { } id && id != (start.ClusterId ?? id);
}
