using System.Security.Cryptography;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>A new certificate or certificate request with its private key. Disposing it zeroes the key's bytes.</summary>
internal sealed class PemWithKey(CertificateProfile profile, string pem, byte[] keyPem) : IDisposable
{
    public CertificateProfile Profile { get; } = profile;

    public string Pem { get; } = pem;

    /// <summary>ASCII bytes of an <c>RSA PRIVATE KEY</c> (PKCS#1) or <c>EC PRIVATE KEY</c> (SEC1) block.</summary>
    public ReadOnlyMemory<byte> KeyPem => keyPem;

    public void Dispose() => CryptographicOperations.ZeroMemory(keyPem);
}
