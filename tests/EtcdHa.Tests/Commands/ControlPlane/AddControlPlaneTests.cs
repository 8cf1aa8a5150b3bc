namespace EtcdHa.Tests.Commands;

public sealed class AddControlPlaneTests : CommandTest
{
    private const string Listed = "(Import-EtcdTopology ./etcd.yaml).ControlPlane.Host";

    public AddControlPlaneTests() => Run($"{WithoutSsh} | Export-EtcdTopology ./etcd.yaml");

    [Fact]
    public void Each_host_is_listed_once_without_a_login_or_a_staging_folder()
    {
        Run("Import-EtcdCluster ./etcd.yaml -AddControlPlane 10.0.0.10");
        Run("Import-EtcdCluster ./etcd.yaml -AddControlPlane 10.0.0.11, 10.0.0.10");

        Assert.Equal(["10.0.0.10", "10.0.0.11"], All<string>(Listed));
        Assert.False(Directory.Exists(Path.Combine(Folder.Path, "etcd-staging")));
    }

    [Fact]
    public void The_staged_topology_gets_the_host_too()
    {
        Run("Import-EtcdTopology ./etcd.yaml | New-EtcdKubeadmConfig");

        Run("Import-EtcdCluster ./etcd.yaml -AddControlPlane 10.0.0.10");

        Assert.Equal(["10.0.0.10"], All<string>("(Import-EtcdTopology ./etcd-staging/topology.yaml).ControlPlane.Host"));
    }

    [Fact]
    public void WhatIf_lists_no_host()
    {
        Run("Import-EtcdCluster ./etcd.yaml -AddControlPlane 10.0.0.10 -WhatIf");

        Assert.Equal(0, One<int>("(Import-EtcdTopology ./etcd.yaml).ControlPlane.Count"));
    }
}
