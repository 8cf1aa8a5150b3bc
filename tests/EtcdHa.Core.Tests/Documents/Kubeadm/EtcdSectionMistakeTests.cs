using EtcdHa.Core.Documents.Kubeadm;

namespace EtcdHa.Core.Tests.Documents.Kubeadm;

public sealed class EtcdSectionMistakeTests
{
    [Theory]
    [InlineData("{external: {endpoints: [a]}}", false)]
    [InlineData("{local: {dataDir: /a}}", false)]
    [InlineData("{local: {dataDir: /a}, external: {endpoints: [a]}}", true)]
    [InlineData("{external: {httpEndpoints: [a]}}", true)]
    public void An_external_section_needs_endpoints_and_excludes_a_local_one(string etcd, bool isMistake)
    {
        string text = $"apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\netcd: {etcd}\n";

        Assert.Equal(isMistake, ObservedExternalEtcd.Read(text, "kubeadm-config.yaml").Mistake is not null);
    }
}
