using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Jump;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Import;

/// <summary>The topology of a running cluster, with the certificates for its staging folder.</summary>
/// <param name="Warnings">Findings that do not prevent the import, but that the operator should know about.</param>
/// <param name="CaKeys">Where to look for the CA's private key. Each entry is a host, including its SSH settings, and the path of the key
/// file on that host.</param>
internal sealed record ImportedCluster(
    EtcdTopology Topology, ImportedCertificates Certificates, IReadOnlyList<string> Warnings,
    IReadOnlyList<(EtcdMember Host, string Path)> CaKeys);

/// <summary>
/// Builds a topology from an existing cluster. The importer reads etcd's member list on one host, and then inspects the host of each
/// member. If etcd does not answer, the list is read from that host's files. The importer changes nothing on the hosts.
/// </summary>
/// <param name="known">The input topology, with the hosts and SSH settings that the user supplied. The member list is read on the host of
/// this topology's first member.</param>
internal sealed partial class ClusterImporter(
    EtcdTopology known, ISshConnector connector, SshTargetResolver targets, IEtcdHealthClient etcd, int throttleLimit)
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(10);

    private static readonly EtcdError[] HostIsDown =
        [EtcdError.SshConnectTimeout, EtcdError.SshHostUnreachable, EtcdError.SshUnreachableFromJumpHost, EtcdError.EtcdNotRunning];

    /// <summary>Inspects the hosts of a running cluster, and builds a topology that describes the cluster.</summary>
    /// <param name="kubernetesVersion">The Kubernetes version to put in the topology, or null to derive the version from the etcd
    /// manifests.</param>
    /// <param name="events">Receives progress messages, and the error of each host that fails.</param>
    /// <returns>The imported cluster, or null if a host that is up could not be inspected.</returns>
    /// <exception cref="EtcdHostException">The host at which the import starts has no etcd that can be imported.</exception>
    /// <exception cref="EtcdClusterException"><c>EtcdMemberListFailed</c>.</exception>
    /// <exception cref="EtcdCertificateException"><c>HostClientCertificateNotFound</c>.</exception>
    /// <exception cref="EtcdTopologyException">The cluster has settings that a topology cannot express.</exception>
    public async Task<ImportedCluster?> ObserveAsync(
        string? kubernetesVersion, RunEvents events, CancellationToken cancellationToken)
    {
        EtcdMember seed = WithSshTarget(known.Members[0]);
        await using var hosts = new ClusterHosts(connector, member => targets.Resolve(member, known));
        events.Progress(null, $"Reading the member list from {hosts.NameOf(seed)}");
        FoundHost first = await InspectAsync(hosts, seed, cancellationToken);
        List<string> warnings = [];
        (IReadOnlyList<EtcdClusterMember> entries, bool isAnswering) = await MembersAsync(hosts, first, warnings, cancellationToken);
        if (await InspectAllAsync(hosts, first, entries, warnings, events, cancellationToken) is not { } found)
        {
            return null;
        }

        string ca = first.Certificates.GetValueOrDefault(KubeadmCertificates.CaName) ?? throw new EtcdCertificateException(
            EtcdError.HostClientCertificateNotFound, first.Files.HostName, first.Files.CertificateFiles[0].Path);
        FoundHost? other = found.FirstOrDefault(host => host.Files.ManagedBy != EtcdManager.EtcdHa);

        // The data directory has the cluster ID even without a quorum, so etcd is queried only for what the files do not show.
        bool hasOwnData = first.DataIds is { } ids
            && entries.Any(e => e.Name == first.Name && (e.Id.Length == 0 || e.Id == EtcdIds.Hex(ids.MemberId)));
        bool hasVersion = ManifestDifference.ImageOf(first.Files.Manifest) is { } image && EtcdImage.Parse(image)?.Tag is not null;
        EtcdEndpointHealth? health =
            isAnswering && !(hasOwnData && hasVersion) ? await CheckAsync(hosts, seed, first.Files, cancellationToken) : null;
        string serviceImage = ServiceImage(found, health?.Version);
        ObservedSettings settings = Settings(kubernetesVersion, [.. found.Select(host => host.Files)], first.Certificates);
        ValidatedTopology read = ManifestImport.Read(
            [.. found.Select(host => Member(entries.First(e => e.Name == host.Name), host, serviceImage))],
            settings with
            {
                EtcdVersion = health?.Version,
                ManagedBy = other?.Files.ManagedBy ?? EtcdManager.EtcdHa,
                AbsentMembers = [.. entries.ExceptBy(found.Select(host => host.Name), e => e.Name).Select(e => (e.Name, e.PeerUrls[0]))],
            });
        string config = first.Files.KubeadmConfig ?? "";
        (EtcdMember, string)[] caKeys = [.. found.Select(host => (host.Via, KeyPathOf(host.Files)))];
        string? clusterId = hasOwnData ? EtcdIds.Hex(first.DataIds!.Value.ClusterId) : health?.ClusterId ?? known.ClusterId;
        EtcdTopology topology = WithKubelet(read.Topology, found) with
        {
            Name = known.Name,
            ClusterId = clusterId,
            ClusterUid = clusterId is null ? null
                : await FindUidAsync(hosts, clusterId, ca, isAnswering ? first : null, found, warnings, cancellationToken),
            Ssh = known.Ssh,
            ThroughSsh = known.ThroughSsh,
            CisHardening = known.CisHardening,
            CaKeyHost = await FindCaKeyHostAsync(hosts, caKeys, cancellationToken),
            BackupSchedule = await FindScheduleAsync(hosts, found, cancellationToken),
            ExtraArgs = InConfiguredOrder(read.Topology.ExtraArgs, config),
            Members =
            [
                .. InConfiguredOrder(read.Topology, config).Select(m => m with
                {
                    SshTarget = TargetOf(
                        m, Array.Find(found, host => host.Name == m.Name)?.Via ?? HostOf(entries.First(e => e.Name == m.Name))),
                    ExtraArgs = InConfiguredOrder(m.ExtraArgs, Array.Find(found, host => host.Name == m.Name)?.Files.KubeadmConfig ?? ""),
                    Kubelet = known.Members.FirstOrDefault(k => k.Name == m.Name)?.Kubelet ?? new(),
                }),
            ],
        };
        topology = TopologyRules.Validate(topology).Topology;
        topology = other is not null ? topology
            : topology with { Unmanaged = await UnmanagedAsync(hosts, topology, found, cancellationToken) };
        return new(
            topology, new(ca, found.ToDictionary(host => host.Name, host => host.Certificates)),
            [.. WarningsAbout(topology, found, other), .. Assumptions(topology, found, settings), .. warnings, .. read.Warnings], caKeys);
    }

    /// <summary>Reads the CA key from the first host that has it. The caller must zero the returned bytes.</summary>
    /// <exception cref="EtcdCertificateException"><c>HostCaKeyNotFound</c>.</exception>
    public async Task<byte[]> ReadCaKeyAsync(ImportedCluster found, CancellationToken cancellationToken)
    {
        await using var hosts = new ClusterHosts(connector, member => targets.Resolve(member, known));
        foreach ((EtcdMember host, string path) in found.CaKeys)
        {
            HostSession session = await hosts.OpenAsync(host, cancellationToken);
            RemoteOutput answer = await session.RunAsync(
                "read the CA's key", $"cat {PosixShell.Quote(path)}\n", AnswerTime, cancellationToken, repeatable: true);
            byte[] key = answer.ExitCode == 0 ? answer.Output.ToArray() : [];
            if (key.Length > 0 && CertificateChecks.IsKeyOf(found.Certificates.CaPem, CertificateKey.FromPem(key)))
            {
                return key;
            }

            CryptographicOperations.ZeroMemory(key);
        }

        throw new EtcdCertificateException(EtcdError.HostCaKeyNotFound, found.CaKeys[0].Path);
    }

    // Sorts the members in the order in which kubeadmcfg.yaml lists them. The member lists in the etcd manifests are not used, because they
    // are not updated when members are added or removed.
    private static IEnumerable<EtcdMember> InConfiguredOrder(EtcdTopology topology, string config)
    {
        return topology.Members.All(m => PlaceOf(m) >= 0) ? topology.Members.OrderBy(PlaceOf) : topology.Members;

        int PlaceOf(EtcdMember member) => config.IndexOf($"{member.Name}={member.PeerUrl(topology)}", StringComparison.Ordinal);
    }

    // Sorts etcd's extra arguments into the order in which kubeadmcfg.yaml lists them. The order cannot be taken from the etcd manifest,
    // because many kubeadm releases sort the flags when they write the manifest.
    private static EtcdNameValue[] InConfiguredOrder(IReadOnlyList<EtcdNameValue> arguments, string config)
    {
        return arguments.All(a => PlaceOf(a).Success) ? [.. arguments.OrderBy(a => PlaceOf(a).Index)] : [.. arguments];

        // Finds an extra etcd argument in kubeadmcfg.yaml. The argument is a list item in v1beta4, and a map entry in older kubeadm APIs.
        Match PlaceOf(EtcdNameValue argument) => Regex.Match(config, $@" {Regex.Escape(argument.Name)}[:\r\n]");
    }

    // The hosts' records come first, because they survive the loss of the data.
    private async Task<string> FindUidAsync(
        ClusterHosts hosts, string clusterId, string ca, FoundHost? answering, FoundHost[] found, List<string> warnings,
        CancellationToken cancellationToken)
    {
        IReadOnlyList<ClusterRecord>[] ofHosts = await Task.WhenAll(found.Select(
            async host => await (await hosts.OpenAsync(host.Via, cancellationToken)).QueryAsync(ClusterRecord.Query, cancellationToken)));
        ClusterRecord[] records = [.. ofHosts.SelectMany(host => host)];
        if (records.Where(record => record.ClusterId == clusterId).MaxBy(record => record.Revision) is { } current)
        {
            return current.Uid;
        }

        string? caSha256 = new PlacedCertificate(ca, default).Document?.Sha256;
        try
        {
            if (answering is not null && await ReadUidAsync(hosts, answering.Via, answering.Files, cancellationToken) is { Uid: { } key })
            {
                if (ClusterIdentity.IsOwnKey(key, clusterId, caSha256, [known.ClusterUid, .. records.Select(record => record.Uid)]))
                {
                    return key;
                }

                warnings.Add($"The data has the cluster UID {key}, but the hosts have no record of that cluster. EtcdHa treats them as a "
                    + "copy, with a UID of its own. If they are the original cluster after a restore by hand, run "
                    + $"Import-EtcdCluster -Refresh -SourceCluster {key} on the new topology before any other command.");
            }
        }
        catch (EtcdClusterException)
        {
            // A user who may not read the key may not write it either, so the derived UID is the cluster's.
        }

        return (clusterId == known.ClusterId ? known.ClusterUid : null) ?? ClusterUid.Derive(clusterId, caSha256);
    }

    private static async Task<EtcdBackupScheduleSettings?> FindScheduleAsync(
        ClusterHosts hosts, FoundHost[] found, CancellationToken cancellationToken)
    {
        var query = new HostQuery<EtcdBackupScheduleSettings?>(ScheduledBackups.SettingsScript, ScheduledBackups.ReadSettings);
        EtcdBackupScheduleSettings?[] schedules = await Task.WhenAll(
            found.Select(async host => await (await hosts.OpenAsync(host.Via, cancellationToken)).QueryAsync(query, cancellationToken)));
        return BackupScheduleRules.Safest(schedules);
    }

    // Finds the member whose host has the CA's private key, while a running cluster is being imported. If the user supplied a topology with
    // a caKeyHost field, that host is searched first. The search stops at the first host that has the key. Any copies of the key on other
    // hosts are later reported as configuration drift.
    private async Task<string> FindCaKeyHostAsync(
        ClusterHosts hosts, IReadOnlyList<(EtcdMember Host, string Path)> places, CancellationToken cancellationToken)
    {
        foreach ((EtcdMember host, string path) in places.OrderByDescending(p => known.HoldsCaKey(p.Host)))
        {
            HostSession session = await hosts.OpenAsync(host, cancellationToken);
            HostState state = await session.ObserveAsync([new PendingFileStep(path, "", 0)], cancellationToken);
            if (state.Paths[path].Kind == PathKind.File)
            {
                return host.Name;
            }
        }

        return EtcdTopology.NoCaKeyHost;
    }

    // Sets the kubelet options in a topology that is being imported from a running cluster. Custom KubeletConfiguration fields are taken
    // from the hosts, but only if they are the same on all hosts. The remaining kubelet options are copied from the topology that the user
    // passed to the import cmdlet.
    private EtcdTopology WithKubelet(EtcdTopology topology, FoundHost[] found) => topology with
    {
        Kubelet = known.Kubelet.ConfigPath is null && found.Select(host => host.Files.KubeletSetting).Distinct().ToArray() is [{ } shared]
            ? known.Kubelet with { Settings = shared }
            : known.Kubelet,
    };

    private static async Task<FoundHost> InspectAsync(ClusterHosts hosts, EtcdMember via, CancellationToken cancellationToken)
    {
        HostSession session = await hosts.OpenAsync(via, cancellationToken);
        ObservedHost files = await ObservedHost.InspectAsync(session, cancellationToken);
        return new(
            via, files, await files.CertificatesAsync(session, cancellationToken), await files.DataIdsAsync(session, cancellationToken));
    }

    // Returns the hosts that run a member, in the order of the member list. Returns null if a host failed for a reason that the operator
    // can fix, such as an unknown host key. A host that is down, wiped or reused causes only a warning.
    private async Task<FoundHost[]?> InspectAllAsync(
        ClusterHosts hosts, FoundHost first, IReadOnlyList<EtcdClusterMember> entries, List<string> warnings, RunEvents events,
        CancellationToken cancellationToken)
    {
        var found = new ConcurrentDictionary<string, FoundHost>
        { [first.Name] = first with { Via = first.Via with { Name = first.Name } } };
        var absent = new ConcurrentDictionary<string, string>();
        IEnumerable<EtcdMember> others = entries.Where(e => e.Name != first.Name).Select(HostOf);
        await ParallelHosts.ForEachHostAsync(others, throttleLimit, events, async (member, token) =>
        {
            events.Progress(member, "Inspecting");
            try
            {
                FoundHost host = await InspectAsync(hosts, member, token);
                if (host.DataIds?.ClusterId is { } id && id != (first.DataIds?.ClusterId ?? id))
                {
                    absent[member.Name] = $"{host.Files.HostName} has the data of another cluster.";
                    return;
                }

                found[member.Name] = host.Name == member.Name ? host
                    : throw new EtcdHostException(EtcdError.MemberNameMismatch, host.Files.HostName, member.Name, host.Name)
                    { Subject = member };
            }
            catch (EtcdHaException e) when (HostIsDown.Contains(e.Id))
            {
                absent[member.Name] = e.Message;
            }
        }, cancellationToken);
        warnings.AddRange(absent.OrderBy(a => a.Key, StringComparer.Ordinal).Select(a =>
            $"{a.Value} The topology assumes that {a.Key} is configured like the other members. "
            + "If its host returns, run Import-EtcdCluster -Refresh. Otherwise, run Repair-EtcdMember."));
        return entries.Any(e => !found.ContainsKey(e.Name) && !absent.ContainsKey(e.Name)) ? null
            : [.. entries.Select(e => found.GetValueOrDefault(e.Name)).OfType<FoundHost>()];
    }

    private async Task<(IReadOnlyList<EtcdClusterMember> Entries, bool IsAnswering)> MembersAsync(
        ClusterHosts hosts, FoundHost first, List<string> warnings, CancellationToken cancellationToken)
    {
        (IReadOnlyList<EtcdClusterMember> entries, bool isAnswering) = ([], true);
        try
        {
            entries = await ListAsync(hosts, first.Via, first.Files, cancellationToken);
        }
        catch (EtcdHaException e) when (e.Id is EtcdError.EtcdMemberListFailed or EtcdError.HostClientCertificateNotFound)
        {
            IReadOnlyList<EtcdSnapshotMember>? stored =
                await HostDatabase.MembersAsync(hosts, first.Via, first.Files.DatabasePath, cancellationToken);
            (entries, isAnswering) = (stored is [_, ..]
                ? [.. stored.Select(m => new EtcdClusterMember(m.Id, m.Name, m.PeerUrls, m.ClientUrls, m.IsLearner))]
                : ClusterRefresher.EntriesOf(first.Files.Settings["initial-cluster"] ?? ""), false);
            if (entries.All(entry => entry.Name != first.Name))
            {
                throw;
            }

            warnings.Add($"{e.Message} The member list was read from the {(stored is [_, ..] ? "database" : "initial-cluster flag")} on "
                + $"{first.Files.HostName} instead. Check the list, and then run Get-EtcdCluster for the next steps.");
        }

        warnings.AddRange(entries.Where(e => e.Name.Length == 0)
            .Select(e => $"Member {e.Id} at {e.PeerUrls[0]} was added but never started, so the topology does not list it."));
        return ([.. entries.Where(e => e.Name.Length > 0)], isAnswering);
    }

    // Returns the kinds of files that someone else has written. They work as they are, so an installation has no reason to replace them.
    private static async Task<EtcdUnmanagedFiles> UnmanagedAsync(
        ClusterHosts hosts, EtcdTopology topology, FoundHost[] found, CancellationToken cancellationToken)
    {
        EtcdUnmanagedFiles[] all = await Task.WhenAll(found.Select(async host =>
        {
            EtcdMember member = topology.Members.First(m => m.Name == host.Name);
            HostSession session = await hosts.OpenAsync(host.Via, cancellationToken);
            bool hasOwnConfig = InitialClusterState.AreEquivalent(KubeadmConfigWriter.Write(topology, member), host.Files.KubeadmConfig);
            return (hasOwnConfig ? default : EtcdUnmanagedFiles.KubeadmConfig)
                | (await HasOwnKubeletFilesAsync(session, new(topology, member, session.HostName, ""), cancellationToken)
                    ? default : EtcdUnmanagedFiles.Kubelet);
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

    private static IEnumerable<string> WarningsAbout(EtcdTopology topology, FoundHost[] found, FoundHost? managedByOther)
    {
        foreach (FoundHost host in found.Where(host => host.Files.ForcesNewCluster))
        {
            yield return $"DANGER: the manifest of {host.Name} has --force-new-cluster, so this member will remove all other members "
                + $"at its next start. Do not restart its host. To remove the flag, run Install-EtcdCluster -Member {host.Name}.";
        }

        if (managedByOther is { Files: var files })
        {
            yield return $"The cluster is imported read-only, because {ReadOnlyRule.ManagerOf(topology)} manages etcd on {files.HostName} "
                + $"({files.Evidence}). You can check the status and the certificates, take backups, compare the data "
                + "and defragment online.";
        }

        if (topology.Unmanaged != EtcdUnmanagedFiles.None)
        {
            yield return $"The topology has 'unmanaged: [{topology.Unmanaged}]', because these files on the hosts differ from EtcdHa's. "
                + "They are left as they are. To replace them, remove the field and run Install-EtcdCluster.";
        }

        if (found.Any(host => TrustsSeveral(host.Certificates)))
        {
            yield return "The members trust more than one CA, as they do during a CA rotation. If Update-EtcdCertificateAuthority was "
                + "interrupted, resume it with the staging folder that it was started with, not with the imported staging folder.";
        }
    }

    // A service has no image. During its migration, the new members already have the image that the topology must keep.
    private static string ServiceImage(FoundHost[] found, string? etcdVersion)
        => found.Select(host => ManifestDifference.ImageOf(host.Files.Manifest)).FirstOrDefault(image => image is not null)
            ?? EtcdImage.For(new()
            {
                Members = [],
                KubernetesVersion = KubernetesReleases.NewestVersion,
                ImageTag = etcdVersion is null ? null : $"{etcdVersion}-0",
            });

    private static IEnumerable<string> Assumptions(EtcdTopology topology, FoundHost[] found, ObservedSettings settings)
    {
        string version = topology.KubernetesVersion;
        if (settings.KubernetesVersion is null && version != settings.ConfiguredVersion && version != settings.KubeletVersion)
        {
            yield return $"The Kubernetes version {version} is a guess that is based on the etcd version and flags. If it is wrong, import "
                + "the cluster again with -KubernetesVersion.";
        }

        foreach (IGrouping<string, FoundHost> same in found.Where(host => host.Files.Service is not null)
            .GroupBy(host => string.Join(", ", host.Files.Service!.For(EtcdImage.For(topology)).LeftOut)).Where(g => g.Key.Length > 0))
        {
            yield return $"These etcd settings of {string.Join(", ", same.Select(host => host.Name))} were not imported, because they "
                + $"may not work in a static pod on another host: {same.Key}. If the new members of a migration need them, add them to "
                + "extraArgs in the topology.";
        }
    }

    private static bool TrustsSeveral(IReadOnlyDictionary<string, string> certificates)
        => Pem.Certificates(certificates.GetValueOrDefault(KubeadmCertificates.CaName, "")).Count > 1;

    internal static string KeyPathOf(ObservedHost host)
        => CertificatePaths.KeyBeside(host.CertificateFiles.First(f => f.Name == KubeadmCertificates.CaName).Path);

    /// <summary>Reads the member list from the etcd on one host, with that host's client certificate.</summary>
    public Task<IReadOnlyList<EtcdClusterMember>> ListAsync(
        ClusterHosts hosts, EtcdMember seed, ObservedHost first, CancellationToken cancellationToken)
        => QueryAsync(
            hosts, seed, first, (probe, endpoint, access) => probe.ListMembersAsync(known, endpoint, access, cancellationToken),
            cancellationToken);

    /// <summary>Reads the UID key from the etcd on one host, with that host's client certificate.</summary>
    public Task<UidKey> ReadUidAsync(ClusterHosts hosts, EtcdMember seed, ObservedHost first, CancellationToken cancellationToken)
        => QueryAsync(
            hosts, seed, first,
            (probe, endpoint, access) => probe.CallAsync(known, endpoint, UidKey.Read(needsQuorum: false), access, cancellationToken),
            cancellationToken);

    /// <summary>Checks the health of the etcd on one host, with that host's client certificate.</summary>
    public Task<EtcdEndpointHealth> CheckAsync(ClusterHosts hosts, EtcdMember seed, ObservedHost first, CancellationToken cancellationToken)
        => QueryAsync(
            hosts, seed, first,
            async (probe, endpoint, access) => await probe.CheckAsync(known, endpoint, access, cancellationToken) is var row
                && row.ClusterId is null
                ? throw new EtcdClusterException(EtcdError.EtcdMemberListFailed, row.Endpoint, row.Error)
                : row,
            cancellationToken);

    // Tries each of the member's URLs through SSH, and then directly, because sshd may forbid forwarding.
    private async Task<T> QueryAsync<T>(
        ClusterHosts hosts, EtcdMember seed, ObservedHost first, Func<HealthProbe, EtcdMember, EtcdAccess, Task<T>> query,
        CancellationToken cancellationToken)
    {
        IReadOnlyList<MemberUrl> urls = first.ClientUrls;
        HostSession session = await hosts.OpenAsync(seed, cancellationToken);
        using EtcdClientCredentials credentials = await HostCredentials.ReadAsync(session, first.CertificateFiles, cancellationToken)
            ?? throw new EtcdCertificateException(EtcdError.HostClientCertificateNotFound, first.HostName, first.CertificateFiles[^2].Path);
        List<EtcdHaException> errors = [];
        var attempts = urls.Select(url => (url, false)).Concat(urls.Where(url => !url.IsLocal).Select(url => (url, true)));
        foreach ((MemberUrl url, bool isDirect) in attempts)
        {
            EtcdMember endpoint = new(seed.Name, url.Host) { SshTarget = WithSshTarget(seed).SshTarget, ClientPort = url.Port };
            try
            {
                return await query(new HealthProbe(etcd, isDirect ? null : connector, targets), endpoint, new(credentials, AnswerTime));
            }
            catch (EtcdHaException e) when (e is EtcdClusterException or EtcdSshException)
            {
                errors.Add(e);
            }
        }

        string hint = errors.Any(e => e.Id == EtcdError.SshJumpForwardingRefused || e.GetBaseException() is SshChannelRefusedException)
            ? $". {HealthProbe.ForwardingHint}" : "";
        throw new EtcdClusterException(
            errors.FirstOrDefault(), EtcdError.EtcdMemberListFailed, first.HostName,
            string.Join("; ", errors.Select(e => e.Message.TrimEnd('.')).Distinct()) + hint);
    }

    private static EtcdMember WithSshTarget(EtcdMember member)
        => member with { SshTarget = member.SshTargetOrDefault() };

    // Determines how to connect over SSH to a member in etcd's member list. If the topology that the user passed to the import contains
    // this member, that topology's SSH target for the member is used. For any other member, the host address comes from the member's peer
    // URL. The remaining SSH settings are then copied from the first member in the user's topology.
    private EtcdMember HostOf(EtcdClusterMember entry)
    {
        string host = MemberUrl.Parse(entry.PeerUrls[0])?.Host ?? entry.PeerUrls[0];
        EtcdSshTarget first = WithSshTarget(known.Members[0]).SshTarget!;
        return known.Members.Skip(1).FirstOrDefault(m => m.Name == entry.Name || m.Address == host || m.DnsName == host) is { } member
            ? WithSshTarget(member) with { Name = entry.Name }
            : new(entry.Name, host) { SshTarget = first with { HostName = host, HostKeyFingerprint = null, HostKeyPolicy = null } };
    }

    // Returns the SSH target to save for a member in a topology that is imported from a running cluster. Returns null if the SSH target is
    // just the member's IP address, because EtcdHa connects to that address by default.
    private static EtcdSshTarget? TargetOf(EtcdMember member, EtcdMember host)
        => host.SshTarget == new EtcdSshTarget(member.Address, null, null) ? null : host.SshTarget;

    private static ObservedMember Member(EtcdClusterMember entry, FoundHost host, string serviceImage) => new(
        $"{host.Files.HostName}:{(host.Files.Manifest.Length > 0 ? MemberSteps.ManifestPath : "etcd")}", entry.Name, entry.PeerUrls,
        entry.ClientUrls, host.Files.ManifestOrEquivalent(serviceImage))
    {
        Settings = host.Files.Settings,
        ServerCertSans = NamesIn(host.Certificates, KubeadmCertificates.ServerName),
        PeerCertSans = NamesIn(host.Certificates, KubeadmCertificates.PeerName),
    };

    internal static string[] NamesIn(IReadOnlyDictionary<string, string> certificates, string name)
        => [.. Certificate(certificates, name)?.Extensions.AlternativeNames
            .Where(n => n.Kind is AlternativeName.Dns or AlternativeName.IP).Select(n => n.Value) ?? []];

    internal static CertificateDocument? Certificate(IReadOnlyDictionary<string, string> certificates, string name)
        => certificates.TryGetValue(name, out string? pem) ? CertificateDocument.TryRead(pem, out _) : null;

    private static ObservedSettings Settings(
        string? kubernetesVersion, IReadOnlyList<ObservedHost> hosts, IReadOnlyDictionary<string, string> certificates)
    {
        // Take kubeadmcfg.yaml from any host on which it was found. The first member's host alone is not enough, because the kubeadm HA
        // etcd guide puts that host's file in a different directory than on the other hosts.
        string config = hosts.Select(h => h.KubeadmConfig).FirstOrDefault(text => text is not null) ?? "";
        CertificateDocument? server = Certificate(certificates, KubeadmCertificates.ServerName);
        TimeSpan? ofCa = ValidityOf(Certificate(certificates, KubeadmCertificates.CaName));
        return new()
        {
            KubernetesVersion = kubernetesVersion,
            ConfiguredVersion = Found(ConfiguredVersion()),
            KubeadmApiVersion = Found(ApiVersion()),
            KubeletVersion = hosts[0].KubeletVersion,
            KeyAlgorithm = server?.KeyAlgorithm,
            CertificateValidity = ValidityOf(server) is { } leaf && leaf > ofCa ? ofCa : ValidityOf(server),
            CaCertificateValidity = ofCa,
        };

        string? Found(Regex field) => field.Match(config) is { Success: true } found ? found.Groups[1].Value : null;
    }

    // Infers from a certificate's dates which validity period was configured in kubeadm. kubeadm 1.28 and later backdate certificates by
    // five minutes, so those five minutes are not counted. Returns null if the certificate's lifetime is not a whole number of hours. Such
    // a certificate was cut short to expire together with its CA, so the configured period cannot be inferred.
    private static TimeSpan? ValidityOf(CertificateDocument? certificate)
    {
        TimeSpan lifetime = certificate is null ? default : certificate.NotAfter - certificate.NotBefore;
        return new[] { lifetime, lifetime - TimeSpan.FromMinutes(5) }
            .Where(t => t > default(TimeSpan) && t.Ticks % TimeSpan.TicksPerHour == 0)
            .Cast<TimeSpan?>().FirstOrDefault();
    }

    [GeneratedRegex(@"(?m)^kubernetesVersion: *[""']?(v[0-9.]+)[""']?\s*$", RegexOptions.CultureInvariant)]
    private static partial Regex ConfiguredVersion();

    [GeneratedRegex(@"(?m)^apiVersion: *[""']?kubeadm\.k8s\.io/(v[0-9a-z]+)", RegexOptions.CultureInvariant)]
    private static partial Regex ApiVersion();

    /// <param name="Via">The member whose SSH settings reach the host.</param>
    private sealed record FoundHost(
        EtcdMember Via, ObservedHost Files, IReadOnlyDictionary<string, string> Certificates, WalMetadata? DataIds)
    {
        public string Name => Files.Settings["name"] ?? "default";
    }
}
