using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Tests.Engine;

namespace EtcdHa.Core.Tests.Features.Import;

public sealed partial class ClusterImporterTests
{
    [Fact]
    public async Task An_import_leaves_secret_variables_on_the_host_and_the_next_plan_is_empty()
    {
        const string Sidecar = """
            {"spec":{"containers":[{"name":"etcd"},{"name":"copy","image":"rclone","env":[{"name":"API_TOKEN","value":"hunter3"}]}]}}
            """;
        await using TestCluster cluster = await BuiltAsync(2, topology => topology with
        {
            ExtraEnvs = [new("AWS_SECRET_ACCESS_KEY=hunter2"), new("ETCD_AUTH_TOKEN=simple"), new("HTTP_PROXY=http://me:hunter4@proxy")],
            Patches = [new(EtcdPatchType.Strategic, Sidecar)],
        });
        Directory.Delete(cluster.StagingPath, recursive: true);

        ImportedCluster found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster));

        Assert.DoesNotContain("hunter", TopologyFile.Write(found.Topology), StringComparison.Ordinal);
        Assert.Contains(new("ETCD_AUTH_TOKEN=simple"), found.Topology.ExtraEnvs);
        Stage(found, cluster.StagingPath);
        cluster.Topology = found.Topology;
        Assert.Equal([], (await cluster.PlanAsync()).Steps.Where(s => s.Change != EtcdChange.Unchanged).Select(s => $"{s}"));
    }

    [Fact]
    public async Task A_changed_manifest_keeps_the_secret_that_the_topology_lacks()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(1);
        cluster.Topology = cluster.Topology with { ExtraEnvs = [new("AWS_SECRET_ACCESS_KEY=hunter2")] };
        EtcdTopology built = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;

        cluster.Topology = built with { ExtraEnvs = [new("AWS_SECRET_ACCESS_KEY", Redaction.Mark)], ExtraArgs = [new("max-wals=7")] };
        await cluster.RunAsync(await cluster.PlanAsync());

        Assert.Contains("--max-wals=7", cluster.Host.Read(MemberItems.ManifestPath), StringComparison.Ordinal);
        Assert.Contains("value: hunter2", cluster.Host.Read(MemberItems.ManifestPath), StringComparison.Ordinal);
    }
}
