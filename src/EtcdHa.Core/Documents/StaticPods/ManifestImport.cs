using System.Net;
using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Builds a topology from the manifests of a running cluster. It tries several candidate topologies, and picks the one whose generated
/// manifests are closest. For a cluster that follows the kubeadm guide, they are equal. Any remaining differences become patches.
/// </summary>
internal static class ManifestImport
{
    private const string InitialCluster = "initial-cluster";
    private const string ListenPeerUrls = "listen-peer-urls";

    /// <param name="members">All members. The image and the initial-cluster-token are the most common ones.</param>
    /// <exception cref="EtcdTopologyException"><c>KubeadmConfigValueUnsupported</c> and other errors of <see cref="KubeadmConfigImport"/>:
    /// the cluster has settings that a topology cannot express.</exception>
    public static ValidatedTopology Read(IReadOnlyList<ObservedMember> members, ObservedSettings settings)
    {
        ObservedPod[] pods =
            [.. members.Select(m => ObservedPod.Read(m.Manifest) ?? throw Unrepresentable(m, "manifest", "", "a pod that runs etcd"))];
        Dictionary<string, EtcdPod> manifests = members.ToDictionary(m => m.Name, m => EtcdPod.Parse(m.Manifest)!);
        int model = MostHosts.Say(Enumerable.Range(0, members.Count), i => pods[i].Image, members.Count)!.Hosts[0];
        (string repository, string name, string tag, string? digest) = ImageOf(members[model], pods[model], settings);
        (string Name, string Url)[] peers = InitialPeers(members, pods, settings);
        EtcdPatch mounts = ManifestPatches.MountsOf(manifests.Values);
        string[] canonical = [.. members.Select(m => YamlJson.Write(EtcdPod.JsonOf(m.Manifest)))];
        string[] sharedSans =
            [.. members.Select(m => m.ServerCertSans.Intersect(m.PeerCertSans)).Aggregate((all, own) => all.Intersect(own))];
        MemberImport[] imports = [.. members.Zip(pods, (member, pod) => new MemberImport(member, pod, peers, sharedSans))];
        string? token = MostHosts.Say(imports.Where(import => import.Token is not null), import => import.Token, members.Count)?.Value;

        // A hand-written manifest resembles that of some kubeadm only by chance, so a version that the hosts show wins.
        bool hasVersion = (settings.ConfiguredVersion ?? settings.KubeletVersion) is not null;
        bool comparesManifests = !hasVersion || manifests.Values.Any(HasVolumesOfKubeadm);
        ValidatedTopology best = BestCandidate(Versions(tag, settings), CandidateFor, settings).Topology;
        EtcdTopology result = WithAbsentMembers(best.Topology with { Patches = [] }, settings);
        if (name != EtcdImage.DefaultName || digest is not null)
        {
            result = EtcdImage.With(result, $"{repository}/{name}:{tag}{(digest is null ? "" : "@" + digest)}");
        }

        return new(
            settings.ManagedBy == EtcdManager.Systemd || members.All(m => m.IsEquivalent) ? result : ManifestPatches.Add(result, manifests),
            [.. imports.SelectMany(import => import.ImportWarnings), .. best.Warnings]);

        Candidate CandidateFor(KubernetesVersion version, string api)
        {
            KubernetesRelease release = KubernetesReleases.Find(version, tag);
            bool isDefaultTag = tag == release.EtcdTag(version.Patch);
            KubeadmEtcdConfig common = Common(settings, version, api) with
            {
                ImageRepository = repository.Unless(release.ImageRepository(version.Patch)),
                ImageTag = isDefaultTag ? null : tag,
                HealthCheckTimeout = pods[model].HealthCheckTimeout,
            };
            ValidatedTopology topology = KubeadmConfigImport.Join(
                [.. imports.Select(import => new KubeadmConfigFile(import.Member.Source, import.Config(common, token), []))],
                joined => joined with { Patches = [mounts], ManagedBy = settings.ManagedBy });
            (string Generated, string Found)[] texts =
            [
                .. members.Zip(canonical).Where(m => comparesManifests && !m.First.IsEquivalent)
                    .Select(m => (GenerateManifest(topology.Topology, m.First), m.Second)),
            ];
            return new Candidate(topology, texts.Sum(m => Distance(m.Generated, m.Found)), isDefaultTag, version)
            {
                HasSameFlagOrder = texts.All(m => m.Generated == m.Found || FlagOrder.Like(m.Generated, m.Found) == m.Generated),
            };
        }
    }

