using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

/// <summary>Runs the real host scripts to find the settings that make a member's next start unsafe, in each of their spellings.</summary>
[Integration]
public sealed class NextStartRuleTests
{
    private const string Force = "ForceNewClusterSet";
    private const string Mismatch = "DataDirectoryMismatch";
    private const string NotMounted = "DataDirectoryNotMounted";
    private const string Node = "KubeletBelongsToCluster";
    private const string Command = "command: [etcd, --data-dir=/data";

    private static readonly EtcdTopology Topology = new() { KubernetesVersion = "v1.33.13", Members = [new("infra0", "10.0.0.6")] };

    [Theory]
    [InlineData(Command + "]", null)]
    [InlineData(Command + ", --force-new-cluster]", Force)]
    [InlineData(Command + ", -force-new-cluster=T]", Force)]
    [InlineData(Command + ", --force-new-cluster, 'false']", Force)]
    [InlineData(Command + ", --force-new-cluster=false]", null)]
    [InlineData(Command + ", --force-new-cluster, --force-new-cluster=0]", null)]
    [InlineData(Command + "], args: [--force-new-cluster=1]", Force)]
    [InlineData(Command + "], env: [{name: ETCD_FORCE_NEW_CLUSTER, value: 'TRUE'}]", Force)]
    [InlineData(Command + "], env: [{name: ETCD_FORCE_NEW_CLUSTER, value: 'false'}]", null)]
    [InlineData("command: [/bin/sh, -ec, 'exec etcd --data-dir /data \"--force-new-cluster\"; true']", Force)]
    [InlineData("command: [sh, -c], args: ['ETCD_FORCE_NEW_CLUSTER=true etcd --data-dir=/data']", Force)]
    [InlineData("command: [etcd, --config-file, /config/forced.yaml]", Force)]
    [InlineData("command: [etcd], env: [{name: ETCD_CONFIG_FILE, value: /config/forced.yaml}]", Force)]
    [InlineData("command: [etcd, --config-file=/config/plain.yaml]", null)]
    public async Task Force_new_cluster_is_found_in_any_spelling(string container, string? expected)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/etcd/forced.yaml", "data-dir: /data\nforce-new-cluster: true\n");
        host.Write("/etc/etcd/plain.yaml", "data-dir: /data\n# force-new-cluster: true\nforce-new-cluster: false\n");
        host.Write(MemberItems.StoppedManifestPath, Pod(container));

