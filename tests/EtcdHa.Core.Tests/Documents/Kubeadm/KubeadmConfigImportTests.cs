using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Tests.Configuration.Topology;
using FsCheck;
using FsCheck.Fluent;

namespace EtcdHa.Core.Tests.Documents.Kubeadm;

public sealed class KubeadmConfigImportTests
{
    [Theory]
    [InlineData("kubeadm-1.36.3")]
    [InlineData("kubeadm-1.32.13")]
    public void The_three_files_of_the_kubeadm_guide_are_imported_as_its_topology(string version)
    {
        ValidatedTopology read = Read([.. Enumerable.Range(0, 3).Select(i => Golden.Text($"{version}/infra{i}/config.yaml"))]);

        EtcdTopology guide = TopologyRules.Validate(Samples.Guide("v" + version["kubeadm-".Length..])).Topology;
        Assert.Equal(TopologyFile.Write(guide), TopologyFile.Write(read.Topology));
        Wording.Approve(read.Warnings);
    }

    [Theory]
    [InlineData("kubeadm-1.36.3/infra1")]
    [InlineData("kubeadm-1.36.3/ipv6")]
    [InlineData("kubeadm-1.36.3/old-v1beta3")]
    [InlineData("kubeadm-1.31.14/infra0")]
    public void A_single_file_yields_all_three_members(string golden)
    {
        string text = Golden.Text(golden + "/config.yaml");

        ValidatedTopology read = Read(text);

        Assert.Equal(["infra0", "infra1", "infra2"], read.Topology.Members.Select(m => m.Name));
        Wording.Approve(read.Warnings);
        EtcdMember member = read.Topology.Members.Single(m => text.Contains($"    name: {m.Name}\n", StringComparison.Ordinal));
        Assert.Equal(text, KubeadmConfigWriter.Write(read.Topology, member));
    }

    [Theory]
    [MemberData(nameof(GoldenCase.Readable), MemberType = typeof(GoldenCase))]
    public void Every_golden_configuration_is_imported_or_refused_with_an_expected_error(string golden)
    {
        string text = Golden.Text(golden + "/config.yaml");
        try
        {
            ValidatedTopology read = Read(text);

            KubeadmEtcdConfig config = KubeadmConfigReader.Read(text, "config.yaml").Config;
            EtcdMember member = read.Topology.Members.Single(m => m.Name == config.NodeName);
            Assert.Equal(config.AdvertiseAddress, member.Address);
            Assert.Equal(config.ServerCertSans.Append(member.Address).ToHashSet(), [.. CertificateSans.Server(read.Topology, member)]);
            Assert.Equal(config.PeerCertSans.Append(member.Address).ToHashSet(), [.. CertificateSans.Peer(read.Topology, member)]);
        }
        catch (EtcdTopologyException e)
        {
            // A topology cannot have two URLs for one listener, a variable that shadows a flag, or an image that does not start.
            Assert.Contains(
                e.ErrorId, new[] { "KubeadmConfigValueUnsupported", "ExtraEnvShadowed", "ImageTagIncompatible", "ExtraArgConflict" });
        }
    }

    [Theory]
    [InlineData("v1.14.10", "v1beta1")]
    [InlineData("v1.20.2", "v1beta2")]
    [InlineData("v1.30.14", "v1beta3")]
    [InlineData("v1.36.3", "v1beta3")]
    [InlineData("v1.36.3", "v1beta4")]
    public void A_topology_survives_a_round_trip_in_every_API_version(string version, string api)
        => Prop.ForAll(Topologies(version, api).ToArbitrary(), topology =>
        {
            EtcdTopology valid = TopologyRules.Validate(topology).Topology;
            string[] written = [.. valid.Members.Select(m => KubeadmConfigWriter.Write(valid, m))];

            EtcdTopology again = Read(written).Topology;

            Assert.Equal(written, again.Members.Select(m => KubeadmConfigWriter.Write(again, m)));
            Assert.Equal(TopologyFile.Write(valid), TopologyFile.Write(again));
        }).Check(FsCheck.Config.QuickThrowOnFailure.WithMaxTest(Tier.Cases(100)));

