using EtcdHa.Core.Cluster.Checks;

namespace EtcdHa.Core.Tests.Cluster.Checks;

/// <summary>The topology's Kubernetes version may be the guess of an import.</summary>
public sealed class KubeletCheckTests
{
    [Theory]
    [InlineData("v1.33.4", "v1.29.15", false)]
    [InlineData("v1.29.15", "v1.33.4", true)]
    public void Another_kubelet_is_advised_only_if_it_is_newer(string installed, string desired, bool isAdvised)
    {
        string remedy = $"{KubeletCheck.CheckVersion(installed, desired).Remedy}";

        Assert.Equal(isAdvised, remedy.Contains($"kubelet {desired}", StringComparison.Ordinal));
    }
}
