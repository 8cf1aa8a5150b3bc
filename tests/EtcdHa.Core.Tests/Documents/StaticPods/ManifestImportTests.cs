using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Tests.Documents.StaticPods;

/// <summary>Imports every golden manifest as a running cluster. The resulting topology must reproduce the manifest.</summary>
public sealed class ManifestImportTests
{
    /// <summary>The flags that kubeadm's default manifest for a stacked etcd lacks.</summary>
    private static readonly string[] OnlyInStackedOnes = ["--initial-cluster-state"];

    // The excluded case has a name that is not in its initial-cluster, so etcd cannot run with it.
    private static readonly string[] All =
    [
        .. GoldenCase.WithManifest.Where(f => f != "kubeadm-1.36.3/extra-args-dup").Select(f => f + "/etcd.yaml"),
        .. GoldenManifestTests.Public.Select(f => "public/" + f.Data),
    ];

    public static TheoryData<string> OfGuide => [.. All.Where(IsOfGuide)];

    public static TheoryData<string> OfDefaults => [.. All.Where(f => !IsOfGuide(f) && !IsNotImportable(f))];

    public static TheoryData<string> NotImportable => [.. All.Where(IsNotImportable)];

    [Theory]
    [MemberData(nameof(OfGuide))]
    public void A_cluster_built_with_the_kubeadm_guide_is_imported_without_loss(string file)
    {
        ObservedMember[] members = Members(Golden.Text(file));

        EtcdTopology topology = ManifestImport.Read(members, new()).Topology;

        Assert.Equal(3, members.Length);
        Assert.All(members, m => Assert.Equal(m.Manifest, Written(topology, m)));
    }

    [Theory]
    [MemberData(nameof(OfDefaults))]
    public void A_default_kubeadm_manifest_is_reproduced_except_for_the_initial_cluster_state(string file)
    {
        ObservedMember member = Assert.Single(Members(Golden.Text(file)));

        EtcdTopology topology = ManifestImport.Read([member], new()).Topology;

        Assert.Equal(
            OnlyInStackedOnes,
            ManifestDifference.Between(EtcdPod.Parse(Written(topology, member))!, EtcdPod.Parse(member.Manifest)!).Select(d => d.Name));
        Assert.Equal(Sorted(member.Manifest), Sorted(Written(topology, member)));
    }

    // These cases have a 3.5 image with 3.6 flags, or flags that were invented to test kubeadm.
    [Theory]
    [MemberData(nameof(NotImportable))]
    public void A_manifest_with_which_etcd_cannot_start_is_refused(string file)
    {
        var refusal = Assert.Throws<EtcdTopologyException>(() => ManifestImport.Read(Members(Golden.Text(file)), new()));

        Assert.Contains(refusal.ErrorId, new[] { "ExtraArgUnsupported", "ExtraArgAliasConflict", "ImageTagIncompatible" });
    }

    [Theory]
    [InlineData(null, null, null, "v1.33.13")]
    [InlineData(null, null, "v1.32.11", "v1.32.11")]
    [InlineData(null, null, "v1.32.3", "v1.32.13")]
    [InlineData(null, "v1.32.10", "v1.33.7", "v1.32.10")]
    [InlineData("v1.33.6", "v1.32.10", "v1.32.10", "v1.33.6")]
    public void The_given_version_is_preferred_then_the_configured_version_then_the_kubelet_version(
        string? given, string? configured, string? kubelet, string expected)
    {
        ObservedSettings settings = new() { KubernetesVersion = given, ConfiguredVersion = configured, KubeletVersion = kubelet };

        EtcdTopology topology = ManifestImport.Read(Members(Golden.Text("kubeadm-1.32.13/infra0/etcd.yaml")), settings).Topology;

        Assert.Equal((expected, null), (topology.KubernetesVersion, topology.ImageTag));
    }

    [Theory]
    [InlineData(null, "v1.33.4", "v1.33.4")]
    [InlineData(null, "v1.33.99", "v1.33.13")]
    [InlineData("v1.33.4", null, "v1.33.4")]
    public void A_manifest_that_kubeadm_has_not_written_says_nothing_about_the_Kubernetes_version(
        string? configured, string? kubelet, string expected)
    {
        const string Manifest = """
            spec:
              hostNetwork: true
              containers:
              - name: etcd
                image: registry.k8s.io/etcd:3.5.16-0
                command: [etcd, "--name=infra0", "--data-dir=/var/lib/etcd"]
                volumeMounts: [{ name: data, mountPath: /var/lib/etcd }]
              volumes:
              - { name: data, hostPath: { path: /var/lib/etcd } }
            """;
        ObservedMember member = new("etcd", "infra0", ["https://10.0.0.6:2380"], ["https://10.0.0.6:2379"], Manifest);

        EtcdTopology topology = ManifestImport.Read([member], new() { ConfiguredVersion = configured, KubeletVersion = kubelet }).Topology;

        Assert.Equal((expected, "3.5.16-0"), (topology.KubernetesVersion, topology.ImageTag));
    }

