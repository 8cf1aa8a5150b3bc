namespace EtcdHa.Core.Documents.Pki;

/// <summary>The public key of a private key file, or the reason why the file cannot be read. An instance holds no secret.</summary>
internal sealed class CertificateKey
{
    private CertificateKey(byte[]? publicKeyInfo, string? problem)
    {
        PublicKeyInfo = publicKeyInfo;
        Problem = problem;
    }

    /// <summary>
    /// A key that was not read. <see cref="CertificateChecks.CheckLeaf"/> does not check that it matches the certificate.
    /// </summary>
    public static CertificateKey NotInspected { get; } = new(null, null);

    /// <summary>The DER-encoded SubjectPublicKeyInfo, or null if the key cannot be read.</summary>
    internal byte[]? PublicKeyInfo { get; }

    /// <summary>The reason why the key cannot be read, or null if the key is readable.</summary>
    public string? Problem { get; }

    /// <summary>Reads the first private key in a PEM file: unencrypted RSA or ECDSA in PKCS#1, SEC1 or PKCS#8.</summary>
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
