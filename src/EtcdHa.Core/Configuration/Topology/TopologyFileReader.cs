using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

internal static class TopologyFileReader
{
    public static EtcdTopology Read(string yaml, string fileName)
    {
        YamlTree root = YamlMapReader.Parsed(fileName, () => YamlTree.Parse(yaml));
        RequireKnownFormat(root, fileName);
        var map = new YamlMapReader(fileName, "the topology", root, TopologyFileFields.Topology);
        if (map.Text("apiVersion") != TopologyFile.ApiVersion || map.Text("kind") != TopologyFile.Kind)
        {
            throw map.Error(map.Node, EtcdError.TopologyFileKindInvalid, TopologyFile.ApiVersion, TopologyFile.Kind);
        }

        var defaults = new EtcdTopology { Members = [], KubernetesVersion = map.RequiredText("kubernetesVersion") };
        string? token = map.Text("initialClusterToken");
        EtcdTopology topology = defaults with
        {
            Name = map.Text("name"),
            KubeadmApiVersion = map.Text("kubeadmApiVersion"),
            ImageRepository = map.Text("imageRepository"),
            ImageTag = map.Text("imageTag"),
            DataDir = map.Text("dataDir") ?? defaults.DataDir,
            CertificatesDir = map.Text("certificatesDir") ?? defaults.CertificatesDir,
            ClientPort = map.Number("clientPort") ?? defaults.ClientPort,
            PeerPort = map.Number("peerPort") ?? defaults.PeerPort,
            MetricsPort = map.Number("metricsPort") ?? defaults.MetricsPort,
            EncryptionAlgorithm =
                map.Choice("encryptionAlgorithm", KeyAlgorithmNames.Find, KeyAlgorithmNames.All) ?? defaults.EncryptionAlgorithm,
            CertificateValidityPeriod = map.Duration("certificateValidityPeriod") ?? defaults.CertificateValidityPeriod,
            CaCertificateValidityPeriod = map.Duration("caCertificateValidityPeriod") ?? defaults.CaCertificateValidityPeriod,
            CaKeyHost = map.Text("caKeyHost"),
            Kubelet = KubeletFields.Read(map),
            ThroughSsh = map.Boolean("throughSsh") ?? false,
            HealthCheckTimeout = map.Duration("healthCheckTimeout") ?? defaults.HealthCheckTimeout,
            InitialClusterToken = token == TopologyFile.NoToken ? null : token,
            InitialClusterTokenGenerated =
                token is null || (token != TopologyFile.NoToken && map.Boolean("initialClusterTokenGenerated") == true),
            ClusterId = map.Text("clusterId"),
            ClusterUid = map.Text("clusterUid"),
            MemberListGuessed = map.Boolean("memberListGuessed") ?? false,
            ServerCertSans = map.Texts("serverCertSANs") ?? [],
            PeerCertSans = map.Texts("peerCertSANs") ?? [],
            ExtraArgs = [.. Arguments(map)],
            ExtraEnvs = [.. Variables(map)],
            OmitArgs = map.Texts("omitArgs") ?? [],
            Patches = [.. PatchFields.Read(map)],
            CisHardening = map.Boolean("cisHardening") ?? false,
            KeepBootstrap = map.Boolean("keepBootstrap") ?? false,
            ManagedBy = Choice<EtcdManager>(map, "managedBy") ?? EtcdManager.EtcdHa,
            Unmanaged = (map.Items("unmanaged") ?? []).Aggregate(EtcdUnmanagedFiles.None, (all, item) => all | Unmanaged(map, item)),
            Ssh = map.Map("ssh", "ssh", TopologyFileFields.Ssh) is YamlMapReader ssh ? SshOptions(new EtcdSshSettings(), ssh) : new(),
            ControlPlane = map.Items("controlPlane")?.Select(node => SshTarget(map, node, "control plane host")).ToArray(),
            ControlPlaneCertificatesDir = map.Text("controlPlaneCertificatesDir") ?? defaults.ControlPlaneCertificatesDir,
            BackupSchedule = BackupScheduleFields.Read(map),
            Members = [.. map.Maps("members", "member", TopologyFileFields.Member).Select(Member)],
        };
        if (map.Text("image") is not { } image)
        {
            return topology;
        }

        if (topology.ImageRepository is not null || topology.ImageTag is not null)
        {
            throw map.Error(
                map.Find("image")!, EtcdError.TopologyFileValueInvalid, "image", image, "either image, or imageRepository and imageTag");
        }

        return EtcdImage.With(topology, image);
    }

    // This comes before the check of the fields, whose error would tell the operator to remove a new one.
    private static void RequireKnownFormat(YamlTree root, string fileName)
    {
        YamlTree? apiVersion = (root as YamlMap)?.Entries.FirstOrDefault(entry => entry.Key.Value == "apiVersion").Value;
        if (apiVersion is YamlScalar version && TopologyFile.IsNewer(version.Value))
        {
            throw YamlMapReader.ErrorAt(fileName, version.Line, version.Column, cause: null, EtcdError.TopologyFileNewer, version.Value);
        }
    }

