using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Configuration.Releases;

public sealed class KubernetesReleasesTests
{
    private const string Gcr = "k8s.gcr.io";
    private const string Registry = "registry.k8s.io";
    private const string Check = "experimental-initial-corrupt-check";
    private const string Both = Check + " experimental-watch-progress-notify-interval";
    private const string Current = "feature-gates watch-progress-notify-interval";

    public static TheoryData<string> EveryPatch =>
        [.. from release in KubernetesReleases.All
            from patch in Enumerable.Range(0, release.CheckedPatch + 1)
            select $"v1.{release.Minor}.{patch}"];

    [Fact]
    public void Every_minor_from_1_13_to_1_38_has_one_row() =>
        Assert.Equal(Enumerable.Range(13, 26), KubernetesReleases.All.Select(r => r.Minor));

    [Theory]
    [InlineData("v1.13.0", Gcr, "3.2.24")]
    [InlineData("v1.14.10", Gcr, "3.3.10")]
    [InlineData("v1.15.12", Gcr, "3.3.10")]
    [InlineData("v1.16.15", Gcr, "3.3.15-0")]
    [InlineData("v1.17.17", Gcr, "3.4.3-0")]
    [InlineData("v1.18.20", Gcr, "3.4.3-0")]
    [InlineData("v1.19.0", Gcr, "3.4.9-1")]
    [InlineData("v1.19.1", Gcr, "3.4.13-0")]
    [InlineData("v1.20.2", Gcr, "3.4.13-0")]
    [InlineData("v1.21.14", Gcr, "3.4.13-0")]
    [InlineData("v1.22.16", Gcr, "3.5.0-0")]
    [InlineData("v1.22.17", Registry, "3.5.6-0")]
    [InlineData("v1.23.14", Gcr, "3.5.5-0")]
    [InlineData("v1.23.15", Registry, "3.5.6-0")]
    [InlineData("v1.24.8", Gcr, "3.5.5-0")]
    [InlineData("v1.24.9", Registry, "3.5.6-0")]
    [InlineData("v1.25.0", Registry, "3.5.4-0")]
    [InlineData("v1.26.13", Registry, "3.5.10-0")]
    [InlineData("v1.27.16", Registry, "3.5.12-0")]
    [InlineData("v1.28.14", Registry, "3.5.15-0")]
    [InlineData("v1.29.11", Registry, "3.5.16-0")]
    [InlineData("v1.30.14", Registry, "3.5.15-0")]
    [InlineData("v1.31.13", Registry, "3.5.15-0")]
    [InlineData("v1.34.1", Registry, "3.6.4-0")]
    [InlineData("v1.35.10", Registry, "3.6.6-0")]
    [InlineData("v1.36.3", Registry, "3.6.8-0")]
    [InlineData("v1.36.6", Registry, "3.6.8-0")]
    [InlineData("v1.37.1", Registry, "3.7.0-0")]
    [InlineData("v1.37.2", Registry, "3.7.0-0")]
    [InlineData("v1.38.0", Registry, "3.7.3-0")]
    public void The_default_image_matches_that_of_the_kubeadm_patch_release(string version, string repository, string tag) =>
        Assert.Equal($"{repository}/etcd:{tag}", EtcdImage.For(Samples.Guide(version)));

    [Theory]
    [InlineData("v1.34.13")]
    [InlineData("v1.35.12")]
    [InlineData("v1.36.8")]
    [InlineData("v1.37.4")]
    [InlineData("v1.38.0")]
    public void The_newest_patch_releases_cause_no_warning(string version)
        => Assert.Empty(TopologyRules.Validate(Samples.Guide(version) with { InitialClusterToken = "prod" }).Warnings);

