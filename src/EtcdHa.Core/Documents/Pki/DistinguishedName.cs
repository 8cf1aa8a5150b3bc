using System.Formats.Asn1;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>Encodes a subject as Go does for kubeadm: PrintableString values, with the organization before the common name.</summary>
internal static class DistinguishedName
{
    /// <summary>Returns the DER-encoded subject name for the certificate that <paramref name="profile"/> describes.</summary>
    public static byte[] Of(CertificateProfile profile)
    {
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
