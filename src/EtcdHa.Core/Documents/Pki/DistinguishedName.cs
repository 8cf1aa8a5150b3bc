using System.Formats.Asn1;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Encodes a subject name in DER as kubeadm does: each value is a PrintableString, and the organization precedes the common name.
/// </summary>
internal static class DistinguishedName
{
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
