using System.Formats.Asn1;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Writes a certificate in DER, byte for byte as Go's crypto/x509 does for kubeadm. .NET's CertificateRequest encodes some fields
/// differently; for example, it writes names as UTF8String.
/// </summary>
internal sealed class CertificateWriter
{
    public required CertificateProfile Profile { get; init; }
    public required bool IsCa { get; init; }

    /// <summary>Positive, except that kubeadm before 1.28 gives a CA the serial number 0.</summary>
    public required long SerialNumber { get; init; }

    public required DateTimeOffset NotBefore { get; init; }
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>A DER-encoded SubjectPublicKeyInfo.</summary>
    public required byte[] PublicKeyInfo { get; init; }

    public required bool HasBasicConstraints { get; init; }

    public required bool HasKeyEncipherment { get; init; }

    /// <summary>The DER-encoded issuer name, or null for a self-signed certificate.</summary>
    public byte[]? Issuer { get; init; }

    /// <summary>Null omits the extension.</summary>
    public byte[]? SubjectKeyIdentifier { get; init; }

    /// <summary>The subject key identifier of the signing CA; null if that CA has none.</summary>
    public byte[]? AuthorityKeyIdentifier { get; init; }

    /// <summary>Signs the certificate and returns it in DER encoding.</summary>
    public byte[] Write(PrivateKey signer) => signer.WriteSigned(SignedPart(signer));

    private byte[] SignedPart(PrivateKey signer)
    {
        byte[] subject = DistinguishedName.Of(Profile);
        AsnWriter writer = new(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            using (writer.PushSequence(CertificateExtensions.ContextTag(0)))
            {
                writer.WriteInteger(2);
            }

            writer.WriteInteger(SerialNumber);
            signer.WriteSignatureAlgorithm(writer);
            writer.WriteEncodedValue(Issuer ?? subject);
            using (writer.PushSequence())
            {
                WriteTime(writer, NotBefore);
                WriteTime(writer, NotAfter);
            }

            writer.WriteEncodedValue(subject);
            writer.WriteEncodedValue(PublicKeyInfo);
            using (writer.PushSequence(CertificateExtensions.ContextTag(3)))
            using (writer.PushSequence())
            {
                WriteExtensions(writer, subject);
            }
        }

        return writer.Encode();
    }

    // The order is that of Go's crypto/x509.
    private void WriteExtensions(AsnWriter writer, byte[] subject)
    {
        CertificateExtensions.WriteKeyUsage(writer, IsCa, HasKeyEncipherment);
        CertificateExtensions.WriteExtendedKeyUsage(writer, Profile);
        if (HasBasicConstraints)
        {
            CertificateExtensions.WriteBasicConstraints(writer, IsCa);
        }

        if (SubjectKeyIdentifier is not null)
        {
            CertificateExtensions.WriteSubjectKeyIdentifier(writer, SubjectKeyIdentifier);
        }

        // Go omits the authority key identifier if the subject equals the issuer, as it does for a member named etcd-ca.
        if (AuthorityKeyIdentifier is not null && Issuer is not null && !subject.AsSpan().SequenceEqual(Issuer))
        {
            CertificateExtensions.WriteAuthorityKeyIdentifier(writer, AuthorityKeyIdentifier);
        }

        CertificateExtensions.WriteSubjectAlternativeName(writer, Profile);
    }

    // RFC 5280, 4.1.2.5 requires UTCTime through the year 2049, and GeneralizedTime afterwards.
    private static void WriteTime(AsnWriter writer, DateTimeOffset time)
    {
        DateTimeOffset utc = time.ToUniversalTime();
        if (utc.Year < 2050)
        {
            writer.WriteUtcTime(utc);
        }
        else
        {
            writer.WriteGeneralizedTime(utc, omitFractionalSeconds: true);
        }
    }
}
