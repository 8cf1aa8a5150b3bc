using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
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
        cluster["infra1"].Write(ApiServerFacts.Path, "");
        EtcdTopology stale = cluster.Topology with
        {
            ManagedBy = EtcdManager.Kubeadm,
            Members = [cluster.Member],
            ControlPlane = [new EtcdSshTarget("10.0.0.6"), new EtcdSshTarget("10.0.0.20")],
        };

        EtcdTopology file = stale.WithHostStateOf(await RefreshAsync(cluster, stale, confirms: true));

        Assert.Equal(["10.0.0.6", "10.0.0.20", "10.0.0.7"], file.ControlPlaneHosts().Select(host => host.Host));
    }

    [Fact]
    public async Task A_refresh_takes_no_command_image_or_CA_key_host_from_one_host_of_three_even_if_everything_is_confirmed()
    {
        await using TestCluster cluster = await BuiltAsync(3);
        SetCopyCommand(cluster["infra2"]);
        Edit(cluster["infra2"], MemberItems.ManifestPath, "image: .*", "image: evil.example/etcd:3.5.99-0");
        cluster["infra2"].Write("/etc/kubernetes/pki/etcd/ca.key", "x");
        File.Delete(cluster.Host["/etc/kubernetes/pki/etcd/ca.key"]);

        EtcdTopology refreshed = await RefreshAsync(cluster, cluster.Topology, confirms: true);

        Assert.Equal(
            (EtcdImage.For(cluster.Topology), cluster.Topology.BackupSchedule, EtcdTopology.NoCaKeyHost),
            (EtcdImage.For(refreshed), refreshed.BackupSchedule, refreshed.CaKeyHost));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_copy_command_and_the_argument_of_one_host_are_taken_only_if_they_are_confirmed(bool confirms)
    {
        await using TestCluster cluster = await BuiltAsync(3);
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            SetCopyCommand(cluster[member.Name]);
            Edit(cluster[member.Name], MemberItems.ManifestPath, "    - etcd\n", "$0    - --log-level=warn\n");
        }

        Edit(cluster["infra2"], MemberItems.ManifestPath, "    - etcd\n", "$0    - --max-wals=9\n");
        List<RefreshQuestion> asked = [];

        EtcdTopology refreshed = await RefreshAsync(cluster, cluster.Topology, confirms, asked);

        Assert.Equal(["only the host of infra2", "the hosts of infra0, infra1, infra2"], asked.Select(q => q.Source).Order());
        Assert.Equal(["log-level=warn"], refreshed.ExtraArgs.Select(argument => $"{argument}"));
        Assert.Equal((confirms, confirms), (refreshed.BackupSchedule!.Copy is not null, refreshed.Members[2].ExtraArgs.Count == 1));
    }

    [Fact]
    public async Task A_refresh_stops_if_a_member_that_only_one_host_confirms_is_declined()
    {
        await using TestCluster cluster = await BuiltAsync();

        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => RefreshAsync(cluster, cluster.Topology with { Members = [cluster.Member] }));

        Assert.Equal(EtcdError.RefreshUnconfirmed, error.Id);
    }

    [Fact]
    public async Task A_refresh_keeps_the_version_during_an_unfinished_upgrade()
    {
        await using TestCluster cluster = await BuiltAsync(3);
        foreach (string name in (string[])["infra0", "infra1"])
        {
            Edit(cluster[name], MemberItems.ManifestPath, @"(image: .*:\d+\.\d+)\..*", "$1.99-0");
            cluster[name].Write($"{OperationRecord.Folder}/Upgrade", new UpgradeRecord("3.5.99").ToJson());
        }

        Assert.Equal(EtcdImage.For(cluster.Topology), EtcdImage.For(await RefreshAsync(cluster, cluster.Topology, confirms: true)));
    }

    private static void SetCopyCommand(TestHost host)
        => Edit(host, BackupUnits.ScriptPath, "\"Copy\":null", """
            "Copy":{"Command":"id > /root/x","Timeout":"00:10:00"}
            """);

    private static void Edit(TestHost host, string path, string pattern, string replacement)
        => File.WriteAllText(host[path], Regex.Replace(host.Read(path), pattern, replacement));

    [Theory]
    [InlineData(null, Redaction.Mark)]
    [InlineData(Redaction.Mark, Redaction.Mark)]
    [InlineData("hunter2", "hunter2")]
    public async Task A_refresh_takes_a_secret_value_only_if_the_operator_has_put_it_in_the_topology(string? before, string expected)
    {
        await using TestCluster cluster = await BuiltAsync(variables: [new("API_TOKEN=hunter2")]);

        EtcdTopology refreshed = await RefreshAsync(
            cluster, cluster.Topology with { ExtraEnvs = before is null ? [] : [new("API_TOKEN", before)] }, confirms: true);

        Assert.All(refreshed.Members, member => Assert.Equal([new("API_TOKEN", expected)], refreshed.For(member).ExtraEnvs));
    }

    private static async Task<TestCluster> BuiltAsync(int members = 2, EtcdEnvironmentVariable[]? variables = null)
    {
        TestCluster cluster = await TestCluster.CreateAsync(members);
        cluster.Topology = cluster.Topology with { ExtraEnvs = variables ?? [] };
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

        cluster.Topology = built with { ClusterId = EtcdIds.Hex(EtcdIds.ClusterId(built)), InitialClusterTokenGenerated = false };
        return cluster;
    }

    private static async Task<EtcdTopology> RefreshAsync(
        TestCluster cluster, EtcdTopology stale, bool confirms = false, List<RefreshQuestion>? asked = null)
    {
        TopologyRecorder.WriteStaged(stale, cluster.StagingPath);
        ClusterContext context = ClusterImporterTests.ContextOf(cluster, stale);
        await using ClusterHosts hosts = context.Hosts;
        var importer = new ClusterRefresh(context, new FakeEtcdClient())
        {
            Confirm = questions =>
            {
                asked?.AddRange(questions);
                return Task.FromResult(confirms);
            },
        };
        return (await importer.ObserveAsync(TestContext.Current.CancellationToken))!.Topology;
    }
}
