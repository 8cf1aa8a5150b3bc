using EtcdHa.Core.Features.Backup;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Encrypts a backup snapshot for one or more certificates.</summary>
/// <remarks>
/// <para>Only the holder of a matching private key can decrypt the file. The encrypted file is written next to the snapshot, with the
/// suffix .cms. The snapshot is kept; delete it if you want only the encrypted copy. A damaged snapshot is refused.</para>
/// <para>The SHA-256 of an encrypted backup is recorded in its backup.json, so that Remove-EtcdBackup can verify it without a key.</para>
/// <para>The format is CMS with AES-256, for RSA keys. Unprotect-EtcdSnapshot decrypts files of any size. openssl cms -decrypt -binary
/// -inform DER also works, but for a 1 GB snapshot it takes minutes and needs three times that much memory.</para>
/// <para>Anyone who has the certificate can encrypt a file, so successful decryption does not show who created it.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Encrypt all backups that are not yet encrypted</summary>
/// <code>Get-EtcdBackup ./backups | Where-Object { -not $_.IsEncrypted -and -not (Test-Path "$($_.Path).cms") } |
/// Protect-EtcdSnapshot -CertificatePath ./safe.crt</code>
/// <para>You need the private key of safe.crt to decrypt them. Store that key separately.</para>
/// </example>
[Cmdlet(VerbsSecurity.Protect, "EtcdSnapshot", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
public sealed class ProtectEtcdSnapshotCommand : SnapshotFileCommand
{
    private string[] _certificates = [];

    /// <summary>
    /// The paths of the certificates to encrypt the snapshot for. The certificates must have RSA keys and be in PEM or DER format. The
    /// private key of any one of them can decrypt the snapshot.
    /// </summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    public string[] CertificatePath { get; set; } = [];

    private protected override string Activity => "Encrypt the snapshot";

    private protected override void Begin() => _certificates = FilePaths.New(this, CertificatePath)!;

    private protected override string TargetOf(string path) => path + EtcdBackup.EncryptedExtension;

    private protected override Task WriteAsync(string path, string target, Action<long> progress, CancellationToken cancellationToken)
        => EncryptedSnapshot.EncryptAsync(path, target, _certificates, progress, cancellationToken);
}
