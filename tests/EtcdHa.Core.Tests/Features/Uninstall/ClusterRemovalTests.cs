using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Features.Uninstall;

/// <summary>What is decided on when members are taken off: the hosts and the cluster as they are then, and who was chosen.</summary>
[Integration]
public sealed class ClusterRemovalTests
{
    private readonly RunEvents _events = new() { HostFailed = (member, error) => Assert.Fail($"{member}: {error}") };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_etcd_that_began_to_run_while_the_question_was_open_is_not_ended_unasked()
    {
        await using TestCluster cluster = await RunningAsync("infra1", "infra2");
        await using ClusterHosts hosts = cluster.Connections();
        ClusterRemoval removal = Removal(cluster, hosts, new FakeHealth { Leader = "infra2", IsHealthy = (_, m) => m.Name != "infra1" });
        IReadOnlyList<EtcdMember> asked = await removal.ObserveAsync([cluster.Member], Token);
        cluster.StartEtcd("infra0");

        await RequireKeptAsync(cluster, removal, asked, endsCluster: false);
    }

    [Fact]
    public async Task A_cluster_of_which_a_member_is_to_stay_does_not_end()
    {
        await using TestCluster cluster = await RunningAsync("infra0", "infra1", "infra2");
        await using ClusterHosts hosts = cluster.Connections();
        ClusterRemoval removal = Removal(cluster, hosts, new FakeHealth());
        IReadOnlyList<EtcdMember> asked = await removal.ObserveAsync(cluster.Topology.Members, Token);

        await RequireKeptAsync(cluster, removal, [.. asked.Take(2)], endsCluster: true);
    }

    private static async Task RequireKeptAsync(TestCluster cluster, ClusterRemoval removal, IReadOnlyList<EtcdMember> members, bool endsCluster)
    {
        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => removal.RemoveAsync(members, endsCluster, TimeSpan.FromSeconds(1), _ => { }, Token));

        Assert.Equal("QuorumNotKept", error.ErrorId);
        Assert.All(members, member => Assert.Equal("manifest", cluster[member.Name].Read(MemberSteps.ManifestPath)));
    }

    private static async Task<TestCluster> RunningAsync(params string[] running)
    {
        TestCluster cluster = await TestCluster.CreateAsync(3);
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            cluster[member.Name].Unit();
            cluster[member.Name].Write(MemberSteps.ManifestPath, "manifest");
        }

        running.ToList().ForEach(member => cluster.StartEtcd(member));
        return cluster;
    }

    private ClusterRemoval Removal(TestCluster cluster, ClusterHosts hosts, FakeHealth health)
    {
        hosts.Begin(TestHost.RunOf("20261126T104227Z-00000002"));
        var settings = new OperationSettings { HealthTimeout = TimeSpan.FromSeconds(1), StabilityPeriod = TimeSpan.Zero };
        var quorumGuard = new QuorumGuard(cluster.Topology, hosts, health, settings, OperationLog.Silent, TimeProvider.System);
        return new ClusterRemoval(cluster.Context(hosts, health).With(_events), quorumGuard);
    }
}