    [Soak]
    [Theory]
    [InlineData("v1.14.10", "v1beta1")]
    [InlineData("v1.20.2", "v1beta2")]
    [InlineData("v1.30.14", "v1beta3")]
    [InlineData("v1.36.3", "v1beta3")]
    [InlineData("v1.36.3", "v1beta4")]
    public void Many_topologies_survive_a_round_trip_in_every_API_version(string version, string api)
        => A_topology_survives_a_round_trip_in_every_API_version(version, api);

    [Theory]
    [InlineData("value: new", "value: existing")]
    [InlineData("advertiseAddress: 10.0.0.6", "advertiseAddress: 0.0.0.0")]
    [InlineData("kubernetesVersion: v1.36.3", "kubernetesVersion: v1.36.3+vmware.1")]
    [InlineData("kubernetesVersion: v1.36.3", "kubernetesVersion: v1.36.3-eks-8cb36c9")]
    public void A_setting_that_a_topology_cannot_express_causes_a_warning(string guide, string theirs)
    {
        string text = Golden.Text("kubeadm-1.36.3/infra0/config.yaml");
        Assert.Contains(guide, text, StringComparison.Ordinal);

        ValidatedTopology read = Read(text.Replace(guide, theirs, StringComparison.Ordinal));

        Wording.Approve(read.Warnings);
        Assert.Equal(TopologyFile.Write(Read(text).Topology), TopologyFile.Write(read.Topology));
    }

    [Fact]
    public void The_longest_initial_cluster_list_determines_the_members()
    {
        const string All = "infra0=https://10.0.0.6:2380,infra1=https://10.0.0.7:2380,infra2=https://10.0.0.8:2380";
        string[] texts = [.. Enumerable.Range(0, 3).Select(i => Golden.Text($"kubeadm-1.36.3/infra{i}/config.yaml"))];
        string guide = TopologyFile.Write(Read(texts).Topology);
        texts[0] = texts[0].Replace(All, "infra0=https://10.0.0.6:2380", StringComparison.Ordinal);
        texts[1] = texts[1].Replace(All, "infra0=https://10.0.0.6:2380,infra1=https://10.0.0.7:2380", StringComparison.Ordinal);

        Assert.Equal(guide, TopologyFile.Write(Read(texts).Topology));
    }

    [Theory]
    [InlineData("v1.36.3", "v1beta4")]
    [InlineData("v1.30.14", "v1beta3")]
    public void Arguments_that_differ_between_members_are_imported_per_member(string version, string api)
    {
        string[] files =
            [.. Enumerable.Range(0, 3).Select(i => File(version, api, i, $"http://127.0.0.1:2381,http://10.0.0.{6 + i}:2381"))];

        EtcdTopology read = Read(files).Topology;

        Assert.Equal([new("quota-backend-bytes", "8589934592")], read.ExtraArgs);
        Assert.All(
            read.Members, m => Assert.Equal([new("listen-metrics-urls", $"http://127.0.0.1:2381,http://{m.Address}:2381")], m.ExtraArgs));
        Assert.Equal(files, read.Members.Select(m => KubeadmConfigWriter.Write(read, m)));
        Assert.Equal(TopologyFile.Write(read), TopologyFile.Write(TopologyFile.Read(TopologyFile.Write(read), "f")));
    }

    [Fact]
    public void An_argument_with_the_address_of_one_member_is_not_applied_to_the_others()
    {
        EtcdTopology read = Read(File("v1.36.3", "v1beta4", 1, "http://127.0.0.1:2381,http://10.0.0.7:2381")).Topology;

        Assert.Equal([0, 1, 0], read.Members.Select(m => m.ExtraArgs.Count));
        Assert.Equal("quota-backend-bytes", Assert.Single(read.ExtraArgs).Name);
    }

    [Fact]
    public void A_common_metrics_port_is_imported_alongside_the_metrics_URLs_of_one_member()
    {
        EtcdTopology read = Read(
            File("v1.36.3", "v1beta4", 0, "http://127.0.0.1:2391"),
            File("v1.36.3", "v1beta4", 1, "http://127.0.0.1:2381,http://10.0.0.7:2381"),
            File("v1.36.3", "v1beta4", 2, "http://127.0.0.1:2391")).Topology;

        Assert.Equal(2391, read.MetricsPort);
        Assert.Equal(
            ["http://127.0.0.1:2391", "http://127.0.0.1:2381", "http://127.0.0.1:2391"], read.Members.Select(m => m.MetricsUrl(read)));
    }

