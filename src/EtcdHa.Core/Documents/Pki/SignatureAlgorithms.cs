using System.Formats.Asn1;
using System.Security.Cryptography;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Implements the certificate signature algorithms that Go's crypto/x509 package uses and accepts for RSA and ECDSA keys.
/// </summary>
internal static class SignatureAlgorithms
{
    private const string Sha256Rsa = "1.2.840.113549.1.1.11";
    private const string Sha384Rsa = "1.2.840.113549.1.1.12";
    private const string Sha512Rsa = "1.2.840.113549.1.1.13";
    private const string Sha256Ecdsa = "1.2.840.10045.4.3.2";
    private const string Sha384Ecdsa = "1.2.840.10045.4.3.3";
    private const string Sha512Ecdsa = "1.2.840.10045.4.3.4";
    private const string Ed25519 = "1.3.101.112";
    private const string Pss = "1.2.840.113549.1.1.10";
    private const string Sha256Pss = Pss + " with SHA-256";
    private const string Sha384Pss = Pss + " with SHA-384";
    private const string Sha512Pss = Pss + " with SHA-512";

    /// <summary>
    /// Returns the OID in an AlgorithmIdentifier. For RSASSA-PSS, the name of the hash is appended if Go accepts the parameters.
    /// </summary>
    /// <exception cref="AsnContentException">The AlgorithmIdentifier is damaged.</exception>
    public static string Read(AsnReader algorithm)
    {
        string identifier = algorithm.ReadObjectIdentifier();
        return identifier != Pss || !algorithm.HasData ? identifier : PssOf(algorithm.ReadSequence());
    }

    /// <summary>Whether Go verifies such signatures. It does not verify those with MD5 or SHA-1.</summary>
    public static bool IsAccepted(string algorithm) => algorithm == Ed25519 || HashOf(algorithm) is not null;

    public static string NotAccepted(string algorithm) => $"signature algorithm {AlgorithmNames.Of(algorithm)} is not accepted by etcd";

    /// <summary>Writes the AlgorithmIdentifier for this key's signatures.</summary>
    public static void Write(AsnWriter writer, AsymmetricAlgorithm key)
    {
        using (writer.PushSequence())
        {
            if (key is RSA)
            {
                writer.WriteObjectIdentifier(Sha256Rsa);
                writer.WriteNull();
            }
            else
            {
                writer.WriteObjectIdentifier(key.KeySize switch { 384 => Sha384Ecdsa, 521 => Sha512Ecdsa, _ => Sha256Ecdsa });
            }
        }
    }

    /// <summary>Uses the algorithm that <see cref="Write"/> names for the key.</summary>
    public static byte[] Sign(AsymmetricAlgorithm key, ReadOnlySpan<byte> data)
    {
        if (key is RSA rsa)
        {
            byte[] signature = new byte[rsa.KeySize / 8];
            rsa.SignData(data, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
            return signature;
        }

        ECDsa ecdsa = (ECDsa)key;
        byte[] buffer = new byte[ecdsa.GetMaxSignatureSize(DSASignatureFormat.Rfc3279DerSequence)];
        HashAlgorithmName hash = key.KeySize switch
        {
            384 => HashAlgorithmName.SHA384,
            521 => HashAlgorithmName.SHA512,
            _ => HashAlgorithmName.SHA256,
        };
        ecdsa.TrySignData(data, buffer, hash, DSASignatureFormat.Rfc3279DerSequence, out int written);
        return buffer[..written];
    }

    /// <summary>Returns null if the algorithm is unsupported, such as SHA-1.</summary>
    public static bool? Verify(AsymmetricAlgorithm key, string algorithm, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        HashAlgorithmName? hash = HashOf(algorithm);
        RSASignaturePadding? padding = algorithm is Sha256Rsa or Sha384Rsa or Sha512Rsa ? RSASignaturePadding.Pkcs1
            : algorithm.StartsWith(Pss, StringComparison.Ordinal) ? RSASignaturePadding.Pss
            : null;
        return (hash, key) switch
        {
            (null, _) => null,
            ({ } h, RSA rsa) when padding is not null => rsa.VerifyData(data, signature, h, padding),
            ({ } h, ECDsa ecdsa) when padding is null => ecdsa.VerifyData(data, signature, h, DSASignatureFormat.Rfc3279DerSequence),
            _ => false,
        };
    }

    private static HashAlgorithmName? HashOf(string algorithm) => algorithm switch
    {
        Sha256Rsa or Sha256Ecdsa or Sha256Pss => HashAlgorithmName.SHA256,
        Sha384Rsa or Sha384Ecdsa or Sha384Pss => HashAlgorithmName.SHA384,
        Sha512Rsa or Sha512Ecdsa or Sha512Pss => HashAlgorithmName.SHA512,
        _ => null,
    };

    // As in Go (getSignatureAlgorithmFromAI), the mask generation function must use the message's hash algorithm, the salt must be as long
    // as the hash, and the trailer field must have its default value.
    private static string PssOf(AsnReader parameters)
    {
        string? hash = null;
        string? mask = null;
        int salt = 20;
        while (parameters.HasData)
        {
            int field = parameters.PeekTag().TagValue;
            AsnReader value = parameters.ReadSequence(new Asn1Tag(TagClass.ContextSpecific, field));
            switch (field)
            {
                case 0:
                    hash = value.ReadSequence().ReadObjectIdentifier();
                    break;
                case 1:
                    AsnReader generator = value.ReadSequence();
                    generator.ReadObjectIdentifier();
                    mask = generator.ReadSequence().ReadObjectIdentifier();
                    break;
                case 2:
                    value.TryReadInt32(out salt);
                    break;
                default:
                    return Pss;
            }
        }

        return (hash, salt) switch
        {
            _ when hash != mask => Pss,
            ("2.16.840.1.101.3.4.2.1", 32) => Sha256Pss,
            ("2.16.840.1.101.3.4.2.2", 48) => Sha384Pss,
            ("2.16.840.1.101.3.4.2.3", 64) => Sha512Pss,
            _ => Pss,
        };
    }
}
