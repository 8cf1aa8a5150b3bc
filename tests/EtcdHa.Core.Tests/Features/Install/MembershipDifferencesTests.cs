using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Features.Install;

public sealed class MembershipDifferencesTests
{
    private static readonly EtcdTopology Topology = Samples.Guide();

    [Fact]
    public void The_members_of_the_topology_are_no_difference()
        => Assert.Empty(Find(Member("infra0", 6), Member("infra1", 7), Member("infra2", 8)));

    [Fact]
    public void Missing_moved_unstarted_and_foreign_members_are_reported()
        => Wording.Approve(Find(Member("infra0", 9), Member("", 7), Member("web", 5)));

    [Fact]
    public void A_learner_is_reported()
        => Wording.Approve(Find(Member("infra0", 6), Member("infra1", 7), Member("infra2", 8) with { IsLearner = true }));

    [Fact]
    public void An_unreachable_member_and_a_member_of_another_cluster_are_reported()
    {
        EtcdEndpointHealth[] health =
        [
            Health(0) with { Healthy = false, Error = "connection refused" }, Health(1) with { Warning = "runs in cluster 1" }, Health(2),
        ];
        Wording.Approve(
            MembershipDifference.Find(Topology, Topology.Members[0], health, null).Select(d => $"{d.Member} {d.Target}: {d.Actual}"));
    }

    private static IEnumerable<string> Find(params EtcdClusterMember[] members)
        => MembershipDifference.Find(Topology, Topology.Members[0], [Health(0), Health(1), Health(2)], members)
            .Select(d => $"{d.Member} {d.Target}: {d.Actual}, expected {d.Expected}");

    private static EtcdClusterMember Member(string name, int host)
        => new($"{host}", name, [$"https://10.0.0.{host}:2380"], [], IsLearner: false);

    private static EtcdEndpointHealth Health(int index) => new()
    {
        Endpoint = $"https://10.0.0.{6 + index}:2379",
        Member = Topology.Members[index],
        Topology = Topology,
        Healthy = true,
        Took = default,
    };
}
