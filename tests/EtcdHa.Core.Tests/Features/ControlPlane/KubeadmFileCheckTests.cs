using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

public sealed class KubeadmFileCheckTests
{
    [Theory]
    [InlineData("https://10.0.0.6:2379", null)]
    [InlineData("https://10.0.0.6:2382", null)]
    [InlineData("https://10.0.0.6:2383", EtcdExternalState.WrongPort)]
    [InlineData("http://10.0.0.6:2382", EtcdExternalState.NotHttps)]
    [InlineData("https://10.9.9.9:2379", EtcdExternalState.NotMember)]
    public async Task An_HTTP_endpoint_must_be_the_client_port_or_the_HTTP_port_of_a_member(string url, EtcdExternalState? failure)
    {
        EtcdTopology topology = Samples.Guide() with { ExtraArgs = [new("listen-client-http-urls", "https://0.0.0.0:2382")] };
        string text = $"""
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: ClusterConfiguration
            etcd:
              external:
                endpoints: ["https://10.0.0.6:2379", "https://10.0.0.7:2379", "https://10.0.0.8:2379"]
                httpEndpoints: ["{url}"]
                caFile: /ca.crt
                certFile: /client.crt
                keyFile: /client.key
            """;
        KubeadmFileCheck check = new(topology, new(Path.GetFullPath("no-staging")), new("kubeadm.yaml", text), DateTimeOffset.UnixEpoch);

        IReadOnlyList<EtcdExternalEndpoint> rows = await check.CheckOnWorkstationAsync(TestContext.Current.CancellationToken);

        Assert.Equal(failure, rows.SingleOrDefault(row => row.State != EtcdExternalState.Ok)?.State);
        Assert.Single(rows, row => row.Endpoint == url);
    }
}
