using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Features.Import;

/// <summary>Writes the settings of the hosts as a new topology. <see cref="HostSettings"/> updates an existing one.</summary>
internal static partial class FirstTopology
{
    /// <param name="given">The operator's topology. Only the settings that the hosts do not show are copied from it.</param>
    /// <param name="start">The host at which the import started. Its certificates give the key algorithm and the validity periods.</param>
    /// <param name="kubernetesVersion">Null to derive the version from the manifests.</param>
    /// <param name="etcdVersion">The version that etcd reports; null if the manifest shows it.</param>
    /// <exception cref="EtcdTopologyException">A topology cannot express the members' names or URLs.</exception>
    public static EtcdTopology Create(
        EtcdTopology given, IReadOnlyList<FoundMember> members, SurveyedHost start, string? kubernetesVersion, string? etcdVersion,
        List<Message> warnings)
    {
        SurveyedHost[] found = [.. members.Select(m => m.Host).OfType<SurveyedHost>()];
        ObservedSettings settings = ReadSettings(kubernetesVersion, found, start) with
        {
            EtcdVersion = etcdVersion,
            ManagedBy = found.FirstOrDefault(host => host.ManagedBy != EtcdManager.EtcdHa)?.ManagedBy ?? EtcdManager.EtcdHa,
        };
        ValidatedTopology read = new SettingsImport(members, settings).Read();
        string config = start.KubeadmConfig ?? "";
        EtcdTopology topology = read.Topology with
        {
            Name = given.Name,
            Ssh = given.Ssh,
            ThroughSsh = given.ThroughSsh,
            CisHardening = given.CisHardening,
            KeepBootstrap = given.KeepBootstrap,
            Kubelet = WithSettingsOfHosts(given.Kubelet, found),
            ExtraArgs = InConfiguredOrder(read.Topology.ExtraArgs, config),
            Members = [.. InConfiguredOrder(read.Topology, config).Select(Complete)],
        };
        warnings.AddRange([.. DescribeAssumptions(topology, found, settings)]);
        warnings.AddRange([.. read.Warnings]);
        return SecretVariables.Hide(topology);

        EtcdMember Complete(EtcdMember member)
        {
            FoundMember own = members.First(m => m.Entry.Name == member.Name);
            EtcdSshTarget target = own.Via.SshTargetOrDefault();
            return member with
            {
                Ssh = target == new EtcdSshTarget(member.Address, null, null) ? null : target,
                ExtraArgs = InConfiguredOrder(member.ExtraArgs, own.Host?.KubeadmConfig ?? ""),
                Kubelet = given.Members.FirstOrDefault(m => m.Name == member.Name)?.Kubelet ?? new(),
            };
        }
    }

    /// <summary>Returns what the operator must know before using the topology.</summary>
    public static IEnumerable<string> WarningsAbout(EtcdTopology topology, SurveyedHost[] found)
    {
        foreach (SurveyedHost host in found.Where(host => host.ForcesNewCluster))
        {
            yield return $"DANGER: the manifest of {host.Name} has --force-new-cluster, so this member will remove all other members "
                + "at its next start. Do not restart its host. Run Get-EtcdCluster for the next steps.";
        }

        if (topology.Unmanaged != EtcdUnmanagedFiles.None)
        {
            yield return $"The topology has 'unmanaged: [{topology.Unmanaged}]', because these files on the hosts differ from EtcdHa's. "
                + "They are left as they are. To let EtcdHa manage them, remove the field.";
        }

        if (found.Any(host => Pem.Certificates(host.Ca ?? "").Count > 1))
        {
            yield return "The members trust more than one CA, as they do during a CA rotation. An interrupted rotation can be "
                + "resumed only with the staging folder that it was started with. Run Get-EtcdCluster for the next steps.";
        }
    }

    // The hosts' custom settings are taken only if all hosts have the same. They were read at the default path.
    private static EtcdKubeletOptions WithSettingsOfHosts(EtcdKubeletOptions given, SurveyedHost[] hosts)
    {
        string?[] settings = [.. hosts.Select(host => host.KubeletSetting).Distinct()];
        if (given.ConfigPath is not null || settings.Length != 1 || settings[0] is null)
        {
            return given;
        }

        return given with { Settings = settings[0] };
    }

    private static IEnumerable<string> DescribeAssumptions(EtcdTopology topology, SurveyedHost[] found, ObservedSettings settings)
    {
        string version = topology.KubernetesVersion;
        bool isOnHosts = version == settings.ConfiguredVersion || version == settings.KubeletVersion;
        if (settings.KubernetesVersion is null && !isOnHosts)
        {
            yield return $"The Kubernetes version {version} is a guess that is based on the etcd version and flags. If it is wrong, import "
                + "the cluster again with -KubernetesVersion.";
        }

        ILookup<string, SurveyedHost> servicesByLeftOut = found
            .Where(host => host.Service is not null)
            .ToLookup(host => string.Join(", ", host.Service!.Settings.Partition(EtcdImage.For(topology)).LeftOut));
        foreach (IGrouping<string, SurveyedHost> same in servicesByLeftOut.Where(group => group.Key.Length > 0))
        {
            yield return $"These etcd settings of {string.Join(", ", same.Select(host => host.Name))} were not imported, because they "
                + $"may not work in a static pod on another host: {same.Key}. If the new members of a migration need them, add them to "
                + "extraArgs in the topology.";
        }
    }

