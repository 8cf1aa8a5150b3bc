using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Shows the backups in a folder, the newest first: whose they are, and whether they are verified and complete.</summary>
/// <remarks>
/// <para>What Backup-EtcdCluster wrote down is told, and the files' sizes are looked at. Test-EtcdSnapshot reads a snapshot again. Other
/// files are no backups, also where they are snapshots.</para>
/// </remarks>
/// <example>
/// <summary>See what there is</summary>
/// <code>Get-EtcdBackup ./backups</code>
/// <para>One row a backup.</para>
/// </example>
/// <example>
/// <summary>Is there a good backup of today?</summary>
/// <code>[bool](Get-EtcdBackup ./backups | Where-Object { $_.IsVerified -and $_.Time -gt (Get-Date).Date })</code>
/// <para>For monitoring.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdBackup")]
[OutputType(typeof(EtcdBackup))]
public sealed class GetEtcdBackupCommand : PSCmdlet
{
    /// <summary>Folders; wildcards are allowed. Default: the current location.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the current location")]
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
                    WriteObject(BackupFiles.FindIn(folder), enumerateCollection: true);
                }
            });
        }
    }
}
