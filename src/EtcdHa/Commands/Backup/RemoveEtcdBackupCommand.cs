using EtcdHa.Async;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Removes old backups from a folder according to a retention policy.</summary>
/// <remarks>
/// <para>A backup is kept if at least one of the -Keep parameters selects it. The backups of each cluster ID are counted separately. A
/// restore gives a cluster a new ID, so backups from before and after a restore are counted separately too.</para>
/// <para>The newest backup and the newest verified backup of each cluster are always kept. The newest verified backup is checked again
/// before anything is removed. If it is damaged, the next older verified backup is kept instead.</para>
/// <para>An encrypted backup is verified against the SHA-256 that Protect-EtcdSnapshot recorded. An encrypted backup without a recorded
/// hash does not count as verified. If no backup of a cluster can be verified, none of that cluster's backups is removed.</para>
/// <para>The cmdlet removes only backups that Backup-EtcdCluster created. With each snapshot NAME.db, it removes the folder NAME.cluster
/// next to it. It also removes the leftover files of interrupted backups if they are at least one day old.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Preview which backups would be removed</summary>
/// <code>Remove-EtcdBackup ./backups -KeepHourly 24 -KeepDaily 7 -KeepWeekly 4 -WhatIf</code>
/// <para>Nothing is removed.</para>
/// </example>
/// <example>
/// <summary>Keep the last ten backups</summary>
/// <code>Remove-EtcdBackup ./backups -KeepLast 10</code>
/// <para>Prompts before it removes each backup.</para>
/// </example>
[Cmdlet(VerbsCommon.Remove, "EtcdBackup", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdBackup))]
public sealed class RemoveEtcdBackupCommand : AsyncCmdlet
{
    private string _folder = "";

    /// <summary>The backup folder.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true), Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>The number of most recent backups to keep.</summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int KeepLast { get; set; }

    /// <summary>
    /// The number of hourly backups to keep. The cmdlet keeps the newest backup of each hour, starting with the most recent hour. Hours
    /// without a backup do not count.
    /// </summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int KeepHourly { get; set; }

    /// <summary>
    /// The number of daily backups to keep. The cmdlet keeps the newest backup of each day (UTC), starting with the most recent day. Days
    /// without a backup do not count.
    /// </summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int KeepDaily { get; set; }

    /// <summary>
    /// The number of weekly backups to keep. The cmdlet keeps the newest backup of each week (Monday to Sunday, UTC), starting with the
    /// most recent week. Weeks without a backup do not count.
    /// </summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int KeepWeekly { get; set; }

    /// <summary>Returns the backups that were removed.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void BeginProcessing() => this.Require(Path, () =>
    {
        if (KeepLast + KeepHourly + KeepDaily + KeepWeekly == 0)
        {
            throw new EtcdStagingException(EtcdError.RetentionPolicyRequired, Path);
        }
    });

    /// <inheritdoc/>
    protected override void ProcessRecord() => this.Attempt(Path, () =>
    {
        _folder = FilePaths.Existing(this, Path, literal: true)[0];
        base.ProcessRecord();
    });

    private protected override Task ProcessRecordAsync(IPipeline pipeline, CancellationToken cancellationToken)
        => pipeline.AttemptAsync(_folder, async () =>
        {
            var retention = new BackupRetention(KeepLast, KeepHourly, KeepDaily, KeepWeekly);
            IReadOnlyList<EtcdBackup> backups = BackupFiles.FindIn(_folder);
            foreach (EtcdBackup backup in retention.SelectForDeletion(backups, Verify))
            {
                if (await pipeline.ShouldProcessAsync($"{backup.Path} ({backup.Time:u}, {backup.Cluster})", "Remove the backup"))
                {
                    BackupFiles.Delete(backup);
                    pipeline.WriteVerbose($"{backup.Path}: {EtcdChange.Removed}");
                    if (PassThru)
                    {
                        pipeline.WriteObject(backup);
                    }
                }
            }

            foreach (string leftover in BackupFiles.FindLeftovers(_folder, DateTimeOffset.UtcNow))
            {
                if (await pipeline.ShouldProcessAsync(leftover, "Remove the files of an interrupted backup"))
                {
                    BackupFiles.Delete(leftover);
                }
            }

            bool Verify(EtcdBackup backup)
            {
                bool isValid = BackupFiles.IsIntact(backup, cancellationToken);
                if (!isValid)
                {
                    string why = backup is { IsEncrypted: true, EncryptedSha256: null } ? "has no recorded hash" : "is damaged";
                    pipeline.WriteWarning($"{backup.Path} {why}, so it does not count as a verified backup.");
                }

                return isValid;
            }
        });
}
