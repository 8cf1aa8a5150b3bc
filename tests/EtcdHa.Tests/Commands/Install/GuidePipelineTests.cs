using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class GuidePipelineTests : CommandTest
{
    private const string Certificates = "New-EtcdKubeadmConfig ./etcd.yaml | New-EtcdCertificateSet";

    public GuidePipelineTests() => Run($"""
        New-EtcdTopology a=10.0.0.6, b=10.0.0.7, c=10.0.0.8 -KubernetesVersion v1.33.13 -EncryptionAlgorithm ECDSA-P256 |
            Export-EtcdTopology ./etcd.yaml
        {Certificates}
        """);

    [Fact]
    public void A_failed_member_is_reported_by_every_later_step()
    {
        File.WriteAllText(Folder["etcd-staging/c/pki/etcd/peer.crt"], "damaged");

        ScriptResult result = Session.Invoke(Certificates + " | New-EtcdStaticPodManifest | New-EtcdKubeadmConfig");

        Assert.Equal(
            [
                "New-EtcdStaticPodManifest skips c, where New-EtcdCertificateSet failed.",
                "New-EtcdKubeadmConfig skips c, where New-EtcdCertificateSet failed.",
            ],
            result.Warnings);
        Assert.Equal(["c", "c"], result.Output.Select(row => $"{Assert.Single(((EtcdMemberResult)row.BaseObject).FailedMembers)}"));
    }

    [Fact]
    public void A_member_that_is_filtered_out_has_not_failed()
    {
        ScriptResult result = Run(Certificates + " | Where-Object Member -eq b | New-EtcdStaticPodManifest");

        Assert.Empty(result.Warnings);
        Assert.Empty(((EtcdMemberResult)Assert.Single(result.Output).BaseObject).FailedMembers);
    }

    [Theory]
    [InlineData("Test-EtcdClusterHealth")]
    [InlineData("Test-EtcdMemberFiles")]
    [InlineData("Test-EtcdQuorum")]
    public void A_Test_cmdlet_that_receives_no_member_returns_false(string test)
        => Assert.Equal([false], All<bool>($"@() | {test} -Quiet"));

    [Fact]
    public void Only_cmdlets_that_change_nothing_default_to_the_topology_file_in_the_current_location()
    {
        Assert.Equal(3, Assert.Single(All<EtcdClusterStatus>("Get-EtcdCluster -SkipHostCheck -Timeout 1")).Topology.Members.Count);

        // A drill without a topology takes the one in the backup.
        Assert.Equal(["New-EtcdDrillCluster"], All<string>("""
            Get-Command -Noun Etcd* -ParameterName Topology | Where-Object { $_.Parameters.ContainsKey('WhatIf') } |
                Where-Object { -not ($_.Parameters.Topology.ParameterSets.Values.IsMandatory -contains $true) } |
                Where-Object { $_.ImplementingType.IsSubclassOf([EtcdHa.Commands.MemberCommand]) } | ForEach-Object Name
            """));
        Assert.Equal(["TopologyMissing"], Session.Invoke("Remove-Item ./etcd.yaml; Get-EtcdCluster").ErrorIds);
    }

    [Fact]
    public void An_item_can_be_added_to_a_list_of_a_topology()
    {
        string content = Assert.Single(All<string>("""
            $topology = Import-EtcdTopology ./etcd.yaml
            $topology.ServerCertSans += 'etcd.example.com'
            $topology.ExtraArgs += 'heartbeat-interval=200'
            ($topology | New-EtcdKubeadmConfig -Member a).Content
            """));

        Assert.Contains("etcd.example.com", content, StringComparison.Ordinal);
        Assert.Contains("heartbeat-interval", content, StringComparison.Ordinal);
    }
}
