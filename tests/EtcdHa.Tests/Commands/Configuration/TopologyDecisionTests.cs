using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class TopologyDecisionTests : CommandTest
{
    [Fact]
    public void Only_New_EtcdTopology_has_the_kubelet_and_CA_key_settings()
    {
        ScriptResult result = Session.Invoke("""
            $names = 'ExcludeCaKey', 'KubeletSetting', 'DropInPath', 'ConfigPath', 'Generation', 'CgroupDriver', 'ContainerRuntimeEndpoint'
            (Get-Command -Module EtcdHa | Where-Object { $_.Parameters.Keys | Where-Object { $_ -in $names } }).Name
            """);

        Assert.Equal(["New-EtcdTopology"], result.RequireNoErrors().As<string>());
    }

    [Fact]
    public void The_kubelet_SSH_and_CA_key_settings_survive_export_and_import()
    {
        ScriptResult result = Session.Invoke("""
            New-EtcdTopology infra0=10.0.0.6 -ExcludeCaKey -ThroughSsh -CgroupDriver Systemd -KubeletSettings @{ maxPods = 17 } |
                Export-EtcdTopology ./etcd.yaml
            Import-EtcdTopology ./etcd.yaml
            """);

        EtcdTopology topology = Assert.Single(result.RequireNoErrors().As<EtcdTopology>());
        Assert.Equal(("none", true), (topology.CaKeyHost, topology.ThroughSsh));
        Assert.Equal(new() { CgroupDriver = "systemd", Settings = """{"maxPods":17}""" }, topology.Kubelet);
    }

    // Nothing listens on port 1. Without SSH the command would dial etcd's port, and the result would not name port 1.
    [Theory]
    [InlineData("(Test-EtcdClusterHealth $topology).Error")]
    [InlineData("(Get-EtcdCluster $topology).Quorum.Members.Reason")]
    public void A_topology_with_throughSsh_reaches_etcd_through_SSH(string command)
    {
        ScriptResult result = Session.Invoke($$"""
            $topology = New-EtcdMember infra0 192.0.2.6 -SshTarget ada@127.0.0.1:1 |
                New-EtcdTopology -EncryptionAlgorithm ECDSA-P256 -ThroughSsh
            $null = $topology | New-EtcdKubeadmConfig | New-EtcdCertificateAuthority | New-EtcdCertificateSet
            {{command}}
            """);

        Assert.Contains("127.0.0.1:1", Assert.Single(result.As<string>()), StringComparison.Ordinal);
    }
}
