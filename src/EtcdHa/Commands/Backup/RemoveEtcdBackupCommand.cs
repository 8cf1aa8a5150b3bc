using EtcdHa.Async;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Removes old backups from a folder, by how many are to stay.</summary>
/// <remarks>
/// <para>A backup stays when any of the parameters keeps it. Each cluster's backups are counted by themselves, by the cluster's ID: a
/// cluster that was restored has another one. The newest backup of each always stays, and so does the newest verified one; that is read
/// again before anything is removed, and where it is damaged, the next one stays instead.</para>
/// <para>An encrypted backup is verified against the SHA-256 that Protect-EtcdSnapshot recorded. One without a recorded hash does not count
/// as verified. If no backup of a cluster can be verified, none of that cluster's backups is removed.</para>
/// <para>Only what Backup-EtcdCluster wrote is removed, with the folder beside it, and what an interrupted one left a day ago or
/// earlier.</para>
/// </remarks>
/// <example>
/// <summary>See what would go</summary>
/// <code>Remove-EtcdBackup ./backups -KeepHourly 24 -KeepDaily 7 -KeepWeekly 4 -WhatIf</code>
/// <para>Nothing is removed.</para>
/// </example>
/// <example>
/// <summary>Keep the last ten</summary>
/// <code>Remove-EtcdBackup ./backups -KeepLast 10</code>
/// <para>Asks about each.</para>
/// </example>
[Cmdlet(VerbsCommon.Remove, "EtcdBackup", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdBackup))]
public sealed class RemoveEtcdBackupCommand : AsyncCmdlet
{
    private string _folder = "";

    /// <summary>The folder.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true), Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>How many of the newest stay.</summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int KeepLast { get; set; }

    /// <summary>Of how many hours the newest stays; hours without a backup do not count.</summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int KeepHourly { get; set; }

    /// <summary>Of how many days (UTC) the newest stays; days without a backup do not count.</summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int KeepDaily { get; set; }

    /// <summary>Of how many weeks (UTC, from Monday) the newest stays; weeks without a backup do not count.</summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int KeepWeekly { get; set; }

    /// <summary>Writes the backups that were removed.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void BeginProcessing() => this.Require(Path, () =>
    {
        if (KeepLast + KeepHourly + KeepDaily + KeepWeekly == 0)
        {
            throw new EtcdStagingException(EtcdError.RetentionMissing, Path);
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
            foreach (EtcdBackup backup in retention.Outdated(backups, Verify))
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
                if (await pipeline.ShouldProcessAsync(leftover, "Remove what an interrupted backup left"))
                {
                    BackupFiles.Delete(leftover);
                }
            }

            bool Verify(EtcdBackup backup)
            {
                bool isValid = BackupFiles.IsComplete(backup, cancellationToken);
                if (!isValid)
                {
                    string why = backup is { IsEncrypted: true, EncryptedSha256: null } ? "has no recorded hash" : "is damaged";
                    pipeline.WriteWarning($"{backup.Path} {why}, so it does not count as a verified backup.");
                }

                return isValid;
            }
        });
}