    [Theory]
    [InlineData("v1.13.12", "")]
    [InlineData("v1.15.12", "")]
    [InlineData("v1.16.0", "listen-metrics-urls")]
    [InlineData("v1.22.9", "listen-metrics-urls")]
    [InlineData("v1.22.10", "listen-metrics-urls " + Check)]
    [InlineData("v1.23.6", "listen-metrics-urls")]
    [InlineData("v1.23.7", "listen-metrics-urls " + Check)]
    [InlineData("v1.24.0", "listen-metrics-urls " + Check)]
    [InlineData("v1.25.0", "listen-metrics-urls " + Both)]
    [InlineData("v1.33.13", "listen-metrics-urls " + Both)]
    [InlineData("v1.34.9", "listen-metrics-urls " + Current)]
    [InlineData("v1.36.3", "listen-metrics-urls " + Current)]
    public void The_default_flags_match_those_of_the_kubeadm_patch_release(string version, string flags)
    {
        EtcdTopology topology = Samples.Guide(version);
        string[] expected = flags.Split(' ', StringSplitOptions.RemoveEmptyEntries);

        Assert.Equal(expected, VersionGate.FlagsOf(topology));
        Assert.Equal(
            expected.Order(StringComparer.Ordinal),
            Flags(EtcdManifest.Write(topology, topology.Members[0]))
                .Intersect(["listen-metrics-urls", .. Both.Split(' '), .. Current.Split(' ')])
                .Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("v1.13.12", "critical-pod: \"\"", true)]
    [InlineData("v1.14.0", "annotations:", false)]
    [InlineData("v1.17.17", "annotations:", false)]
    [InlineData("v1.18.0", "kubeadm.kubernetes.io/etcd.advertise-client-urls: https://10.0.0.6:2379", true)]
    [InlineData("v1.15.12", "- ETCDCTL_API=3 etcdctl --endpoints=https://[10.0.0.6]:2379 --cacert=", true)]
    [InlineData("v1.16.0", "- /bin/sh", false)]
    [InlineData("v1.18.20", "startupProbe:", false)]
    [InlineData("v1.18.20", "initialDelaySeconds: 15", true)]
    [InlineData("v1.18.20", "system-cluster-critical", true)]
    [InlineData("v1.19.0", "startupProbe:", true)]
    [InlineData("v1.19.0", "resources: {}", true)]
    [InlineData("v1.19.0", "system-node-critical", true)]
    [InlineData("v1.20.7", "ephemeral-storage: 100Mi", true)]
    [InlineData("v1.20.8", "ephemeral-storage", false)]
    [InlineData("v1.21.1", "ephemeral-storage: 100Mi", true)]
    [InlineData("v1.21.2", "ephemeral-storage", false)]
    [InlineData("v1.21.14", "seccompProfile:", false)]
    [InlineData("v1.22.0", "seccompProfile:", true)]
    [InlineData("v1.24.17", "path: /health\n", true)]
    [InlineData("v1.25.0", "path: /health?exclude=NOSPACE&serializable=true\n", true)]
    [InlineData("v1.25.11", "priority: 2000001000", false)]
    [InlineData("v1.25.12", "priority: 2000001000", true)]
    [InlineData("v1.26.6", "priority: 2000001000", false)]
    [InlineData("v1.26.7", "priority: 2000001000", true)]
    [InlineData("v1.27.0", "priority: 2000001000", true)]
    [InlineData("v1.30.14", "readinessProbe:", false)]
    [InlineData("v1.31.0", "path: /readyz\n", true)]
    [InlineData("v1.33.13", "creationTimestamp: null", true)]
    [InlineData("v1.33.13", "port: 2381", true)]
    [InlineData("v1.34.0", "creationTimestamp", false)]
    [InlineData("v1.34.0", "port: probe-port", true)]
    public void Manifest_fields_change_in_the_same_patch_release_as_in_kubeadm(string version, string text, bool holds)
    {
        EtcdTopology topology = Samples.Guide(version);

        Assert.Equal(holds, EtcdManifest.Write(topology, topology.Members[0]).Contains(text, StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(EveryPatch))]
    public void The_default_etcd_of_every_patch_release_passes_the_version_gate(string version)
        => VersionGate.Check(Samples.Guide(version), []);

    [Theory]
    [MemberData(nameof(EveryPatch))]
    public void The_default_etcd_of_every_patch_release_supports_all_flags_of_its_manifest(string version)
    {
        EtcdTopology topology = Samples.Guide(version);
        Version etcd = EtcdImage.VersionOf(EtcdImage.TagOf(topology))!;

        Assert.All(
            Flags(EtcdManifest.Write(topology, topology.Members[0])),
            flag => Assert.True(EtcdFlags.Find(flag)?.Includes(etcd), $"--{flag}, etcd {etcd}"));
    }

    [Theory]
    [InlineData("1.20.2")]
    [InlineData("1.31.14")]
    [InlineData("1.36.3")]
    public void The_images_of_a_version_match_the_kubeadm_image_list(string version) => Assert.Equal(
        Golden.Text($"kubeadm-{version}/images-list.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries),
        KubeadmImages.All(Samples.Guide("v" + version)).Select(i => i.Image));

    // The golden cases k8s-prev-minor cover the releases that conda-forge serves.
    [Theory]
    [InlineData("v1.31.14", "v1.30.0", "3.5.24-0")]
    [InlineData("v1.31.13", "v1.30.14", "3.5.15-0")]
    [InlineData("v1.34.9", "v1.33.0", "3.5.24-0")]
    [InlineData("v1.35.6", "v1.34.0", "3.6.6-0")]
    [InlineData("v1.38.0", "v1.37.4", "3.7.3-0")]
    public void The_kubeadm_release_decides_the_etcd_version_of_the_previous_minor(string kubeadm, string kubernetes, string tag) =>
        Assert.Equal(tag, KubernetesReleases.EtcdTag(KubernetesVersion.Parse(kubernetes), KubernetesVersion.Parse(kubeadm)));

    [Theory]
    [InlineData("1.22.4")]
    [InlineData("1.34.3")]
    [InlineData("1.36.3")]
    [InlineData("1.37.1")]
    public void The_images_for_an_external_etcd_match_the_kubeadm_image_list(string version) => Assert.Equal(
        Golden.Text($"kubeadm-{version}/images-list-external.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries),
        KubeadmImages.All(Samples.Guide("v" + version)).Where(i => !KubeadmImages.IsEtcd(i)).Select(i => i.Image));

    [Theory]
    [InlineData("v1.13.0", "kube-proxy:v1.13.0 pause:3.1 etcd:3.2.24 coredns:1.2.6")]
    [InlineData("v1.14.0", "kube-proxy:v1.14.0 pause:3.1 etcd:3.3.10 coredns:1.3.1")]
    [InlineData("v1.28.4", "kube-proxy:v1.28.4 pause:3.9 etcd:3.5.9-0 coredns:v1.10.1")]
    [InlineData("v1.29.0", "kube-proxy:v1.29.0 coredns:v1.11.1 pause:3.9 etcd:3.5.10-0")]
    [InlineData("v1.38.0", "kube-proxy:v1.38.0 coredns:v1.15.0 pause:3.10.2 etcd:3.7.3-0")]
    public void Images_in_a_mirror_have_no_nested_paths(string version, string last) => Assert.Equal(
        last.Split(' ').Select(i => "mirror.example.com/k8s/" + i),
        KubeadmImages.All(Samples.Guide(version), "mirror.example.com/k8s").Skip(3).Select(i => i.Image));

    private static string[] Flags(string manifest) =>
        [.. manifest
            .Split('\n').Where(l => l.StartsWith("    - --", StringComparison.Ordinal)).Select(l => l["    - --".Length..].Split('=')[0])];
}
