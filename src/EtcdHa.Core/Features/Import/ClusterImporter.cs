using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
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
/// Builds a topology from a running cluster. The importer reads etcd's member list on one host, and then inspects the host of each member.
/// It changes nothing on the hosts.
/// </summary>
/// <param name="known">The input topology, with the hosts and SSH settings that the user supplied. The member list is read on the host of
/// this topology's first member.</param>
internal sealed partial class ClusterImporter(
    EtcdTopology known, ISshConnector connector, SshTargetResolver targets, IEtcdHealthClient etcd, int throttleLimit)
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(10);

    /// <summary>Inspects the hosts of a running cluster, and builds a topology that describes the cluster.</summary>
    /// <param name="kubernetesVersion">The Kubernetes version to put in the topology, or null to derive the version from the etcd
    /// manifests.</param>
    /// <param name="events">Receives progress messages, and the error of each host that fails.</param>
    /// <returns>The imported cluster, or null if a host could not be inspected.</returns>
    /// <exception cref="EtcdHostException">The host at which the import starts has no etcd that can be imported.</exception>
    /// <exception cref="EtcdClusterException"><c>EtcdMemberListFailed</c>, <c>MemberJoinIncomplete</c>.</exception>
    /// <exception cref="EtcdCertificateException"><c>HostClientCertificateNotFound</c>.</exception>
    /// <exception cref="EtcdTopologyException">The cluster has settings that a topology cannot express.</exception>
    public async Task<ImportedCluster?> ObserveAsync(
        string? kubernetesVersion, RunEvents events, CancellationToken cancellationToken)
    {
        EtcdMember seed = WithSshTarget(known.Members[0]);
        await using var hosts = new ClusterHosts(connector, member => targets.Resolve(member, known));
        events.Progress(null, $"Reading the member list from {hosts.NameOf(seed)}");
        ObservedHost first = await ObservedHost.InspectAsync(await hosts.OpenAsync(seed, cancellationToken), cancellationToken);
        IReadOnlyList<EtcdClusterMember> entries = await ListAsync(hosts, seed, first, cancellationToken);
        if (entries.FirstOrDefault(e => e.Name.Length == 0 || e.IsLearner) is { } unfinished)
        {
            throw new EtcdClusterException(
                EtcdError.MemberJoinIncomplete,
                unfinished.Name is { Length: > 0 } name ? name : unfinished.Id,
                string.Join(", ", unfinished.PeerUrls));
        }

        EtcdMember[] members =
            [.. entries.Select(entry => entry.Name == first.Settings["name"] ? seed with { Name = entry.Name } : HostOf(entry))];
        var found = new ConcurrentDictionary<string, (ObservedHost Host, IReadOnlyDictionary<string, string> Certificates)>();
        await ParallelHosts.ForEachHostAsync(members, throttleLimit, events, async (member, token) =>
        {
            events.Progress(member, "Inspecting");
            HostSession session = await hosts.OpenAsync(member, token);
            ObservedHost host = await ObservedHost.InspectAsync(session, token);
            found[member.Name] = host.Settings["name"] == member.Name
                ? (host, await host.CertificatesAsync(session, token))
                : throw new EtcdHostException(
                    EtcdError.MemberNameMismatch, host.HostName, member.Name, host.Settings["name"])
                { Subject = member };
        }, cancellationToken);
        if (found.Count < members.Length)
        {
            return null;
        }

        IReadOnlyDictionary<string, string> certificates = found[first.Settings["name"]!].Certificates;
        ValidatedTopology read = ManifestImport.Read(
            [.. entries.Select(entry => Member(entry, found[entry.Name].Host, found[entry.Name].Certificates))],
            Settings(kubernetesVersion, [.. members.Select(m => found[m.Name].Host)], certificates));
        EtcdTopology topology = read.Topology with
        {
            Name = known.Name,
            ClusterId = await ClusterIdAsync(
                hosts, seed, first, read.Topology, entries.First(e => e.Name == first.Settings["name"]), cancellationToken),
            Ssh = known.Ssh,
            ExtraArgs = InConfiguredOrder(read.Topology.ExtraArgs, first.KubeadmConfig ?? ""),
            Members =
            [
                .. InConfiguredOrder(read.Topology, first.KubeadmConfig ?? "").Select(m => m with
                {
                    SshTarget = TargetOf(m, members.First(h => h.Name == m.Name)),
                    ExtraArgs = InConfiguredOrder(m.ExtraArgs, found[m.Name].Host.KubeadmConfig ?? ""),
                }),
            ],
        };

        topology = WithKubelet(topology, name => found[name].Host.KubeletSetting) with
        {
            ThroughSsh = known.ThroughSsh,
            CaKeyHost = await FindCaKeyHostAsync(hosts, [.. members.Select(m => (m, KeyPathOf(found[m.Name].Host)))], cancellationToken),
        };

        // This lookup cannot fail. The CA certificate is always in the dictionary, because the code above already used that certificate to
        // query etcd.
        string ca = certificates[KubeadmCertificates.CaName];
        return new(
            TopologyRules.Validate(topology).Topology,
            new(ca, found.ToDictionary(f => f.Key, f => f.Value.Certificates)),
            [
                .. members.Where(m => found[m.Name].Host.ForcesNewCluster).Select(m =>
                    $"DANGER: the manifest of {m.Name} has --force-new-cluster, so this member will remove all other members at its next "
                            + $"start. Do not restart its host. To remove the flag, run Install-EtcdCluster -Member {m.Name}."),
                .. read.Warnings,
                .. found.Values.Any(f => TrustsSeveral(f.Certificates))
                    ? ["The members trust more than one CA, as they do during a CA rotation. If Update-EtcdCertificateAuthority was "
                        + "interrupted, resume it with the staging folder that it was started with, not with the imported staging folder."]
                    : Array.Empty<string>(),
            ],
            [.. members.Select(m => (m, KeyPathOf(found[m.Name].Host)))]);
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
    private EtcdTopology WithKubelet(EtcdTopology topology, Func<string, string?> settingsOf) => topology with
    {
        Kubelet = known.Kubelet.ConfigPath is null && topology.Members.Select(m => settingsOf(m.Name)).Distinct().ToArray() is [{ } shared]
            ? known.Kubelet with { Settings = shared }
            : known.Kubelet,
        Members =
        [
            .. topology.Members.Select(m => m with { Kubelet = known.Members.FirstOrDefault(k => k.Name == m.Name)?.Kubelet ?? new() }),
        ],
    };

    private static bool TrustsSeveral(IReadOnlyDictionary<string, string> certificates)
        => Pem.Certificates(certificates.GetValueOrDefault(KubeadmCertificates.CaName, "")).Count > 1;

    internal static string KeyPathOf(ObservedHost host)
        => Path.ChangeExtension(host.CertificateFiles.First(f => f.Name == KubeadmCertificates.CaName).Path, ".key");

    /// <summary>Reads the member list from the etcd on one host, with that host's client certificate.</summary>
    public Task<IReadOnlyList<EtcdClusterMember>> ListAsync(
        ClusterHosts hosts, EtcdMember seed, ObservedHost first, CancellationToken cancellationToken)
        => QueryAsync(
            hosts, seed, first, (probe, endpoint, access) => probe.ListMembersAsync(known, endpoint, access, cancellationToken),
            cancellationToken);

    /// <summary>Checks the health of the etcd on one host, with that host's client certificate.</summary>
    public Task<EtcdEndpointHealth> CheckAsync(ClusterHosts hosts, EtcdMember seed, ObservedHost first, CancellationToken cancellationToken)
        => QueryAsync(
            hosts, seed, first, (probe, endpoint, access) => probe.CheckAsync(known, endpoint, access, cancellationToken),
            cancellationToken);

    // Returns the cluster ID. This method first tries to read the ID from a member's data directory, because that works even without a
    // quorum. If the host has no data at etcd's --data-dir path, this method asks etcd for the ID instead. That can happen if a volume
    // mount maps --data-dir to a different path on the host.
    private async Task<string?> ClusterIdAsync(
        ClusterHosts hosts, EtcdMember seed, ObservedHost first, EtcdTopology topology, EtcdClusterMember entry,
        CancellationToken cancellationToken)
    {
        HostSession session = await hosts.OpenAsync(seed, cancellationToken);
        DataDirectoryState data = await session.QueryAsync(
            DataDirectoryState.Query(topology, topology.Members.First(m => m.Name == entry.Name)), cancellationToken);
        return data.Metadata is { } ids && EtcdIds.Hex(ids.MemberId) == entry.Id ? EtcdIds.Hex(ids.ClusterId)
            : (await CheckAsync(hosts, seed, first, cancellationToken)).ClusterId;
    }

    private async Task<T> QueryAsync<T>(
        ClusterHosts hosts, EtcdMember seed, ObservedHost first, Func<HealthProbe, EtcdMember, EtcdAccess, Task<T>> query,
        CancellationToken cancellationToken)
    {
        MemberUrl url = first.ClientUrl;
        HostSession session = await hosts.OpenAsync(seed, cancellationToken);
        using EtcdClientCredentials credentials = await HostCredentials.ReadAsync(session, first.CertificateFiles, cancellationToken)
            ?? throw new EtcdCertificateException(EtcdError.HostClientCertificateNotFound, first.HostName, first.CertificateFiles[^2].Path);
        EtcdMember endpoint = WithSshTarget(seed) with
        {
            Address = url.Host,
            DnsName = null,
            ClientPort = url.Port,
        };
        return await query(new HealthProbe(etcd, connector, targets), endpoint, new(credentials, AnswerTime));
    }

    private static EtcdMember WithSshTarget(EtcdMember member)
        => member with { SshTarget = member.SshTarget ?? new EtcdSshTarget(member.Address, null, null) };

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

    private static ObservedMember Member(EtcdClusterMember entry, ObservedHost host, IReadOnlyDictionary<string, string> certificates)
        => new($"{host.HostName}:{MemberSteps.ManifestPath}", entry.Name, entry.PeerUrls, entry.ClientUrls, host.Manifest)
        {
            Settings = host.Settings,
            ServerCertSans = NamesIn(certificates, KubeadmCertificates.ServerName),
            PeerCertSans = NamesIn(certificates, KubeadmCertificates.PeerName),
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
}
