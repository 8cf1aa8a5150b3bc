using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Engine;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

/// <summary>Three endpoints are healthy, but the etcd at the third endpoint is not the third member.</summary>
public sealed class ClusterObserverTests
{
    private readonly EtcdTopology _topology =
        Make.Topology(members: [new("infra0=10.0.0.6"), new("infra1=10.0.0.7"), new("infra2=10.0.0.8")]);

    [Fact]
    public async Task Two_endpoints_that_lead_to_one_member_count_once()
    {
        EtcdQuorumMember third = await UncountedAsync(memberId: "1", clusterId: "c");

        Assert.Equal(EtcdServingState.Unknown, third.ServingState);
        Wording.Approve(third.Reason);
    }

    [Theory]
    [InlineData("2")]
    [InlineData("7")]
    public async Task A_member_of_another_cluster_does_not_count(string memberId)
    {
        EtcdQuorumMember third = await UncountedAsync(memberId, clusterId: "d");

        Assert.Equal(EtcdServingState.NotServing, third.ServingState);
        Wording.Approve(third.Reason);
    }

    private async Task<EtcdQuorumMember> UncountedAsync(string memberId, string clusterId)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        EtcdEndpointHealth other = (await new FakeHealth().CheckAsync(_topology, token))[2] with
        {
            MemberId = memberId,
            ClusterId = clusterId,
        };
        var health = new FakeHealth { EditRow = row => row.Member == other.Member ? other : row, Listed = other with { Member = null } };

        ClusterView view = await new ClusterObserver(_topology, health, null, TimeProvider.System).ObserveAsync([], token);

        EtcdQuorumDecision decision =
            QuorumRule.Decide(new Disruption(EtcdQuorumAction.Restart, _topology.Members[1]), view, TimeSpan.Zero);
        Assert.Equal((2, 1, 2), (view.Quorum.Healthy, decision.Remaining, decision.Quorum));
        return view.Quorum.Members[2];
    }
}
