using EtcdHa.Core.Documents.Kubeadm;
using YamlDotNet.RepresentationModel;

namespace EtcdHa.Core.Tests.Documents.Kubeadm;

public sealed class KubeadmConfigReaderTests
{
    private const string Cluster = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n";

    [Theory]
    [MemberData(nameof(GoldenCase.Readable), MemberType = typeof(GoldenCase))]
    public void Every_golden_configuration_is_read_with_the_same_values_as_YamlDotNet_finds(string golden)
    {
        string text = Golden.Text(golden + "/config.yaml");

        KubeadmEtcdConfig config = KubeadmConfigReader.Read(text, "config.yaml").Config;

        // YamlDotNet supplies the expected values.
        var stream = new YamlStream();
        stream.Load(new StringReader(text));
        YamlNode init = stream.Documents[0].RootNode;
        YamlNode cluster = stream.Documents[^1].RootNode;
        Assert.Equal(At(init, "apiVersion"), "kubeadm.k8s.io/" + config.ApiVersion);
        Assert.Equal(At(init, "nodeRegistration", "name")?.ToLowerInvariant(), config.NodeName);
        Assert.Equal(At(init, "localAPIEndpoint", "advertiseAddress"), config.AdvertiseAddress);
        Assert.Equal(At(cluster, "kubernetesVersion"), config.KubernetesVersion);
        Assert.Equal(At(cluster, "imageRepository"), config.ClusterImageRepository);
        Assert.Equal(At(cluster, "encryptionAlgorithm"), config.EncryptionAlgorithm);
        Assert.Equal(At(cluster, "etcd", "local", "imageRepository"), config.ImageRepository);
        Assert.Equal(At(cluster, "etcd", "local", "imageTag"), config.ImageTag);
        Assert.Equal(At(cluster, "etcd", "local", "dataDir"), config.DataDirectory);
        Assert.Equal(Texts(Find(cluster, "etcd", "local", "serverCertSANs")), config.ServerCertSans);
        Assert.Equal(Texts(Find(cluster, "etcd", "local", "peerCertSANs")), config.PeerCertSans);
        IEnumerable<string> arguments = Find(cluster, "etcd", "local", "extraArgs") switch
        {
            YamlMappingNode map => map.Children.OrderBy(c => c.Key.ToString(), StringComparer.Ordinal).Select(c => $"{c.Key}={c.Value}"),
            YamlSequenceNode list => list.Select(a => $"{a["name"]}={a["value"]}"),
            _ => [],
        };
        Assert.Equal(arguments, config.ExtraArgs.Select(a => a.ToString()));
        Assert.Equal(config.ExtraArgs, config.ConvertedExtraArgs);
    }

    [Fact]
    public void The_list_of_golden_cases_includes_a_known_case()
        => Assert.Contains(GoldenCase.Readable, row => row.Data == "kubeadm-1.36.3/infra0");

    [Theory]
    [MemberData(nameof(GoldenCase.Readable), MemberType = typeof(GoldenCase))]
    public void A_configuration_survives_a_round_trip_through_the_writer(string golden)
    {
        KubeadmEtcdConfig config = KubeadmConfigReader.Read(Golden.Text(golden + "/config.yaml"), "config.yaml").Config;

        string written = KubeadmConfigWriter.Write(config, clusterConfigurationOnly: config.NodeName is null);

        KubeadmEtcdConfig again = KubeadmConfigReader.Read(written, "again.yaml").Config;
        Assert.Equivalent(config, again, strict: true);
    }

