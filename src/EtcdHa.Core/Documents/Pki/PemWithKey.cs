using System.Security.Cryptography;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>A new certificate or certificate request with its private key. Disposing it zeroes the key's bytes.</summary>
internal sealed class PemWithKey(CertificateProfile profile, string pem, byte[] keyPem) : IDisposable
{
    public CertificateProfile Profile { get; } = profile;

    /// <summary>The certificate or certificate signing request as one PEM block, with 64 characters per line and LF line endings.</summary>
    public string Pem { get; } = pem;

    /// <summary>
    /// The private key in PEM format, as ASCII bytes. The PEM block is an <c>RSA PRIVATE KEY</c> (PKCS#1) or an <c>EC PRIVATE KEY</c>
    /// (SEC1).
    /// </summary>
    public ReadOnlyMemory<byte> KeyPem => keyPem;

    public void Dispose() => CryptographicOperations.ZeroMemory(keyPem);
}
