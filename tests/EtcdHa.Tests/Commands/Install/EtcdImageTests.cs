using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class EtcdImageTests : CommandTest
{
    [Fact]
    public void The_image_of_a_Kubernetes_version_has_repository_tag_and_etcd_version()
    {
        EtcdImageReference image = One<EtcdImageReference>("Get-EtcdImage v1.24.8");

        Assert.Equal("k8s.gcr.io/etcd:3.5.5-0", image.Image);
        Assert.Equal("k8s.gcr.io/etcd", image.Repository);
        Assert.Equal("3.5.5-0", image.Tag);
        Assert.Equal("3.5.5", image.EtcdVersion);
        Assert.Equal("v1.24.8", image.KubernetesVersion);
    }

    [Fact]
    public void The_default_is_the_image_of_the_newest_Kubernetes_version()
        => Assert.Equal("registry.k8s.io/etcd:3.6.8-0", One<EtcdImageReference>("Get-EtcdImage").ToString());

    [Fact]
    public void The_image_comes_from_a_piped_topology_or_result()
    {
        const string topology =
            "$topology = New-EtcdMember infra0 10.0.0.6 | New-EtcdTopology -ImageRepository mirror.example.com/etcd-io -ImageTag v3.7.0; ";

        Assert.Equal(
            "mirror.example.com/etcd-io/etcd:v3.7.0",
            One<EtcdImageReference>(topology + "$topology | Get-EtcdImage -ImageRepository other.example.com").Image);
        Assert.Equal("3.7.0", One<EtcdImageReference>("$topology | New-EtcdKubeadmConfig | Get-EtcdImage").EtcdVersion);
    }

    [Fact]
    public void Results_of_several_members_give_one_image() =>
        Assert.Single(All<EtcdImageReference>(Topology + " | New-EtcdKubeadmConfig | Get-EtcdImage"));

    [Fact]
    public void All_lists_the_images_in_the_same_order_as_kubeadm() => Assert.Equal(
        [
            "mirror.example.com/kube-apiserver:v1.36.3", "mirror.example.com/kube-controller-manager:v1.36.3",
            "mirror.example.com/kube-scheduler:v1.36.3", "mirror.example.com/kube-proxy:v1.36.3",
            "mirror.example.com/coredns:v1.14.2", "mirror.example.com/pause:3.10.2", "mirror.example.com/etcd:3.6.8-0",
        ],
        All<string>("(Get-EtcdImage -KubernetesVersion v1.36.3 -ImageRepository mirror.example.com -All).Image"));

    [Fact]
    public void Only_the_etcd_image_has_an_etcd_version() =>
        Assert.Equal("3.6.8", Assert.Single(All<EtcdImageReference>("Get-EtcdImage -All"), i => i.EtcdVersion is not null).EtcdVersion);

    [Theory]
    [InlineData("v1.12.0", "KubernetesVersionUnsupported")]
    [InlineData("stable-1", "KubernetesVersionInvalid")]
    public void An_unknown_version_is_an_error_and_the_other_versions_are_returned(string version, string errorId)
    {
        Refusal($"Get-EtcdImage {version}", errorId, "GetEtcdImage");
        ScriptResult result = Session.Invoke($"Get-EtcdImage {version}, v1.20.2");

        Assert.Equal("k8s.gcr.io/etcd:3.4.13-0", Assert.Single(result.As<EtcdImageReference>()).Image);
        Assert.Single(result.Errors);
    }
}
