using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// Copies settings from the hosts into a topology: versions, extra arguments, ports, SANs and the key algorithm. A setting that already
/// matches the hosts is left exactly as the user wrote it.
/// </summary>
internal static class HostSettings
{
    /// <param name="topology">Must already have the cluster's current members and initial-cluster-token.</param>
    /// <param name="hosts">The inspected hosts, by member name.</param>
    /// <param name="warnings">Gets a warning for each manifest that a topology cannot represent.</param>
    public static EtcdTopology Apply(EtcdTopology topology, IReadOnlyDictionary<string, ObservedHost> hosts, List<string> warnings)
    {
        Dictionary<string, EtcdTopology> views = [];
        foreach (EtcdMember member in topology.Members.Where(m => hosts.GetValueOrDefault(m.Name)?.Manifest.Length > 0))
        {
            try
            {
                views[member.Name] = ViewOf(topology, member, hosts[member.Name]);
            }
            catch (EtcdTopologyException e)
            {
                warnings.Add($"The settings in the manifest of {member} were not imported. {e.Message}");
            }
        }

        // Different etcd versions mean that an upgrade is in progress, and the newest version is its target.
        if (views.Values.MaxBy(v => EtcdImage.VersionOf(EtcdImage.TagOf(v))) is { } newest)
        {
            topology = WithViews(topology, newest, views.Where(v => EtcdImage.TagOf(v.Value) == EtcdImage.TagOf(newest)).ToDictionary());
        }

        EtcdKeyAlgorithm?[] algorithms = [.. hosts.Values.Select(h => h.Certificate(KubeadmCertificates.ServerName)?.KeyAlgorithm)];
        if (KubeadmApiVersions.Of(topology) == KubeadmApiVersions.WithLists && algorithms.OfType<EtcdKeyAlgorithm>().Distinct().ToArray()
            is [var algorithm])
        {
            topology = topology with { KeyAlgorithm = algorithm };
        }

        var server = Sans(topology, hosts, KubeadmCertificates.ServerName, topology.ServerCertSans, m => m.ServerCertSans);
        var peer = Sans(topology, hosts, KubeadmCertificates.PeerName, topology.PeerCertSans, m => m.PeerCertSans);
        return topology with
        {
            ServerCertSans = server.Shared,
            PeerCertSans = peer.Shared,
            Members = [.. topology.Members.Select(m => m with { ServerCertSans = server.Own[m.Name], PeerCertSans = peer.Own[m.Name] })],
        };
    }

    // Returns one host's settings as a topology with only its member. The manifest wins over kubeadmcfg.yaml, which is only a copy in a
    // home directory and may be outdated.
    private static EtcdTopology ViewOf(EtcdTopology topology, EtcdMember member, ObservedHost host)
    {
        if (FromConfig(topology, member, host) is { } configured && MatchesManifest(configured, host))
        {
            return configured;
        }

        EtcdTopology own = topology with { Members = [member] };
        if (MatchesManifest(own, host))
        {
            return own;
        }

        string clientUrl = host.Settings["advertise-client-urls"] ?? member.ClientUrl(topology);
        var found = new ObservedMember(
            host.HostName, member.Name, [member.PeerUrl(topology)], clientUrl.Split(','), host.Manifest)
        {
            Settings = host.Settings,
            PeerCertSans = [member.Address],
        };
        var hints = new ObservedSettings
        {
            ConfiguredVersion = topology.KubernetesVersion,
            EtcdVersion = topology.ImageTag,
            ManagedBy = topology.ManagedBy,
            KubeadmApiVersion = topology.KubeadmApiVersion,
            CertificateValidity = topology.CertificateValidity,
            CaCertificateValidity = topology.CaCertificateValidity,
        };
        EtcdTopology imported = ManifestImport.Read([found], hints).Topology;
        return topology.ImageTag is null ? imported : imported with { ImageTag = EtcdImage.TagOf(imported) };
    }

    private static EtcdTopology? FromConfig(EtcdTopology topology, EtcdMember member, ObservedHost host)
    {
        if (host.Config is not { } config || config.NodeName != member.Name)
        {
            return null;
        }

        var alone = new EtcdNameValue("initial-cluster", $"{member.Name}={member.PeerUrl(topology)}");
        config = config with { ExtraArgs = [.. config.ExtraArgs.Select(a => a.Name == alone.Name ? alone : a)] };
        try
        {
            return KubeadmConfigImport.Join([new(host.HostName, config, [])]).Topology;
        }
        catch (EtcdTopologyException)
        {
            return null;
        }
    }

    private static bool MatchesManifest(EtcdTopology view, ObservedHost host)
        => BootstrapFlags.AreEquivalent(EtcdManifest.Write(view, view.Members[0]), host.Manifest);

