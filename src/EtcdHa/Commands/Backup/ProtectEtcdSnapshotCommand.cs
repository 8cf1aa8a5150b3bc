using EtcdHa.Core.Features.Backup;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Encrypts a snapshot to certificates, so that only who has the private key of one can read it.</summary>
/// <remarks>
/// <para>The encrypted file lies beside the snapshot and has .cms behind its name; the snapshot stays as it is. Delete it where the
/// encrypted one is to be the only one. A snapshot that is damaged is refused. The SHA-256 of an encrypted backup is recorded in its
/// backup.json, so that Remove-EtcdBackup can verify it without a key.</para>
/// <para>The format is CMS with AES-256, for RSA keys. Unprotect-EtcdSnapshot opens it, whatever its size; so does openssl cms -decrypt
/// -binary -inform DER, which takes minutes and three times the memory where a snapshot has a gigabyte.</para>
/// <para>Anyone can encrypt to a certificate: that a file opens does not prove who wrote it.</para>
/// </remarks>
/// <example>
/// <summary>Encrypt every backup that is not yet</summary>
/// <code>Get-EtcdBackup ./backups | Where-Object { -not $_.IsEncrypted -and -not (Test-Path "$($_.Path).cms") } |
/// Protect-EtcdSnapshot -CertificatePath ./safe.crt</code>
/// <para>The key to safe.crt is needed to read them, and is best kept elsewhere.</para>
/// </example>
[Cmdlet(VerbsSecurity.Protect, "EtcdSnapshot", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
public sealed class ProtectEtcdSnapshotCommand : SnapshotFileCommand
{
    private string[] _certificates = [];

    /// <summary>Certificates with RSA keys, PEM or DER. Each one's key opens the file.</summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    public string[] CertificatePath { get; set; } = [];

    private protected override string Activity => "Encrypt the snapshot";

    private protected override void Begin() => _certificates = FilePaths.New(this, CertificatePath)!;

    private protected override string TargetOf(string path) => path + EtcdBackup.EncryptedExtension;

    private protected override Task WriteAsync(string path, string target, Action<long> progress, CancellationToken cancellationToken)
        => EncryptedSnapshot.EncryptAsync(path, target, _certificates, progress, cancellationToken);
}