    [Fact]
    public void A_service_gets_the_newest_Kubernetes_version_that_has_the_same_etcd_minor_version()
    {
        const string Manifest = """
            spec:
              containers:
              - name: etcd
                image: registry.k8s.io/etcd:3.5.30-0
                command: [etcd, "--name=infra0", "--data-dir=/var/lib/etcd"]
                volumeMounts: [{ name: root, mountPath: / }]
              volumes:
              - { name: root, hostPath: { path: / } }
            """;
        ObservedMember member =
            new("etcd", "infra0", ["https://10.0.0.6:2380"], ["https://10.0.0.6:2379"], Manifest) { IsEquivalent = true };

        EtcdTopology topology = ManifestImport.Read([member], new() { ManagedBy = EtcdManager.Systemd }).Topology;

        Assert.Equal("v1.33.13", topology.KubernetesVersion);
    }

    [Fact]
    public void Arguments_and_SANs_of_a_single_member_are_imported_per_member()
    {
        ObservedMember[] members = Members(Golden.Text("kubeadm-1.36.3/infra0/etcd.yaml"));
        ObservedMember With(ObservedMember member, string more) => member with
        {
            Manifest = member.Manifest.Replace("    image: ", more + "    image: ", StringComparison.Ordinal),
            ServerCertSans =
            [
                member.Name, "localhost", "127.0.0.1", "::1", "etcd.example.com",
                .. member == members[1] ? ["infra1.example.com"] : Array.Empty<string>(),
            ],
            PeerCertSans = [member.Name, "etcd.example.com"],
        };
        members =
        [
            With(members[0], "    - --quota-backend-bytes=8589934592\n"),
            With(members[1], "    - --quota-backend-bytes=8589934592\n    - --log-level=debug\n"),
            With(members[2], "    - --quota-backend-bytes=8589934592\n"),
        ];

        EtcdTopology topology = ManifestImport.Read(members, new()).Topology;

        Assert.Equal(["quota-backend-bytes=8589934592"], topology.ExtraArgs.Select(a => $"{a}"));
        Assert.Equal([[], ["log-level=debug"], []], topology.Members.Select(m => m.ExtraArgs.Select(a => $"{a}")));
        Assert.Equal(["etcd.example.com"], topology.ServerCertSans);
        Assert.Equal(["etcd.example.com"], topology.PeerCertSans);
        Assert.Equal([[], ["infra1.example.com"], []], topology.Members.Select(m => m.ServerCertSans));
        Assert.All(members, m => Assert.Equal(m.Manifest, Written(topology, m)));
    }

    [Theory]
    [InlineData(" --name=infra0\n", " --name\n    - infra0\n")]
    [InlineData(" --name=infra0\n", " -name=infra0\n")]
    [InlineData("initial-cluster-state=new", "initial-cluster-state=existing")]
    [InlineData(",infra1=https://10.0.0.7:2380,infra2=https://10.0.0.8:2380", "")]
    public void Other_flag_syntax_or_bootstrap_values_give_the_same_topology(string theirs, string other)
    {
        ObservedMember[] members = Members(Golden.Text("kubeadm-1.36.3/infra0/etcd.yaml"));
        EtcdTopology expected = ManifestImport.Read(members, new()).Topology;
        string changed = members[0].Manifest.Replace(theirs, other, StringComparison.Ordinal);
        Assert.NotEqual(members[0].Manifest, changed);

        EtcdTopology topology = ManifestImport.Read([members[0] with { Manifest = changed }, .. members.Skip(1)], new()).Topology;

        Assert.Equal(TopologyFile.Write(expected), TopologyFile.Write(topology));
    }

