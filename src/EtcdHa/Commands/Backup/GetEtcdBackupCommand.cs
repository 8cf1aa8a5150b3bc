using EtcdHa.Completion;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Lists the backups in a folder, newest first. Shows each backup's cluster, and whether it is verified and complete.</summary>
/// <remarks>
/// <para>The cmdlet reads the metadata that Backup-EtcdCluster recorded for each backup, and checks the sizes of the backup's files.
/// Snapshots that have no such metadata are not listed. To verify the content of a snapshot again, use Test-EtcdSnapshot.</para>
/// <para>If a backup's metadata is damaged or from a newer version of EtcdHa, the backup is listed last, with a warning. Its Problem
/// property has the reason.</para>
/// <para>Backups are sorted by revision, so a late backup of old data does not come first. Those since the last restore come first,
/// followed by the earlier ones. Backups from after a loss of data that you have not confirmed come later, and those of other copies of the
/// cluster come last. To restore the cluster's own newest data, give Restore-EtcdCluster the folder.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>List backups</summary>
/// <code>Get-EtcdBackup ./backups</code>
/// <para>Returns one row for each backup.</para>
/// </example>
/// <example>
/// <summary>Check that a verified backup from today exists</summary>
/// <code>[bool](Get-EtcdBackup ./backups | Where-Object { $_.IsVerified -and $_.Time -gt (Get-Date).Date })</code>
/// <para>Returns a Boolean that you can use for monitoring.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdBackup")]
[OutputType(typeof(EtcdBackup))]
public sealed class GetEtcdBackupCommand : PSCmdlet
{
    /// <summary>The backup folders. Wildcards are allowed. The default is the current location.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [Alias("BackupPath"), BackupPath, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the current location")]
    public string[] Path { get; set; } = ["."];

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        foreach (string path in Path)
        {
            this.Attempt(path, () =>
            {
                foreach (string folder in FilePaths.Existing(this, path, literal: Directory.Exists(FilePaths.New(this, path))))
                {
                    WriteObject(BackupListing.Read(folder, WriteWarning), enumerateCollection: true);
                }
            });
        }
    }
}
