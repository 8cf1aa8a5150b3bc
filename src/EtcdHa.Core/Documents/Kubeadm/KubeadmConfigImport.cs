using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.Kubeadm;

internal sealed record KubeadmConfigText(string Source, string Text);

/// <summary>
/// Builds a topology from the members' kubeadm configuration files. The member list comes from <c>initial-cluster</c>, and a member without
/// a file is assumed to use the same ports as the others. A setting that a topology cannot express is an error.
/// </summary>
internal static partial class KubeadmConfigImport
{
    /// <exception cref="EtcdTopologyException"><c>TopologyFile…</c>: a file is malformed (with line and column).
    /// <c>KubeadmConfig…</c>: the files contradict each other or have settings that a topology cannot express. Also the errors of
    /// <see cref="TopologyRules.Validate"/>.</exception>
    public static ValidatedTopology Read(IReadOnlyList<KubeadmConfigText> files)
    {
        KubeadmConfigFile[] read = [.. files.Select(f => KubeadmConfigReader.Read(f.Text, f.Source))];
        KubeadmMember[] members = [.. read.Select(f => new KubeadmMember(f))];
        List<string> warnings = [.. read.SelectMany(f => f.Warnings)];
        ValidatedTopology validated = TopologyRules.Validate(Join(read, members, warnings));
        foreach (KubeadmMember member in members)
        {
            member.CheckMatchesTopology(validated.Topology, warnings);
        }

        WarnAboutAssumptions(read, members, validated.Topology, warnings);
        return validated with { Warnings = [.. warnings, .. validated.Warnings] };
    }

    /// <summary>
    /// Combines the configurations into one topology. The caller must check that the topology reproduces the members' manifests.
    /// </summary>
    /// <exception cref="EtcdTopologyException">The same errors as <see cref="Read"/>, except those for malformed files.</exception>
    /// <param name="complete">Adds the settings that kubeadm's configuration cannot express, before the topology is validated.</param>
    public static ValidatedTopology Join(IReadOnlyList<KubeadmConfigFile> files, Func<EtcdTopology, EtcdTopology>? complete = null)
    {
        EtcdTopology topology = Join(files, [.. files.Select(f => new KubeadmMember(f))], []);
        return TopologyRules.Validate(complete?.Invoke(topology) ?? topology);
    }

    private static EtcdTopology Join(IReadOnlyList<KubeadmConfigFile> files, KubeadmMember[] members, List<string> warnings)
    {
        RejectDuplicateMembers(members);
        KubeadmConfigConsistency.Check(files, members);
        return Members(members, Settings(files[0], warnings));
    }

