using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>What an export does to the exported variable and to its staging folder.</summary>
public sealed class ExportBindingTests : CommandTest
{
    private const string New = "$topology = " + Topology + ";";

    [Fact]
    public void A_command_on_an_exported_variable_saves_its_change_in_the_first_file()
    {
        Run(New + "$topology | Export-EtcdTopology ./etcd.yaml; $topology | Export-EtcdTopology ./copy.yaml");

        Run("$topology | Import-EtcdCluster -AddControlPlane 10.0.0.10");

        Assert.Contains("10.0.0.10", File.ReadAllText(Folder["etcd.yaml"]), StringComparison.Ordinal);
        Assert.DoesNotContain("10.0.0.10", File.ReadAllText(Folder["copy.yaml"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("./etcd.yaml -WhatIf")]
    [InlineData("./taken.yaml")]
    public void A_preview_or_a_failed_export_binds_nothing(string arguments)
    {
        Folder.Write("taken.yaml", "mine");

        Session.Invoke(New + $"$topology | Export-EtcdTopology {arguments}");

        Assert.Null(One<EtcdTopology>("$topology").Path);
    }

    [Theory]
    [InlineData("")]
    [InlineData("$topology = Import-EtcdTopology ./etcd-staging/topology.yaml;")]
    public void The_variable_and_a_file_in_another_folder_keep_the_staging_folder(string imported)
    {
        Run(Stage + imported);
        Assert.Empty(Run("$topology | Export-EtcdTopology ./clusters/etcd.yaml").Warnings);

        Run("$ExecutionContext.SessionState.Path.SetLocation('clusters')");
        EtcdCertificateSet[] sets = All<EtcdCertificateSet>("$topology | New-EtcdCertificateSet; New-EtcdCertificateSet ./etcd.yaml");

        Assert.Equal(Folder["clusters/etcd.yaml"], One<EtcdTopology>("$topology").Path);
        Assert.All(sets, set => Assert.Equal((Folder["etcd-staging"], EtcdChange.Unchanged), (set.StagingPath, set.Status)));
        Assert.DoesNotContain("stagingDir", File.ReadAllText(Folder["etcd-staging/topology.yaml"]), StringComparison.Ordinal);
    }

    [Fact]
    public void In_a_repository_the_staging_folder_is_saved_as_a_relative_path_that_a_repeated_export_keeps()
    {
        Directory.CreateDirectory(Folder[".git"]);

        Run(Stage + "$topology | Export-EtcdTopology ./clusters/etcd.yaml;" + Topology + " | Export-EtcdTopology ./clusters/etcd.yaml");

        Assert.Contains("stagingDir: ../etcd-staging\n", File.ReadAllText(Folder["clusters/etcd.yaml"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("$topology | Export-EtcdTopology ./etcd.yaml", "etcd.yaml")]
    [InlineData(Topology + " -Name other | Export-EtcdTopology ./other/etcd.yaml", "other/etcd.yaml")]
    [InlineData("New-EtcdTopology a=10.0.1.1 | Export-EtcdTopology ./other/etcd.yaml", "other/etcd.yaml")]
    public void A_file_names_neither_the_default_staging_folder_nor_that_of_another_cluster(string export, string file)
    {
        Run(Stage + export);

        Assert.DoesNotContain("stagingDir", File.ReadAllText(Folder[file]), StringComparison.Ordinal);
    }

    [Fact]
    public void A_script_that_runs_again_stages_the_token_of_its_file()
    {
        Run(Topology + " | Export-EtcdTopology ./etcd.yaml");

        Run(New + "$topology | Export-EtcdTopology ./etcd.yaml; $topology | New-EtcdKubeadmConfig");

        Assert.Equal(TokenIn("./etcd.yaml"), TokenIn("./etcd-staging/topology.yaml"));
    }

    [Fact]
    public void An_export_after_the_installation_has_the_token_and_the_identity_of_the_staging_folder()
    {
        Run(Stage);
        File.AppendAllText(Folder["etcd-staging/topology.yaml"], "clusterId: beef\n");

        Run(Topology + " | Export-EtcdTopology ./etcd.yaml");

        Assert.Equal(TokenIn("./etcd-staging/topology.yaml"), TokenIn("./etcd.yaml"));
        Assert.Equal("beef", One<EtcdTopology>("Import-EtcdTopology ./etcd.yaml").ClusterId);
    }

    [Fact]
    public void An_export_warns_if_the_file_stops_using_a_staging_folder_with_certificates()
    {
        Run(Stage + "$topology | New-EtcdCertificateAuthority -StagingPath ./clusters/etcd-staging");

        ScriptResult result = Run("$topology | Export-EtcdTopology ./clusters/etcd.yaml");

        Assert.Contains(Folder["clusters/etcd-staging"], Assert.Single(result.Warnings), StringComparison.Ordinal);
    }

    private string? TokenIn(string file) => One<EtcdTopology>($"Import-EtcdTopology {file}").InitialClusterToken;
}
