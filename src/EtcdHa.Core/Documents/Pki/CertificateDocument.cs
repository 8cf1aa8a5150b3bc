using System.Collections.Concurrent;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>A parsed X.509 certificate. Unlike X509Certificate2, it holds no native handle, so it does not need to be disposed.</summary>
internal sealed class CertificateDocument
{
    private const int MaxCacheEntries = 64;

    // Keyed by SHA-256. Without the cache, the CA would be parsed again for every leaf, which takes 1 ms with OpenSSL 3.
    private static readonly ConcurrentDictionary<string, CertificateDocument?> Cache = new(StringComparer.Ordinal);

    private readonly byte[] _signature;
    private readonly byte[]? _publicKeyInfo;

    // The results of WhyNotSignedBy, by the CA's fingerprint. Verifying a signature is slow, and the safety rules ask repeatedly.
    private readonly ConcurrentDictionary<string, string?> _signatureChecks = new(StringComparer.Ordinal);

    private CertificateDocument(byte[] der, X509Certificate2 certificate)
    {
        AsnReader outer = new AsnReader(der, AsnEncodingRules.DER).ReadSequence();
        SignedPart = outer.ReadEncodedValue().ToArray();
        SignatureAlgorithm = SignatureAlgorithms.Read(outer.ReadSequence());
        _signature = outer.ReadBitString(out _);

        Sha256 = Sha256Sum.Of(der);
        SubjectName = certificate.SubjectName.RawData;
        Subject = TerminalText.Line(certificate.SubjectName.Name);
        CommonName = CommonNameOf(certificate.SubjectName) is { } name ? TerminalText.Line(name) : null;
        IssuerName = certificate.IssuerName.RawData;
        Issuer = TerminalText.Line(certificate.IssuerName.Name);
        SerialNumber = Convert.ToHexStringLower(certificate.SerialNumberBytes.Span);
        NotBefore = new DateTimeOffset(certificate.NotBefore).ToUniversalTime();
        NotAfter = new DateTimeOffset(certificate.NotAfter).ToUniversalTime();
        UnknownCurve = KeyAlgorithms.CurveUnknownToGo(certificate.PublicKey);
        using AsymmetricAlgorithm? key = UnknownCurve is null ? PublicKeyOf(certificate) : null;
        _publicKeyInfo = key?.ExportSubjectPublicKeyInfo();
        if (key is not null)
        {
            (KeyAlgorithm, KeyAlgorithmName) = KeyAlgorithms.Of(key);
        }
        else
        {
            KeyAlgorithmName = UnknownCurve is null ? AlgorithmNames.Of(certificate.GetKeyAlgorithm()) : $"ECDSA on {UnknownCurve}";
        }

        RsaKeySize = (key as RSA)?.KeySize;
        Extensions = ExtensionValues.Of(certificate.Extensions);
    }

    /// <summary>The SHA-256 hash of the DER-encoded certificate, in lower-case hex.</summary>
    public string Sha256 { get; }

    /// <summary>DER-encoded.</summary>
    public byte[] SubjectName { get; }

    public string Subject { get; }
    public string? CommonName { get; }

    /// <summary>DER-encoded.</summary>
    public byte[] IssuerName { get; }

    public string Issuer { get; }
    public string SerialNumber { get; }
    public DateTimeOffset NotBefore { get; }
    public DateTimeOffset NotAfter { get; }

    /// <summary>Null if kubeadm does not generate keys with this algorithm.</summary>
    public EtcdKeyAlgorithm? KeyAlgorithm { get; }

    public string KeyAlgorithmName { get; }

    /// <summary>The key's elliptic curve if Go does not support it; otherwise null. etcd cannot parse such a certificate.</summary>
    public string? UnknownCurve { get; }

    /// <summary>kubeadm and etcd can use only RSA keys, and ECDSA keys on a curve that Go supports.</summary>
    public bool HasUnsupportedKey => _publicKeyInfo is null;

    /// <summary>Whether the certificate has an RSA key that is shorter than 2048 bits.</summary>
    public bool IsWeak => RsaKeySize < 2048;

    /// <summary>In bits; null if the key is not an RSA key.</summary>
    public int? RsaKeySize { get; }

    /// <summary>The DER-encoded TBSCertificate.</summary>
    public byte[] SignedPart { get; }

    /// <summary>See <see cref="SignatureAlgorithms.Read"/>.</summary>
    public string SignatureAlgorithm { get; }

    public ExtensionValues Extensions { get; }

    public byte[]? SubjectKeyIdentifier => Extensions.SubjectKeyIdentifier;

    /// <summary>Nobody verifies a root's own signature, so one with an outdated algorithm counts too.</summary>
    public bool IsSelfSigned
    {
        get
        {
            using AsymmetricAlgorithm? key = PublicKey();
            return IssuerName.AsSpan().SequenceEqual(SubjectName)
                && (key is null || SignatureAlgorithms.Verify(key, SignatureAlgorithm, SignedPart, _signature) != false);
        }
    }

