namespace EtcdHa.Tests.Commands;

/// <summary>etcd gives full access to the clients of every CA in its CA file.</summary>
public sealed class StagedChainTests : CommandTest
{
    private const string Ca = "./etcd-staging/pki/etcd/ca";
    private const string Issue = "New-EtcdCertificateSet ./etcd.yaml";

    public StagedChainTests() => Run($"""
        New-EtcdTopology a=10.0.0.6 -KubernetesVersion v1.33.13 -EncryptionAlgorithm ECDSA-P256 | Export-EtcdTopology ./etcd.yaml
        New-EtcdKubeadmConfig ./etcd.yaml | New-EtcdCertificateSet
        New-EtcdTopology b=10.0.0.7 -KubernetesVersion v1.33.13 -EncryptionAlgorithm ECDSA-P256 |
            New-EtcdCertificateAuthority -StagingPath ./other
        Add-Content {Ca}.crt, ./etcd-staging/a/pki/etcd/ca.crt (Get-Content ./other/pki/etcd/ca.crt)
        """);

    [Fact]
    public void A_new_cluster_gets_no_CA_file_with_several_CAs_until_one_is_imported()
    {
        Assert.Equal(["CaFileHasFurtherCas"], Session.Invoke(Issue).ErrorIds);

        Run($"Import-EtcdCertificateAuthority {Ca}.crt {Ca}.key -Topology ./etcd.yaml -ReplaceCa -Confirm:$false; {Issue} -Reissue");

        Assert.Single(File.ReadLines(Folder["etcd-staging/a/pki/etcd/ca.crt"]), "-----BEGIN CERTIFICATE-----");
    }

    [Fact]
    public void An_existing_cluster_keeps_its_CAs()
    {
        File.AppendAllText(Folder["etcd.yaml"], "clusterId: 1a2b3c4d5e6f7a8b\n");

        Assert.Empty(Session.Invoke(Issue).ErrorIds);
    }
}
