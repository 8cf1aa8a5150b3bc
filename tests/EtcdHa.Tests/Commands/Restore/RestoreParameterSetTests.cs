using System.Management.Automation;

namespace EtcdHa.Tests.Commands;

public sealed class RestoreParameterSetTests : CommandTest
{
    // Get-Set has the parameters of Restore-EtcdCluster, and returns the set that PowerShell has chosen.
    private const string Setup = $$"""
        $metadata = [Management.Automation.CommandMetadata] (Get-Command Restore-EtcdCluster)
        $binding = [Management.Automation.ProxyCommand]::GetCmdletBindingAttribute($metadata)
        $parameters = [Management.Automation.ProxyCommand]::GetParamBlock($metadata)
        Set-Item function:global:Get-Set "$binding param($parameters) process { `$PSCmdlet.ParameterSetName }"
        $topology = {{WithoutSsh}}
        $backup = [Runtime.CompilerServices.RuntimeHelpers]::GetUninitializedObject([EtcdHa.EtcdBackup])
        $backup.Path = 'a.db'

        """;

    [Theory]
    [InlineData("Get-Set $topology -BackupPath a.db", "Backup")]
    [InlineData("$topology | Get-Set -BackupPath a.db -Address a=10.0.0.9", "Backup")]
    [InlineData("Get-Set -BackupPath a.db -CaKeyPath ca.key", "Backup")]
    [InlineData("$backup | Get-Set $topology", "Backup")]
    [InlineData("$backup | Get-Set", "Backup")]
    [InlineData("$backup | Get-Set -Address a=10.0.0.9", "Backup")]
    [InlineData("Get-Set -BackupPath $backup", "Backup")]
    [InlineData("Get-Set $topology -FromMember a", "FromMember")]
    [InlineData("$topology | Get-Set -FromMember a -LostMember b", "FromMember")]
    [InlineData("$topology | Get-Set -FromMember a -Address b=10.0.0.9", "FromMember")]
    [InlineData("Get-Set $topology -BackupPath a.db -Rollback", "Backup")]
    [InlineData("$topology | Get-Set -BackupPath a.db -Rollback -LostMember b", "Backup")]
    [InlineData("Get-Set -BackupPath a.db -Rollback -Destination new -CaKeyPath ca.key", "Backup")]
    [InlineData("$backup | Get-Set $topology -Rollback", "Backup")]
    [InlineData("$topology | Get-Set -FromMember a -Rollback", "FromMember")]
    [InlineData("Get-Set $topology -FromMember a -SingleMember -LostMember b, c", "FromMember")]
    [InlineData("$topology | Get-Set -FromMember a -SingleMember", "FromMember")]
    [InlineData("Get-Set -BackupPath a.db -Destination new -CaKeyPath ca.key", "Backup")]
    [InlineData("Get-Set -BackupPath a.db -Destination new -Address a=10.0.0.9", "Backup")]
    [InlineData("$backup | Get-Set -Destination new", "Backup")]
    public void The_arguments_select_the_source(string call, string set)
        => Assert.Equal(set, One<string>($"{Setup}{call} -ClusterName prod"));

    [Theory]
    [InlineData("-BackupPath a.db -SingleMember -Rollback", "-SingleMember", "-Rollback")]
    [InlineData("-BackupPath a.db -Rollback -Address a=10.0.0.9", "-Rollback", "-Address")]
    [InlineData("-FromMember a -SingleMember -Rollback", "-SingleMember", "-Rollback")]
    [InlineData("-FromMember a -SingleMember -Address b=10.0.0.9", "-SingleMember", "-Address")]
    public void An_invalid_combination_gets_an_error_that_names_both_parameters(string arguments, string first, string second)
    {
        ErrorRecord error = Refusal(
            $"{WithoutSsh} | Restore-EtcdCluster -ClusterName prod {arguments}", "RestoreParametersInvalid", "RestoreEtcdCluster");

        Wording.Mentions(error.Exception.Message, first, second);
    }

    [Fact]
    public void PowerShell_refuses_two_sources() => Assert.Equal(
        ["AmbiguousParameterSet"], Session.Invoke("Restore-EtcdCluster -ClusterName prod -BackupPath a.db -FromMember a").ErrorIds);

    [Fact]
    public void A_drill_requires_addresses_and_has_no_parameter_that_concerns_the_original()
    {
        var parameters = Assert.Single(One<CmdletInfo>("Get-Command New-EtcdDrillCluster").ParameterSets).Parameters;

        Assert.True(parameters.Single(parameter => parameter.Name == "Address").IsMandatory);
        Assert.Empty(parameters.Select(parameter => parameter.Name).Intersect(["FromMember", "Rollback", "LostMember", "CaKeyPath"]));
    }

    [Theory]
    [InlineData("-Address infra0=10.0.0.9")]
    [InlineData("-LostMember infra0")]
    public void The_survivor_cannot_be_moved_or_lost(string arguments) => Assert.Equal(
        ["RestoreParametersInvalid"],
        Session.Invoke($"{WithoutSsh} | Restore-EtcdCluster -ClusterName prod -FromMember infra0 {arguments}").ErrorIds);
}
