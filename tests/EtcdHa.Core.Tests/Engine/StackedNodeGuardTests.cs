using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Engine;

[Integration]
public sealed class StackedNodeGuardTests
{
    [Fact]
    public async Task The_commands_that_move_the_only_node_keep_the_names_of_its_API_server()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Topology = cluster.Topology with { ManagedBy = EtcdManager.Kubeadm };
        CertificateProfile profile = Make.Profile(KubeadmCertificates.ServerName, new("api.example.com", "10.96.0.1"));
        cluster.Host.Write($"{cluster.Topology.CertificatesDir}/apiserver.crt", Make.Leaf(Make.Ca(), profile).Pem);
        ChangeMemberRequest move = new(cluster.Member, cluster.Member.At("10.0.1.6"));

        EtcdHaException refusal = await Assert.ThrowsAnyAsync<EtcdHaException>(() => cluster.Context().GuardedAsync(move));

        Assert.Equal(EtcdError.ManagedByOtherTool, refusal.Id);
        Wording.Mentions(refusal.RecommendedAction, "api.example.com", "10.96.0.1");
    }
}
