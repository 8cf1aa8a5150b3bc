using System.Security.Cryptography;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>A new certificate, or a request for one, and the private key it was made with. Disposing it zeroes the key's bytes.</summary>
internal sealed class PemWithKey(CertificateProfile profile, string pem, byte[] keyPem) : IDisposable
{
    public CertificateProfile Profile { get; } = profile;

    /// <summary>One PEM block, 64 columns, LF at every line's end.</summary>
    public string Pem { get; } = pem;

    /// <summary>The key as a PEM file's ASCII bytes: <c>RSA PRIVATE KEY</c> (PKCS#1) or <c>EC PRIVATE KEY</c> (SEC1).</summary>
    public ReadOnlyMemory<byte> KeyPem => keyPem;

    public void Dispose() => CryptographicOperations.ZeroMemory(keyPem);
}
