using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Encrypts a backup snapshot with the public keys of one or more certificates.</summary>
/// <remarks>
/// <para>To decrypt the snapshot, you need the private key of one of these certificates. The encrypted file is written next to the
/// snapshot, with the suffix .cms. The unencrypted snapshot is kept; delete it if you want only the encrypted copy. The cmdlet refuses to
/// encrypt a damaged snapshot.</para>
/// <para>The SHA-256 of the encrypted file is recorded in the backup's metadata file, backup.json. Remove-EtcdBackup uses this hash to
/// verify the encrypted file without a private key.</para>
/// <para>The file format is Cryptographic Message Syntax (CMS) with AES-256. The certificates must have RSA keys. Unprotect-EtcdSnapshot
/// decrypts files of any size. You can also decrypt the file with the command openssl cms -decrypt -binary -inform DER. However, openssl
/// needs several minutes and 3 GB of memory for a 1 GB snapshot.</para>
/// <para>Anyone who has the certificate can encrypt a file, so successful decryption does not prove who created the file.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Encrypt all backups that are not yet encrypted</summary>
/// <code>Get-EtcdBackup ./backups | Where-Object { -not $_.IsEncrypted -and -not (Test-Path "$($_.Path).cms") } |
/// Protect-EtcdSnapshot -CertificatePath ./safe.crt</code>
/// <para>You need the private key of safe.crt to decrypt the backups. Store that key separately from the backups.</para>
/// </example>
[Cmdlet(VerbsSecurity.Protect, "EtcdSnapshot", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
public sealed class ProtectEtcdSnapshotCommand : AsyncCmdlet
{
    private readonly SnapshotFileBatch _files = new("Encrypt the snapshot", path => path + EtcdBackup.EncryptedExtension);
    private string[] _certificates = [];

    /// <summary>The snapshot file, or a folder, in which processed files are skipped. Wildcards are not expanded.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("BackupPath", "LiteralPath", "PSPath"), BackupPath, ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>
    /// The paths of the certificates to encrypt the snapshot for. The certificates must have RSA keys and be PEM, DER or .p7b files. The
    /// private key of any one of them can decrypt the snapshot.
    /// </summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    public string[] CertificatePath { get; set; } = [];

    /// <inheritdoc/>
    protected override void BeginProcessing() => this.Require(null, () => _certificates = FilePaths.New(this, CertificatePath)!);

    /// <inheritdoc/>
    protected override void ProcessRecord() => _files.Add(this, Path, areEncrypted: false);

    private protected override Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken) => _files.WriteAsync(
        pipeline,
        (path, target, progress) => EncryptedSnapshot.EncryptAsync(path, target, _certificates, progress, cancellationToken));
}
