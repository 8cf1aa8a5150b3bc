using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>The kubelet's version differs from the topology's. The preflight finds that, and so does a later step.</summary>
[Collection<OwnCluster>]
public sealed class PipelineWarningTests(OwnClusters clusters)
{
    private const string Version = "v1.32.13";

    [LabFact]
    public void A_preflight_warning_appears_once_whatever_follows_the_test()
    {
        using OperatorFolder folder = OperatorFolder.Create(clusters.Reset(), kubernetesVersion: Version);

        Assert.Equal(0, WarningsOf("Test-EtcdHost ./etcd.yaml"));
        Assert.Equal(0, WarningsOf("Test-EtcdHost ./etcd.yaml | Format-Table"));
        Assert.Equal(1, WarningsOf("Test-EtcdHost ./etcd.yaml | New-EtcdKubeadmConfig"));
        Assert.Equal(1, WarningsOf("Test-EtcdHost ./etcd.yaml | New-EtcdKubeadmConfig | Install-EtcdKubeletService"));
        Assert.Equal(1, WarningsOf("Install-EtcdCluster ./etcd.yaml -WhatIf"));
        Assert.Equal(1, WarningsOf("Test-EtcdHost ./etcd.yaml | Install-EtcdCluster"));

        int WarningsOf(string script) => folder.Succeed(script).Warnings.Count(text => text.Contains(Version, StringComparison.Ordinal));
    }
}
