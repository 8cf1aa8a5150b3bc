using EtcdHa.Core.Documents.Kubeadm;

namespace EtcdHa.Core.Tests.Documents.Kubeadm;

/// <summary>Reading and editing the external etcd section of a ClusterConfiguration.</summary>
public sealed class ObservedExternalEtcdTests
{
    private const string Text = """
        apiServer: {}
        apiVersion: kubeadm.k8s.io/v1beta4
        etcd:
          external:
            caFile: /etc/kubernetes/pki/etcd/ca.crt
            endpoints:
            - https://10.0.0.6:2379
            - https://10.0.0.7:2379
            keyFile: /etc/kubernetes/pki/apiserver-etcd-client.key
        kind: ClusterConfiguration
        kubernetesVersion: v1.34.0
        somethingNew: true

        """;

    private static readonly string[] New = ["https://10.0.0.7:2379", "https://10.0.0.8:2379", "https://[fd00::9]:2379"];

    [Fact]
    public void Replacing_the_endpoints_changes_nothing_else()
    {
        string changed = ObservedExternalEtcd.With(Text, "a ConfigMap", New)!;

        Assert.Equal(["https://10.0.0.6:2379", "https://10.0.0.7:2379"], ObservedExternalEtcd.Read(Text, "a ConfigMap").Endpoints);
        Assert.Equal(New, ObservedExternalEtcd.Read(changed, "a ConfigMap").Endpoints);
        Assert.Equal(Others(Text), Others(changed));
    }

    [Fact]
    public void HTTP_endpoints_are_replaced_only_if_they_equal_the_old_endpoints()
    {
        string same = Text.Replace(
            "    keyFile",
            "    httpEndpoints:\n    - https://10.0.0.6:2379\n    - https://10.0.0.7:2379\n    keyFile",
            StringComparison.Ordinal);
        string other = Text.Replace(
            "    keyFile", "    httpEndpoints:\n    - https://10.0.0.6:2378\n    keyFile", StringComparison.Ordinal);

        Assert.Equal(2, ObservedExternalEtcd.With(same, "it", New)!.Split("10.0.0.8").Length - 1);
        Assert.Contains("10.0.0.6:2378", ObservedExternalEtcd.With(other, "it", New), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd: {local: {dataDir: /var/lib/etcd}}")]
    [InlineData("etcd: {external: {endpoints: ['https://10.0.0.6:2379']}}")]
    public void A_configuration_without_a_block_list_of_endpoints_is_not_changed(string etcd)
        => Assert.Null(ObservedExternalEtcd.With($"apiVersion: kubeadm.k8s.io/v1beta3\nkind: ClusterConfiguration\n{etcd}\n", "it", New));

    private static string[] Others(string text) => [.. text.Split('\n').Where(l => !l.Contains("- https", StringComparison.Ordinal))];
}
