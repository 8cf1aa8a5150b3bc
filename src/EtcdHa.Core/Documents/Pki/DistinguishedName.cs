using System.Formats.Asn1;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Encodes a certificate's subject name in the same way as kubeadm's Go code: each value is an ASN.1 PrintableString, and the organization
/// comes before the common name.
/// </summary>
internal static class DistinguishedName
{
    /// <summary>Returns the DER-encoded subject name for the certificate that <paramref name="profile"/> describes.</summary>
    public static byte[] Of(CertificateProfile profile)
    {
        if (profile.Subject is { } subject)
        {
            return subject;
        }

        AsnWriter writer = new(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            if (profile.Organization is { } organization)
            {
                WritePart(writer, Oids.Organization, organization);
            }

            WritePart(writer, Oids.CommonName, profile.CommonName);
        }

        return writer.Encode();
    }

    private static void WritePart(AsnWriter writer, string oid, string value)
    {
        using (writer.PushSetOf())
        using (writer.PushSequence())
        {
            writer.WriteObjectIdentifier(oid);
            writer.WriteCharacterString(UniversalTagNumber.PrintableString, value);
        }
    }
}