    private static bool HasVolumesOfKubeadm(EtcdPod pod)
    {
        IEnumerable<string> names = (pod.Outline()["spec"]!["volumes"] as JsonArray ?? []).OfType<JsonObject>().Select(v => $"{v["name"]}");
        return names.Contains("etcd-certs") && names.Contains("etcd-data");
    }

    // Throws the first version's error if no version can express the settings.
    private static Candidate BestCandidate(
        IEnumerable<(KubernetesVersion Version, string Api)> versions, Func<KubernetesVersion, string, Candidate> candidateFor,
        ObservedSettings settings)
    {
        EtcdTopologyException? refusal = null;
        Candidate? best = null;
        foreach ((KubernetesVersion version, string api) in versions)
        {
            try
            {
                Candidate candidate = candidateFor(version, api);
                if (best is null || candidate.IsBetterThan(best, settings))
                {
                    best = candidate;
                }
            }
            catch (EtcdTopologyException e)
            {
                // This Kubernetes version and API version cannot express one of the settings. Try the next candidate.
                refusal ??= e;
            }
        }

        return best ?? throw refusal!;
    }

    // An absent member gets the arguments that all others have. An address in a second network cannot be guessed, so it is left out.
    private static EtcdTopology WithAbsentMembers(EtcdTopology topology, ObservedSettings settings)
    {
        return topology with { Members = [.. topology.Members.Select(m => IsAbsent(m) ? WithSharedArguments(m) : m)] };

        bool IsAbsent(EtcdMember member) => settings.AbsentMembers.Any(absent => absent.Name == member.Name);

        EtcdMember WithSharedArguments(EtcdMember member)
        {
            IEnumerable<EtcdNameValue> arguments = topology.Members.Where(other => !IsAbsent(other))
                .Select(IEnumerable<EtcdNameValue> (other) => other.At(member.Address).ExtraArgs)
                .Aggregate((all, own) => all.Intersect(own))
                .Where(argument => EtcdUrls.Parse(argument.Value).All(url => url.IsLocal || url.Host == member.Address));
            return member with { ExtraArgs = [.. arguments] };
        }
    }

    private static string GenerateManifest(EtcdTopology topology, ObservedMember member)
        => EtcdPodWriter.Write(EtcdManifest.SpecOf(topology, topology.Members.First(m => m.Name == member.Name)));

    // Each line that is in only one manifest raises the score. It is 0 if the manifests differ only in the order of their flags.
    private static int Distance(string generated, string found)
    {
        string[] generatedLines = generated.Split('\n');
        string[] foundLines = found.Split('\n');
        int differentLines = generatedLines.Except(foundLines).Count() + foundLines.Except(generatedLines).Count();
        if (differentLines > 0)
        {
            return 1 + differentLines;
        }

        bool isEquivalent = generated == found || FlagOrder.Like(generated, found) == found;
        return isEquivalent ? 0 : 1;
    }