    // The order comes from kubeadmcfg.yaml, because the member lists in the manifests are not updated after a membership change.
    private static IEnumerable<EtcdMember> InConfiguredOrder(EtcdTopology topology, string config)
    {
        return topology.Members.All(m => PlaceOf(m) >= 0) ? topology.Members.OrderBy(PlaceOf) : topology.Members;

        int PlaceOf(EtcdMember member) => config.IndexOf($"{member.Name}={member.PeerUrl(topology)}", StringComparison.Ordinal);
    }

    // The order comes from kubeadmcfg.yaml, because many kubeadm releases sort the flags in the manifest.
    private static EtcdNameValue[] InConfiguredOrder(IReadOnlyList<EtcdNameValue> arguments, string config)
    {
        return arguments.All(a => PlaceOf(a).Success) ? [.. arguments.OrderBy(a => PlaceOf(a).Index)] : [.. arguments];

        // An argument is a list item in v1beta4, and a map entry in older kubeadm APIs.
        Match PlaceOf(EtcdNameValue argument) => Regex.Match(config, $@" {Regex.Escape(argument.Name)}[:\r\n]");
    }

    private static ObservedSettings ReadSettings(string? kubernetesVersion, SurveyedHost[] hosts, SurveyedHost start)
    {
        // Any host will do. The first alone is not enough, because the kubeadm guide puts its file in a different directory.
        string config = hosts.Select(h => h.KubeadmConfig).FirstOrDefault(text => text is not null) ?? "";
        string? apiVersion = ReadField(config, ApiVersion());
        CertificateDocument? server = start.Certificate(KubeadmCertificates.ServerName);
        TimeSpan? caValidity = InferValidity(start.Certificate(KubeadmCertificates.CaName));
        TimeSpan? leafValidity = InferValidity(server);
        if (leafValidity > caValidity)
        {
            leafValidity = caValidity;
        }

        // Since v1beta4, kubeadm's configuration has the periods. The lifetime of an imported certificate says nothing about them.
        if (apiVersion == "v1beta4")
        {
            caValidity = ReadPeriod(config, "caCertificateValidityPeriod");
            leafValidity = ReadPeriod(config, "certificateValidityPeriod");
        }

        return new()
        {
            KubernetesVersion = kubernetesVersion,
            ConfiguredVersion = ReadField(config, ConfiguredVersion()),
            KubeadmApiVersion = apiVersion,
            KubeletVersion = hosts.Select(host => host.KubeletVersion).FirstOrDefault(version => version is not null),
            KeyAlgorithm = server?.KeyAlgorithm,
            CertificateValidity = leafValidity,
            CaCertificateValidity = caValidity,
        };
    }

    private static TimeSpan? ReadPeriod(string config, string name)
    {
        string? text = ReadField(config, new Regex($@"(?m)^{name}: *[""']?([\w.]+)"));
        return GoDuration.TryParse(text ?? "", out TimeSpan period) ? period : null;
    }

    private static string? ReadField(string config, Regex field)
    {
        Match match = field.Match(config);
        return match.Success ? match.Groups[1].Value : null;
    }

    // Returns null if the lifetime is not a whole number of hours: such a certificate was cut short to expire with its CA.
    private static TimeSpan? InferValidity(CertificateDocument? certificate)
    {
        if (certificate is null)
        {
            return null;
        }

        TimeSpan lifetime = certificate.NotAfter - certificate.NotBefore;
        if (IsWholeHours(lifetime))
        {
            return lifetime;
        }

        // kubeadm 1.28 and later backdate certificates by five minutes.
        TimeSpan withoutBackdating = lifetime - TimeSpan.FromMinutes(5);
        return IsWholeHours(withoutBackdating) ? withoutBackdating : null;

        static bool IsWholeHours(TimeSpan period) => period > TimeSpan.Zero && period.Ticks % TimeSpan.TicksPerHour == 0;
    }

    [GeneratedRegex(@"(?m)^kubernetesVersion: *[""']?(v[0-9.]+)[""']?\s*$", RegexOptions.CultureInvariant)]
    private static partial Regex ConfiguredVersion();

    [GeneratedRegex(@"(?m)^apiVersion: *[""']?kubeadm\.k8s\.io/(v[0-9a-z]+)", RegexOptions.CultureInvariant)]
    private static partial Regex ApiVersion();
}
