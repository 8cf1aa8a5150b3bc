using System.Management.Automation;

namespace EtcdHa.Tests.Commands.Backup;

public sealed class RemoveEtcdBackupTests : CommandTest
{
    [Theory]
    [InlineData("Get-EtcdBackup backups | Remove-EtcdBackup -KeepLast 1 -Confirm:$false")]
    [InlineData("Get-EtcdBackup backups | Remove-EtcdBackup -Confirm:$false")]
    [InlineData("Remove-EtcdBackup (Get-EtcdBackup backups).Path -KeepLast 1 -Confirm:$false")]
    public void A_single_backup_is_refused_because_a_retention_policy_needs_its_folder(string script)
    {
        Run($"Copy-Item '{StoredExample.Root}/0.1.0/backups/plain' backups -Recurse");

        ErrorRecord error = Refusal(script, "RetentionFolderRequired", "RemoveEtcdBackup");

        Assert.Equal(ErrorCategory.InvalidArgument, error.CategoryInfo.Category);
        Assert.True(One<EtcdBackup>("Get-EtcdBackup backups").IsComplete);
    }

    [Theory]
    [InlineData("Remove-EtcdBackup backups -Confirm:$false")]
    [InlineData("'backups' | Remove-EtcdBackup -Confirm:$false")]
    public void A_folder_without_a_retention_policy_is_refused(string script)
    {
        Run($"Copy-Item '{StoredExample.Root}/0.1.0/backups/plain' backups -Recurse");

        ErrorRecord error = Refusal(script, "RetentionPolicyRequired", "RemoveEtcdBackup");

        Assert.Equal("backups", error.TargetObject);
        Assert.True(One<EtcdBackup>("Get-EtcdBackup backups").IsComplete);
    }
}