    // The candidates are the versions found on the hosts, and every version whose default etcd image has this tag. If no version has that
    // tag, the newest patch release of every minor version is tried.
    private static IEnumerable<(KubernetesVersion Version, string Api)> Versions(string tag, ObservedSettings settings)
    {
        if (settings.KubernetesVersion is { } given)
        {
            var version = KubernetesVersion.Parse(given);
            return Apis(KubernetesReleases.Find(version, tag), settings).Select(api => (version, api));
        }

        (KubernetesRelease Release, int Patch)[] all =
            [.. KubernetesReleases.All.SelectMany(r => Enumerable.Range(0, r.CheckedPatch + 1), (release, patch) => (release, patch))];
        (KubernetesRelease Release, int Patch)[] candidates =
            [.. all.Where(v => v.Release.EtcdTag(v.Patch) == tag || v.Release.PreviousMinorEtcdTags.At(v.Patch) == tag)];
        if (candidates.Length == 0)
        {
            candidates = [.. all.Where(v => v.Patch == v.Release.CheckedPatch)];
        }

        // A service has no manifest to compare, so only its etcd version is a hint.
        (KubernetesRelease Release, int Patch)[] withSameMinor =
            [.. candidates.Where(v => EtcdImage.MinorOf(v.Release.EtcdTag(v.Patch)) == EtcdImage.MinorOf(tag))];
        if (settings.ManagedBy == EtcdManager.Systemd && withSameMinor.Length > 0)
        {
            candidates = withSameMinor;
        }

        string?[] named = [settings.ConfiguredVersion, settings.KubeletVersion];
        IEnumerable<(KubernetesRelease Release, int Patch)> onHosts = all.Where(v => named.Contains($"v1.{v.Release.Minor}.{v.Patch}"));

        // The table may lack the kubelet's patch release.
        int? kubeletMinor = KubeletRelease.Read(settings.KubeletVersion)?.Minor;
        return from v in candidates.Union(onHosts).Union(all.Where(v => v.Release.Minor == kubeletMinor).TakeLast(1))
               from api in Apis(v.Release, settings)
               select (new KubernetesVersion(1, v.Release.Minor, v.Patch), api);
    }

    private static IEnumerable<string> Apis(KubernetesRelease release, ObservedSettings settings)
        => settings.KubeadmApiVersion is { } api && release.ApiVersions.Contains(api) ? [api] : release.ApiVersions.Reverse();

    // The settings that all members share. Only v1beta4 has fields for the key algorithm and the validity periods.
    private static KubeadmEtcdConfig Common(ObservedSettings settings, KubernetesVersion version, string api)
    {
        var config = new KubeadmEtcdConfig { ApiVersion = api, KubernetesVersion = version.ToString() };
        return !config.HasLists ? config : config with
        {
            EncryptionAlgorithm = settings.KeyAlgorithm?.KubeadmName(),
            CertificateValidityPeriod = settings.CertificateValidity,
            CaCertificateValidityPeriod = settings.CaCertificateValidity,
        };
    }

    private static (string Repository, string Name, string Tag, string? Digest) ImageOf(
        ObservedMember member, ObservedPod pod, ObservedSettings settings)
    {
        if (EtcdImage.Parse(pod.Image ?? "") is { } image)
        {
            string? tag = image.Tag ?? (image.Digest is null ? null : settings.EtcdVersion);
            if (tag is not null)
            {
                return (image.Repository, image.Name, tag, image.Digest);
            }
        }

        throw Unrepresentable(member, "image", pod.Image ?? "", "the image as repository/name:tag");
    }

    // The order is that of the longest --initial-cluster, because older manifests do not list members that were added later.
    private static (string Name, string Url)[] InitialPeers(
        IReadOnlyList<ObservedMember> members, ObservedPod[] pods, ObservedSettings settings)
    {
        string[] order = pods.Select(p => p.Flags.LastOrDefault(f => f.Name == InitialCluster)?.Value.Split(',') ?? [])
            .MaxBy(cluster => cluster.Length)!;
        IEnumerable<(string Name, string Url)> inspected = members.SelectMany(m => m.PeerUrls, (member, url) => (member.Name, url));
        IEnumerable<(string Name, string Url)> peers = inspected.Concat(settings.AbsentMembers);
        return [.. peers.OrderBy(peer => PlaceOf(peer.Url))];

        int PlaceOf(string url)
        {
            int place = Array.FindIndex(order, entry => entry.EndsWith("=" + url, StringComparison.Ordinal));
            return place >= 0 ? place : order.Length;
        }
    }

    private static EtcdTopologyException Unrepresentable(ObservedMember member, string what, string found, string desired)
        => new(EtcdError.KubeadmConfigValueUnsupported, member.Source, what, found, desired);

    private sealed record Candidate(ValidatedTopology Topology, int Distance, bool IsDefaultTag, KubernetesVersion Version)
    {
        public required bool HasSameFlagOrder { get; init; }

