using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Tests.Status;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Cluster.Rules;

public sealed class RestoreDowngradeTests
{
    private static readonly ModelHost Exited = ModelHost.Healthy with { Pod = Pod.Exited };

    [Theory]
    [InlineData(5, null)]
    [InlineData(6, "RestoreWouldDowngrade")]
    public void A_survivor_is_not_restored_with_an_etcd_that_is_older_than_its_data(int dataMinor, string? error)
    {
        StatusFacts facts = Casebook.External(Exited).WithHosts(host => host with { Database = host.Summary with { Minor = dataMinor } });

        Assert.Equal(error, new RestoreRequest(facts.Topology.Members) { Survivor = "infra0" }.DataRefusal(facts)?.ErrorId);
    }

    [Fact]
    public void A_snapshot_is_not_restored_on_a_stacked_node_whose_manifest_has_an_older_image()
    {
        StatusFacts facts = Casebook.Stacked(Exited)
            .WithHosts(host => host with { Etcd = FactEdits.WithManifest(host.Etcd, "3.5.16-0", "3.4.23-0") });
        EtcdSnapshot snapshot = facts.Snapshots[0].Content with { ClusterVersion = "3.5.0" };
        var request = new RestoreRequest(facts.Topology.Members) { SnapshotPath = snapshot.Path };

        Assert.Equal("RestoreWouldDowngrade", request.DataRefusal(facts with { Snapshots = [new(snapshot)] })?.ErrorId);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_topology_from_before_kubeadm_upgrade_does_not_refuse_the_restore_of_a_newer_snapshot(bool isRunning)
    {
        StatusFacts facts = Casebook.Stacked(isRunning ? ModelHost.Healthy : Exited).WithHosts(host => host with
        {
            Etcd = host.Etcd with { Manifest = host.Etcd.Manifest!.Replace("3.5.16-0", "3.6.5-0", StringComparison.Ordinal) },
        });
        EtcdSnapshot snapshot = facts.Snapshots[0].Content with { ClusterVersion = "3.6.0" };
        var request = new RestoreRequest(facts.Topology.Members) { SnapshotPath = snapshot.Path, RollsBack = true };

        Assert.Null(request.DataRefusal(facts with { Snapshots = [new(snapshot)] }));
        Assert.Null(FreshnessRule.ContentRefusal(facts, request));
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "LocalStateStale")]
    public void A_topology_from_before_kubeadm_upgrade_refuses_a_repair_only_if_the_node_has_no_manifest(bool hasManifest, string? error)
    {
        StatusFacts facts = Casebook.Stacked(ModelHost.Healthy, ModelHost.Healthy, Exited);
        EtcdMember member = facts.Topology.Members[2];
        facts = facts.WithHosts(host => host with
        {
            Etcd = hasManifest || host.Member != member
                ? FactEdits.WithManifest(host.Etcd, "3.5.16-0", "3.6.5-0")
                : host.Etcd with { Manifest = null },
        });

        Assert.Equal(error, FreshnessRule.ContentRefusal(facts, new RepairMemberRequest(member, member))?.ErrorId);
    }

    [Fact]
    public void The_version_of_the_data_is_read_from_a_database()
    {
        using FileStream database = File.OpenRead(Golden.PathOf("snapshots/3.6.14/snapshot.db"));

        Assert.Equal("3.6.0", SnapshotContent.ReadVersion(database, TestContext.Current.CancellationToken));
    }
}
