using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

[Integration]
public sealed class KubeletDelayTests
{
    private const string Current =
        """E1226 00:10:11.123456 812 pod_workers.go:1324] "Error syncing pod, skipping" """
        + """err="failed to \"StartContainer\" for \"etcd\" with CrashLoopBackOff: """
        + """\"back-off 5m0s restarting failed container=etcd pod=etcd-infra2_kube-system(0a1b)\"" pod="kube-system/etcd-infra2" """;

    [Theory]
    [InlineData(Current, "", true)]
    [InlineData("Back-off 40s restarting failed container=etcd pod=etcd-infra2_kube-system(0a1b)", "", true)]
    [InlineData("back-off 5m0s restarting failed container=etcd-backup pod=backup_default(0a1b)", "", false)]
    [InlineData("", "", false)]
    [InlineData(Current, "running", false)]
    [InlineData(Current, "stopped", false)]
    [InlineData(Current, "forces a new cluster", false)]
    public async Task The_kubelet_is_restarted_only_if_etcd_is_in_CrashLoopBackOff_and_is_safe_to_start(
        string journal, string state, bool isRestarted)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        await using ClusterHosts hosts = cluster.Connections();
        hosts.Begin(TestHost.RunOf("20261126T104227Z-00000002"));
        cluster.Topology = cluster.Topology with { InitialClusterToken = "token" };
        cluster.Host.Unit();
        cluster.Host.Journal("", journal + "\n");
        string manifest = EtcdManifest.Write(cluster.Topology, cluster.Member);
        cluster.Host.Write(
            state == "stopped" ? MemberItems.StoppedManifestPath : MemberItems.ManifestPath,
            state == "forces a new cluster"
                ? manifest.Replace("    - etcd\n", "    - etcd\n    - --force-new-cluster\n", StringComparison.Ordinal)
                : manifest);
        if (state == "running")
        {
            cluster.StartEtcd(cluster.Member.Name);
        }

        await new KubeletDelay(cluster.Topology, hosts, OperationLog.Silent, TimeProvider.System)
            .ClearAsync(cluster.Member, TestContext.Current.CancellationToken);

        Assert.Equal(isRestarted ? [$"restart -- {MemberItems.KubeletUnit}"] : [], cluster.Host.SystemctlCalls);
    }

    [Fact]
    public async Task A_kubelet_that_cannot_be_restarted_is_a_warning()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        await using ClusterHosts hosts = cluster.Connections();
        hosts.Begin(TestHost.RunOf("20261126T104227Z-00000002"));
        cluster.Topology = cluster.Topology with { InitialClusterToken = "token" };
        cluster.Host.Unit(onRestart: "exit 1");
        cluster.Host.Journal("", Current + "\n");
        cluster.Host.Write(MemberItems.ManifestPath, EtcdManifest.Write(cluster.Topology, cluster.Member));
        List<string> warnings = [];

        await new KubeletDelay(cluster.Topology, hosts, new OperationLog(_ => { }, warnings.Add), TimeProvider.System)
            .ClearAsync(cluster.Member, TestContext.Current.CancellationToken);

        Assert.StartsWith(cluster.Member.Name, Assert.Single(warnings), StringComparison.Ordinal);
    }
}
