using System.Formats.Asn1;
using System.Security.Cryptography;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Creates certificates that are identical to those of the selected kubeadm version, except for the key, serial number and signature. Times
/// are truncated to whole seconds. Keys and serial numbers come from the operating system's cryptographic random source.
/// </summary>
internal static class CertificateFactory
{
    /// <param name="validity">The time from <paramref name="now"/> until the CA expires. kubeadm's default is 87600 h.</param>
    /// <param name="rules">Null selects the newest kubeadm version.</param>
    /// <param name="newKey">Supplies the CA's key. If null, a new key is generated.</param>
    public static PemWithKey CreateCa(
        EtcdKeyAlgorithm algorithm, DateTimeOffset now, TimeSpan validity, KubeadmCertificateRules? rules = null,
        Func<EtcdKeyAlgorithm, PrivateKey>? newKey = null)
    {
        rules ??= KubeadmCertificateRules.Newest;
        using PrivateKey key = (newKey ?? PrivateKey.Generate)(algorithm);
        CertificateWriter content = new()
        {
            Profile = KubeadmCertificates.CaOf(rules),
            IsCa = true,
            SerialNumber = rules.CaSerialIsRandom ? NewSerialNumber() : 0,
            NotBefore = now - rules.CaBackdating,
            NotAfter = now + validity,
            PublicKeyInfo = key.PublicKeyInfo,
            HasBasicConstraints = true,
            HasKeyEncipherment = key.IsRsa || rules.EcdsaHasKeyEncipherment,
            SubjectKeyIdentifier = rules.SubjectKeyIdentifier is { } hash ? IdentifierOf(key.PublicKeyInfo, hash) : null,
        };
        return Issue(content, key, key);
    }

    /// <summary>Creates a leaf certificate with a new key. As in kubeadm, the certificate may expire later than the CA.</summary>
    /// <param name="algorithm">The algorithm of the new key. The signature algorithm depends on the CA's key.</param>
    /// <param name="validity">The time from <paramref name="now"/> until the certificate expires. kubeadm's default is 8760 h.</param>
    /// <param name="rules">Null selects the newest kubeadm version.</param>
    public static PemWithKey CreateLeaf(
        CertificateProfile profile,
        IssuingCa ca,
        EtcdKeyAlgorithm algorithm,
        DateTimeOffset now,
        TimeSpan validity,
        KubeadmCertificateRules? rules = null)
    {
        using PrivateKey key = PrivateKey.Generate(algorithm);
        return CreateLeaf(profile, ca, key, now, validity, rules ?? KubeadmCertificateRules.Newest);
    }

    internal static PemWithKey CreateLeaf(
        CertificateProfile profile,
        IssuingCa ca,
        PrivateKey key,
        DateTimeOffset now,
        TimeSpan validity,
        KubeadmCertificateRules rules)
    {
        CertificateWriter content = new()
        {
            Profile = profile,
            IsCa = false,
            SerialNumber = NewSerialNumber(),
            NotBefore = rules.LeafBackdating is { } backdating ? now - backdating : ca.Certificate.NotBefore,
            NotAfter = now + validity,
            PublicKeyInfo = key.PublicKeyInfo,
            HasBasicConstraints = rules.LeafHasBasicConstraints,
            HasKeyEncipherment = key.IsRsa || rules.EcdsaHasKeyEncipherment,
            Issuer = ca.Certificate.SubjectName,
            AuthorityKeyIdentifier = ca.Certificate.SubjectKeyIdentifier,
        };
        return Issue(content, key, ca.Key);
    }

    /// <summary>Creates a certificate request that an external CA can sign.</summary>
    internal static PemWithKey CreateRequest(CertificateProfile profile, PrivateKey key)
        => new(profile, Pem.Write(Pem.CertificateRequest, CertificateRequestWriter.Write(profile, key)), key.ExportPem());

    private static PemWithKey Issue(CertificateWriter content, PrivateKey key, PrivateKey signer)
        => new(content.Profile, Pem.Write(Pem.Certificate, content.Write(signer)), key.ExportPem());

    // Uniformly distributed in [1, 2^63 - 1), as in kubeadm. The loop repeats with probability 2^-62.
    private static long NewSerialNumber()
    {
        Span<byte> bytes = stackalloc byte[8];
        long serial;
        do
        {
            RandomNumberGenerator.Fill(bytes);
            serial = BitConverter.ToInt64(bytes) & long.MaxValue;
        }
        while (serial is 0 or long.MaxValue);

        return serial;
    }

    private static byte[] IdentifierOf(byte[] publicKeyInfo, SubjectKeyIdentifierHash hash)
    {
        AsnReader info = new AsnReader(publicKeyInfo, AsnEncodingRules.DER).ReadSequence();
        info.ReadSequence();
        byte[] bits = info.ReadBitString(out _);
        return hash switch
        {
#pragma warning disable CA5350 // The hash only identifies the key and protects nothing. RFC 5280 and kubeadm up to 1.34 use SHA-1.
            SubjectKeyIdentifierHash.Sha1 => SHA1.HashData(bits),
#pragma warning restore CA5350
            SubjectKeyIdentifierHash.TruncatedSha256 => SHA256.HashData(bits)[..20],
            _ => throw new ArgumentOutOfRangeException(nameof(hash), hash, null),
        };
    }
}
