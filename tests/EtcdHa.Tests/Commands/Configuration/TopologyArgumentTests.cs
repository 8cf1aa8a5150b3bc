using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands.Configuration;

/// <summary>What a cmdlet reports about its topology file before it connects to a host.</summary>
public sealed class TopologyArgumentTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private readonly PowerShellSession _session = new();
    private readonly string _file;

    public TopologyArgumentTests()
    {
        _file = Path.Combine(_folder.FullName, "etcd.yaml");
        _session.Invoke($"New-EtcdTopology a=192.0.2.1, b=192.0.2.2 -KubernetesVersion v1.33.1 3>$null | Export-EtcdTopology '{_file}'")
            .RequireNoErrors();
    }

    [Theory]
    [InlineData("Continue", true)]
    [InlineData("SilentlyContinue", false)]
    public void A_warning_about_the_file_follows_the_warning_preference(string preference, bool isShown)
    {
        _session.Invoke($"$WarningPreference = '{preference}'; Get-EtcdMemberIdentity '{_file}'");

        Assert.Equal(isShown, _session.Host.Warnings.Any(line => line.Contains($"{_file}: A cluster of 2", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_step_reports_a_stacked_cluster_before_it_checks_the_staging_folder()
    {
        File.AppendAllText(_file, "managedBy: Kubeadm\n");

        ScriptResult result =
            _session.Invoke($"try {{ Copy-EtcdMemberFiles '{_file}' -ErrorAction Stop }} catch {{ $_.FullyQualifiedErrorId }}");

        Assert.StartsWith("ManagedByOtherTool,", result.Text(), StringComparison.Ordinal);
    }

    [Fact]
    public void Unlock_EtcdHost_includes_the_new_members_of_a_migration()
    {
        _session.Invoke($"Unlock-EtcdHost '{_file}' -NewMember b=192.0.2.2, c=192.0.2.3 -WhatIf").RequireNoErrors();

        Assert.All(
            ["a (", "b (", "c ("],
            target => Assert.Single(_session.Host.Lines, line => line.Contains($"\"{target}", StringComparison.Ordinal)));
    }

    public void Dispose()
    {
        _session.Dispose();
        _folder.Delete(recursive: true);
    }
}
