using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Configuration.Releases;

public sealed class ExternalEtcdMinimumTests
{
    [Theory]
    [MemberData(nameof(GoldenParityTests.RealVersions), MemberType = typeof(GoldenParityTests))]
    public void The_minimum_is_the_one_that_real_kubeadm_reports(string version)
    {
        Version minimum = EtcdImage.VersionOf(Golden.Text($"kubeadm-{version}/external-etcd-minimum.txt"))!;

        Assert.Null(Warning($"{minimum}-0", version));
        Assert.NotNull(Warning($"{minimum.ToString(2)}.{minimum.Build - 1}-0", version));
    }

    [Theory]
    [InlineData("3.4.3-0", "v1.27.16", null)]
    [InlineData("3.4.3-0", "v1.28.0", "3.4.13")]
    [InlineData("3.4.37-0", "v1.31.0", "3.5.24")]
    [InlineData("3.5.16-0", "v1.31.13", null)]
    [InlineData("3.5.16-0", "v1.31.14", "3.5.24")]
    [InlineData("3.5.16-0", "v1.32.9", null)]
    [InlineData("3.5.16-0", "v1.32.10", "3.5.24")]
    [InlineData("3.5.16-0", "v1.33.5", null)]
    [InlineData("3.5.16-0", "v1.33.6", "3.5.24")]
    [InlineData("3.5.21-0", "v1.34.1", null)]
    [InlineData("3.5.21-0", "v1.34.2", "3.5.24")]
    [InlineData("v3.5.23", "v1.99.0", "3.5.24")]
    [InlineData("latest", "v1.36.3", null)]
    public void The_minimum_depends_on_the_patch_release_and_the_warning_names_the_upgrade(string tag, string kubeadm, string? upgrade) =>
        Assert.Equal(upgrade, Warning(tag, kubeadm)?.Split("such as ")[1].Split(". ")[0]);

    [Fact]
    public void Every_kubeadm_accepts_the_etcd_that_it_installs() => Assert.All(
        KubernetesReleases.All.SelectMany(r => Enumerable.Range(0, r.CheckedPatch + 1), (r, patch) => $"v{r}.{patch}"),
        version => Assert.Null(ExternalEtcdMinimum.Warning(Samples.Guide(version), version)));

    private static string? Warning(string tag, string kubeadm)
        => ExternalEtcdMinimum.Warning(Samples.Guide() with { ImageTag = tag }, kubeadm);
}
