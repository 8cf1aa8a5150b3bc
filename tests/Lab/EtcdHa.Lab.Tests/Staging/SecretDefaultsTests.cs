using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>With default settings, no secret leaves, and no last copy is deleted.</summary>
[Collection<OwnCluster>]
public sealed class SecretDefaultsTests(OwnClusters clusters)
{
    private const string Register = "T | Register-EtcdBackupSchedule";
    private const string Copying = $"{Register} -CopyCommand 'mkdir -p /var/tmp/offsite; cp -R \"$BACKUP_DIR/.\" /var/tmp/offsite'";

    [LabFact]
    public void Plain_copies_begin_only_on_request_and_only_a_new_schedule_gets_daily_backups()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        using OperatorFolder colleague = folder.Copy("-colleague");

        Assert.Equal("BackupEncryptionRequired", folder.ErrorOf(Copying));
        Assert.Equal(EtcdBackupScheduleState.Ok, folder.Succeed(Register).As<EtcdBackupSchedule>().Single().State);
        Assert.Equal(new() { KeepDaily = 7, PruneDailyOnLowDisk = true }, ScheduleOf(folder));
        folder.RequireNoDrift();

        folder.Succeed($"{Register} -KeepLast 48 -KeepDaily 0");
        colleague.Succeed(Register);
        Assert.Equal(ScheduleOf(folder), ScheduleOf(colleague));

        EtcdBackupSchedule copying = folder.Succeed($"{Copying} -EncryptionCertificatePath ''").As<EtcdBackupSchedule>().Single();
        Assert.All(copying.Hosts, host => Assert.False(host.IsCopyEncrypted));
        Assert.NotNull(copying.LastCopy);
        folder.RequireNoDrift();
        Assert.Contains(
            folder.Succeed("T | Get-EtcdCluster -Timeout 60").As<EtcdClusterStatus>().Single().Findings,
            finding => finding.Id == EtcdFindingId.BackupCopyUnencrypted);
    }

    [LabFact]
    public void The_keys_of_a_removed_member_leave_the_staging_folder()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());

        folder.Succeed("T | Remove-EtcdMember -Member infra1");

        Assert.False(Directory.Exists(folder.Staging + "/infra1"));
        Assert.Equal(9, Directory.GetFiles(folder.Staging, "*.key", SearchOption.AllDirectories).Length);
        folder.Succeed($"T | Add-EtcdMember infra1={LabEnvironment.Hosts()[1].Address}");
    }

    [LabFact]
    public void A_CA_rotation_can_be_finished_after_the_staging_folder_was_cleaned()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        folder.Succeed("T | Update-EtcdCertificateAuthority -Phase TrustBoth");

        folder.Succeed($"Remove-EtcdStaging '{folder.Staging}' -Confirm:$false");

        folder.Succeed("T | Update-EtcdCertificateAuthority");
        folder.Succeed($"Remove-EtcdStaging '{folder.Staging}' -Confirm:$false");
        Assert.Empty(Directory.GetFiles(folder.Staging, "*.key", SearchOption.AllDirectories));
        Assert.Single(Directory.GetFiles(folder.Staging, "snapshot-*.db"));
    }

    private static EtcdBackupScheduleSettings? ScheduleOf(OperatorFolder folder)
        => folder.Succeed("T").As<EtcdTopology>().Single().BackupSchedule;
}
