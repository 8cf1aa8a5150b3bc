using System.Security;
using EtcdHa.Core.Features.Backup;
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
public sealed class UnprotectEtcdSnapshotCommand : SnapshotFileCommand
{
    private string _key = "";

    /// <summary>
    /// The path of the private key that decrypts the snapshot, in PEM format. The key must belong to one of the certificates that the
    /// snapshot was encrypted for.
    /// </summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    public string KeyPath { get; set; } = "";

    /// <summary>The passphrase of an encrypted key.</summary>
    [Parameter]
    public SecureString? Passphrase { get; set; }

    private protected override string Activity => "Decrypt the snapshot";

    private protected override void Begin() => _key = FilePaths.New(this, KeyPath);

    private protected override string TargetOf(string path)
        => path.EndsWith(EtcdBackup.EncryptedExtension, StringComparison.OrdinalIgnoreCase)
            ? path[..^EtcdBackup.EncryptedExtension.Length] : path + ".db";

    private protected override Task WriteAsync(string path, string target, Action<long> progress, CancellationToken cancellationToken)
        => EncryptedSnapshot.DecryptAsync(path, target, _key, Passphrase, progress, cancellationToken);
}
