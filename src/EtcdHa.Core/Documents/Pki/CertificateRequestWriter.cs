using System.Formats.Asn1;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Writes a certificate request (PKCS#10, RFC 2986) for one of kubeadm's leaf certificates. The request has the same key usages and SANs
/// that kubeadm would set. The signing CA adds the basic constraints and key identifiers.
/// </summary>
internal static class CertificateRequestWriter
{
    /// <summary>Returns the signed request in DER encoding.</summary>
    public static byte[] Write(CertificateProfile profile, PrivateKey key)
    {
        AsnWriter writer = new(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(0);
            writer.WriteEncodedValue(DistinguishedName.Of(profile));
            writer.WriteEncodedValue(key.PublicKeyInfo);
            using (writer.PushSetOf(CertificateExtensions.ContextTag(0)))
            using (writer.PushSequence())
            {
                writer.WriteObjectIdentifier(Oids.ExtensionRequest);
                using (writer.PushSetOf())
                using (writer.PushSequence())
                {
                    CertificateExtensions.WriteKeyUsage(writer, isCa: false, hasKeyEncipherment: true);
                    CertificateExtensions.WriteExtendedKeyUsage(writer, profile);
                    CertificateExtensions.WriteSubjectAlternativeName(writer, profile);
                }
            }
        }

        return key.WriteSigned(writer.Encode());
    }
}