    [Fact]
    public void An_argument_given_twice_is_read_with_a_warning()
    {
        string text = File(
            "v1.36.3", "v1beta4", 0, "http://127.0.0.1:2381\n        - name: listen-metrics-urls\n          value: http://127.0.0.1:2391");

        ValidatedTopology read = Read(text);

        Assert.Equal(text, KubeadmConfigWriter.Write(read.Topology, read.Topology.Members[0]));
        Assert.Contains(
            read.Warnings,
            w => w.Contains("etcd uses 'http://127.0.0.1:2391'. Ignored values: 'http://127.0.0.1:2381'", StringComparison.Ordinal));
    }

    [Fact]
    public void Ports_and_SANs_of_a_single_member_survive_a_round_trip()
    {
        EtcdTopology topology = TopologyRules.Validate(Samples.Guide() with
        {
            Members =
            [
                new("infra0", "10.0.0.6"),
                new("infra1", "10.0.0.7") { ClientPort = 3379, PeerPort = 3380, MetricsPort = 3381, ServerCertSans = ["b.example.com"] },
            ],
        }).Topology;

        EtcdTopology again = Read([.. topology.Members.Select(m => KubeadmConfigWriter.Write(topology, m))]).Topology;

        Assert.Equal(TopologyFile.Write(topology), TopologyFile.Write(again));
    }

