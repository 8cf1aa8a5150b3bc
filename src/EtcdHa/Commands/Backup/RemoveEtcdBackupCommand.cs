using EtcdHa.Async;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Removes old backups from a folder according to a retention policy.</summary>
/// <remarks>
/// <para>A backup is kept if at least one retention parameter, such as -KeepLast or -KeepDaily, selects it. The retention parameters apply
/// separately to the backups of each timeline. A restore starts a new timeline, and so does a loss of data, such as an empty start. The
/// backups from before are counted separately from the later ones, and therefore stay.</para>
/// <para>The newest backup is the one with the highest revision, whatever its time. A backup that was taken without a leader never takes
/// the place of another backup.</para>
/// <para>If a cluster has had many losses that you never confirmed, only the last timeline and the three others with the highest revisions
/// keep their backups. The backups from before the first loss always stay.</para>
/// <para>For each timeline, the cmdlet always keeps the newest backup, and also the newest backup that has passed verification. Before it
/// removes anything, the cmdlet verifies that backup again. If the backup is now damaged, the cmdlet keeps the next older verified backup
/// instead.</para>
/// <para>To verify an encrypted backup, the cmdlet compares it with the SHA-256 hash that Protect-EtcdSnapshot recorded. An encrypted
/// backup without a recorded hash does not count as verified. If no backup of a timeline can be verified, the cmdlet keeps all backups of
/// that timeline.</para>
/// <para>The cmdlet removes only backups that Backup-EtcdCluster created. When it removes a snapshot file NAME.db, it also removes the
/// accompanying folder NAME.cluster. Files that an interrupted backup left behind are removed if they are at least one day old.</para>
/// <para>A backup whose metadata cannot be read is neither removed nor counted.</para>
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
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true), Alias("LiteralPath", "BackupPath"), ValidateNotNullOrEmpty]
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
    /// The number of weeks for which to keep one backup each. Starting with the most recent week, the cmdlet keeps the newest backup of
    /// each week (Monday to Sunday, UTC). Weeks without a backup do not count toward this number.
    /// </summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int KeepWeekly { get; set; }

    /// <summary>Returns the backups that were removed.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord() => this.Attempt(Path, () =>
    {
        _folder = FilePaths.Existing(this, Path, literal: true)[0];
        if (File.Exists(_folder))
        {
            throw new EtcdStagingException(EtcdError.RetentionFolderRequired, _folder);
        }

        this.Require(Path, RequirePolicy);
        base.ProcessRecord();
    });

    private protected override Task ProcessRecordAsync(IPipeline pipeline, CancellationToken cancellationToken)
        => pipeline.AttemptAsync(_folder, async () =>
        {
            var retention = new BackupRetention(KeepLast, KeepHourly, KeepDaily, KeepWeekly);
            IReadOnlyList<EtcdBackup> backups = BackupListing.ReadDescribed(_folder, text => pipeline.WriteWarning(text));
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

    private void RequirePolicy()
    {
        if (KeepLast + KeepHourly + KeepDaily + KeepWeekly == 0)
        {
            throw new EtcdStagingException(EtcdError.RetentionPolicyRequired, Path);
        }
    }
}