        public bool IsBetterThan(Candidate other, ObservedSettings settings) => Rank(settings).CompareTo(other.Rank(settings)) > 0;

        // The most important criterion comes first. A higher value wins, and true is higher than false.
        private (int, bool, bool, bool, bool, bool, int, int) Rank(ObservedSettings settings) => (
            -Distance,
            settings.ConfiguredVersion == Version.ToString(),
            KubeletRelease.Read(settings.KubeletVersion)?.Minor == Version.Minor,
            IsDefaultTag,
            settings.KubeletVersion == Version.ToString(),
            HasSameFlagOrder,
            Version.Minor,
            Version.Patch);
    }

    /// <summary>Derives a member's kubeadm configuration from its manifest and certificates.</summary>
    /// <param name="SharedSans">The SANs that are in every member's certificates.</param>
    private sealed record MemberImport(ObservedMember Member, ObservedPod Pod, (string Name, string Url)[] Peers, string[] SharedSans)
    {
        public IEnumerable<string> ImportWarnings => Pod.Flags.Where(f => f.Name == EtcdCommandLine.ConfigFile).Select(f =>
            $"{Member.Source}: etcd reads its settings from the configuration file {f.Value}. Only the member's identity and listen "
            + "addresses were imported. The manifest that EtcdHa generates does not use the configuration file, so add the file's "
            + "remaining settings to the topology as extra arguments.");

        public string? Token => SettingOf(Member, Pod, MemberArguments.InitialClusterToken);

        public KubeadmEtcdConfig Config(KubeadmEtcdConfig common, string? token)
        {
            string address = Address();
            KubeadmEtcdConfig config = common with
            {
                NodeName = Member.Name,
                AdvertiseAddress = address,
                DataDirectory = DataDirectory(),
                CertificatesDirectory = EtcdCommandLine.CertificatesDirectoryOf(SettingOf(Member, Pod, "trusted-ca-file")),
                ServerCertSans = ExtraSans(Member.ServerCertSans),
                PeerCertSans = ExtraSans(Member.PeerCertSans),
            };

            // The command is "etcd", followed by items of the form "--name=value".
            EtcdNameValue[] defaults = [.. EtcdPodSpec.Of(config).Command.Skip(1).Select(a => new EtcdNameValue(a[2..]))];
            return config with
            {
                ExtraArgs =
                [
                    new(InitialCluster, string.Join(',', Peers.Select(m => $"{m.Name}={m.Url}"))),
                    .. token is null ? [] : new[] { new EtcdNameValue(MemberArguments.InitialClusterToken, token) },
                    .. Locations(defaults),
                    .. OwnArguments(defaults),
                ],
                ExtraEnvs = [.. Pod.Environment.Where(e => !IsFlag(e, defaults))],
            };
        }

        private static string? SettingOf(ObservedMember member, ObservedPod pod, string flag)
        {
            return pod.Flags.LastOrDefault(f => f.Name == flag)?.Value
                ?? member.Settings?[flag]
                ?? pod.Environment.LastOrDefault(SetsFlag)?.Value;

            bool SetsFlag(EtcdEnvironmentVariable variable) => ArgumentRules.FlagOf(variable.Name) == flag && variable.FieldPath is null;
        }

        private string? DataDirectory()
        {
            string? directory = Expanded("data-dir");
            if (directory is not null && !PodVolumes.IsOnHost(directory))
            {
                throw Unrepresentable(Member, "data-dir", directory, "a directory in a hostPath volume");
            }

            return directory;
        }

