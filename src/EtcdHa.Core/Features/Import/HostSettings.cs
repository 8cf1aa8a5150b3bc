using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// Copies settings from the hosts into a topology: versions, extra arguments, ports, SANs and the key algorithm. A setting that already
/// matches the hosts is left exactly as the user wrote it. <see cref="RefreshDecisions"/> decides which changes are taken.
/// </summary>
/// <remarks>Each host's manifest is first read as a topology with only its member, which is called the host's view.</remarks>
internal static class HostSettings
{
    /// <param name="topology">Must already have the current members and the initial-cluster-token.</param>
    /// <param name="hosts">The inspected hosts, by member name.</param>
    public static EtcdTopology Apply(EtcdTopology topology, IReadOnlyDictionary<string, SurveyedHost> hosts, RefreshDecisions decisions)
    {
        Dictionary<string, EtcdTopology> views = ReadViews(topology, hosts, decisions);
        topology = WithImage(topology, views, IsUpgrading(hosts.Values, views.Values), decisions);

        // Flags and their defaults depend on the version.
        views = views.Where(view => EtcdImage.TagOf(view.Value) == EtcdImage.TagOf(topology)).ToDictionary();
        if (views.Count > 0)
        {
            topology = WithManifestSettings(topology, views, decisions);
        }

        bool isDataDirectoryAssumed = topology.Members.All(member => member.UnknownSettings is not null);
        if (isDataDirectoryAssumed)
        {
            Dictionary<string, string> directories = ValuesIn(views, view => view.DataDir);
            topology = topology with { DataDir = decisions.DecideValue("data directory", topology.DataDir, directories) };
        }

        topology = WithKnownSettings(topology, views);
        if (KubeadmApiVersions.SupportsKeyAlgorithm(topology))
        {
            topology = WithKeyAlgorithm(topology, hosts, decisions);
        }

        var server = DecideSans(topology, hosts, decisions, KubeadmCertificates.ServerName, topology.ServerCertSans, m => m.ServerCertSans);
        var peer = DecideSans(topology, hosts, decisions, KubeadmCertificates.PeerName, topology.PeerCertSans, m => m.PeerCertSans);
        return topology with
        {
            ServerCertSans = server.Shared,
            PeerCertSans = peer.Shared,
            Members = [.. topology.Members.Select(m => m with { ServerCertSans = server.Own[m.Name], PeerCertSans = peer.Own[m.Name] })],
        };
    }

    private static Dictionary<string, EtcdTopology> ReadViews(
        EtcdTopology topology, IReadOnlyDictionary<string, SurveyedHost> hosts, RefreshDecisions decisions)
    {
        Dictionary<string, EtcdTopology> views = [];
        foreach (EtcdMember member in topology.Members)
        {
            if (!hosts.TryGetValue(member.Name, out SurveyedHost? host) || host.Manifest.Length == 0)
            {
                continue;
            }

            try
            {
                views[member.Name] = SecretVariables.Hide(ReadView(topology, member, host), own: topology);
            }
            catch (EtcdTopologyException e)
            {
                decisions.Warnings.Add($"The settings in the manifest of {member} were not imported. {e.Message}");
            }
        }

        return views;
    }

    // The manifest wins over kubeadmcfg.yaml, which is only a copy in a home directory and may be outdated.
    private static EtcdTopology ReadView(EtcdTopology topology, EtcdMember member, SurveyedHost host)
    {
        if (ReadViewFromConfig(topology, member, host) is { } configured && MatchesManifest(configured, host))
        {
            return configured;
        }

        EtcdTopology unchanged = topology with { Members = [member] };
        if (MatchesManifest(unchanged, host))
        {
            return unchanged;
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
            CertificateValidity = topology.CertificateValidityPeriod,
            CaCertificateValidity = topology.CaCertificateValidityPeriod,
        };
        EtcdTopology imported = ManifestImport.Read([found], hints).Topology;
        if (topology.ImageTag is not null)
        {
            imported = imported with { ImageTag = EtcdImage.TagOf(imported) };
        }

        // An import writes patches in a form of its own, which would look like new patches.
        EtcdMember unpatched = imported.Members[0] with { Patches = [] };
        EtcdTopology samePatches = imported with { Patches = topology.For(member).Patches, Members = [unpatched] };
        return MatchesManifest(samePatches, host) ? samePatches : imported;
    }

