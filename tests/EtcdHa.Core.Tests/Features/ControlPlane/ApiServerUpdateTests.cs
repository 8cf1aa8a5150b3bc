using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

public sealed class ApiServerUpdateTests
{
    private static readonly EtcdEndpointHealth Served =
        new() { Endpoint = "https://10.0.0.6:2379", Member = new("infra0", "10.0.0.6"), Healthy = true, Took = default, ClusterId = "a1", IsLearner = false };

    [Fact]
    public void A_healthy_learner_and_a_healthy_member_of_another_cluster_serve_no_API_server()
    {
        Assert.Equal("", ApiServerUpdate.DescribeUnusableMembers([Served, Served]));
        Assert.Equal("infra0: the member is a learner", ApiServerUpdate.DescribeUnusableMembers([Served, Served with { IsLearner = true }]));
        Assert.Equal("the members belong to different clusters: a1, b2", ApiServerUpdate.DescribeUnusableMembers([Served, Served with { ClusterId = "b2" }]));
        Assert.Equal(
            "infra0: connection refused", ApiServerUpdate.DescribeUnusableMembers([Served, Served with { Healthy = false, ClusterId = null, Error = "connection refused" }]));
    }
}