    private static EtcdUnmanagedFiles Unmanaged(YamlMapReader map, YamlTree item) => map.TextOf(item, "an item of unmanaged") switch
    {
        nameof(EtcdUnmanagedFiles.Kubelet) => EtcdUnmanagedFiles.Kubelet,
        nameof(EtcdUnmanagedFiles.KubeadmConfig) => EtcdUnmanagedFiles.KubeadmConfig,
        var other => throw map.Error(item, EtcdError.TopologyFileValueInvalid, "unmanaged", other, "Kubelet or KubeadmConfig"),
    };

    private static EtcdMember Member(YamlMapReader map) => new(map.RequiredText("name"), map.RequiredText("address"))
    {
        DnsName = map.Text("dnsName"),
        ClientPort = map.Number("clientPort"),
        PeerPort = map.Number("peerPort"),
        MetricsPort = map.Number("metricsPort"),
        UnknownSettings = map.Text("unknownSettings"),
        ServerCertSans = map.Texts("serverCertSANs") ?? [],
        PeerCertSans = map.Texts("peerCertSANs") ?? [],
        ExtraArgs = [.. Arguments(map)],
        ExtraEnvs = [.. Variables(map)],
        Kubelet = KubeletFields.Read(map),
        OmitArgs = map.Texts("omitArgs") ?? [],
        Patches = [.. PatchFields.Read(map)],
        Ssh = SshTarget(map),
    };

    // extraArgs can be a list, as in kubeadm's v1beta4, or a mapping, as in older API versions.
    private static IEnumerable<EtcdNameValue> Arguments(YamlMapReader map) => map.Find("extraArgs") is YamlMap free
        ? free.Entries.Select(e => new EtcdNameValue(e.Key.Value, map.Literal(e.Value, $"extra argument {e.Key.Value}")))
        : map.Maps("extraArgs", "extra argument", TopologyFileFields.NameValue)
            .Select(a => new EtcdNameValue(a.RequiredText("name"), a.RequiredLiteral("value")));

    private static IEnumerable<EtcdEnvironmentVariable> Variables(YamlMapReader map)
        => map.Maps("extraEnvs", "environment variable", EnvironmentFields.Variable).Select(EnvironmentFields.Read);

    // Reads the SSH options of a topology or of a single host.
    private static T SshOptions<T>(T ssh, YamlMapReader map)
        where T : EtcdSshOptions
    {
        EtcdSshOptions options = ssh;
        return (T)(options with
        {
            User = map.Text("user"),
            Port = map.Number("port"),
            IdentityFile = map.Texts("identityFile"),
            CertificateFile = map.Texts("certificateFile"),
            IdentitiesOnly = map.Boolean("identitiesOnly"),
            IdentityAgent = map.Text("identityAgent"),
            KnownHostsFile = map.Texts("knownHostsFile"),
            HostKeyPolicy = Choice<EtcdHostKeyPolicy>(map, "hostKeyPolicy"),
            ConnectTimeout = map.Duration("connectTimeout"),
            CommandTimeout = map.Duration("commandTimeout"),
            SudoMode = Choice<EtcdSudoMode>(map, "sudoMode"),
            JumpHost = JumpHosts(map),
            AllowWeakAlgorithms = map.Boolean("allowWeakAlgorithms"),
        });
    }

    private static EtcdSshTarget? SshTarget(YamlMapReader member) =>
        member.Find("ssh") is YamlTree node ? SshTarget(member, node, "ssh of member") : null;

    private static EtcdSshTarget[]? JumpHosts(YamlMapReader map) =>
        map.Items("jumpHost")?.Select(node => SshTarget(map, node, "jump host")).ToArray();

    private static EtcdSshTarget SshTarget(YamlMapReader parent, YamlTree node, string what)
    {
        if (node is not YamlMap)
        {
            string text = parent.TextOf(node, what);
            try
            {
                return new EtcdSshTarget(text);
            }
            catch (EtcdTopologyException e)
            {
                throw parent.Error(
                    e, node, EtcdError.TopologyFileValueInvalid, what, text, "[user@]host[:port], or a YAML mapping with a 'host' field");
            }
        }

        YamlMapReader map = parent.Map(node, what, TopologyFileFields.SshTarget);
        var target = new EtcdSshTarget(map.RequiredText("host"), null, null)
        {
            HostKeyFingerprint = map.Text("hostKeyFingerprint"),
            ConfigFile = map.Text("configFile"),
        };
        return SshOptions(target, map);
    }

    public static T? Choice<T>(YamlMapReader map, string field)
        where T : struct, Enum => map.Choice(
        field,
        name => Enum.GetValues<T>().Where(p => p.ToString() == name).Select(p => (T?)p).FirstOrDefault(),
        Enum.GetNames<T>());
}
