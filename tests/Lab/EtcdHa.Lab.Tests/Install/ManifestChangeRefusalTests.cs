using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>No member stops for a manifest that the kubelet could not run or might ignore, or that ends all writes.</summary>
[Collection<OwnCluster>]
public sealed class ManifestChangeRefusalTests(OwnClusters clusters)
{
    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts();

    [LabFact]
    public void An_image_that_cannot_be_pulled_restarts_no_member()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        string[] before = Processes();
        File.AppendAllText(folder.TopologyFile, "imageRepository: registry.k8s.io/typo\n");

        Assert.Equal("ImagePullFailed", folder.ErrorOf("T | Install-EtcdCluster -SkipPreflight -HealthTimeout 15"));

        Assert.Equal(before, Processes());
    }

    [LabFact]
    public void A_copy_of_the_manifest_in_the_folder_of_the_kubelet_stops_a_change()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        Hosts[1].Root($"cp {MemberData.Manifest} {MemberData.Manifest}.bak");
        string before = Hosts[1].Sha256(MemberData.Manifest);
        File.AppendAllText(folder.TopologyFile, "extraArgs: {snapshot-count: '7000'}\n");

        Assert.Equal("OtherEtcdManifestFound", folder.ErrorOf("T | Install-EtcdStaticPod -HealthTimeout 15"));

        Assert.Equal(before, Hosts[1].Sha256(MemberData.Manifest));
    }

    [LabFact]
    public void A_quota_below_the_size_of_the_database_restarts_no_member()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        string[] before = Processes();
        File.AppendAllText(folder.TopologyFile, "extraArgs: {quota-backend-bytes: '8192'}\n");

        Assert.Equal("QuotaBelowDatabaseSize", folder.ErrorOf("T | Install-EtcdCluster -SkipPreflight -HealthTimeout 15"));
        Assert.Equal("QuotaBelowDatabaseSize", folder.ErrorOf("T | Install-EtcdStaticPod -HealthTimeout 15"));

        Assert.Equal(before, Processes());
    }

    private static string[] Processes() => [.. Hosts.Select(host => host.Root("pgrep -x etcd"))];
}