    private static EtcdTopology? ReadViewFromConfig(EtcdTopology topology, EtcdMember member, SurveyedHost host)
    {
        if (host.Config is not { } config || config.NodeName != member.Name)
        {
            return null;
        }

        // Join would add the other members of initial-cluster, but a view has only one member.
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

    private static bool MatchesManifest(EtcdTopology view, SurveyedHost host)
        => BootstrapFlags.AreEquivalent(EtcdManifest.Write(view, view.Members[0]), host.Manifest);

    private static bool IsUpgrading(IEnumerable<SurveyedHost> hosts, IEnumerable<EtcdTopology> views)
    {
        string[] tags = [.. views.Select(EtcdImage.TagOf).Distinct()];
        bool isRecorded = hosts.Any(host => host.Operations.Any(record => record.Kind == OperationKind.Upgrade));
        bool hasSeveralMinors = tags.DistinctBy(EtcdImage.MinorOf).Count() > 1;
        return hasSeveralMinors || (isRecorded && tags.Length > 1);
    }

    private static EtcdTopology WithImage(
        EtcdTopology topology, Dictionary<string, EtcdTopology> views, bool isUpgrading, RefreshDecisions decisions)
    {
        string repository =
            decisions.DecideValue("image repository", RepositoryOf(topology), ValuesIn(views, RepositoryOf), runsCode: _ => true);
        string tag = TagOf(topology);
        string release = ReleaseOf(topology);
        if (isUpgrading)
        {
            decisions.Warnings.Add("The topology keeps its etcd version, because an upgrade is unfinished. Run Get-EtcdCluster.");
        }
        else
        {
            tag = decisions.DecideValue("image tag", tag, ValuesIn(views, TagOf));
            Dictionary<string, EtcdTopology> withTag = views.Where(view => TagOf(view.Value) == tag).ToDictionary();
            release = decisions.DecideValue("Kubernetes version", release, ValuesIn(withTag, ReleaseOf));
        }

        // The same image can be written with defaults or explicitly. The topology's way of writing it wins, and then a host's.
        EtcdTopology[] candidates = [.. views.Values.Prepend(topology).Where(view => ReleaseOf(view) == release)];
        EtcdTopology model = candidates.FirstOrDefault(view => RepositoryOf(view) == repository && TagOf(view) == tag)
            ?? EtcdImage.With(candidates[0], $"{repository}:{tag}");
        return topology with
        {
            KubernetesVersion = model.KubernetesVersion,
            KubeadmApiVersion = model.KubeadmApiVersion,
            ImageRepository = model.ImageRepository,
            ImageName = model.ImageName,
            ImageTag = model.ImageTag,
            ImageDigest = model.ImageDigest,
        };

        static string RepositoryOf(EtcdTopology view) => $"{EtcdImage.RepositoryOf(view)}/{view.ImageName ?? EtcdImage.DefaultName}";

        static string TagOf(EtcdTopology view) => EtcdImage.TagOf(view) + (view.ImageDigest is null ? "" : $"@{view.ImageDigest}");

        static string ReleaseOf(EtcdTopology view) => $"{view.KubernetesVersion} ({KubeadmApiVersions.Of(view)})";
    }

    private static EtcdTopology WithManifestSettings(
        EtcdTopology topology, Dictionary<string, EtcdTopology> views, RefreshDecisions decisions)
    {
        var arguments = DecideList("argument", t => t.ExtraArgs, m => m.ExtraArgs, argument => argument.Name);
        var patches = DecideList("patch", t => t.Patches, m => m.Patches, patch => patch.Patch, runsCode: true);
        var omitted = DecideList("omitted flag", t => t.OmitArgs, m => m.OmitArgs, flag => flag);
        var variables = DecideList("variable", t => t.ExtraEnvs, m => m.ExtraEnvs, variable => variable.Name);
        return topology with
        {
            Patches = patches.Shared,
            OmitArgs = omitted.Shared,
            CertificateValidityPeriod = DecideValue("certificate validity", t => t.CertificateValidityPeriod),
            CaCertificateValidityPeriod = DecideValue("CA validity", t => t.CaCertificateValidityPeriod),
            HealthCheckTimeout = DecideValue("health check timeout", t => t.HealthCheckTimeout),
            ExtraArgs = arguments.Shared,
            ExtraEnvs = variables.Shared,
            Members = [.. topology.Members.Select(WithOwnSettings)],
        };

        EtcdMember WithOwnSettings(EtcdMember member) => member with
        {
            ClientPort = DecidePort(member, "client", (t, m) => m.EffectiveClientPort(t)) ?? member.ClientPort,
            MetricsPort = DecidePort(member, "metrics", (t, m) => m.EffectiveMetricsPort(t)) ?? member.MetricsPort,
            ExtraArgs = arguments.Own[member.Name],
            ExtraEnvs = variables.Own[member.Name],
            Patches = patches.Own[member.Name],
            OmitArgs = omitted.Own[member.Name],
        };

        T DecideValue<T>(string setting, Func<EtcdTopology, T> valueOf)
            => decisions.DecideValue(setting, valueOf(topology), ValuesIn(views, valueOf));

        MemberLists<T> DecideList<T>(
            string item, Func<EtcdTopology, IReadOnlyList<T>> itemsOf, Func<EtcdMember, IReadOnlyList<T>> ownItems,
            Func<T, string> nameOf, bool runsCode = false)
        {
            Dictionary<string, IReadOnlyList<T>> found = ValuesIn(views, view => itemsOf(view.For(view.Members[0])));
            Dictionary<string, IReadOnlyList<T>> desired = decisions.DecideLists(item, CurrentItems, found, runsCode);
            return Split(topology, desired, itemsOf, ownItems, nameOf);

            IReadOnlyList<T> CurrentItems(string name) => itemsOf(topology.For(topology.Members.First(member => member.Name == name)));
        }

        // Returns null if the member keeps its port.
        int? DecidePort(EtcdMember member, string kind, Func<EtcdTopology, EtcdMember, int> portOf)
        {
            Dictionary<string, int> ports = ValuesIn(views, view => portOf(view, view.Members[0]));
            if (!ports.TryGetValue(member.Name, out int port) || port == portOf(topology, member))
            {
                return null;
            }

            string[] withSamePort = [.. ports.Keys.Where(name => ports[name] == port)];
            return decisions.Accepts(withSamePort, $"set the {kind} port of {member} to {port}") ? port : null;
        }
    }

    private static Dictionary<string, T> ValuesIn<T>(Dictionary<string, EtcdTopology> views, Func<EtcdTopology, T> valueOf)
        => views.ToDictionary(view => view.Key, view => valueOf(view.Value));

    /// <summary>Divides the items into shared and own items. If nothing changes, the division in the topology stays.</summary>
    /// <param name="desired">All items of each inspected member, by member name.</param>
    /// <param name="itemsOf">Selects a topology's list. In <c>topology.For(member)</c>, that list includes the member's own items.</param>
    private static MemberLists<T> Split<T>(
        EtcdTopology topology, Dictionary<string, IReadOnlyList<T>> desired, Func<EtcdTopology, IReadOnlyList<T>> itemsOf,
        Func<EtcdMember, IReadOnlyList<T>> ownItems, Func<T, string> nameOf)
    {
        EtcdMember[] inspected = [.. topology.Members.Where(member => desired.ContainsKey(member.Name))];
        if (inspected.All(member => AllItems(member).SequenceEqual(desired[member.Name])))
        {
            return new(itemsOf(topology), topology.Members.ToDictionary(member => member.Name, ownItems));
        }

        MemberLists<T> lists = MemberLists<T>.Split(topology, desired, ownItems, nameOf);

        // During the migration of a service, only the new members have manifests. The old members keep the items that were shared.
        if (topology.ManagedBy == EtcdManager.Systemd)
        {
            foreach (EtcdMember member in topology.Members.Except(inspected))
            {
                lists.Own[member.Name] = [.. AllItems(member).Where(item => !lists.Shared.Contains(item))];
            }
        }

        return lists;

        IReadOnlyList<T> AllItems(EtcdMember member) => itemsOf(topology.For(member));
    }

    // Removes UnknownSettings from each member whose settings the topology now has, so a declined change keeps it. A refresh never adds
    // that field, because it ignores a manifest that it cannot read.
    private static EtcdTopology WithKnownSettings(EtcdTopology topology, Dictionary<string, EtcdTopology> views)
    {
        return topology with { Members = [.. topology.Members.Select(m => IsKnown(m) ? m with { UnknownSettings = null } : m)] };

        bool IsKnown(EtcdMember member) => member.UnknownSettings is not null
            && views.TryGetValue(member.Name, out EtcdTopology? view)
            && BootstrapFlags.AreEquivalent(EtcdManifest.Write(topology, member), EtcdManifest.Write(view, view.Members[0]));
    }

    private static EtcdTopology WithKeyAlgorithm(
        EtcdTopology topology, IReadOnlyDictionary<string, SurveyedHost> hosts, RefreshDecisions decisions)
    {
        Dictionary<string, EtcdKeyAlgorithm> found = [];
        foreach ((string member, SurveyedHost host) in hosts)
        {
            if (host.Certificate(KubeadmCertificates.ServerName)?.KeyAlgorithm is { } algorithm)
            {
                found[member] = algorithm;
            }
        }

        return topology with { EncryptionAlgorithm = decisions.DecideValue("key algorithm", topology.EncryptionAlgorithm, found) };
    }

    private static MemberLists<string> DecideSans(
        EtcdTopology topology, IReadOnlyDictionary<string, SurveyedHost> hosts, RefreshDecisions decisions, string certificate,
        IReadOnlyList<string> sharedSans, Func<EtcdMember, IReadOnlyList<string>> ownSans)
    {
        Dictionary<string, IReadOnlyList<string>> current = [];
        Dictionary<string, IReadOnlyList<string>> found = [];
        foreach (EtcdMember member in topology.Members)
        {
            current[member.Name] = [.. ownSans(member).Union(sharedSans)];
            if (hosts.TryGetValue(member.Name, out SurveyedHost? host) && host.Certificate(certificate) is not null)
            {
                found[member.Name] = FindExtraSans(topology, member, host, certificate, current[member.Name]);
            }
        }

        Dictionary<string, IReadOnlyList<string>> desired = decisions.DecideLists($"{certificate} SAN", name => current[name], found);

        // The shared list can only shrink. A new SAN goes into the members' own lists, even if all of them have it.
        string[] shared = [.. sharedSans.Where(IsOnAllHosts)];

        // If several hosts were inspected and all have a new SAN, the other members get it too.
        string[] newOnAllHosts = [];
        if (desired.Count > 1)
        {
            newOnAllHosts = [.. desired.Values.First().Where(IsOnAllHosts).Except(topology.Members.SelectMany(ownSans)).Except(shared)];
        }

        return new(shared, topology.Members.ToDictionary(member => member.Name, NewOwnSans));

        bool IsOnAllHosts(string san) => desired.Values.All(sans => sans.Contains(san));

        IReadOnlyList<string> NewOwnSans(EtcdMember member)
        {
            if (!desired.TryGetValue(member.Name, out IReadOnlyList<string>? sans))
            {
                return [.. ownSans(member).Union(newOnAllHosts)];
            }

            bool isUnchanged = sans.SequenceEqual(ownSans(member).Union(shared));
            return isUnchanged ? ownSans(member) : [.. sans.Except(shared)];
        }
    }

    /// <summary>Returns the extra SANs of one certificate on a host, in the order of the host's kubeadmcfg.yaml.</summary>
    /// <param name="current">The member's SANs in the topology.</param>
    private static IReadOnlyList<string> FindExtraSans(
        EtcdTopology topology, EtcdMember member, SurveyedHost host, string certificate, IReadOnlyList<string> current)
    {
        string[] sans = host.SansOf(certificate);
        string?[] ownNames = [member.Name, member.Address, member.DnsName];
        bool isOfOtherMember = !sans.Any(san => ownNames.Contains(san)) && topology.Members.Any(other => sans.Contains(other.Address));
        if (isOfOtherMember)
        {
            return current;
        }

        string?[] automatic = [.. ownNames, "localhost", "127.0.0.1", "::1"];
        IEnumerable<string> extra = sans.Where(san => !automatic.Contains(san));
        IEnumerable<string> listed = current;
        if (ConfiguredSans(member, host, certificate) is { } configured)
        {
            listed = configured.Where(san => san != member.Address && san != member.DnsName).Union(current);

            // An IP address then counts only if it is listed, because the certificate may have one that the member no longer has.
            extra = extra.Where(san => !IpLiteral.TryParse(san, out _));
        }

        IEnumerable<string> listedAndPresent = listed.Where(san => sans.Contains(san, StringComparer.OrdinalIgnoreCase));
        return [.. listedAndPresent.Union(extra, StringComparer.OrdinalIgnoreCase)];
    }

    // Returns null if the host has no kubeadmcfg.yaml for this member.
    private static IReadOnlyList<string>? ConfiguredSans(EtcdMember member, SurveyedHost host, string certificate)
    {
        if (host.Config is not { } config || config.NodeName != member.Name)
        {
            return null;
        }

        return certificate == KubeadmCertificates.ServerName ? config.ServerCertSans : config.PeerCertSans;
    }
}
