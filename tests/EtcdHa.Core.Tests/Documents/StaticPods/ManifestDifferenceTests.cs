using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Tests.Spec.Topology;

namespace EtcdHa.Core.Tests.Documents.StaticPods;

public sealed class ManifestDifferenceTests
{
    private static readonly string Wanted = EtcdManifest.Write(Samples.Page(), Samples.Page().Members[0]);

    [Fact]
    public void A_flag_that_has_another_value_is_missing_or_is_too_many_is_named_with_both_values()
    {
        string found = Wanted
            .Replace("--name=infra0", "--name=web", StringComparison.Ordinal)
            .Replace("    - --snapshot-count=10000\n", "    - --quota-backend-bytes=1\n", StringComparison.Ordinal);

        Assert.Equal(
            [new("--name", "infra0", "web"), new("--quota-backend-bytes", null, "1"), new("--snapshot-count", "10000", null)],
            Between(found));
    }

    [Theory]
    [InlineData("  hostNetwork: true\n", "  hostNetwork: true # a comment\n", true)]
    [InlineData("    image: ", "    image:  ", true)]
    [InlineData("apiVersion: v1\nkind: Pod\n", "kind: 'Pod'\napiVersion: v1\n", true)]
    [InlineData("    - --name=infra0\n", "    - --name=web\n", false)]
    [InlineData("  hostNetwork: true\n", "", false)]
    [InlineData("apiVersion: v1\n", "apiVersion: *v1\n", false)]
    public void Only_what_the_kubelet_reads_makes_another_pod(string text, string other, bool isSame)
    {
        string found = Wanted.Replace(text, other, StringComparison.Ordinal);

        Assert.NotEqual(Wanted, found);
        Assert.Equal(isSame, ManifestDifference.IsSamePod(Wanted, found));
    }

    [Fact]
    public void Another_image_is_named()
    {
        ManifestDifference image = Assert.Single(Between(Wanted.Replace("registry.k8s.io/etcd:", "registry.example/etcd:", StringComparison.Ordinal)));
        Assert.Equal("image", image.Name);
        Assert.StartsWith("registry.example/etcd:", image.Actual, StringComparison.Ordinal);
    }

    [Fact]
    public void What_differs_in_form_alone_is_no_difference_of_flags() => Assert.Empty(Between("# a comment\n" + Wanted));

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("spec: 1\n")]
    [InlineData("spec:\n  containers: []\n")]
    [InlineData("spec:\n  containers:\n  - image: x\n")]
    public void What_is_no_manifest_is_told_apart(string found) => Assert.Null(EtcdPod.Parse(found));

    [Fact]
    public void A_flag_that_stands_twice_counts_with_both_values() => Assert.Equal(
        [new("--a", "1 and 2", "1"), new("--b", "true", null)], ManifestDifference.OfFlags(["etcd", "--a=1", "--a=2", "-b"], ["/usr/bin/etcd", "--a=1"]));

    private static IReadOnlyList<ManifestDifference> Between(string found) => ManifestDifference.Between(EtcdPod.Parse(Wanted)!, EtcdPod.Parse(found)!);
}
