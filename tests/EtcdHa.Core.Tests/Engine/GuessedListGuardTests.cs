using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Engine.Collect;

namespace EtcdHa.Core.Tests.Engine;

[Integration]
public sealed class GuessedListGuardTests
{
    [Theory]
    [InlineData(1, true)]
    [InlineData(500, false)]
    public async Task A_guard_counts_the_keys_before_it_lets_a_quorum_confirm_a_guessed_list(long revision, bool isGuessed)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        EtcdTopology topology = cluster.Topology with { ManagedBy = EtcdManager.Kubeadm, MemberListGuessed = true };
        FakeHealth etcd = new() { Served = new(revision, Keys: revision - 1) };
        FactCollector collector = new(topology, cluster.StagingPath, cluster.Hosts, etcd, new(3), TimeProvider.System);

        ClusterFacts facts =
            await collector.ReadAsync(topology, topology.Members, FactParts.Quorum, TestContext.Current.CancellationToken);

        Assert.True(facts.HasQuorum);
        Assert.Equal(isGuessed, facts.ListVerdict.Is(MemberListDoubt.MayBeIncomplete));
    }
}
