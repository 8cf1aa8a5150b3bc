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

/// <summary>A cluster that runs, as a topology, with what its staging folder will hold.</summary>
/// <param name="Warnings">What is allowed but worth knowing.</param>
/// <param name="CaKeys">Where the CA's key would be: the hosts as they were reached, with the path.</param>
internal sealed record ImportedCluster(
    EtcdTopology Topology, ImportedCertificates Certificates, IReadOnlyList<string> Warnings,
    IReadOnlyList<(EtcdMember Host, string Path)> CaKeys);

/// <summary>Finds out what a running cluster is, from one of its hosts: who its members are tells etcd itself. Changes nothing.</summary>
/// <param name="known">What is known of its hosts and how they are reached; its first member's host is asked.</param>
internal sealed partial class ClusterImporter(
    EtcdTopology known, ISshConnector connector, SshTargetResolver targets, IEtcdHealthClient etcd, int throttleLimit)
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(10);

    /// <param name="kubernetesVersion">The version the topology is to have; null: the one that the manifests are of.</param>
    /// <param name="events">Told of every host that fails.</param>
    /// <returns>Null when a host could not be looked at.</returns>
    /// <exception cref="EtcdHostException">The etcd of the first host is none to be taken over.</exception>
    /// <exception cref="EtcdClusterException"><c>EtcdMemberListFailed</c>, <c>EtcdMemberUnfinished</c>.</exception>
    /// <exception cref="EtcdCertificateException"><c>HostClientMissing</c>.</exception>
    /// <exception cref="EtcdTopologyException">The cluster has what no topology can say.</exception>
    public async Task<ImportedCluster?> ObserveAsync(
        string? kubernetesVersion, RunEvents events, CancellationToken cancellationToken)
    {
        EtcdMember seed = Reached(known.Members[0]);
        await using var hosts = new ClusterHosts(connector, member => targets.Resolve(member, known));
        events.Progress(null, $"Asking {hosts.NameOf(seed)} for the members");
        ObservedHost first = await ObservedHost.AtAsync(await hosts.OpenAsync(seed, cancellationToken), cancellationToken);
        IReadOnlyList<EtcdClusterMember> entries = await ListAsync(hosts, seed, first, cancellationToken);
        if (entries.FirstOrDefault(e => e.Name.Length == 0 || e.IsLearner) is { } unfinished)
        {
            throw new EtcdClusterException(
                EtcdError.EtcdMemberUnfinished,
                unfinished.Name is { Length: > 0 } name ? name : unfinished.Id,
                string.Join(", ", unfinished.PeerUrls));
        }

        EtcdMember[] members =
            [.. entries.Select(entry => entry.Name == first.Settings["name"] ? seed with { Name = entry.Name } : HostOf(entry))];
        var found = new ConcurrentDictionary<string, (ObservedHost Host, IReadOnlyDictionary<string, string> Certificates)>();
        await ParallelHosts.ForEachHostAsync(members, throttleLimit, events, async (member, token) =>
        {
            events.Progress(member, "Looking");
            HostSession session = await hosts.OpenAsync(member, token);
            ObservedHost host = await ObservedHost.AtAsync(session, token);
            found[member.Name] = host.Settings["name"] == member.Name
                ? (host, await host.CertificatesAsync(session, token))
                : throw new EtcdHostException(
                    EtcdError.EtcdOfOther, host.HostName, member.Name, host.Settings["name"])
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

        // It is there: with it etcd was asked.
        string ca = certificates[KubeadmCertificates.CaName];
        return new(
            TopologyRules.Validate(topology).Topology,
            new(ca, found.ToDictionary(f => f.Key, f => f.Value.Certificates)),
            [
                .. members.Where(m => found[m.Name].Host.ForcesNewCluster).Select(m =>
                    $"DANGER: {m.Name} has --force-new-cluster and will remove all other members at its next start. Do not restart its "
                        + $"host. Run Install-EtcdCluster -Member {m.Name} to replace its manifest with one without the flag."),
                .. read.Warnings,
                .. found.Values.Any(f => TrustsSeveral(f.Certificates))
                    ? ["Members trust more than one CA, as while one is replaced. If Update-EtcdCertificateAuthority was interrupted, go "
                        + "on with its staging folder, not with this one."]
                    : Array.Empty<string>(),
            ],
            [.. members.Select(m => (m, KeyPathOf(found[m.Name].Host)))]);
    }

    /// <summary>Reads the CA's key from whichever host has it. The caller clears it.</summary>
    /// <exception cref="EtcdCertificateException"><c>HostAuthorityKeyMissing</c>.</exception>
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

        throw new EtcdCertificateException(EtcdError.HostAuthorityKeyMissing, found.CaKeys[0].Path);
    }

    // After members have changed, kubeadmcfg.yaml has their current order. A manifest keeps the order of its first start.
    private static IEnumerable<EtcdMember> InConfiguredOrder(EtcdTopology topology, string config)
    {
        return topology.Members.All(m => PlaceOf(m) >= 0) ? topology.Members.OrderBy(PlaceOf) : topology.Members;

        int PlaceOf(EtcdMember member) => config.IndexOf($"{member.Name}={member.PeerUrl(topology)}", StringComparison.Ordinal);
    }

    // Many kubeadm releases sort the manifest's flags. Only kubeadmcfg.yaml then has the order in which the arguments were given.
    private static EtcdNameValue[] InConfiguredOrder(IReadOnlyList<EtcdNameValue> arguments, string config)
    {
        return arguments.All(a => PlaceOf(a).Success) ? [.. arguments.OrderBy(a => PlaceOf(a).Index)] : [.. arguments];

        // A list item of v1beta4, or a map entry of an older API.
        Match PlaceOf(EtcdNameValue argument) => Regex.Match(config, $@" {Regex.Escape(argument.Name)}[:\r\n]");
    }

    // Of several hosts with the key, the one that the known topology names is recorded. The other copies show as differences.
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

    // Settings that all hosts share replace the known ones. The other kubelet options are not read from the hosts.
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

    /// <summary>Asks the etcd on one host for its members, with that host's client certificate.</summary>
    public Task<IReadOnlyList<EtcdClusterMember>> ListAsync(
        ClusterHosts hosts, EtcdMember seed, ObservedHost first, CancellationToken cancellationToken)
        => QueryAsync(
            hosts, seed, first, (probe, endpoint, access) => probe.ListMembersAsync(known, endpoint, access, cancellationToken),
            cancellationToken);

    // The data has the ID also without a quorum. etcd is asked if a volume puts the data in another place than its flag says.
    private async Task<string?> ClusterIdAsync(
        ClusterHosts hosts, EtcdMember seed, ObservedHost first, EtcdTopology topology, EtcdClusterMember entry,
        CancellationToken cancellationToken)
    {
        HostSession session = await hosts.OpenAsync(seed, cancellationToken);
        DataDirectoryState data = await session.QueryAsync(
            DataDirectoryState.Query(topology, topology.Members.First(m => m.Name == entry.Name)), cancellationToken);
        return data.Metadata is { } ids && EtcdIds.Hex(ids.MemberId) == entry.Id ? EtcdIds.Hex(ids.ClusterId)
            : (await QueryAsync(
                hosts, seed, first, (probe, endpoint, access) => probe.CheckAsync(known, endpoint, access, cancellationToken),
                cancellationToken)).ClusterId;
    }

    private async Task<T> QueryAsync<T>(
        ClusterHosts hosts, EtcdMember seed, ObservedHost first, Func<HealthProbe, EtcdMember, EtcdAccess, Task<T>> ask,
        CancellationToken cancellationToken)
    {
        MemberUrl url = first.ClientUrl;
        HostSession session = await hosts.OpenAsync(seed, cancellationToken);
        using EtcdClientCredentials credentials = await HostCredentials.ReadAsync(session, first.CertificateFiles, cancellationToken)
            ?? throw new EtcdCertificateException(EtcdError.HostClientMissing, first.HostName, first.CertificateFiles[^2].Path);
        EtcdMember endpoint = Reached(seed) with
        {
            Address = url.Host,
            DnsName = null,
            ClientPort = url.Port,
        };
        return await ask(new HealthProbe(etcd, connector, targets), endpoint, new(credentials, AnswerTime));
    }

    private static EtcdMember Reached(EtcdMember member)
        => member with { SshTarget = member.SshTarget ?? new EtcdSshTarget(member.Address, null, null) };

    // Reached as the topology says, or else by the address of its peer URL as the first one is.
    private EtcdMember HostOf(EtcdClusterMember entry)
    {
        string host = MemberUrl.Parse(entry.PeerUrls[0])?.Host ?? entry.PeerUrls[0];
        EtcdSshTarget first = Reached(known.Members[0]).SshTarget!;
        return known.Members.Skip(1).FirstOrDefault(m => m.Name == entry.Name || m.Address == host || m.DnsName == host) is { } member
            ? Reached(member) with { Name = entry.Name }
            : new(entry.Name, host) { SshTarget = first with { HostName = host, HostKeyFingerprint = null, HostKeyPolicy = null } };
    }

    // A target that says no more than the member's address is none.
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
        // The page leaves it on the first host in another place than on the others.
        string config = hosts.Select(h => h.KubeadmConfig).FirstOrDefault(text => text is not null) ?? "";
        CertificateDocument? server = Certificate(certificates, KubeadmCertificates.ServerName);
        TimeSpan? ofAuthority = ValidityOf(Certificate(certificates, KubeadmCertificates.CaName));
        return new()
        {
            KubernetesVersion = kubernetesVersion,
            ConfiguredVersion = Found(ConfiguredVersion()),
            KubeadmApiVersion = Found(ApiVersion()),
            KubeletVersion = hosts[0].KubeletVersion,
            KeyAlgorithm = server?.KeyAlgorithm,
            CertificateValidity = ValidityOf(server) is { } leaf && leaf > ofAuthority ? ofAuthority : ValidityOf(server),
            CaCertificateValidity = ofAuthority,
        };

        string? Found(Regex field) => field.Match(config) is { Success: true } found ? found.Groups[1].Value : null;
    }

    // kubeadm begins five minutes earlier since 1.28. What is not whole hours was not asked for so: a leaf that was cut to its CA's end.
    private static TimeSpan? ValidityOf(CertificateDocument? certificate)
    {
        TimeSpan whole = certificate is null ? default : certificate.NotAfter - certificate.NotBefore;
        return new[] { whole, whole - TimeSpan.FromMinutes(5) }.Where(t => t > default(TimeSpan) && t.Ticks % TimeSpan.TicksPerHour == 0)
            .Cast<TimeSpan?>().FirstOrDefault();
    }

    [GeneratedRegex(@"(?m)^kubernetesVersion: *[""']?(v[0-9.]+)[""']?\s*$", RegexOptions.CultureInvariant)]
    private static partial Regex ConfiguredVersion();

    [GeneratedRegex(@"(?m)^apiVersion: *[""']?kubeadm\.k8s\.io/(v[0-9a-z]+)", RegexOptions.CultureInvariant)]
    private static partial Regex ApiVersion();
}