        // Returns the flags that must become extra arguments. A flag with kubeadm's default value is left out, unless it is repeated or the
        // user added it. Newer kubeadm versions write the user's flags after their own sorted flags.
        private IEnumerable<EtcdNameValue> OwnArguments(EtcdNameValue[] defaults)
        {
            // The kubeadm guide passes these two flags as extra arguments. If the extras come last, kubeadm's own flags end there.
            string[] leading =
                [.. Pod.Flags.Select(f => f.Name).TakeWhile(name => name is not (InitialCluster or "advertise-client-urls"))];
            bool extrasComeLast = leading.Contains("cert-file") && leading.Contains("peer-cert-file")
                && leading.SequenceEqual(leading.Order(StringComparer.Ordinal));
            IEnumerable<EtcdNameValue> variables =
                Pod.Environment.Where(variable => variable.FieldPath is null && IsFlag(variable, defaults))
                .Select(variable => new EtcdNameValue(ArgumentRules.FlagOf(variable.Name)!, variable.Value)).Except(defaults);
            return Pod.Flags
                .Where((flag, i) => IsAddedByUser(i) || IsCustomized(flag))
                .Concat(variables)
                .Where(flag => !ArgumentRules.IsOwned(flag.Name) && !ArgumentRules.IsLocation(flag.Name));

            bool IsAddedByUser(int index) => extrasComeLast && index > leading.Length;

            bool IsCustomized(EtcdNameValue flag) => !defaults.Contains(flag) || Pod.Flags.Count(f => f.Name == flag.Name) > 1;
        }

        // A variable that duplicates a generated flag is not imported, because etcd exits if both set the same option.
        private static bool IsFlag(EtcdEnvironmentVariable variable, EtcdNameValue[] defaults)
            => ArgumentRules.FlagOf(variable.Name) is { } flag && (ArgumentRules.IsOwned(flag) || defaults.Any(d => d.Name == flag));

        // Returns the URL flags, and the certificate paths that differ from kubeadm's. An unknown URL is assumed to be the usual one.
        private IEnumerable<EtcdNameValue> Locations(EtcdNameValue[] defaults)
        {
            string advertised = Member.ClientUrls.Count > 0 ? string.Join(',', Member.ClientUrls)
                : $"{MemberUrl.Parse(Member.PeerUrls[0])! with { Port = 2379 }}";
            foreach (EtcdNameValue flag in defaults.Where(flag => ArgumentRules.IsLocation(flag.Name)))
            {
                string? value = Expanded(flag.Name) ?? (flag.Name == EtcdUrls.AdvertiseClientFlag ? advertised : null);

                // No peer can reach such a listener. It is a difference from the topology, and must not cost the other settings.
                if (flag.Name == EtcdUrls.ListenPeerFlag && EtcdUrls.Parse(value).ToArray() is [{ IsRoutable: false, IsWildcard: false }])
                {
                    continue;
                }

                if (value is not null && (value != flag.Value || EtcdUrls.Flags.Contains(flag.Name)))
                {
                    yield return new(flag.Name, value);
                }
            }
        }

        // If the manifest's value contains a variable, the running etcd process has the expanded value.
        private string? Expanded(string flag)
        {
            string? value = SettingOf(Member, Pod, flag);
            bool hasVariable = value?.Contains('$', StringComparison.Ordinal) == true;
            return hasVariable ? Member.Settings?[flag] ?? value : value;
        }

        // The peer certificate is the last resort. kubeadm puts the host's address first among its IP SANs.
        private string Address()
        {
            string[] hosts =
            [
                .. Member.PeerUrls.Concat((SettingOf(Member, Pod, ListenPeerUrls) ?? "").Split(','))
                    .Select(url => MemberUrl.Parse(url)?.Host).OfType<string>(),
                Member.Address ?? "",
                .. Member.PeerCertSans,
            ];
            return Array.Find(hosts, IsHostAddress)
                ?? throw Unrepresentable(Member, InitialCluster, Member.PeerUrls[0], "an IP address (etcd binds only to IP addresses)");
        }

        private static bool IsHostAddress(string text)
        {
            if (!IpLiteral.TryParse(text, out IPAddress address))
            {
                return false;
            }

            bool isWildcard = address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
            return !isWildcard && !IPAddress.IsLoopback(address);
        }

        // Returns the SANs that kubeadm does not add by default. The shared SANs come last, as in a generated kubeadm configuration.
        private string[] ExtraSans(IReadOnlyList<string> names) =>
        [
            .. names.Where(name => name != Member.Name && name is not ("localhost" or "127.0.0.1" or "::1"))
                .OrderBy(name => Array.IndexOf(SharedSans, name)),
        ];
    }
}
