using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Tests.Documents.StaticPods;

/// <summary>Hand-built manifests of different shapes. <c>HandBuiltClusterTests</c> runs the operations on real hosts.</summary>
public sealed class ManifestShapeTests
{
    // An import tries many Kubernetes versions, and takes most of a test's time.
    private static readonly ConcurrentDictionary<string, (EtcdTopology, string[])> Imported = new();

    // Each shape is a list of regular expressions, each followed by its replacement, for kubeadm's manifest.
    private static readonly Dictionary<string, string[]> Edits = new()
    {
        ["loopback listener"] = ["--listen-client-urls=", "$0https://127.0.0.1:2379,"],
        ["wildcard listeners"] = ["(?<=--listen-(client|peer)-urls=https://)[0-9.]+", "0.0.0.0"],
        ["plain listener for sidecars"] = ["--listen-client-urls=.*", "$0,http://127.0.0.1:4001"],
        ["separate client network"] = [@"(?<=client-urls=https://)10\.0\.0", "192.168.7"],
        ["second advertised URL"] = ["--advertise-client-urls=.*", "$0,https://etcd.example.com:2379"],
        ["metrics on all addresses"] = ["(?<=--listen-metrics-urls=http://)127.0.0.1", "0.0.0.0"],
        ["image by digest"] = ["image: .*", "$0@sha256:" + new string('a', 64)],
        ["mirrored image"] = ["image: .*:(.*)-0", "image: localhost/rancher/mirrored-coreos-etcd:v$1"],
        ["WAL volume"] = [.. Flag("--wal-dir=/srv/wal/etcd"), .. Mount("wal", "/srv/wal", "/srv/wal")],
        ["extra volume"] = Mount("backup", "/backup", "/var/backups/etcd"),
        ["data mounted elsewhere"] = ["(?<= path: )/var/lib/etcd", "/var/lib/etcd-from-backup"],
        ["certificates mounted elsewhere"] = ["(?<=(=|mountPath: ))/etc/kubernetes/pki/etcd", "/certs"],
        ["one certificate"] =
            ["/etc/kubernetes/pki/etcd", "/etc/etcd/ssl", @"/(server|peer)\.crt", "/member.pem", @"/(server|peer)\.key", "/member-key.pem"],
        ["limits"] = ["    resources:\n", "$0      limits:\n        memory: 8Gi\n", "cpu: 100m", "cpu: \"2\""],
        ["unprivileged"] =
            ["    volumeMounts:\n", "    securityContext:\n      runAsUser: 1501\n      capabilities:\n        drop: [ALL]\n$0"],
        ["no probes"] = [@"    \w+Probe:\n(      .*\n)+", ""],
        ["slow liveness probe"] = ["failureThreshold: 8", "failureThreshold: 30"],
        ["labels and annotations"] = ["  labels:\n", "$0    team: storage\n", "  annotations:\n", "$0    prometheus.io/scrape: \"true\"\n"],
        ["tuned"] = [.. Flag("--heartbeat-interval=250"), .. Flag("--election-timeout=2500"), "    - --snapshot-count.*\n", ""],
        ["flags in args"] = ["    - etcd\n", "    - /usr/local/bin/etcd\n    args:\n"],
        ["variables"] =
        [
            "    - --(data-dir|snapshot-count).*\n",
            "",
            "    image: ",
            "    env:\n    - name: ETCD_DATA_DIR\n      value: /var/lib/etcd\n    - name: GOMAXPROCS\n      value: \"4\"\n$0",
        ],
        ["sidecar"] = ["  hostNetwork: true\n", "  - name: exporter\n    image: localhost/exporter:1\n    command: [exporter]\n$0"],
        ["other container name"] = ["\n    name: etcd\n", "\n    name: etcd-container\n"],
        ["comments"] = ["^apiVersion", "# Managed by hand.\n$0", "hostNetwork: true", "$0 # needed"],
    };

    public static TheoryData<string> Shapes => [.. Edits.Keys];

