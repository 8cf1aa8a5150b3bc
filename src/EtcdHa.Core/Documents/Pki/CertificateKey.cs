namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// The public key that was derived from a private key file, or the reason why that file cannot be read. An instance holds no secret, so the
/// private key can be discarded right after it is read.
/// </summary>
internal sealed class CertificateKey
{
    private CertificateKey(byte[]? publicKeyInfo, string? problem)
    {
        PublicKeyInfo = publicKeyInfo;
        Problem = problem;
    }

    /// <summary>
    /// A placeholder for a private key that was not read. When <see cref="CertificateChecks.CheckLeaf"/> receives this placeholder, it
    /// skips checking that the key matches the certificate.
    /// </summary>
    public static CertificateKey NotInspected { get; } = new(null, null);

    /// <summary>The DER-encoded SubjectPublicKeyInfo, or null if the key cannot be read.</summary>
    internal byte[]? PublicKeyInfo { get; }

    /// <summary>The reason why the key cannot be read, or null if the key is readable.</summary>
    public string? Problem { get; }

    /// <summary>
    /// Reads a private key from the first PEM block of a key file. The key must be an unencrypted RSA or ECDSA key in PKCS#1, SEC1 or
    /// PKCS#8 format.
    /// </summary>
    public static CertificateKey FromPem(ReadOnlySpan<byte> keyPem)
    {
        using PrivateKey? key = PrivateKey.TryRead(keyPem, out string? problem);
        return Of(key, problem);
    }

    /// <summary>Creates an instance from the public key alone, which a host can report without revealing its private key.</summary>
    /// <param name="publicKeyInfo">The DER-encoded SubjectPublicKeyInfo, as printed by <c>openssl pkey -pubout -outform DER</c>.</param>
    public static CertificateKey FromPublicKeyInfo(ReadOnlySpan<byte> publicKeyInfo) => new(publicKeyInfo.ToArray(), null);

    internal static CertificateKey Of(PrivateKey? key, string? problem) => new(key?.PublicKeyInfo, problem);
}