    [Fact]
    public void A_data_directory_variable_becomes_a_setting_and_other_variables_are_kept()
    {
        ObservedMember[] members = Members(Golden.Text("kubeadm-1.36.3/infra0/etcd.yaml"));
        static string Changed(string manifest)
            => manifest.Replace("    - --data-dir=/var/lib/etcd\n", "", StringComparison.Ordinal).Replace(
                "    image: ",
                "    env:\n    - name: ETCD_DATA_DIR\n      value: /srv/etcd\n    - name: ETCD_LOG_LEVEL\n      value: debug\n    image: ",
                StringComparison.Ordinal);
        members = [.. members.Select(
            m => m with { Manifest = Changed(m.Manifest), Settings = EtcdCommandLine.Read([], ["ETCD_DATA_DIR=/srv/etcd"], []) })];

        EtcdTopology topology = ManifestImport.Read(members, new()).Topology;

        Assert.Equal("/srv/etcd", topology.DataDir);
        Assert.Equal(["ETCD_LOG_LEVEL=debug"], topology.ExtraEnvs.Select(e => $"{e}"));
    }

    [Fact]
    public void Name_and_URLs_are_imported_from_a_configuration_file_and_other_settings_cause_a_warning()
    {
        ObservedMember[] members = Members(Golden.Text("kubeadm-1.36.3/infra0/etcd.yaml"));
        EtcdTopology expected = ManifestImport.Read(members, new()).Topology;
        string manifest = Regex.Replace(members[0].Manifest, "(    - --.*\n)+", "    - --config-file=/etc/etcd/etcd.conf.yaml\n");
        EtcdCommandLine settings = EtcdCommandLine.Read(
            ["--config-file=/etc/etcd/etcd.conf.yaml"],
            [],
            ["data-dir: /var/lib/etcd", "listen-peer-urls: https://10.0.0.6:2380", "listen-client-urls: https://10.0.0.6:2379"]);

        ValidatedTopology read =
            ManifestImport.Read([members[0] with { Manifest = manifest, Settings = settings }, .. members.Skip(1)], new());

        Assert.Equal(TopologyFile.Write(expected), TopologyFile.Write(read.Topology));
        Wording.Approve(read.Warnings[0]);
    }

    [Theory]
    [InlineData("image: registry.k8s.io/etcd:3.6.8-0", "image: registry.k8s.io/etcd@sha256:0", "image")]
    [InlineData("  - command:\n", "  - commands:\n", "manifest")]
    public void An_unsupported_manifest_is_refused_and_the_error_names_the_value(string theirs, string other, string what)
    {
        ObservedMember[] members = Members(Golden.Text("kubeadm-1.36.3/infra0/etcd.yaml"));
        members = [.. members.Select(m => m with { Manifest = m.Manifest.Replace(theirs, other, StringComparison.Ordinal) })];

        var refusal = Assert.Throws<EtcdTopologyException>(() => ManifestImport.Read(members, new()));

        Assert.Equal("KubeadmConfigValueUnsupported", refusal.ErrorId);
        Assert.Matches($"^infra0: .*'.*'.* {what} ", refusal.Message);
    }

    private static bool IsOfGuide(string file) => Golden.Text(file).Contains("--initial-cluster-state=", StringComparison.Ordinal);

    private static bool IsNotImportable(string file)
        => file.Contains("extra-args-dup", StringComparison.Ordinal) || file.Contains("image-etcd", StringComparison.Ordinal);

    private static string Written(EtcdTopology topology, ObservedMember member)
        => EtcdManifest.Write(topology, topology.Members.First(m => m.Name == member.Name));

    // Since 1.32, the arguments of the kubeadm guide follow the other flags.
    private static IEnumerable<string> Sorted(string manifest)
        => manifest.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !OnlyInStackedOnes.Any(flag => line.Contains(flag + "=", StringComparison.Ordinal)))
            .Order(StringComparer.Ordinal);

    /// <summary>The members in the manifest's initial-cluster, each with the manifest that its host would have.</summary>
    internal static ObservedMember[] Members(string manifest)
    {
        string Flag(string name) => Regex.Match(manifest, $"- --{name}=(.*)").Groups[1].Value;
        (string Name, string Url)[] cluster =
            [.. Flag("initial-cluster").Split(',').Select(m => m.Split('=', 2)).Select(m => (m[0], m[1]))];
        string own = Flag("initial-advertise-peer-urls");
        return [.. cluster.Select(m => new ObservedMember(
            m.Name, m.Name, [m.Url], [m.Url.Replace("2380", "2379", StringComparison.Ordinal)],
            m.Url == own ? manifest : Of(m.Name, m.Url)))];

        string Of(string name, string url) => Regex.Replace(
            manifest.Replace($"--name={Flag("name")}", $"--name={name}", StringComparison.Ordinal), "(?m)^(?!.*initial-cluster=).*$",
            line => line.Value.Replace(own[..own.LastIndexOf(':')], url[..url.LastIndexOf(':')], StringComparison.Ordinal));
    }
}
