using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Writes X.509 extensions in DER as Go's crypto/x509 does. .NET encodes the key usage BIT STRING and the basic constraints differently.
/// </summary>
internal static class CertificateExtensions
{
    /// <summary>As in kubeadm, every certificate gets digitalSignature. A CA also gets keyCertSign, but not cRLSign.</summary>
    public static void WriteKeyUsage(AsnWriter writer, bool isCa, bool hasKeyEncipherment)
    {
        X509KeyUsageFlags usages = X509KeyUsageFlags.DigitalSignature
            | (hasKeyEncipherment ? X509KeyUsageFlags.KeyEncipherment : 0)
            | (isCa ? X509KeyUsageFlags.KeyCertSign : 0);
        AsnWriter value = new(AsnEncodingRules.DER);
        value.WriteEncodedValue(new X509KeyUsageExtension(usages, critical: true).RawData);
        Write(writer, Oids.KeyUsage, critical: true, value);
    }

    public static void WriteExtendedKeyUsage(AsnWriter writer, CertificateProfile profile)
    {
        if (profile.ServerAuth || profile.ClientAuth)
        {
            WriteSequence(writer, Oids.ExtendedKeyUsage, critical: false, value =>
            {
                if (profile.ServerAuth)
                {
                    value.WriteObjectIdentifier(Oids.ServerAuth);
                }

                if (profile.ClientAuth)
                {
                    value.WriteObjectIdentifier(Oids.ClientAuth);
                }
            });
        }
    }

    public static void WriteBasicConstraints(AsnWriter writer, bool isCa)
        => WriteSequence(writer, Oids.BasicConstraints, critical: true, value =>
        {
            if (isCa)
            {
                value.WriteBoolean(true);
            }
        });

    public static void WriteSubjectKeyIdentifier(AsnWriter writer, byte[] identifier)
    {
        AsnWriter value = new(AsnEncodingRules.DER);
        value.WriteOctetString(identifier);
        Write(writer, Oids.SubjectKeyIdentifier, critical: false, value);
    }

    public static void WriteAuthorityKeyIdentifier(AsnWriter writer, byte[] identifier)
        => WriteSequence(writer, Oids.AuthorityKeyIdentifier, critical: false, value => value.WriteOctetString(identifier, ContextTag(0)));

    public static void WriteSubjectAlternativeName(AsnWriter writer, CertificateProfile profile)
    {
        if (profile.DnsNames.Count + profile.IPAddresses.Count > 0)
        {
            WriteSequence(writer, Oids.SubjectAlternativeName, critical: false, value =>
            {
                foreach (string name in profile.DnsNames)
                {
                    value.WriteCharacterString(UniversalTagNumber.IA5String, name, ContextTag(2));
                }

                foreach (IPAddress address in profile.IPAddresses)
                {
                    value.WriteOctetString(address.GetAddressBytes(), ContextTag(7));
                }
            });
        }
    }

    public static Asn1Tag ContextTag(int number) => new(TagClass.ContextSpecific, number);

    private static void WriteSequence(AsnWriter writer, string oid, bool critical, Action<AsnWriter> write)
    {
        AsnWriter value = new(AsnEncodingRules.DER);
        using (value.PushSequence())
        {
            write(value);
        }

        Write(writer, oid, critical, value);
    }

    private static void Write(AsnWriter writer, string oid, bool critical, AsnWriter value)
    {
        using (writer.PushSequence())
        {
            writer.WriteObjectIdentifier(oid);
            if (critical)
            {
                writer.WriteBoolean(true);
            }

            writer.WriteOctetString(value.Encode());
        }
    }
}
