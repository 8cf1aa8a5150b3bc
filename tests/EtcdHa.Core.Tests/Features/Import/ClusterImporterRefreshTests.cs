using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Import;

/// <summary>Refreshes a stale topology from the files on the hosts. No etcd runs.</summary>
[Integration]
public sealed class ClusterImporterRefreshTests
{
    [Fact]
    public async Task A_refresh_adopts_a_renamed_member_and_a_SAN_and_a_schedule_and_keeps_the_CA_key_host()
    {
        await using TestCluster cluster = await BuiltAsync();
        EtcdTopology current = cluster.Topology;
        EtcdTopology stale = current with
        {
            Members = [cluster.Member with { Name = "old" }, current.Members[1]],
            CaKeyHost = "old",
            ServerCertSans = [],
            BackupSchedule = new() { KeepLast = 1 },
        };
        string[] before = [.. current.Members.Select(m => cluster[m.Name].Snapshot())];

        EtcdTopology refreshed = await RefreshAsync(cluster, stale);

        Assert.Equal(["infra0", "infra1"], refreshed.Members.Select(m => m.Name));
        Assert.All(refreshed.Members, member => Assert.Equal(["etcd.example.org"], refreshed.ServerCertSans.Concat(member.ServerCertSans)));
        Assert.Equal(("infra0", 48), (refreshed.CaKeyHost, refreshed.BackupSchedule?.KeepLast));
        Assert.Equal(before, current.Members.Select(m => cluster[m.Name].Snapshot()));
    }

    [Fact]
    public async Task A_refresh_adopts_the_IDs_of_a_restore_and_the_removal_of_the_CA_key()
    {
        await using TestCluster cluster = await BuiltAsync();
        File.Delete(cluster.Host["/etc/kubernetes/pki/etcd/ca.key"]);

        EtcdTopology refreshed =
            await RefreshAsync(cluster, cluster.Topology with { InitialClusterToken = "before-restore", ClusterId = "a1" });

        Assert.Equal(
            (cluster.Topology.ClusterId, cluster.Topology.InitialClusterToken, EtcdTopology.NoCaKeyHost),
            (refreshed.ClusterId, refreshed.InitialClusterToken, refreshed.CaKeyHost));
    }

    [Fact]
    public async Task A_refresh_of_a_stacked_cluster_lists_a_new_node_and_keeps_a_host_that_the_operator_has_listed()
    {
        await using TestCluster cluster = await BuiltAsync();
        cluster["infra1"].Write(HostApiServer.Path, "");
        EtcdTopology stale = cluster.Topology with
        {
            ManagedBy = EtcdManager.Kubeadm,
            Members = [cluster.Member],
            ControlPlane = [new EtcdSshTarget("10.0.0.6"), new EtcdSshTarget("10.0.0.20")],
        };

        EtcdTopology file = stale.WithHostStateOf(await RefreshAsync(cluster, stale));

        Assert.Equal(["10.0.0.6", "10.0.0.20", "10.0.0.7"], file.ControlPlaneHosts().Select(host => host.HostName));
    }

    private static async Task<TestCluster> BuiltAsync()
    {
        TestCluster cluster = await TestCluster.CreateAsync(2);
        cluster.Topology = cluster.Topology with { ServerCertSans = ["etcd.example.org"], BackupSchedule = new() { KeepLast = 48 } };
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            cluster[member.Name].EmulateBackupTimer();
        }

        EtcdTopology built = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        foreach (EtcdMember member in built.Members)
        {
            cluster[member.Name].WriteWal(built, member);
        }

        cluster.Topology = built with { ClusterId = EtcdIds.Hex(EtcdIds.ClusterId(built)), IsTokenGenerated = false };
        return cluster;
    }

    private static async Task<EtcdTopology> RefreshAsync(TestCluster cluster, EtcdTopology stale)
    {
        TopologyStore.WriteStaged(stale, cluster.StagingPath);
        ClusterContext context = ClusterImporterTests.ContextOf(cluster, stale);
        await using ClusterHosts hosts = context.Hosts;
        var importer = new ClusterRefresh(context, new FakeEtcdClient());
        return (await importer.ObserveAsync(TestContext.Current.CancellationToken))!.Topology;
    }
}