        Assert.Equal((expected, null), await JudgeAsync(host));
    }

    [Theory]
    [InlineData("/data/", "/var/lib/etcd/", "", null, null)]
    [InlineData("/data/etcd", "/var/lib", "", null, null)]
    [InlineData("/data", "/var/lib", "etcd", null, null)]
    [InlineData("/data", "/var/lib/link", "", null, null)]
    [InlineData("/data", "/var/lib/restored", "", Mismatch, Mismatch)]
    [InlineData("/data", "/var/lib", "restored", Mismatch, Mismatch)]
    [InlineData("/var/lib/etcd", "/var/lib/etcd", "", Mismatch, Mismatch)]
    [InlineData("/data", "/var/lib/empty", "", Mismatch, null)]
    public async Task The_data_directory_is_resolved_through_the_volumes(
        string flag, string hostPath, string subPath, string? kept, string? replaced)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/var/lib/etcd/member/wal/0.wal", "");
        host.Write("/var/lib/restored/member/wal/0.wal", "");
        host.Write("/var/lib/empty/member/snap/db", "");
        File.CreateSymbolicLink(host["/var/lib/link"], "etcd");
        host.Write(MemberItems.ManifestPath, Pod($"command: [etcd, --data-dir={flag}]", hostPath, subPath));

        Assert.Equal((kept, replaced), await JudgeAsync(host));
    }

    [Fact]
    public void All_path_flags_are_translated_to_host_paths()
    {
        ObservedPod pod = ObservedPod.Read(
            Pod(Command + ", --wal-dir=/data/log, --cert-file=/config/../config/a.crt, --key-file=/database/a.key]"))!;
        Assert.Equal(["/var/lib/etcd", "/var/lib/etcd/log", "/etc/etcd/a.crt", "/database/a.key"], pod.Flags.Select(f => f.Value));
    }

    [Theory]
    [InlineData("/etc/fstab", "/dev/sdb /var/lib/etcd/ ext4 nofail 0 0", true, NotMounted)]
    [InlineData("/etc/fstab", "/dev/sdb\t/var/lib/etcd/member/wal ext4 defaults\n", false, NotMounted)]
    [InlineData("/etc/fstab", "/dev/sdb /var/lib/etcd ext4 noauto\n", false, NotMounted)]
    [InlineData("/etc/fstab", "/dev/sdb /var/lib/etcd ext4 noauto\n", true, null)]
    [InlineData(
        "/etc/fstab", "#/dev/sdb /var/lib/etcd ext4 defaults\n/dev/sdc /var/lib/et ext4 defaults\n\n/dev/sdd none swap sw\n", false, null)]
    [InlineData("/etc/fstab", "/dev/sda / ext4 defaults\n/dev/sdb /var/lib ext4 defaults\n", false, null)]
    [InlineData("/etc/systemd/system/var-lib-etcd.mount", "[Mount]\nWhat=/dev/sdb\nWhere=/var/lib/etcd\n", false, NotMounted)]
    public async Task A_configured_file_system_must_be_mounted(string file, string text, bool hasLog, string? expected)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(file, text);
        host.Write(hasLog ? "/var/lib/etcd/member/wal/0.wal" : "/var/lib/etcd/empty", "");

        Assert.Equal((expected, expected), await JudgeAsync(host));
    }

    [Theory]
    [InlineData("$ARGS", "Environment=\"ARGS=--bootstrap-kubeconfig=/etc/none --kubeconfig=/etc/node.conf\"", Node)]
    [InlineData("$ARGS", "Environment=\"ARGS=--bootstrap-kubeconfig=/etc/none --kubeconfig=/etc/none\"", null)]
    [InlineData("$ARGS", "EnvironmentFiles=/etc/default/kubelet (ignore_errors=yes)", Node)]
    [InlineData("--bootstrap-kubeconfig /etc/node.conf", "", Node)]
    [InlineData("--config=/etc/standalone.yaml", "Environment=ARGS=--kubeconfig=/etc/node.conf", null)]
    public async Task A_kubelet_with_an_existing_kubeconfig_belongs_to_a_cluster(string arguments, string environment, string? expected)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/node.conf", "");
        host.Write("/etc/default/kubelet", "ARGS='--kubeconfig=/etc/node.conf'\n");
        File.AppendAllText(
            Path.Combine(host.Root, "unit"), $"ExecStart={{ argv[]=/usr/bin/kubelet {arguments} ; pid=0 }}\n{environment}\n");

        Assert.Equal((expected, expected), await JudgeAsync(host));
    }

    private static string Pod(string container, string hostPath = "/var/lib/etcd", string subPath = "") => $$$"""
        spec:
          containers:
          - {{{{container}}}, volumeMounts: [{name: data, mountPath: /data{{{(subPath.Length > 0 ? ", subPath: " + subPath : "")}}}},
              {name: config, mountPath: /config}]}
          volumes:
          - {name: data, hostPath: {path: {{{hostPath}}}}}
          - {name: config, hostPath: {path: /etc/etcd}}
        """;

    // Returns the error IDs of the refusals with the host's manifest and with the topology's.
    private static async Task<(string?, string?)> JudgeAsync(TestHost host)
    {
        EtcdMember member = Topology.Members[0];
        HostEtcd found = await host.Session.QueryAsync(HostEtcd.Query(Topology, member), TestContext.Current.CancellationToken);
        return (NextStartRule.Refusal("h", Topology, member, found)?.ErrorId,
            NextStartRule.WithNewManifest("h", Topology, member, found)?.ErrorId);
    }
}