    [Theory]
    [MemberData(nameof(Shapes))]
    public void An_imported_cluster_needs_no_change_and_a_new_host_gets_an_equivalent_manifest(string shape)
    {
        (EtcdTopology topology, string[] manifests) = Import(shape);

        Assert.All(topology.Members.Zip(manifests), host =>
        {
            string desired = EtcdManifest.Write(topology, host.First);
            Assert.Equal("", ManifestDrift.Of(EtcdPod.Parse(host.Second)!, EtcdPod.Parse(desired)!));
            Assert.Equal(host.Second, BootstrapFlags.Keep(topology, desired, host.Second));
        });
    }

    [Theory]
    [MemberData(nameof(Shapes))]
    public void An_upgrade_changes_only_the_image(string shape)
    {
        (EtcdTopology topology, string[] manifests) = Import(shape);
        EtcdTopology upgraded = topology with { ImageTag = "3.5.30-0", ImageDigest = null };

        string? edited = new KeptManifest(manifests[1], ManifestChange.EtcdVersion).Edit(upgraded, upgraded.Members[1]);

        Assert.Equal(manifests[1].Replace(EtcdPod.Parse(manifests[1])!.Image, EtcdImage.For(upgraded), StringComparison.Ordinal), edited);
    }

    [Theory]
    [MemberData(nameof(Shapes))]
    public void An_upgrade_to_the_next_minor_version_changes_only_the_image_and_the_experimental_flags(string shape)
    {
        (EtcdTopology topology, string[] manifests) = Import(shape);
        EtcdTopology upgraded = topology with { ImageTag = "3.6.8-0", ImageDigest = null };

        string edited = new KeptManifest(manifests[1], ManifestChange.EtcdVersion).Edit(upgraded, upgraded.Members[1])!;

        Assert.Equal(
            Without("image:|--experimental-", manifests[1]), Without("image:|--experimental-|--feature-gates|--watch-progress", edited));
    }

    [Theory]
    [MemberData(nameof(Shapes))]
    public void A_repair_or_a_restore_changes_only_the_bootstrap_flags(string shape)
    {
        (EtcdTopology topology, string[] manifests) = Import(shape);
        EtcdTopology restored = topology with { InitialClusterToken = "restored" };

        string edited = new KeptManifest(manifests[2], ManifestChange.Identity).Edit(restored, restored.Members[2])!;

        Assert.Contains("--initial-cluster-token=restored", edited, StringComparison.Ordinal);
        Assert.Equal(Without("--initial-cluster", manifests[2]), Without("--initial-cluster", edited));
    }

    [Theory]
    [MemberData(nameof(Shapes))]
    public void A_new_address_replaces_the_old_one_and_changes_nothing_else(string shape)
    {
        (EtcdTopology topology, string[] manifests) = Import(shape);
        EtcdTopology moved = topology with { Members = [.. topology.Members.SkipLast(1), topology.Members[2].At("10.0.0.80")] };

        string edited = new KeptManifest(manifests[2], ManifestChange.Identity) { OldAddress = "10.0.0.8" }.Edit(moved, moved.Members[2])!;

        Assert.Equal(
            Without("-state=", manifests[2]).Replace("10.0.0.8:", "10.0.0.80:", StringComparison.Ordinal), Without("-state=", edited));
        Assert.Equal("", ManifestDrift.Of(EtcdPod.Parse(edited)!, EtcdPod.Parse(EtcdManifest.Write(moved, moved.Members[2]))!));
    }

    [Theory]
    [InlineData("    - etcd\n", "$0    - --no-such-flag\n")]
    [InlineData("    - etcd\n", "$0    - --auto-compaction-retention=7d\n")]
    [InlineData("    - etcd\n", "$0    - --log-package-levels=etcdserver=DEBUG\n")]
    [InlineData("listen-peer-urls=https://10.0.0.8", "listen-peer-urls=https://10.0.0.99")]
    [InlineData("peer-trusted-ca-file=.*", "peer-trusted-ca-file=/etc/kubernetes/pki/etcd/old.crt")]
    public void A_repair_does_not_keep_a_manifest_with_which_the_member_cannot_start(string pattern, string replacement)
    {
        (EtcdTopology topology, string[] manifests) = Import("comments");

        Assert.Null(new KeptManifest(Regex.Replace(manifests[2], pattern, replacement), ManifestChange.Identity)
            .Edit(topology, topology.Members[2]));
    }

