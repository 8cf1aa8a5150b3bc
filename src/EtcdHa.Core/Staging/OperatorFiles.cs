using System.Security;
using System.Security.Cryptography;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Staging;

/// <summary>Reads the certificates and keys that the operator names, in every format of <see cref="PkiFile"/>.</summary>
/// <param name="Passphrase">Null if the operator has given none.</param>
/// <param name="Parameter">The parameter for the passphrase; null if the cmdlet has none, because it needs no private key.</param>
internal sealed record OperatorFiles(SecureString? Passphrase = null, string? Parameter = "-Passphrase")
{
    /// <exception cref="EtcdCertificateException"><c>CertificateFileUnreadable</c>, <c>CertificateFileEncrypted</c>,
    /// <c>CertificateFileInvalid</c>, <c>FileTooLarge</c>.</exception>
    public PkiFile Read(string path)
    {
        try
        {
            return Parse(ReadBytes(path), path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdCertificateException(e, EtcdError.CertificateFileUnreadable, path, e.Message);
        }
    }

    /// <exception cref="EtcdCertificateException"><c>FileTooLarge</c>.</exception>
    public static byte[] ReadBytes(string path)
        => SmallFile.ReadBytes(path) ?? throw new EtcdCertificateException(EtcdError.FileTooLarge, path, SmallFile.MaximumMiB);

    /// <param name="content">Is overwritten with zeros.</param>
    /// <param name="source">How errors refer to the content.</param>
    /// <exception cref="EtcdCertificateException"><c>CertificateFileEncrypted</c>, <c>CertificateFileInvalid</c>.</exception>
    public PkiFile Parse(byte[] content, string source)
    {
        char[] passphrase = Passphrase is null ? [] : SecretText.Use(Passphrase, text => text.ToCharArray());
        PkiFile file = PkiFile.Read(content, passphrase);
        Array.Clear(passphrase);
        CryptographicOperations.ZeroMemory(content);
        if (file.IsDamaged)
        {
            file.Dispose();
            throw new EtcdCertificateException(EtcdError.CertificateFileInvalid, source, "the file is damaged, or has an unknown format");
        }

        if (file.IsLocked)
        {
            file.Dispose();
            string reason = Passphrase is null ? "it needs a passphrase" : "the passphrase is wrong, or the file is damaged";
            string remedy = Parameter is null
                ? "Export the certificate without its private key"
                : $"Specify the file's passphrase (password) with {Parameter} (Read-Host -AsSecureString)";
            throw new EtcdCertificateException(EtcdError.CertificateFileEncrypted, source, reason, remedy);
        }

        return file;
    }

    /// <summary>Returns the file's certificates without their chains, in PEM format.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static string ReadRecipient(string path)
    {
        using PkiFile file = new OperatorFiles(Parameter: null).Read(path);
        return string.Concat(file.Lowest());
    }
}
