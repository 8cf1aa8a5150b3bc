using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

public sealed class MetricsUrlTests
{
    [Theory]
    [InlineData("ETCD_NAME=infra0", "https://10.0.0.6:2379")]
    [InlineData("ETCD_LISTEN_METRICS_URLS=https://10.0.0.6:9979", "https://10.0.0.6:2379")]
    [InlineData("ETCD_LISTEN_METRICS_URLS=https://10.0.0.6:9979,http://0.0.0.0:2382", "http://127.0.0.1:2382")]
    [InlineData("ETCD_LISTEN_METRICS_URLS=http://[::1]:2381", "http://[::1]:2381")]
    public void The_metrics_are_read_from_a_listener_without_TLS_or_else_from_the_client_port(string variable, string expected)
    {
        var topology = new EtcdTopology { KubernetesVersion = "v1.33.4", Members = [new("infra0", "10.0.0.6")] };

        Assert.Equal(expected, $"{ClusterMeasurement.UrlOf(topology, topology.Members[0], EtcdCommandLine.Read([], [variable], []))}");
    }
}