    [Theory]
    [InlineData(EtcdManager.EtcdHa, false)]
    [InlineData(EtcdManager.Kubeadm, true)]
    public void A_repair_or_a_restore_keeps_the_image_only_of_a_stacked_member(EtcdManager manager, bool isKept)
    {
        (EtcdTopology topology, string[] manifests) = Import("comments");
        EtcdTopology newer = topology with { ManagedBy = manager, ImageTag = "3.5.30-0", ImageDigest = null };
        string found = EtcdPod.Parse(manifests[2])!.Image;

        string edited = new KeptManifest(manifests[2], ManifestChange.Identity).Edit(newer, newer.Members[2])!;

        Assert.NotEqual(found, EtcdImage.For(newer));
        Assert.Equal(isKept ? found : EtcdImage.For(newer), EtcdPod.Parse(edited)!.Image);
    }

    [Fact]
    public void A_restore_replaces_discovery_with_the_member_list()
    {
        (EtcdTopology topology, string[] manifests) = Import("comments");
        string found = Regex.Replace(manifests[2], "--initial-cluster=.*", "--discovery-srv=example.com");

        string edited = new KeptManifest(found, ManifestChange.Identity).Edit(topology, topology.Members[2])!;

        Assert.DoesNotContain("--discovery", edited, StringComparison.Ordinal);
        Assert.Contains("--initial-cluster=infra0=", edited, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("key-file", "server.crt")]
    [InlineData("peer-key-file", "server.key")]
    [InlineData("peer-trusted-ca-file", "peer-ca.crt")]
    public void A_certificate_layout_with_shared_files_or_a_separate_peer_CA_is_refused_for_issuing(string flag, string file)
    {
        EtcdTopology topology = Import("comments").Topology with { ExtraArgs = [new(flag, "/etc/kubernetes/pki/etcd/" + file)] };

        Assert.Equal(
            "CertificateLayoutUnsupported",
            Assert.Throws<EtcdCertificateException>(() => topology.Members[0].RequireIssuable(topology)).ErrorId);
    }

    private static (EtcdTopology Topology, string[] Manifests) Import(string shape) => Imported.GetOrAdd(shape, ImportThroughFile);

    // The topology goes through its file, as it does between two commands.
    private static (EtcdTopology Topology, string[] Manifests) ImportThroughFile(string shape)
    {
        ObservedMember[] members =
        [
            .. ManifestImportTests.Members(Golden.Text("kubeadm-1.32.13/infra0/etcd.yaml")).Select(member => member with
            {
                Manifest = Edits[shape].Chunk(2).Aggregate(member.Manifest, (text, edit) =>
                {
                    Assert.Matches(edit[0], text);
                    return Regex.Replace(text, edit[0], edit[1]);
                }),
            }),
        ];
        string file = TopologyFile.Write(ManifestImport.Read(members, new()).Topology);
        return (TopologyRules.Validate(TopologyFile.Read(file, "etcd.yaml")).Topology with { ClusterId = "beef" },
            [.. members.Select(m => m.Manifest)]);
    }

    private static string Without(string pattern, string manifest) => Regex.Replace(manifest, $".*({pattern}).*\n", "");

    private static string[] Flag(string flag) => ["    - etcd\n", $"$0    - {flag}\n"];

    private static string[] Mount(string name, string path, string hostPath) =>
    [
        "    volumeMounts:\n", $"$0    - mountPath: {path}\n      name: {name}\n",
        "  volumes:\n", $"$0  - name: {name}\n    hostPath:\n      path: {hostPath}\n",
    ];
}
