using System.Security;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;
using Org.BouncyCastle.Cms;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.OpenSsl;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.Security.Certificates;
using Org.BouncyCastle.X509;

namespace EtcdHa.Core.Features.Backup;

/// <summary>
/// Encrypts and decrypts snapshots with AES-256, in the CMS EnvelopedData format (RFC 5652) that <c>openssl cms</c> also uses. A snapshot
/// is encrypted for one or more certificates, and can be decrypted only with the private key of one of them. The data is streamed, so a
/// snapshot can have any size. An encrypted file is not signed, so it does not prove who created it.
/// </summary>
internal static class EncryptedSnapshot
{
    private const int BufferBytes = 1024 * 1024;

    /// <summary>Encrypts a snapshot. A failure leaves no partial file behind.</summary>
    /// <param name="target">The output file, which must not exist.</param>
    /// <param name="certificatePaths">The recipients' certificates. The private key of any recipient can decrypt the file.</param>
    /// <param name="progress">Receives the number of bytes read so far.</param>
    /// <exception cref="EtcdCertificateException"><c>RecipientCertificateInvalid</c>: a file contains no certificate, or the certificate's
    /// key is not RSA.</exception>
    /// <exception cref="EtcdStagingException"><c>SnapshotInvalid</c>, <c>SnapshotUnwritable</c>.</exception>
    public static async Task EncryptAsync(
        string path, string target, IEnumerable<string> certificatePaths, Action<long> progress, CancellationToken cancellationToken)
    {
        X509Certificate[] recipients = [.. certificatePaths.Select(ReadRecipient)];
        RequireComplete(path, path, cancellationToken);
        await SnapshotFile.WriteAsync(
            target,
            async file =>
            {
                await using FileStream plain = File.OpenRead(path);
                await CmsEnvelope.WriteAsync(
                    file, recipients, content => CopyAsync(buffer => plain.Read(buffer), content, progress, cancellationToken));
            },
            _ => Task.CompletedTask);
        new BackupFiles(path).RecordEncrypted(target);
    }

    /// <summary>Decrypts a snapshot, and verifies it because CMS has no integrity check. A failure leaves no partial file behind.</summary>
    /// <param name="target">The output file, which must not exist.</param>
    /// <param name="keyPath">The private key.</param>
    /// <param name="passphrase">The passphrase of the key, or null if the key is not encrypted.</param>
    /// <param name="progress">Receives the number of bytes written so far.</param>
    /// <exception cref="EtcdCertificateException"><c>RecipientKeyInvalid</c>.</exception>
    /// <exception cref="EtcdStagingException"><c>SnapshotDecryptionFailed</c>: the file is not an encrypted snapshot, or was encrypted for
    /// another key; <c>SnapshotInvalid</c>, <c>SnapshotUnwritable</c>.</exception>
    public static Task DecryptAsync(
        string path, string target, string keyPath, SecureString? passphrase, Action<long> progress, CancellationToken cancellationToken)
    {
        AsymmetricKeyParameter key = ReadKey(keyPath, passphrase);
        return SnapshotFile.WriteAsync(
            target,
            async file =>
            {
                await using FileStream encrypted = SnapshotFile.OpenRead(path);
                Stream plain = Open(encrypted, path, key);
                await CopyAsync(buffer => ReadDecrypted(plain, buffer, path), file, progress, cancellationToken);
            },
            part =>
            {
                RequireComplete(part, path, cancellationToken);
                return Task.CompletedTask;
            });
    }

    private static X509Certificate ReadRecipient(string path)
    {
        try
        {
            string pem = OperatorFiles.ReadRecipient(path);
            X509Certificate certificate = new X509CertificateParser().ReadCertificate(Encoding.ASCII.GetBytes(pem))
                ?? throw new CertificateException("the file contains no certificate");
            if (certificate.GetPublicKey() is not RsaKeyParameters)
            {
                throw new CertificateException("the certificate's key is not RSA, and only RSA keys are supported");
            }

            return certificate;
        }
        catch (Exception e) when (e is IOException or EtcdCertificateException or GeneralSecurityException)
        {
            throw new EtcdCertificateException(e, EtcdError.RecipientCertificateInvalid, path, e.Message.TrimEnd('.')) { Subject = path };
        }
    }

    private static AsymmetricKeyParameter ReadKey(string path, SecureString? passphrase)
    {
        try
        {
            using PkiFile file = new OperatorFiles(passphrase).Read(path);
            if (file.Keys.Count > 0)
            {
                using var pem = new PemReader(new StreamReader(new MemoryStream(file.Keys[0])));
                object found = pem.ReadObject();
                return found is AsymmetricCipherKeyPair pair ? pair.Private : (AsymmetricKeyParameter)found;
            }
        }
        catch (Exception e) when (e is IOException or EtcdCertificateException or GeneralSecurityException or ArgumentException)
        {
            // The PEM parser's message is left out, because it may quote part of the private key.
            throw new EtcdCertificateException(e, EtcdError.RecipientKeyInvalid, path, "the key is unreadable or the passphrase is wrong")
            {
                Subject = path,
            };
        }

        throw new EtcdCertificateException(EtcdError.RecipientKeyInvalid, path, "the file contains no private key") { Subject = path };
    }

    private static Stream Open(FileStream encrypted, string path, AsymmetricKeyParameter key)
    {
        try
        {
            return CmsEnvelope.Open(encrypted, key);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // BouncyCastle has no exception of its own for a malformed structure.
            string why = e is CmsException ? e.Message : "the file was not encrypted by Protect-EtcdSnapshot or openssl cms";
            throw new EtcdStagingException(e, EtcdError.SnapshotDecryptionFailed, path, why) { Subject = path };
        }
    }

    private static int ReadDecrypted(Stream plain, byte[] buffer, string path)
    {
        try
        {
            return plain.Read(buffer);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotDecryptionFailed, path, "the file is truncated or damaged")
            {
                Subject = path,
            };
        }
    }

    private static void RequireComplete(string path, string name, CancellationToken cancellationToken)
    {
        if (SnapshotVerifier.Read(path, cancellationToken) is { Integrity: EtcdSnapshotIntegrity.Invalid } snapshot)
        {
            throw new EtcdStagingException(EtcdError.SnapshotInvalid, name, string.Join("; ", snapshot.Findings)) { Subject = name };
        }
    }

    private static async Task CopyAsync(Func<byte[], int> read, Stream to, Action<long> progress, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[BufferBytes];
        long done = 0;
        while (read(buffer) is > 0 and int count)
        {
            await to.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            done += count;
            progress(done);
        }
    }
}
