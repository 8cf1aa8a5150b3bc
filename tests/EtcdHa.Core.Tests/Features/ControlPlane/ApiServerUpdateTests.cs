using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

public sealed class ApiServerUpdateTests
{
    private static readonly EtcdEndpointHealth Served =
        new()
        {
            Endpoint = "https://10.0.0.6:2379",
            Member = new("infra0", "10.0.0.6"),
            Healthy = true,
            Took = default,
            ClusterId = "a1",
            IsLearner = false,
        };

    [Fact]
    public void A_learner_or_a_member_of_another_cluster_is_unusable_for_the_API_server()
    {
        Assert.Equal("", ApiServerUpdate.DescribeUnusableMembers([Served, Served]));
        Wording.Approve(ApiServerUpdate.DescribeUnusableMembers([Served, Served with { IsLearner = true }]));
        Wording.Approve(ApiServerUpdate.DescribeUnusableMembers([Served, Served with { ClusterId = "b2" }]));
        Assert.Equal(
            "infra0: connection refused",
            ApiServerUpdate.DescribeUnusableMembers(
                [Served, Served with { Healthy = false, ClusterId = null, Error = "connection refused" }]));
    }
}