    [Theory]
    [InlineData("v1beta1")]
    [InlineData("v1beta2")]
    public void Files_without_an_InitConfiguration_are_imported_with_a_warning_about_certificates(string api)
    {
        EtcdTopology topology = TopologyRules.Validate(Samples.Guide("v1.20.2") with { KubeadmApiVersion = api }).Topology;

        ValidatedTopology read =
            Read([.. topology.Members.Select(m => KubeadmConfigWriter.Write(topology, m, clusterConfigurationOnly: true))]);

        Assert.Equal(TopologyFile.Write(topology), TopologyFile.Write(read.Topology));
        Assert.Contains(read.Warnings, w => w.Contains("website#31287", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("listen-peer-urls", "https://0.0.0.0:2380")]
    [InlineData("listen-client-urls", "https://0.0.0.0:2379")]
    [InlineData("listen-client-urls", "https://10.0.0.6:2379,http://127.0.0.1:2379")]
    [InlineData("listen-client-urls", "https://localhost:2379,https://10.0.0.6:2379")]
    [InlineData("advertise-client-urls", "https://10.0.0.6:2379,https://etcd.example.com:2379")]
    public void Nonstandard_listen_and_advertise_URLs_are_kept_in_the_manifest(string flag, string urls)
    {
        string text = Regex.Replace(Golden.Text("kubeadm-1.36.3/infra0/config.yaml"), $"(?<=name: {flag}\n +value: ).*", urls);

        EtcdTopology topology = Read(text).Topology;

        Assert.Contains($"    - --{flag}={urls}\n", EtcdManifest.Write(topology, topology.Members[0]), StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_initial_cluster_entry_is_skipped_but_a_space_is_refused()
    {
        string text = Golden.Text("kubeadm-1.36.3/infra0/config.yaml");

        Assert.Equal(3, Read(text.Replace("10.0.0.8:2380", "10.0.0.8:2380,", StringComparison.Ordinal)).Topology.Members.Count);
        Assert.Contains(
            "blank",
            Refused("KubeadmConfigValueUnsupported", text.Replace(",infra1", ", infra1", StringComparison.Ordinal)).RecommendedAction,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kubernetesVersion: v1.36.3", "kubernetesVersion: v1.36.2", "kubernetesVersion")]
    [InlineData("infra2=https://10.0.0.8:2380", "infra2=https://10.0.0.9:2380", "initial-cluster")]
    [InlineData("kubernetesVersion: v1.36.3", "kubernetesVersion: v1.36.3\ncertificatesDir: /etc/etcd/pki", "certificatesDir")]
    [InlineData("kubernetesVersion: v1.36.3", "kubernetesVersion: v1.36.3\nencryptionAlgorithm: ECDSA-P256", "encryptionAlgorithm")]
    public void Conflicting_files_are_refused_and_the_error_names_both(string old, string changed, string what)
    {
        string second = Golden.Text("kubeadm-1.36.3/infra1/config.yaml").Replace(old, changed, StringComparison.Ordinal);

        EtcdTopologyException error = Refused("KubeadmConfigConflict", Golden.Text("kubeadm-1.36.3/infra0/config.yaml"), second);

        Wording.Mentions(error.Message, "0.yaml", "1.yaml", what);
    }

    [Theory]
    [InlineData("10.0.0.6:2380,infra1", "10.0.0.6:2380, infra1", "KubeadmConfigValueUnsupported")]
    [InlineData(
        "initial-cluster\n          value: infra0=https://10.0.0.6:2380",
        "initial-cluster\n          value: infra0=http://10.0.0.6:2380",
        "KubeadmConfigValueUnsupported")]
    [InlineData("infra1=https://10.0.0.7:2380", "infra1=https://etcd1.example.com:2380", "KubeadmConfigMemberAddressUnknown")]
    [InlineData("infra1=https://10.0.0.7:2380", "infra0=https://10.0.0.7:2380", "KubeadmConfigValueUnsupported")]
    [InlineData("advertiseAddress: 10.0.0.6", "advertiseAddress: 10.0.0.5", "KubeadmConfigValueUnsupported")]
    [InlineData(
        "listen-peer-urls\n          value: https://10.0.0.6:2380",
        "listen-peer-urls\n          value: https://0.0.0.0:2390",
        "ExtraArgConflict")]
    [InlineData("value: infra0\n", "value: other\n", "KubeadmConfigValueUnsupported")]
    [InlineData("    name: infra0\nlocal", "    name: infra9\nlocal", "KubeadmConfigMemberNotInCluster")]
    [InlineData("kubernetesVersion: v1.36.3\n", "", "KubeadmConfigVersionMissing")]
    [InlineData("kubernetesVersion: v1.36.3", "kubernetesVersion: stable", "KubeadmConfigVersionMissing")]
    [InlineData("kubernetesVersion: v1.36.3", "kubernetesVersion: v1.36.3\nencryptionAlgorithm: ED25519", "KubeadmConfigAlgorithmUnknown")]
    [InlineData("kubernetesVersion: v1.36.3", "kubernetesVersion: v1.36.3\ncertificateValidityPeriod: 0s", "ValidityInvalid")]
    [InlineData("kubernetesVersion: v1.36.3", "kubernetesVersion: v1.36.3\ncertificateValidityPeriod: -1h", "ValidityInvalid")]
    [InlineData("kubernetesVersion: v1.36.3", "kubernetesVersion: v1.36.3\ncaCertificateValidityPeriod: 1h", "ValidityInvalid")]
    [InlineData("serverCertSANs:\n        - \"10.0.0.6\"", "serverCertSANs:\n        - Infra0", "SanInvalid")]
    [InlineData("    local:\n", "    local:\n        dataDir: relative/dir\n", "PathNotAbsolute")]
    [InlineData("name: initial-cluster-state", "name: client-cert-auth", "ExtraArgConflict")]
    public void An_unsupported_or_invalid_value_is_refused(string old, string changed, string errorId)
    {
        string guide = Golden.Text("kubeadm-1.36.3/infra0/config.yaml");
        Assert.Contains(old, guide, StringComparison.Ordinal);

        Refused(errorId, guide.Replace(old, changed, StringComparison.Ordinal));
    }

    [Fact]
    public void A_repeated_argument_with_the_member_address_is_imported_per_member_with_both_values()
    {
        string guide = Golden.Text("kubeadm-1.36.3/infra0/config.yaml").Replace(
            "        extraArgs:\n",
            "        extraArgs:\n        - name: listen-metrics-urls\n          value: http://127.0.0.1:2381\n"
                + "        - name: listen-metrics-urls\n          value: http://10.0.0.6:2381\n",
            StringComparison.Ordinal);

        EtcdTopology topology = Read(guide).Topology;

        Assert.Empty(topology.ExtraArgs);
        Assert.Equal(["http://127.0.0.1:2381", "http://10.0.0.6:2381"], topology.Members[0].ExtraArgs.Select(a => a.Value));
    }

    [Fact]
    public void A_node_name_that_is_not_a_member_name_is_refused_and_the_error_shows_both()
    {
        string guide = Golden.Text("kubeadm-1.36.3/infra0/config.yaml")
            .Replace("    name: infra0\nlocal", "    name: ip-10-0-0-6.ec2.internal\nlocal", StringComparison.Ordinal);

        EtcdTopologyException error = Refused("KubeadmConfigMemberNotInCluster", guide);

        Assert.Contains("ip-10-0-0-6.ec2.internal", error.Message, StringComparison.Ordinal);
        Assert.Contains("infra0", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Two_files_of_one_member_are_refused()
    {
        string text = Golden.Text("kubeadm-1.36.3/infra0/config.yaml");

        EtcdTopologyException error = Refused("KubeadmConfigMemberDuplicate", text, text);

        Wording.Mentions(error.Message, "0.yaml", "1.yaml", "'infra0'");
    }

    [Theory]
    [InlineData("apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.36.3\n")]
    [InlineData("apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\nnodeRegistration: {name: infra0}\n")]
    public void A_file_without_a_node_name_or_address_is_refused(string text) => Refused("KubeadmConfigMemberUnnamed", text);

    // A member's configuration from the kubeadm guide, with a quota and the given metrics URLs.
    private static string File(string version, string api, int member, string urls)
    {
        EtcdTopology topology = Samples.Guide(version) with
        {
            KubeadmApiVersion = api,
            ExtraArgs = [new("quota-backend-bytes", "8589934592"), new("listen-metrics-urls", "URLS")],
        };
        return KubeadmConfigWriter.Write(topology, topology.Members[member]).Replace("URLS", urls, StringComparison.Ordinal);
    }

    private static ValidatedTopology Read(params string[] texts) =>
        KubeadmConfigImport.Read([.. texts.Select((t, i) => new KubeadmConfigText($"{i}.yaml", t))]);

    private static EtcdTopologyException Refused(string errorId, params string[] texts)
    {
        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(() => Read(texts));
        Assert.Equal(errorId, error.ErrorId);
        return error;
    }

    // Generates topologies of three members that use only settings that a kubeadm configuration can hold.
    private static Gen<EtcdTopology> Topologies(string version, string api)
    {
        bool isNew = api == "v1beta4";
        return
            from isIPv6 in Gen.Elements(true, false)
            from ports in Gen.Elements((2379, 2380, 2381), (3379, 3380, 3381), (12379, 2380, 2381))
            from own in Gen.Elements<string[]>([], ["a.example.com"], ["192.0.2.7", "*.b.example.com"])
            from common in Gen.Elements<string[]>([], ["etcd.example.com"], ["192.0.2.1", "c.example.com"])
            from token in Gen.Elements(null, "etcd-cluster-1", "123")
            from data in Gen.Elements("/var/lib/etcd", "/data/etcd dir", "/0x10/yes")
            from repository in Gen.Elements(null, "registry.example.com:5000/k8s")
            from timeout in Gen.Elements(4, 10)
            from argument in Gen.Elements("", "1e3", "yes", "a: b #c", "two\nlines", "\u00e4")
            from algorithm in
                isNew ? Gen.Elements(EtcdKeyAlgorithm.Rsa2048, EtcdKeyAlgorithm.EcdsaP256) : Gen.Constant(EtcdKeyAlgorithm.Rsa2048)
            from leaf in isNew ? Gen.Elements(8760, 100) : Gen.Constant(8760)
            from environment in isNew
                ? Gen.Elements<EtcdEnvironmentVariable[]>([], [new("GOMAXPROCS", "2"), new() { Name = "IP", FieldPath = "status.podIP" }])
                : Gen.Constant<EtcdEnvironmentVariable[]>([])
            let address = isIPv6 ? "fd00:10::" : "10.0.0."
            select new EtcdTopology
            {
                KubernetesVersion = version,
                KubeadmApiVersion = api,
                Members =
                [
                    new("infra0", address + "6") { ServerCertSans = own },
                    new("infra1", address + "7") { PeerCertSans = own },
                    new("infra2", address + "8") { ServerCertSans = ["only-here.example.com"] },
                ],
                ClientPort = ports.Item1,
                PeerPort = ports.Item2,
                MetricsPort = ports.Item3,
                ServerCertSans = common,
                PeerCertSans = common,
                InitialClusterToken = token,
                DataDir = data,
                ImageRepository = repository,
                HealthCheckTimeout = TimeSpan.FromMinutes(timeout),
                ExtraArgs = argument.Length == 0 ? [] : [new("aa-last", argument), new("max-wals", "7")],
                EncryptionAlgorithm = algorithm,
                CertificateValidityPeriod = TimeSpan.FromHours(leaf),
                ExtraEnvs = environment,
            };
    }
}