    [Fact]
    public void Anchors_aliases_and_merge_keys_are_read_as_kubeadm_reads_them()
    {
        KubeadmEtcdConfig config = KubeadmConfigReader.Read(
            """
            apiVersion: kubeadm.k8s.io/v1beta3
            kind: ClusterConfiguration
            apiServer:
              extraArgs: &common { a: "1", b: "1", c: "1" }
            etcd:
              local:
                serverCertSANs: &sans [10.0.0.6, etcd.example.com]
                peerCertSANs: *sans
                extraArgs:
                  a: "2"
                  <<: [*common, { d: "3", a: "3" }]
                  b: "2"
            """,
            "f").Config;

        Assert.Equal(["10.0.0.6", "etcd.example.com"], config.PeerCertSans);
        Assert.Equal(["a=1", "b=2", "c=1", "d=3"], config.ExtraArgs.Select(a => a.ToString()));
    }

    [Theory]
    [InlineData("certificatesDir: *nothing")]
    [InlineData("etcd: &a { local: *a }")]
    [InlineData("etcd:\n  <<: text")]
    [InlineData("etcd: { <<: { local: {} }, local: {}, local: {} }")]
    public void An_invalid_alias_or_merge_is_refused_with_its_position(string line)
        => Wording.Approve(Assert.Throws<EtcdTopologyException>(() => KubeadmConfigReader.Read(Cluster + line, "f")).Message);

    [Theory]
    [InlineData("merged aliases")]
    [InlineData("merges without an alias")]
    [InlineData("nested aliases")]
    [InlineData("aliases of a long text")]
    public void A_small_file_that_takes_much_work_to_expand_is_refused(string kind)
    {
        string keys = Repeat(500, i => $"k{i}: 1");
        string fields = kind switch
        {
            "merged aliases" => $"a: &a {{{keys}}}, b: {{<<: [{Repeat(500, _ => "*a")}]}}",
            "merges without an alias" => $"{keys}, {Repeat(1000, _ => "<<: {k1: 1}")}",
            "nested aliases" => $"a0: &a0 [1], {Repeat(60, i => $"a{i + 1}: &a{i + 1} [*a{i}, *a{i}]")}",
            _ => $"a: &a [{new string('x', 500)}], b: [{Repeat(1000, _ => "*a")}]",
        };

        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(
            () => KubeadmConfigReader.Read($"{Cluster}apiServer: {{{fields}}}", "f"));

        Wording.Mentions(error.Message, "aliases and merge keys");

        static string Repeat(int count, Func<int, string> item) => string.Join(", ", Enumerable.Range(0, count).Select(item));
    }

    [Fact]
    public void The_last_of_duplicate_environment_variables_wins_with_a_warning()
    {
        KubeadmConfigFile file = KubeadmConfigReader.Read(
            Cluster + "etcd: { local: { extraEnvs: [{ name: A, value: x }, { name: B, value: w }, { name: A, value: z }] } }", "f");

        Assert.Equal(["A=z", "B=w"], file.Config.ExtraEnvs.Select(e => e.ToString()));
        Wording.Approve(Assert.Single(file.Warnings));
    }