    private static EtcdTopology Settings(KubeadmConfigFile file, List<string> warnings)
    {
        KubeadmEtcdConfig config = file.Config;
        string version = Release(file, warnings) ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigVersionMissing, file.Source);
        var defaults = new EtcdTopology { Members = [], KubernetesVersion = version };
        return defaults with
        {
            KubeadmApiVersion = config.ApiVersion,
            ImageRepository = config.ImageRepository ?? config.ClusterImageRepository,
            ImageTag = config.ImageTag,
            DataDir = config.DataDirectory ?? defaults.DataDir,
            CertificatesDir = config.CertificatesDirectory ?? defaults.CertificatesDir,
            EncryptionAlgorithm =
                config.EncryptionAlgorithm is null ? defaults.EncryptionAlgorithm : Algorithm(file.Source, config.EncryptionAlgorithm),
            CertificateValidityPeriod = config.CertificateValidityPeriod ?? defaults.CertificateValidityPeriod,
            CaCertificateValidityPeriod = config.CaCertificateValidityPeriod ?? defaults.CaCertificateValidityPeriod,
            HealthCheckTimeout = config.HealthCheckTimeout ?? defaults.HealthCheckTimeout,
        };
    }

    // Removes a vendor suffix: v1.27.6+vmware.1 becomes v1.27.6, and v1.28.4-eks-8cb36c9 becomes v1.28.4.
    private static string? Release(KubeadmConfigFile file, List<string> warnings)
    {
        string? version = file.Config.KubernetesVersion;
        if (VendorVersion().Match(version ?? "") is not { Success: true } match)
        {
            // kubeadm also accepts labels such as "stable" or "latest-1". Return null for a label, because its version changes over time.
            return KubernetesVersion.TryParse(version, out _) ? version : null;
        }

        warnings.Add($"{file.Source}: kubernetesVersion {version} is treated as {match.Groups[1].Value}.");
        return match.Groups[1].Value;
    }

    private static EtcdKeyAlgorithm Algorithm(string source, string name) => KeyAlgorithmNames.Find(name)
        ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigAlgorithmUnknown, source, name, string.Join(", ", KeyAlgorithmNames.All));

    private static EtcdTopology Members(KubeadmMember[] members, EtcdTopology settings)
    {
        KubeadmMember first = members[0];
        IReadOnlyList<(string Name, MemberUrl Url)> cluster = KubeadmConfigConsistency.LongestMemberList(members);
        HashSet<string> own = [.. first.OwnArguments.Where(first.IsNamedIn).Select(a => a.Name)];
        EtcdTopology topology = settings with
        {
            PeerPort = cluster[0].Url.Port,
            ClientPort = first.ClientPort,
            MetricsPort = first.Metrics ?? EtcdManifestShape.KubeadmMetricsPort,
            InitialClusterToken = first.Token,
            ExtraArgs = [.. SharedItems(members, m => m.OwnArguments, a => a.Name).Where(a => members.Length > 1 || !own.Contains(a.Name))],
            ExtraEnvs = SharedItems(members, m => m.ExtraEnvs, e => e.Name),
            ServerCertSans = CommonSuffix(members.Select(m => m.ServerSans)),
            PeerCertSans = CommonSuffix(members.Select(m => m.PeerSans)),
        };
        return topology with
        {
            Members = [.. cluster.Select(m => Member(m.Name, m.Url, members.FirstOrDefault(f => f.Name == m.Name), topology))],
        };
    }

    private static EtcdMember Member(string name, MemberUrl url, KubeadmMember? file, EtcdTopology topology)
    {
        if (file is null && !url.IsAddress)
        {
            throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberAddressUnknown, name, url);
        }

        return new(name, file?.Address ?? url.Host)
        {
            DnsName = url.IsAddress ? null : url.Host,
            PeerPort = url.Port == topology.PeerPort ? null : url.Port,
            ClientPort = file is null || file.ClientPort == topology.ClientPort ? null : file.ClientPort,
            MetricsPort = file?.Metrics == topology.MetricsPort ? null : file?.Metrics,
            ServerCertSans = file is null ? [] : [.. file.ServerSans.SkipLast(topology.ServerCertSans.Count)],
            PeerCertSans = file is null ? [] : [.. file.PeerSans.SkipLast(topology.PeerCertSans.Count)],
            ExtraArgs = [.. file?.OwnArguments.Where(a => topology.ExtraArgs.All(t => t.Name != a.Name)) ?? []],
            ExtraEnvs = [.. file?.ExtraEnvs.Where(e => topology.ExtraEnvs.All(t => t.Name != e.Name)) ?? []],
        };
    }

    // Returns the items that have the same name and values for every member.
    private static T[] SharedItems<T>(KubeadmMember[] members, Func<KubeadmMember, IEnumerable<T>> list, Func<T, string> name)
    {
        ILookup<string, T>[] all = [.. members.Select(m => list(m).ToLookup(name))];
        return [.. list(members[0]).Where(item => all.All(l => l[name(item)].SequenceEqual(all[0][name(item)])))];
    }

    // The SANs that all members share are at the end of each member's list.
    private static string[] CommonSuffix(IEnumerable<IReadOnlyList<string>> lists)
    {
        IReadOnlyList<string>[] all = [.. lists];
        int length = all.Length < 2 ? 0 : all.Skip(1).Min(list =>
            list.Reverse().Zip(all[0].Reverse()).TakeWhile(pair => pair.First == pair.Second).Count());
        return [.. all[0].TakeLast(length)];
    }

    private static void RejectDuplicateMembers(KubeadmMember[] members)
    {
        KubeadmMember[]? same = members.GroupBy(m => m.Name, StringComparer.Ordinal).FirstOrDefault(g => g.Count() > 1)?.ToArray();
        if (same is [{ } one, { } other, ..])
        {
            throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberDuplicate, one.Name, one.Source, other.Source)
            {
                Subject = other.Source,
            };
        }
    }

    private static void WarnAboutAssumptions(
        KubeadmConfigFile[] files, KubeadmMember[] members, EtcdTopology topology, List<string> warnings)
    {
        foreach (KubeadmConfigFile file in files.Where(f => f.Config.NodeName is null || f.Config.AdvertiseAddress is null))
        {
            warnings.Add(
                $"{file.Source}: InitConfiguration lacks the node name or the advertise address, so the topology takes the member's name "
                + "and address from initial-cluster. If you run kubeadm with this file, kubeadm issues certificates for the name or "
                + "address of the machine that it runs on (see kubernetes/website#31287).");
        }

        string[] missing = [.. topology.Members.Select(m => m.Name).Except(members.Select(m => m.Name))];
        if (missing.Length > 0)
        {
            warnings.Add(
                $"No configuration file was specified for {string.Join(", ", missing)} (listed in initial-cluster). The topology assumes "
                + "the ports, SANs and extra arguments that the other members share.");
        }
    }

    // Matches a Kubernetes version with a vendor suffix, such as v1.27.6+vmware.1. Pre-release suffixes (alpha, beta, rc) do not match.
    [GeneratedRegex(@"\A(v?[0-9]+\.[0-9]+\.[0-9]+)(\+|-(?!alpha|beta|rc)).+\z", RegexOptions.CultureInvariant)]
    private static partial Regex VendorVersion();
}
