using EtcdHa.Core.Documents.Kubeadm;

namespace EtcdHa.Core.Tests.Documents.Kubeadm;

public sealed class KubeadmEtcdSectionTests
{
    private const string Head = "# Managed by hand.\napiVersion: kubeadm.k8s.io/v1beta4\ndns: {}\n";
    private const string Tail = "kind: ClusterConfiguration\nnetworking:\n  serviceSubnet: '10.96.0.0/12'\n";

    [Theory]
    [InlineData("etcd:\n  local:\n    dataDir: /var/lib/etcd\n")]
    [InlineData(
        "etcd:\n  local:\n    extraArgs:\n    - name: quota-backend-bytes\n      value: \"8589934592\"\n"
        + "    serverCertSANs:\n    - etcd.example\n")]
    [InlineData("etcd:\n  local: {}\n")]
    [InlineData("")]
    public void The_local_section_becomes_external_and_can_be_restored(string local)
    {
        string[] endpoints = ["https://10.0.0.6:2379", "https://[fd00::7]:2379"];
        string before = Head + local + Tail;

        string after = KubeadmEtcdSection.WithExternal(before, endpoints, "/pki/ca.crt", "/pki/client.crt", "/pki/client.key")!;

        Assert.Equal(endpoints, ObservedExternalEtcd.Read(after, "test").Endpoints);
        Assert.DoesNotContain("local", after, StringComparison.Ordinal);
        Assert.StartsWith(Head, after, StringComparison.Ordinal);
        Assert.Contains(Tail, after, StringComparison.Ordinal);
        Assert.Equal(before, KubeadmEtcdSection.CopyFrom(before, after));
    }

    [Fact]
    public void An_undo_keeps_the_changes_that_were_made_to_other_sections_in_the_meantime()
    {
        const string Local = "etcd:\n  local: {}\n";
        string now = Head + "etcd:\n  external:\n    endpoints: [https://a:2379]\n" + Tail + "clusterName: renamed\n";

        Assert.Equal(Head + Local + Tail + "clusterName: renamed\n", KubeadmEtcdSection.CopyFrom(Head + Local + Tail, now));
    }

    [Theory]
    [InlineData("    etcd-servers: https://127.0.0.1:2379", true)]
    [InlineData("  - name: etcd-servers", true)]
    [InlineData("  - name: etcd-servers-overrides", false)]
    [InlineData("  # etcd-servers", false)]
    public void An_extra_argument_can_override_the_section(string argument, bool isOverridden)
        => Assert.Equal(isOverridden, KubeadmEtcdSection.IsOverridden($"{Head}apiServer:\n  extraArgs:\n{argument}\n"));

    [Theory]
    [InlineData("- a list")]
    [InlineData("etcd: {")]
    public void Text_that_is_not_a_configuration_is_not_edited(string text) => Assert.Null(KubeadmEtcdSection.CopyFrom(Head, text));
}
