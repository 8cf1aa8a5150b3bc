using System.Security.Cryptography;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>A CA certificate with its private key, used to sign leaf certificates. This class is thread-safe.</summary>
internal sealed class IssuingCa : IDisposable
{
    private IssuingCa(CertificateDocument certificate, PrivateKey key)
    {
        Certificate = certificate;
        Key = key;
    }

    internal CertificateDocument Certificate { get; }
    internal PrivateKey Key { get; }

    /// <summary>Loads a CA without validating it. Call <see cref="CertificateChecks.CheckCa"/> first.</summary>
    /// <param name="keyPem">The key file's bytes: PKCS#1, SEC1 or PKCS#8, RSA or ECDSA, not encrypted.</param>
    /// <exception cref="CryptographicException">The certificate or the key cannot be read, or they do not match.</exception>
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
        throw new CryptographicException("the private key does not match the CA certificate");
    }

    public void Dispose() => Key.Dispose();
}