    /// <summary>Reads the first certificate in PEM text, as kubeadm does. On failure, returns null and describes the problem.</summary>
    public static CertificateDocument? TryRead(string pem, out string? problem)
    {
        IReadOnlyList<CertificateDocument?> all = ReadAll(pem);
        if (all.Count == 0)
        {
            problem = "no certificate in PEM format" + FoundBlockSuffix(pem);
            return null;
        }

        problem = all[0] is null ? "the certificate is damaged" : null;
        return all[0];
    }

    // Names the first PEM block for an error message, as in " (found PRIVATE KEY)". Empty if there is none.
    private static string FoundBlockSuffix(ReadOnlySpan<char> pem)
        => PemEncoding.TryFind(pem, out PemFields block) ? $" (found {pem[block.Label]})" : "";

    /// <summary>The list has null in place of each damaged certificate.</summary>
    public static IReadOnlyList<CertificateDocument?> ReadAll(string pem) => [.. Pem.Certificates(pem).Select(Read)];

    /// <summary>Returns null if the certificate is damaged.</summary>
    public static CertificateDocument? Read(byte[] der)
    {
        if (Cache.Count > MaxCacheEntries)
        {
            Cache.Clear();
        }

        return Cache.GetOrAdd(Sha256Sum.Of(der), _ => TryDecode(der));
    }

    private static CertificateDocument? TryDecode(byte[] der)
    {
        try
        {
            using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(der);
            return new CertificateDocument(der, certificate);
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException or ArgumentException)
        {
            return null;
        }
    }

    public bool BelongsTo(ReadOnlySpan<byte> publicKeyInfo) => _publicKeyInfo is not null && publicKeyInfo.SequenceEqual(_publicKeyInfo);

    public bool HasKeyOf(CertificateDocument other) => BelongsTo(other._publicKeyInfo);

    public bool IsSignedBy(CertificateDocument ca) => WhyNotSignedBy(ca) is null;

    /// <summary>Returns null if the CA is the signer. Checks the issuer name and the signature, but not the validity period.</summary>
    public string? WhyNotSignedBy(CertificateDocument ca) => _signatureChecks.GetOrAdd(ca.Sha256, _ => CheckSignature(ca));

    /// <summary>Verifies a signature of <c>openssl dgst -sha256 -sign</c> with this certificate's key.</summary>
    public bool HasSigned(byte[] data, byte[] signature)
    {
        using AsymmetricAlgorithm? key = PublicKey();
        return key switch
        {
            RSA rsa => rsa.VerifyData(data, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1),
            ECDsa ecdsa => ecdsa.VerifyData(data, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence),
            _ => false,
        };
    }

    private string? CheckSignature(CertificateDocument ca)
    {
        if (!IssuerName.AsSpan().SequenceEqual(ca.SubjectName))
        {
            return $"issued by '{Issuer}', not by the CA '{ca.Subject}'";
        }

        using AsymmetricAlgorithm? key = ca.PublicKey();
        if (key is null)
        {
            return $"the CA's key algorithm {ca.KeyAlgorithmName} is neither RSA nor ECDSA";
        }

        return SignatureAlgorithms.Verify(key, SignatureAlgorithm, SignedPart, _signature) switch
        {
            true => null,
            false => $"signed by a different CA that has the same name as the expected CA, '{ca.Subject}'",
            null => SignatureAlgorithms.NotAccepted(SignatureAlgorithm),
        };
    }

    public EtcdCertificate Describe(string name, string path, string? keyPath, EtcdChange status) => new()
    {
        Name = name,
        Path = path,
        KeyPath = keyPath,
        Subject = Subject,
        SubjectAlternativeName = [.. Extensions.AlternativeNames.Select(n => n.Value)],
        SerialNumber = SerialNumber,
        NotBefore = NotBefore,
        NotAfter = NotAfter,
        KeyAlgorithm = KeyAlgorithm,
        Sha256 = Sha256,
        Status = status,
    };

    private AsymmetricAlgorithm? PublicKey()
    {
        if (_publicKeyInfo is null)
        {
            return null;
        }

        AsymmetricAlgorithm key = KeyAlgorithmName.StartsWith("RSA", StringComparison.Ordinal) ? RSA.Create() : ECDsa.Create();
        key.ImportSubjectPublicKeyInfo(_publicKeyInfo, out _);
        return key;
    }

    private static AsymmetricAlgorithm? PublicKeyOf(X509Certificate2 certificate)
    {
        try
        {
            return (AsymmetricAlgorithm?)certificate.GetRSAPublicKey() ?? certificate.GetECDsaPublicKey();
        }
        catch (CryptographicException)
        {
            // The operating system does not support the key's elliptic curve.
            return null;
        }
    }

    private static string? CommonNameOf(X500DistinguishedName name)
        => name.EnumerateRelativeDistinguishedNames(reversed: false)
            .Where(part => !part.HasMultipleElements && part.GetSingleElementType().Value == Oids.CommonName)
            .Select(part => part.GetSingleElementValue())
            .LastOrDefault();
}
