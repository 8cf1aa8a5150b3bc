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
        $backup.Topology = $topology

        """;

    [Theory]
    [InlineData("Get-Set $topology -BackupPath a.db", "RestoreSnapshot")]
    [InlineData("$topology | Get-Set -BackupPath a.db -Address a=10.0.0.9", "RestoreSnapshot")]
    [InlineData("Get-Set -BackupPath a.db -CaKeyPath ca.key", "RestoreSnapshot")]
    [InlineData("$backup | Get-Set $topology", "RestoreBackup")]
    [InlineData("$backup | Get-Set", "RestoreBackup")]
    [InlineData("$backup | Get-Set -Address a=10.0.0.9", "RestoreBackup")]
    [InlineData("Get-Set -Backup $backup", "RestoreBackup")]
    [InlineData("Get-Set $topology -FromMember a", "RestoreMember")]
    [InlineData("$topology | Get-Set -FromMember a -LostMember b", "RestoreMember")]
    [InlineData("$topology | Get-Set -FromMember a -Address b=10.0.0.9", "RestoreMember")]
    [InlineData("Get-Set $topology -BackupPath a.db -Rollback", "RollbackSnapshot")]
    [InlineData("$topology | Get-Set -BackupPath a.db -Rollback -LostMember b", "RollbackSnapshot")]
    [InlineData("Get-Set -BackupPath a.db -Rollback -Destination new -CaKeyPath ca.key", "RollbackSnapshot")]
    [InlineData("$backup | Get-Set $topology -Rollback", "RollbackBackup")]
    [InlineData("$topology | Get-Set -FromMember a -Rollback", "RollbackMember")]
    [InlineData("Get-Set $topology -FromMember a -SingleMember -LostMember b, c", "SurvivorMember")]
    [InlineData("$topology | Get-Set -FromMember a -SingleMember", "SurvivorMember")]
    [InlineData("Get-Set -BackupPath a.db -Destination new -CaKeyPath ca.key", "RebuildSnapshot")]
    [InlineData("Get-Set -BackupPath a.db -Destination new -Address a=10.0.0.9", "RebuildSnapshot")]
    [InlineData("$backup | Get-Set -Destination new", "RebuildBackup")]
    [InlineData("Get-Set -BackupPath a.db -Name drill -Address a=10.0.0.9 -Destination new", "CopySnapshot")]
    [InlineData("Get-Set $topology -BackupPath a.db -Name drill -Address a=10.0.0.9", "CopySnapshot")]
    [InlineData("$topology | Get-Set -BackupPath a.db -Name drill -Address a=10.0.0.9", "CopySnapshot")]
    [InlineData("$backup | Get-Set -Name drill -Address a=10.0.0.9", "CopyBackup")]
    public void The_arguments_select_the_job_and_the_source(string call, string set)
        => Assert.Equal(set, One<string>($"{Setup}{call} -ClusterName prod"));

    [Theory]
    [InlineData("-BackupPath a.db -FromMember a")]
    [InlineData("-BackupPath a.db -SingleMember -Rollback")]
    [InlineData("-BackupPath a.db -Rollback -Address a=10.0.0.9")]
    [InlineData("-BackupPath a.db -Name drill -Address a=10.0.0.9 -Rollback")]
    [InlineData("-BackupPath a.db -Name drill -Address a=10.0.0.9 -CaKeyPath ca.key")]
    [InlineData("-FromMember a -SingleMember -Rollback")]
    [InlineData("-FromMember a -SingleMember -Address b=10.0.0.9")]
    public void PowerShell_refuses_the_parameters_of_different_jobs(string arguments)
    {
        ErrorRecord error = Assert.Single(Session.Invoke($"Restore-EtcdCluster -ClusterName prod {arguments}").Errors);

        Assert.StartsWith("AmbiguousParameterSet,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Fact]
    public void A_copy_requires_addresses()
    {
        IEnumerable<CommandParameterSetInfo> copies = One<CmdletInfo>("Get-Command Restore-EtcdCluster").ParameterSets
            .Where(set => set.Parameters.Any(parameter => parameter.Name == "CopyName"));

        Assert.Equal([true, true], copies.Select(set => set.Parameters.Single(parameter => parameter.Name == "Address").IsMandatory));
    }

    [Theory]
    [InlineData("-Address infra0=10.0.0.9")]
    [InlineData("-LostMember infra0")]
    public void The_survivor_cannot_be_moved_or_lost(string arguments) => Assert.Equal(
        ["RestoreParametersInvalid"],
        Session.Invoke($"{WithoutSsh} | Restore-EtcdCluster -ClusterName prod -FromMember infra0 {arguments}").ErrorIds);
}
