using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Engine;

namespace EtcdHa.Core.Tests.Features.Install;

[Integration]
public sealed class CaKeyPlacementTests
{
    private const string CaKey = "/etc/kubernetes/pki/etcd/ca.key";

    [Theory]
    [InlineData(null, "infra0")]
    [InlineData("infra1", "infra1")]
    [InlineData("none", "none")]
    public async Task A_first_build_plans_the_key_for_the_named_member_or_else_the_first(string? given, string expected)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(2);
        cluster.Topology = cluster.Topology with { CaKeyHost = given };

        EtcdPlan plan = await cluster.PlanAsync();

        Assert.Equal(expected, plan.Topology.CaKeyHost);
        Assert.Equal(expected == "none" ? [] : [expected], plan.Steps.Where(s => s.Target == CaKey).Select(s => s.Member!.Name));
    }

    [Fact]
    public async Task A_wiped_first_host_gets_no_key_unless_the_topology_names_it()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(2);
        cluster.Topology = cluster.Topology with { CaKeyHost = "none" };
        EtcdOperation run = await cluster.RunAsync(await cluster.PlanAsync());
        cluster.Topology = run.Topology with { CaKeyHost = null };
        Directory.Delete(cluster.Host["/etc/kubernetes/pki"], recursive: true);
        File.Delete(cluster.Host["/etc/kubernetes/manifests/etcd.yaml"]);

        Assert.DoesNotContain((await cluster.PlanAsync()).Steps, s => s.Target == CaKey);
        cluster.Chosen = [cluster.Member];
        Assert.DoesNotContain((await cluster.PlanAsync()).Steps, s => s.Target == CaKey);
    }

    [Fact]
    public async Task The_choice_of_a_first_build_is_recorded_and_the_next_plan_is_empty()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        string file = cluster.StagingPath + ".yaml";
        TopologyFiles.Export(cluster.Topology, file, withSchema: false, replace: false);
        EtcdTopology held = cluster.Topology = TopologyFiles.Load(file);

        EtcdOperation run = await cluster.RunAsync(await cluster.PlanAsync());
        CaKeyPlacement.Record(run.Topology, cluster.StagingPath, text => Assert.Fail($"{text}"));

        Assert.Equal("infra0", TopologyFiles.Load(file).CaKeyHost);
        cluster.Topology = TopologyResolver.ResolveAfterLock(held, cluster.StagingPath);
        Assert.Equal("infra0", cluster.Topology.CaKeyHost);
        Assert.True((await cluster.PlanAsync()).IsEmpty);
    }
}