    [Fact]
    public void A_misspelled_field_is_refused_with_its_position_and_the_correct_name()
    {
        EtcdTopologyException error = Refused(Golden.Text("kubeadm-1.36.3/unknown-field/config.yaml"), "TopologyFileFieldUnknown");

        Assert.Equal((13, 9), (error.Line, error.Column));
        Assert.Contains("config.yaml(13,9)", error.Message, StringComparison.Ordinal);
        Assert.Contains("'serverCertSANs'", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd:\n  local:\n    dataDir: /a\n    dataDir: /b\n", "TopologyFileFieldDuplicate", 6)]
    [InlineData("etcd:\n  locale: {}\n", "TopologyFileFieldUnknown", 4)]
    [InlineData("kubernetesversion: v1.36.3\n", "TopologyFileFieldUnknown", 3)]
    [InlineData("etcd:\n  local:\n    extraArgs:\n    - name: a\n      valeu: b\n", "TopologyFileFieldUnknown", 7)]
    [InlineData("etcd:\n  local:\n    extraArgs:\n    - value: b\n", "TopologyFileFieldMissing", 6)]
    [InlineData("etcd:\n  local:\n    extraArgs:\n    - name: a\n      value: 1\n", "TopologyFileTypeMismatch", 7)]
    [InlineData("etcd:\n  local:\n    extraArgs:\n    - name: a\n      value: yes\n", "TopologyFileTypeMismatch", 7)]
    [InlineData("etcd:\n  local:\n    extraArgs:\n      a: b\n", "TopologyFileTypeMismatch", 6)]
    [InlineData("etcd:\n  local:\n    serverCertSANs: 10.0.0.6\n", "TopologyFileTypeMismatch", 5)]
    [InlineData("certificateValidityPeriod: 1y\n", "TopologyFileValueInvalid", 3)]
    [InlineData("apiServer:\n  timeoutForControlPlane: 4m\n", "TopologyFileFieldUnknown", 4)]
    [InlineData("etcd: [\n", "TopologyFileSyntaxInvalid", null)]
    [InlineData("etcd:\n  external:\n    endpoints: [https://10.0.0.6:2379]\n", "KubeadmConfigExternalEtcd", 5)]
    [InlineData(
        "etcd:\n  local:\n    extraEnvs:\n    - name: A\n      valueFrom:\n        secretKeyRef: {name: s, key: k}\n",
        "ExtraEnvSourceUnsupported",
        8)]
    [InlineData(
        "etcd:\n  local:\n    extraEnvs:\n    - name: A\n      valueFrom:\n        configMapKeyRef: {name: s, key: k}\n",
        "ExtraEnvSourceUnsupported",
        8)]
    [InlineData("etcd:\n  local:\n    extraEnvs:\n    - name: A\n      valueFrom: {}\n", "TopologyFileFieldMissing", 7)]
    [InlineData("---\napiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n", "KubeadmConfigKindDuplicate", 4)]
    [InlineData("---\napiVersion: kubeadm.k8s.io/v1beta3\nkind: InitConfiguration\n", "KubeadmConfigApiVersionsMixed", 4)]
    [InlineData("---\napiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfigration\n", "TopologyFileValueInvalid", 5)]
    [InlineData("---\nkind: InitConfiguration\n", "TopologyFileFieldMissing", 4)]
    public void An_invalid_configuration_is_refused_with_its_line_number(string rest, string errorId, int? line)
    {
        EtcdTopologyException error = Refused(Cluster + rest, errorId);

        Assert.True(line is null || error.Line == line, $"line {error.Line}");
        Assert.Contains("config.yaml(", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1alpha1", "v1.11")]
    [InlineData("v1alpha2", "v1.12")]
    [InlineData("v1alpha3", "v1.14")]
    public void An_unsupported_old_API_version_is_refused_with_the_kubeadm_migration_command(string api, string kubeadm)
    {
        EtcdTopologyException error =
            Refused($"apiVersion: kubeadm.k8s.io/{api}\nkind: ClusterConfiguration\n", "KubeadmConfigApiVersionTooOld");

        Wording.Mentions(error.RecommendedAction, $"kubeadm {kubeadm}", "kubeadm config migrate");
    }

    [Theory]
    [InlineData("")]
    [InlineData("---\n---\n")]
    [InlineData("apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n")]
    public void A_file_without_a_kubeadm_configuration_is_refused(string text) => Refused(text, "KubeadmConfigEmpty");

    [Fact]
    public void A_newer_API_version_is_refused_with_the_list_of_supported_versions() =>
        Assert.Contains(
            "v1beta1, v1beta2, v1beta3, v1beta4",
            Refused("apiVersion: kubeadm.k8s.io/v1beta5\nkind: ClusterConfiguration\n", "TopologyFileValueInvalid").RecommendedAction,
            StringComparison.Ordinal);

    [Fact]
    public void Fields_and_documents_unrelated_to_etcd_are_ignored_with_one_warning_each()
    {
        KubeadmConfigFile file = KubeadmConfigReader.Read(
            """
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: InitConfiguration
            nodeRegistration:
              criSocket: unix:///run/containerd/containerd.sock
              taints: []
            localAPIEndpoint:
              bindPort: 7443
            timeouts:
              etcdAPICall: 1m
            ---
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: ClusterConfiguration
            networking:
              podSubnet: 10.244.0.0/16
            apiServer:
              extraArgs: []
            dns:
            ---
            apiVersion: kubelet.config.k8s.io/v1beta1
            kind: KubeletConfiguration
            anything: {at: all}
            ---
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: JoinConfiguration
            """,
            "config.yaml");

        Wording.Approve(file.Warnings);
    }

    [Fact]
    public void A_node_name_is_converted_to_lowercase_with_a_warning()
    {
        KubeadmConfigFile file = KubeadmConfigReader.Read(Golden.Text("kubeadm-1.36.3/nodename-upper/config.yaml"), "config.yaml");

        Assert.Equal("infra0.example.com", file.Config.NodeName);
        Assert.Contains("'Infra0.Example.COM'", Assert.Single(file.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void The_health_check_timeout_is_read_from_the_field_of_each_API_version()
    {
        const string Old = "apiVersion: kubeadm.k8s.io/v1beta2\nkind: ClusterConfiguration\napiServer:\n  timeoutForControlPlane: 10m30s\n";

        Assert.Equal(new TimeSpan(0, 10, 30), KubeadmConfigReader.Read(Old, "config.yaml").Config.HealthCheckTimeout);
        Assert.Equal(
            new TimeSpan(0, 10, 30),
            KubeadmConfigReader.Read(Golden.Text("kubeadm-1.36.3/timeouts/config.yaml"), "config.yaml").Config.HealthCheckTimeout);
    }

    [Fact]
    public void Environment_variables_with_a_value_or_a_fieldRef_are_read()
    {
        KubeadmEtcdConfig config = KubeadmConfigReader.Read(Golden.Text("kubeadm-1.36.3/extra-envs/config.yaml"), "config.yaml").Config;

        Assert.Equal(
            [
                new("ETCD_LOG_LEVEL", "debug"),
                new("ETCD_QUOTA_BACKEND_BYTES", "8589934592"),
                new() { Name = "FROM_FIELD", FieldPath = "status.podIP" },
            ],
            config.ExtraEnvs);
    }

    [Fact]
    public void JSON_and_empty_fields_are_read_as_kubeadm_reads_them()
    {
        KubeadmEtcdConfig config = KubeadmConfigReader.Read(
            """{"apiVersion": "kubeadm.k8s.io/v1beta3", "kind": "ClusterConfiguration","""
            + """ "etcd": {"local": {"dataDir": "", "imageTag": null, "extraArgs": {"b": "1", "a": null}}}}""",
            "config.json").Config;

        Assert.Null(config.DataDirectory);
        Assert.Null(config.ImageTag);
        Assert.Equal(["a=", "b=1"], config.ExtraArgs.Select(a => a.ToString()));
    }

    private static EtcdTopologyException Refused(string text, string errorId)
    {
        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(() => KubeadmConfigReader.Read(text, "config.yaml"));
        Assert.Equal(errorId, error.ErrorId);
        return error;
    }

    private static YamlNode? Find(YamlNode node, params string[] path)
    {
        YamlNode? found = node;
        foreach (string name in path)
        {
            found = found is YamlMappingNode map && map.Children.TryGetValue(new YamlScalarNode(name), out YamlNode? child) ? child : null;
        }

        return found;
    }

    private static string? At(YamlNode node, params string[] path) => (Find(node, path) as YamlScalarNode)?.Value;

    private static IEnumerable<string?> Texts(YamlNode? node) => (node as YamlSequenceNode)?.Select(n => ((YamlScalarNode)n).Value) ?? [];
}
