using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Features.Restore;

namespace EtcdHa.Core.Tests.Features.Restore;

public sealed class RestoreScopeTests
{
    private static readonly EtcdTopology Production = At("10.0.0.6");
    private static readonly EtcdTopology Elsewhere = At("10.0.1.6");
    private static readonly ApiServerEndpoint[] OfProduction = [new("https://10.0.0.6:2379", null)];

    [Theory]
    [InlineData("https://10.0.0.6:2380", "https://10.0.0.6:2379", false)]
    [InlineData("http://localhost:2380", "https://10.0.0.6:2379", false)]
    [InlineData("http://localhost:2380", "https://127.0.0.1:2379", false)]
    [InlineData("http://localhost:2380", "https://10.0.1.6:2379", true)]
    [InlineData("https://10.0.1.6:2380", "https://10.0.1.6:2379", true)]
    public void Only_a_snapshot_from_other_hosts_may_be_a_drill(string peerUrl, string clientUrl, bool expected)
    {
        EtcdSnapshotMember saved = new("a1", "infra0") { PeerUrls = [peerUrl], ClientUrls = [clientUrl] };

        Assert.Equal(expected, RestoreScope.Of(new([]), Production, [saved]).MayBeDrill);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_drill_leaves_the_API_server_of_production_alone_even_if_it_is_down(bool isCopy)
    {
        RestoreRequest request = new([]) { IsCopy = isCopy, Original = isCopy ? Production : null };
        RestoreScope scope = RestoreScope.Of(request, Elsewhere, [Saved("https://10.0.0.6:2379")]);

        Assert.Equal(EtcdUse.OtherCluster, scope.UseAfterRestore(EtcdUse.Unknown, OfProduction));
        Assert.False(scope.MayStopControllers(EtcdUse.Unknown));
        Assert.True(scope.MayStopControllers(EtcdUse.ThisCluster));
    }

    [Fact]
    public void The_API_servers_follow_a_cluster_that_gets_new_addresses()
    {
        RestoreScope scope = RestoreScope.Of(new([]) { Original = Production }, Elsewhere, [Saved("https://10.0.0.6:2379")]);

        Assert.Equal(EtcdUse.ThisCluster, scope.UseAfterRestore(EtcdUse.Unknown, OfProduction));
        Assert.Equal(EtcdUse.Unknown, scope.UseAfterRestore(EtcdUse.Unknown, [new("https://etcd.example:2379", null)]));
    }

    [Fact]
    public void A_URL_that_all_saved_members_advertise_is_not_an_old_endpoint()
    {
        const string Balancer = "https://etcd.example:2379";
        RestoreScope scope = RestoreScope.Of(new([]) { Original = Production }, Elsewhere, [Saved(Balancer), Saved(Balancer)]);

        Assert.False(scope.HasOldEndpoint([new(Balancer, null)]));
    }

    private static EtcdTopology At(string address) => new() { KubernetesVersion = "v1.33.13", Members = [new("infra0", address)] };

    private static EtcdSnapshotMember Saved(string clientUrl) => new("a1", "infra0") { ClientUrls = [clientUrl] };
}
