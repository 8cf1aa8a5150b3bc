using System.Security.Cryptography;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>A CA's certificate with its private key, ready to sign leaves; may be used by several threads at once.</summary>
internal sealed class IssuingCa : IDisposable
{
    private IssuingCa(CertificateDocument certificate, PrivateKey key)
    {
        Certificate = certificate;
        Key = key;
    }

    internal CertificateDocument Certificate { get; }
    internal PrivateKey Key { get; }

    /// <summary>Reads a CA. It is not checked: <see cref="CertificateChecks.CheckCa"/> comes first.</summary>
    /// <param name="keyPem">The key file's bytes: PKCS#1, SEC1 or PKCS#8, RSA or ECDSA, not encrypted.</param>
    /// <exception cref="CryptographicException">One of them cannot be read, or the key is another certificate's.</exception>
    public static IssuingCa Read(string certificatePem, ReadOnlySpan<byte> keyPem)
    {
        CertificateDocument certificate = CertificateDocument.TryRead(certificatePem, out string? problem)
            ?? throw new CryptographicException(problem);
        PrivateKey key = PrivateKey.TryRead(keyPem, out problem) ?? throw new CryptographicException(problem);
        if (certificate.BelongsTo(key.PublicKeyInfo))
        {
            return new IssuingCa(certificate, key);
        }

        key.Dispose();
        throw new CryptographicException("the private key belongs to another certificate");
    }

    public void Dispose() => Key.Dispose();
}
