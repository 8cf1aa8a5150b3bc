namespace EtcdHa.Tests.Commands;

public sealed class StagedEditTests : CommandTest
{
    private const string Import = "New-EtcdKubeadmConfig ./etcd.yaml -ImportEdits";
    private const string Flag = "extraArgs:\n        - name: quota-backend-bytes\n          value: '4294967296'";

    public StagedEditTests() => Run("""
        New-EtcdTopology a=10.0.0.6, b=10.0.0.7, c=10.0.0.8 -KubernetesVersion v1.33.13 -EncryptionAlgorithm ECDSA-P256 |
            Export-EtcdTopology ./etcd.yaml
        New-EtcdKubeadmConfig ./etcd.yaml | New-EtcdStaticPodManifest
        """);

    private EtcdTopology Saved => Assert.Single(All<EtcdTopology>("Import-EtcdTopology ./etcd.yaml"));

    [Theory]
    [InlineData("New-EtcdKubeadmConfig ./etcd.yaml")]
    [InlineData("New-EtcdStaticPodManifest ./etcd.yaml")]
    [InlineData("New-EtcdCertificateSet ./etcd.yaml")]
    [InlineData("Copy-EtcdMemberFiles ./etcd.yaml -WhatIf")]
    [InlineData("Install-EtcdStaticPod ./etcd.yaml -WhatIf")]
    [InlineData("Test-EtcdMemberFiles")]
    public void A_step_refuses_an_edited_configuration_and_keeps_the_edit(string step)
    {
        Edit("b/kubeadmcfg.yaml", "extraArgs:", Flag);

        Assert.Equal(["StagedFileEdited"], Session.Invoke(step).ErrorIds);
        Assert.Contains(Flag, File.ReadAllText(Folder["etcd-staging/b/kubeadmcfg.yaml"]), StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_is_only_older_than_the_topology_or_has_other_line_endings_is_replaced()
    {
        File.AppendAllText(Folder["etcd.yaml"], "serverCertSANs: [etcd.example.com]\n");
        Edit("a/kubeadmcfg.yaml", "\n", "\r\n");

        Assert.All(All<EtcdKubeadmConfig>("New-EtcdKubeadmConfig ./etcd.yaml"), config => Assert.Equal(EtcdChange.Updated, config.Status));
    }

    [Fact]
    public void An_older_file_is_not_edited_although_an_archive_has_dropped_its_hidden_copy()
    {
        Run("Get-ChildItem ./etcd-staging -Recurse -Force -Filter *.orig | Remove-Item -Force");
        File.AppendAllText(Folder["etcd.yaml"], "serverCertSANs: [etcd.example.com]\n");

        Assert.All(All<EtcdKubeadmConfig>("New-EtcdKubeadmConfig ./etcd.yaml"), config => Assert.Equal(EtcdChange.Updated, config.Status));
    }

    [Fact]
    public void The_files_of_a_started_cluster_are_not_edited_although_an_archive_has_dropped_their_hidden_copies()
    {
        Run("Get-ChildItem ./etcd-staging -Recurse -Force -Filter *.orig | Remove-Item -Force");
        File.AppendAllText(Folder["etcd.yaml"], "clusterId: 1a2b3c4d5e6f7a8b\n");
        File.AppendAllText(Folder["etcd-staging/topology.yaml"], "clusterId: 1a2b3c4d5e6f7a8b\n");

        Assert.Empty(Session.Invoke("New-EtcdKubeadmConfig ./etcd.yaml").ErrorIds);
    }

    [Fact]
    public void Different_values_in_the_two_files_of_a_member_are_not_imported()
    {
        Edit("a/kubeadmcfg.yaml", "extraArgs:", Flag);
        Edit("a/etcd.yaml", "    - etcd\n", "    - etcd\n    - --quota-backend-bytes=5000000000\n");

        Assert.Equal(["StagedEditUnsupported"], Session.Invoke(Import).ErrorIds);
    }

    [Fact]
    public void An_edit_of_one_member_is_imported_for_that_member_and_keeps_later_changes_of_the_topology()
    {
        Edit("b/kubeadmcfg.yaml", "extraArgs:", Flag);
        File.AppendAllText(Folder["etcd.yaml"], "# Added later\nserverCertSANs: [etcd.example.com]\n");

        Run(Import + " | New-EtcdStaticPodManifest");

        Assert.Equal([0, 1, 0], Saved.Members.Select(member => member.ExtraArgs.Count));
        Assert.Equal(["etcd.example.com"], Saved.ServerCertSans);
        Assert.Contains("# Added later", File.ReadAllText(Folder["etcd.yaml"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("    - etcd\n", "    - etcd\n    - --heartbeat-interval=200\n", "--heartbeat-interval=200")]
    [InlineData("cpu: 100m", "cpu: 500m", "cpu: 500m")]
    [InlineData("--snapshot-count=10000", "--snapshot-count=5000", "--snapshot-count=5000")]
    [InlineData("etcd:3.5.", "etcd:3.5.1", "etcd:3.5.1")]
    public void An_edited_manifest_is_refused_until_the_edit_is_imported(string old, string edited, string expected)
    {
        Edit("a/etcd.yaml", old, edited);
        Assert.Equal(["StagedFileEdited"], Session.Invoke("Install-EtcdStaticPod ./etcd.yaml -WhatIf").ErrorIds);

        Run(Import);

        Assert.Contains(expected, All<EtcdStaticPodManifest>("New-EtcdStaticPodManifest ./etcd.yaml")[0].Content, StringComparison.Ordinal);
    }

    [Fact]
    public void An_edit_in_the_copy_of_the_topology_is_refused_until_it_is_imported()
    {
        File.AppendAllText(Folder["etcd-staging/topology.yaml"], "clientPort: 2479\n");
        Assert.Equal(["StagedFileEdited"], Session.Invoke("New-EtcdKubeadmConfig ./etcd.yaml").ErrorIds);

        Run(Import);

        Assert.Equal(2479, Saved.ClientPort);
    }

    [Theory]
    [InlineData("a/kubeadmcfg.yaml", "10.0.0.6", "10.0.0.66")]
    [InlineData("a/kubeadmcfg.yaml", ":2379", ":2479")]
    [InlineData("a/kubeadmcfg.yaml", "value: new", "value: existing")]
    [InlineData("a/kubeadmcfg.yaml", "nodeRegistration:", "patches: { directory: /root/patches }\nnodeRegistration:")]
    [InlineData("a/etcd.yaml", "--name=a", "--name=x")]
    public void An_edit_that_cannot_be_imported_changes_nothing_and_Force_discards_it(string file, string old, string edited)
    {
        Edit(file, old, edited);
        string topology = File.ReadAllText(Folder["etcd.yaml"]);

        Assert.Equal(["StagedEditUnsupported"], Session.Invoke(Import).ErrorIds);

        Assert.Equal(topology, File.ReadAllText(Folder["etcd.yaml"]));
        Assert.Contains(file[2..], Assert.Single(Run("New-EtcdKubeadmConfig ./etcd.yaml -Force").Warnings), StringComparison.Ordinal);
        Assert.DoesNotContain(edited, File.ReadAllText(Folder["etcd-staging/" + file]), StringComparison.Ordinal);
    }

    [Fact]
    public void Two_files_with_different_image_tags_are_not_imported()
    {
        Edit("a/kubeadmcfg.yaml", "local:", "local:\n        imageTag: 3.5.20-0");
        Edit("b/kubeadmcfg.yaml", "local:", "local:\n        imageTag: 3.5.19-0");

        Assert.Equal(["StagedEditUnsupported"], Session.Invoke(Import).ErrorIds);
    }

    private void Edit(string file, string old, string edited)
    {
        string path = Folder["etcd-staging/" + file];
        Assert.Contains(old, File.ReadAllText(path), StringComparison.Ordinal);
        File.WriteAllText(path, File.ReadAllText(path).Replace(old, edited, StringComparison.Ordinal));
    }
}
