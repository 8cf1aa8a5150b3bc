using System.Management.Automation;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class TopologyFileCommandTests : CommandTest
{
    internal const string HandWritten =
        """
        apiVersion: etcdha/v1
        kind: EtcdTopology
        kubernetesVersion: v1.36.3
        encryptionAlgorithm: ECDSA-P256
        ssh:
          identityFile: [keys/id_ed25519, ~/.ssh/id_etcd]
        members:
        - name: infra0
          address: 10.0.0.6
        - name: infra1
          address: 10.0.0.7
        - name: infra2
          address: 10.0.0.8
        """;

    [Fact]
    public void Export_import_and_export_again_write_the_same_bytes()
    {
        Run(
            $"$topology = {Topology} -ExtraArgs quota-backend-bytes=8589934592 -CertificateValidityPeriod 100h -SshUser ubuntu; "
            + $"$topology | Export-EtcdTopology ./etcd.yaml");
        string text = File.ReadAllText(Folder["etcd.yaml"]);
        Assert.DoesNotContain('\r', text);
        Run("Import-EtcdTopology ./etcd.yaml | Export-EtcdTopology ./copy.yaml");
        Assert.Equal(text, File.ReadAllText(Folder["copy.yaml"]));
        Assert.Equal(One<string>("$topology.InitialClusterToken"), One<string>("(Import-EtcdTopology ./copy.yaml).InitialClusterToken"));
    }

    [Theory]
    [InlineData("$member")]
    [InlineData("$member | ConvertTo-Csv | ConvertFrom-Csv")]
    [InlineData("$member | ConvertTo-Json -Depth 4 | ConvertFrom-Json")]
    public void The_extra_arguments_of_a_member_survive_CSV_JSON_and_the_topology_file(string rows)
    {
        Run(
            "$member = New-EtcdMember infra0 10.0.0.6 "
            + "-ExtraArgs @{ 'listen-metrics-urls' = 'http://127.0.0.1:2381,http://10.0.0.6:2381' }, "
            + "'--log-level=debug' -ExtraEnvs GOMAXPROCS=2");
        Run($"{rows} | New-EtcdMember | New-EtcdTopology -WarningAction SilentlyContinue | Export-EtcdTopology ./etcd.yaml");

        EtcdMember read = One<EtcdTopology>("Import-EtcdTopology ./etcd.yaml -WarningAction SilentlyContinue").Members[0];

        Assert.Equal(
            ["listen-metrics-urls=http://127.0.0.1:2381,http://10.0.0.6:2381", "log-level=debug"],
            read.ExtraArgs.Select(a => a.ToString()));
        Assert.Equal([new("GOMAXPROCS", "2")], read.ExtraEnvs);
        Assert.Equal("name", Refusal("New-EtcdMember infra0 10.0.0.6 -ExtraArgs name=x", "ExtraArgConflict", "NewEtcdMember").TargetObject);
    }

    [Fact]
    public void The_schema_is_written_beside_the_file_unless_NoSchema_is_given()
    {
        Run(
            $"$topology = {Topology}; $topology | Export-EtcdTopology ./a/etcd.yaml; "
            + $"$topology | Export-EtcdTopology ./b/etcd.yaml -NoSchema");
        Assert.True(File.Exists(Folder["a/etcd-topology.schema.json"]));
        Assert.False(File.Exists(Folder["b/etcd-topology.schema.json"]));
    }

    [Fact]
    public void SSH_secrets_are_not_exported_and_a_warning_says_so()
    {
        const string Secret =
            "$s = [System.Net.NetworkCredential]::new('', 'pass-w0rd').SecurePassword; $c = [pscredential]::new('operator', $s); ";

        string warning = Assert.Single(
            Run(
                Secret
                + "New-EtcdMember infra0 10.0.0.6 -SshTarget (New-EtcdSshTarget 10.0.0.6 -Credential $c -KeyPassphrase $s "
                + "-JumpHost (New-EtcdSshTarget b -Credential $c)) "
                + "| New-EtcdTopology -WarningAction SilentlyContinue | Export-EtcdTopology ./etcd.yaml").Warnings,
            line => line.Contains("-KeyPassphrase", StringComparison.Ordinal));

        Assert.Contains("-Credential", warning, StringComparison.Ordinal);
        Assert.DoesNotContain("pass-w0rd", File.ReadAllText(Folder["etcd.yaml"]) + warning, StringComparison.Ordinal);
        Assert.Equal(
            "operator@b",
            Assert.Single(
                One<EtcdTopology>("Import-EtcdTopology ./etcd.yaml -WarningAction SilentlyContinue").Members[0].Ssh!.JumpHost!)
                .ToString());
    }

    [Fact]
    public void Export_returns_the_file_only_with_PassThru()
    {
        Assert.Empty(Run($"{Topology} | Export-EtcdTopology ./etcd.yaml").Output);
        Assert.Equal(
            Folder["etcd.yaml"], One<FileInfo>("Import-EtcdTopology ./etcd.yaml | Export-EtcdTopology ./etcd.yaml -PassThru").FullName);
    }

    [Fact]
    public void A_file_that_differs_is_replaced_only_with_Force()
    {
        Folder.Write("etcd.yaml", "mine");
        ErrorRecord error = Refusal($"{Topology} | Export-EtcdTopology ./etcd.yaml", "FileAlreadyExists", "ExportEtcdTopology");
        Assert.Equal(ErrorCategory.ResourceExists, error.CategoryInfo.Category);
        Assert.Equal("mine", File.ReadAllText(Folder["etcd.yaml"]));
        Run($"{Topology} | Export-EtcdTopology ./etcd.yaml -Force");
        Assert.Equal(3, One<EtcdTopology>("Import-EtcdTopology ./etcd.yaml").Members.Count);
    }

    [Fact]
    public void A_topology_can_be_exported_to_a_world_writable_folder()
    {
        Directory.CreateDirectory(Folder["open"]);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(Folder["open"], (UnixFileMode)0x1FF);
        }

        Run($"{Topology} | Export-EtcdTopology ./open/etcd.yaml");
    }

    [Integration]
    [Fact]
    public void Export_through_a_symbolic_link_keeps_the_link()
    {
        Folder.Write("repository/etcd.yaml", "old");
        File.CreateSymbolicLink(Folder["etcd.yaml"], Folder["repository/etcd.yaml"]);
        Run($"{Topology} | Export-EtcdTopology ./etcd.yaml -Force");
        Assert.NotNull(new FileInfo(Folder["etcd.yaml"]).LinkTarget);
        Assert.StartsWith("# yaml-language-server", File.ReadAllText(Folder["repository/etcd.yaml"]), StringComparison.Ordinal);
    }

    [Fact]
    public void Relative_key_files_are_relative_to_the_file()
    {
        Folder.Write("clusters/etcd.yaml", HandWritten);
        Assert.Equal(
            [Folder["clusters/keys/id_ed25519"], "~/.ssh/id_etcd"],
            One<EtcdTopology>("Import-EtcdTopology ./clusters/etcd.yaml").Ssh.IdentityFile!);
    }

    [Fact]
    public void Key_files_given_to_the_topology_are_relative_to_the_location() =>
        Assert.Equal([Folder["keys/id"]], One<EtcdTopology>(Topology + " -IdentityFile keys/id").Ssh.IdentityFile!);

    [Fact]
    public void A_wildcard_imports_every_file_and_an_invalid_file_does_not_stop_the_others()
    {
        Folder.Write("a.yaml", HandWritten);
        Folder.Write("b.yaml", "kind: EtcdTopology\n");
        Folder.Write("c.yaml", HandWritten);
        Directory.CreateDirectory(Folder["folder.yaml"]);
        ScriptResult result = Session.Invoke("Import-EtcdTopology ./*.yaml");
        Assert.Null(result.Terminating);
        Assert.Equal(2, result.Output.Count);
        Assert.Equal(
            [
                "TopologyFileKindInvalid,EtcdHa.Commands.ImportEtcdTopologyCommand",
                "TopologyFileUnreadable,EtcdHa.Commands.ImportEtcdTopologyCommand",
            ],
            result.Errors.Select(e => e.FullyQualifiedErrorId).Order());
    }

    [Fact]
    public void A_name_with_brackets_is_literal_with_Path_LiteralPath_or_a_piped_file()
    {
        Folder.Write("etcd[1].yaml", HandWritten);
        Assert.Single(All<EtcdTopology>("Import-EtcdTopology './etcd[1].yaml'"));
        Assert.Single(All<EtcdTopology>("Import-EtcdTopology -LiteralPath './etcd[1].yaml'"));
        Assert.Single(All<EtcdTopology>("$ExecutionContext.InvokeProvider.ChildItem.Get('.', $false) | Import-EtcdTopology"));
    }

    [Fact]
    public void A_misspelt_field_is_an_error_with_line_column_and_a_suggestion()
    {
        Folder.Write("etcd.yaml", HandWritten.Replace("encryptionAlgorithm", "encryptionAlgoritm", StringComparison.Ordinal));
        ErrorRecord error = Refusal("Import-EtcdTopology ./etcd.yaml", "TopologyFileFieldUnknown", "ImportEtcdTopology");
        Assert.Contains($"{Folder["etcd.yaml"]}(4,1)", error.ErrorDetails.Message, StringComparison.Ordinal);
        Assert.Contains("encryptionAlgorithm", error.ErrorDetails.Message + error.ErrorDetails.RecommendedAction, StringComparison.Ordinal);
        var exception = Assert.IsType<EtcdTopologyException>(error.Exception);
        Assert.Equal((4, 1), ((int)exception.Line!, (int)exception.Column!));
    }

    [Fact]
    public void A_validation_error_names_the_topology_file()
    {
        Folder.Write("etcd.yaml", HandWritten.Replace("10.0.0.7", "10.0.0.6", StringComparison.Ordinal));
        ErrorRecord error = Refusal("Import-EtcdTopology ./etcd.yaml", "MemberAddressDuplicate", "ImportEtcdTopology");
        Assert.StartsWith(Folder["etcd.yaml"], error.ErrorDetails.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_file_is_an_error_that_names_it()
    {
        ErrorRecord error = Refusal("Import-EtcdTopology ./nothing.yaml", "PathNotFound", "ImportEtcdTopology");
        Assert.Equal(ErrorCategory.ObjectNotFound, error.CategoryInfo.Category);
        Assert.Equal("./nothing.yaml", error.TargetObject);
    }
}
