using System.Formats.Asn1;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>Identifies the algorithm of a certificate's key, and maps it to one of the key algorithms that kubeadm supports.</summary>
internal static class KeyAlgorithms
{
    public const string NistP256 = "1.2.840.10045.3.1.7";
    public const string NistP384 = "1.3.132.0.34";
    public const string EcPublicKey = "1.2.840.10045.2.1";

    /// <summary>The algorithm is null if kubeadm does not generate keys of this type. The name is always set.</summary>
    public static (EtcdKeyAlgorithm? Algorithm, string Name) Of(AsymmetricAlgorithm key)
    {
        EtcdKeyAlgorithm? algorithm = key switch
        {
            RSA { KeySize: 2048 } => EtcdKeyAlgorithm.Rsa2048,
            RSA { KeySize: 3072 } => EtcdKeyAlgorithm.Rsa3072,
            RSA { KeySize: 4096 } => EtcdKeyAlgorithm.Rsa4096,
            ECDsa ecdsa => CurveOf(ecdsa) switch
            {
                NistP256 => EtcdKeyAlgorithm.EcdsaP256,
                NistP384 => EtcdKeyAlgorithm.EcdsaP384,
                _ => null,
            },
            _ => null,
        };
        string family = key is RSA ? "RSA-" : "ECDSA-";
        return (algorithm, algorithm?.KubeadmName() ?? family + key.KeySize.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Returns the name of an ECDSA key's curve if Go, and therefore etcd, does not support it. Otherwise returns null.</summary>
    public static string? CurveUnknownToGo(PublicKey key)
    {
        if (key.Oid.Value != EcPublicKey)
        {
            return null;
        }

        byte[] encoded = key.EncodedParameters?.RawData ?? throw new CryptographicException("The ECDSA key names no curve.");
        AsnReader parameters = new(encoded, AsnEncodingRules.DER);
        if (!parameters.PeekTag().HasSameClassAndValue(Asn1Tag.ObjectIdentifier))
        {
            return "a curve with explicit parameters";
        }

        string curve = parameters.ReadObjectIdentifier();
        return GoCertificateRules.Curves.Contains(curve) ? null : Oid.FromOidValue(curve, OidGroup.All).FriendlyName ?? curve;
    }

    private static string? CurveOf(ECDsa key)
    {
        ECCurve curve = key.ExportParameters(includePrivateParameters: false).Curve;
        if (!curve.IsNamed)
        {
            return null;
        }

        // On Windows, a curve can have a name but no OID.
        return curve.Oid.Value ?? curve.Oid.FriendlyName switch
        {
            "nistP256" or "ECDSA_P256" => NistP256,
            "nistP384" or "ECDSA_P384" => NistP384,
            _ => null,
        };
    }
}
