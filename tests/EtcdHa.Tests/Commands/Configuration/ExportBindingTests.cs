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
    public void A_variable_that_is_exported_to_another_folder_keeps_its_staging_folder_and_a_warning_names_it(string imported)
    {
        Run(Stage + imported);
        ScriptResult export = Run("$topology | Export-EtcdTopology ./clusters/etcd.yaml");

        Run("$ExecutionContext.SessionState.Path.SetLocation('clusters')");
        EtcdCertificateSet[] sets = All<EtcdCertificateSet>("$topology | New-EtcdCertificateSet");

        Wording.Mentions(Assert.Single(export.Warnings), Folder["etcd-staging"], Folder["clusters/etcd-staging"]);
        Assert.Equal(Folder["clusters/etcd.yaml"], One<EtcdTopology>("$topology").Path);
        Assert.All(sets, set => Assert.Equal((Folder["etcd-staging"], EtcdChange.Unchanged), (set.StagingPath, set.Status)));
    }

    [Fact]
    public void The_variable_follows_a_staging_folder_that_was_moved_next_to_its_file()
    {
        Run(Stage + "$topology | Export-EtcdTopology ./clusters/etcd.yaml");
        Directory.Move(Folder["etcd-staging"], Folder["clusters/etcd-staging"]);

        EtcdCertificateSet[] sets = All<EtcdCertificateSet>("$topology | New-EtcdCertificateSet");

        Assert.All(sets, set => Assert.Equal((Folder["clusters/etcd-staging"], EtcdChange.Unchanged), (set.StagingPath, set.Status)));
    }

    [Theory]
    [InlineData("$topology | Export-EtcdTopology ./etcd.yaml")]
    [InlineData(Topology + " -Name other | Export-EtcdTopology ./other/etcd.yaml")]
    [InlineData("New-EtcdTopology a=10.0.1.1 | Export-EtcdTopology ./other/etcd.yaml")]
    public void An_export_names_neither_the_default_staging_folder_nor_that_of_another_cluster(string export)
        => Assert.DoesNotContain(Run(Stage + export).Warnings, warning => warning.Contains("-StagingPath", StringComparison.Ordinal));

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
    public void An_export_warns_if_the_file_and_the_variable_each_have_a_staging_folder()
    {
        Run(Stage + "$topology | New-EtcdCertificateAuthority -StagingPath ./clusters/etcd-staging");

        ScriptResult result = Run("$topology | Export-EtcdTopology ./clusters/etcd.yaml");

        Assert.Contains(Folder["clusters/etcd-staging"], Assert.Single(result.Warnings), StringComparison.Ordinal);
    }

    private string? TokenIn(string file) => One<EtcdTopology>($"Import-EtcdTopology {file}").InitialClusterToken;
}