    private static EtcdTopology WithViews(EtcdTopology topology, EtcdTopology newest, Dictionary<string, EtcdTopology> views)
    {
        var arguments = Split(topology, views, t => t.ExtraArgs, m => m.ExtraArgs, a => a.Name);
        var patches = Split(topology, views, t => t.Patches, m => m.Patches, patch => patch.Content);
        var omitted = Split(topology, views, t => t.OmittedArgs, m => m.OmittedArgs, flag => flag);
        var variables = Split(topology, views, t => t.ExtraEnvs, m => m.ExtraEnvs, e => e.Name);
        return topology with
        {
            KubernetesVersion = newest.KubernetesVersion,
            KubeadmApiVersion = newest.KubeadmApiVersion,
            ImageRepository = newest.ImageRepository,
            ImageName = newest.ImageName,
            ImageTag = newest.ImageTag,
            ImageDigest = newest.ImageDigest,
            Patches = patches.Shared,
            OmittedArgs = omitted.Shared,
            CertificateValidity = newest.CertificateValidity,
            CaCertificateValidity = newest.CaCertificateValidity,
            HealthCheckTimeout = newest.HealthCheckTimeout,
            ExtraArgs = arguments.Shared,
            ExtraEnvs = variables.Shared,
            Members =
            [
                .. topology.Members.Select(m => WithPorts(m) with
                {
                    ExtraArgs = arguments.Own[m.Name],
                    ExtraEnvs = variables.Own[m.Name],
                    Patches = patches.Own[m.Name],
                    OmittedArgs = omitted.Own[m.Name],
                }),
            ],
        };

        EtcdMember WithPorts(EtcdMember member)
        {
            if (!views.TryGetValue(member.Name, out EtcdTopology? view))
            {
                return member;
            }

            int client = view.Members[0].EffectiveClientPort(view);
            int metrics = view.Members[0].EffectiveMetricsPort(view);
            return member with
            {
                ClientPort = client == member.EffectiveClientPort(topology) ? member.ClientPort : client,
                MetricsPort = metrics == member.EffectiveMetricsPort(topology) ? member.MetricsPort : metrics,
            };
        }
    }

    private static MemberLists<T> Split<T>(
        EtcdTopology topology, Dictionary<string, EtcdTopology> views, Func<EtcdTopology, IReadOnlyList<T>> ofTopology,
        Func<EtcdMember, IReadOnlyList<T>> ofMember, Func<T, string> name)
    {
        Dictionary<string, IReadOnlyList<T>> found = views.ToDictionary(v => v.Key, v => ofTopology(v.Value.For(v.Value.Members[0])));
        EtcdMember[] inspected = [.. topology.Members.Where(m => found.ContainsKey(m.Name))];
        if (inspected.All(m => ofTopology(topology.For(m)).SequenceEqual(found[m.Name])))
        {
            return new(ofTopology(topology), topology.Members.ToDictionary(m => m.Name, ofMember));
        }

        MemberLists<T> lists = MemberLists<T>.Split(topology, found, ofMember, name);

        // During the migration of a service, only the new members have manifests. The old members keep the items that were shared.
        if (topology.ManagedBy == EtcdManager.Systemd)
        {
            foreach (EtcdMember member in topology.Members.Except(inspected))
            {
                lists.Own[member.Name] = [.. ofTopology(topology.For(member)).Where(item => !lists.Shared.Contains(item))];
            }
        }

        return lists;
    }

    private static (IReadOnlyList<string> Shared, Dictionary<string, IReadOnlyList<string>> Own) Sans(
        EtcdTopology topology, IReadOnlyDictionary<string, ObservedHost> hosts, string certificate, IReadOnlyList<string> listed,
        Func<EtcdMember, IReadOnlyList<string>> ofMember)
    {
        Dictionary<string, string[]> found = topology.Members
            .Where(m => hosts.TryGetValue(m.Name, out ObservedHost? host) && host.Certificate(certificate) is not null)
            .ToDictionary(m => m.Name, m => SansOf(m, hosts[m.Name], certificate, [.. ofMember(m), .. listed]));
        string[] shared = [.. listed.Where(san => found.Values.All(sans => sans.Contains(san)))];

        // SANs that all inspected hosts have, but the topology lacks, are assumed for the hosts that were not inspected too.
        string[] added = found.Count < 2 ? []
            : [.. found.Values.Aggregate((all, sans) => [.. all.Intersect(sans)]).Except(topology.Members.SelectMany(ofMember))];
        return (shared, topology.Members.ToDictionary(m => m.Name, OwnSans));

        IReadOnlyList<string> OwnSans(EtcdMember member)
        {
            if (!found.TryGetValue(member.Name, out string[]? sans))
            {
                return [.. ofMember(member).Union(added.Except(shared))];
            }

            return sans.SequenceEqual(ofMember(member).Union(shared)) ? ofMember(member) : [.. sans.Except(shared)];
        }
    }

    // Returns the extra SANs of one certificate on a host, in the order of the host's kubeadmcfg.yaml. IP addresses are left out unless
    // kubeadmcfg.yaml or the topology lists them, because the certificate may still contain an address that the member no longer has.
    private static string[] SansOf(EtcdMember member, ObservedHost host, string certificate, string[] listed)
    {
        string[] names = host.SansOf(certificate);
        IReadOnlyList<string>? configured = host.Config?.NodeName != member.Name ? null
            : certificate == KubeadmCertificates.ServerName ? host.Config.ServerCertSans : host.Config.PeerCertSans;
        string?[] automatic = [member.Name, member.Address, member.DnsName, "localhost", "127.0.0.1", "::1"];
        return
        [
            .. (configured ?? []).Where(san => san != member.Address && san != member.DnsName).Union(listed)
                .Where(san => names.Contains(san, StringComparer.OrdinalIgnoreCase))
                .Union(
                    names.Where(san => !automatic.Contains(san) && (configured is null || !IpLiteral.TryParse(san, out _))),
                    StringComparer.OrdinalIgnoreCase),
        ];
    }
}
