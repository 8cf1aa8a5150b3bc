using System.Security.Cryptography;

namespace EtcdHa.Tests.Commands;

public sealed class StaticPodManifestTests : CommandTest
{
    [Fact]
    public void One_manifest_per_member_is_written_and_returned()
    {
        EtcdStaticPodManifest[] manifests = All<EtcdStaticPodManifest>(Topology + " | New-EtcdStaticPodManifest");

        Assert.Equal(["infra0", "infra1", "infra2"], manifests.Select(m => m.Member.Name));
        Assert.All(manifests, m =>
        {
            Assert.Equal(EtcdChange.Created, m.Status);
            Assert.Equal(Folder[$"etcd-staging/{m.Member.Name}/etcd.yaml"], m.Path);
            Assert.Equal(m.Content, File.ReadAllText(m.Path));
            Assert.Equal(Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(m.Path))).ToLowerInvariant(), m.Sha256);
            Assert.Equal("registry.k8s.io/etcd:3.6.8-0", m.Image);
            Assert.Contains($"    - --name={m.Member.Name}\n", m.Content, StringComparison.Ordinal);
            Assert.Contains($"    - --initial-cluster-token={m.Topology.InitialClusterToken}\n", m.Content, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_second_run_changes_nothing()
    {
        Run(Topology + " | New-EtcdStaticPodManifest");
        IReadOnlyList<string> before = Folder.Tree();

        Assert.All(
            All<EtcdStaticPodManifest>(Topology + " | New-EtcdStaticPodManifest"), m => Assert.Equal(EtcdChange.Unchanged, m.Status));
        Assert.Equal(before, Folder.Tree());
    }

    [Fact]
    public void With_WhatIf_nothing_is_written()
    {
        Run(Topology + " | New-EtcdStaticPodManifest -WhatIf");

        Assert.Empty(Folder.Tree());
        Assert.Equal(3, Session.Host.Lines.Count);
    }

    [Fact]
    public void A_manifest_result_passes_its_token_and_staging_folder_to_the_next_step()
    {
        EtcdKubeadmConfig[] configs =
            All<EtcdKubeadmConfig>(Topology + " | New-EtcdStaticPodManifest -StagingPath s | New-EtcdKubeadmConfig");

        Assert.Equal(3, configs.Length);
        Assert.All(configs, c => Assert.Equal(Folder[$"s/{c.Member.Name}/kubeadmcfg.yaml"], c.Path));
        Assert.All(configs, c => Assert.Contains(
            c.Topology.InitialClusterToken!, File.ReadAllText(Folder[$"s/{c.Member.Name}/etcd.yaml"]), StringComparison.Ordinal));
    }

    [Fact]
    public void A_staged_manifest_does_not_prevent_creating_the_CA() =>
        Assert.Single(All<EtcdCertificateAuthority>(Topology + " | New-EtcdStaticPodManifest | New-EtcdCertificateAuthority"));

    [Fact]
    public void Remove_EtcdStaging_All_deletes_the_manifests()
    {
        Run(Topology + " | New-EtcdStaticPodManifest");
        Run("Remove-EtcdStaging -StagingPath ./etcd-staging -All -AllowCaKeyLoss -Confirm:$false");

        Assert.Empty(Folder.Tree());
    }
}
