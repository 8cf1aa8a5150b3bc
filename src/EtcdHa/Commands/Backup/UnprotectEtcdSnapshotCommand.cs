using System.Security;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Decrypts a snapshot that Protect-EtcdSnapshot encrypted.</summary>
/// <remarks>
/// <para>The decrypted snapshot is written to the folder of the encrypted file. It gets the same file name, without the .cms suffix. The
/// cmdlet verifies the decrypted snapshot, and discards it if the content was modified or truncated.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Decrypt a backup</summary>
/// <code>Unprotect-EtcdSnapshot ./backups/prod.db.cms -KeyPath ./safe.key</code>
/// <para>Writes ./backups/prod.db.</para>
/// </example>
[Cmdlet(VerbsSecurity.Unprotect, "EtcdSnapshot", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
public sealed class UnprotectEtcdSnapshotCommand : AsyncCmdlet
{
    private readonly SnapshotFileBatch _files = new("Decrypt the snapshot", TargetOf);
    private string _key = "";

    /// <summary>The snapshot file, or a folder, in which processed files are skipped. Wildcards are not expanded.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("BackupPath", "LiteralPath", "PSPath"), BackupPath, ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>
    /// The path of the private key that decrypts the snapshot (PEM, DER or .pfx). The key must belong to one of the certificates that the
    /// snapshot was encrypted for.
    /// </summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    public string KeyPath { get; set; } = "";

    /// <summary>The passphrase (password) of a .pfx file or of an encrypted key.</summary>
    [Parameter, Alias("Password")]
    public SecureString? Passphrase { get; set; }

    /// <inheritdoc/>
    protected override void BeginProcessing() => this.Require(null, () => _key = FilePaths.New(this, KeyPath));

    /// <inheritdoc/>
    protected override void ProcessRecord() => _files.Add(this, Path, areEncrypted: true);

    private protected override Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken) => _files.WriteAsync(
        pipeline,
        (path, target, progress) => EncryptedSnapshot.DecryptAsync(path, target, _key, Passphrase, progress, cancellationToken));

    private static string TargetOf(string path) => path.EndsWith(EtcdBackup.EncryptedExtension, StringComparison.OrdinalIgnoreCase)
        ? path[..^EtcdBackup.EncryptedExtension.Length]
        : path + ".db";
}
