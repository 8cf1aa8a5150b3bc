using System.Formats.Asn1;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Writes a certificate in DER encoding. Except for random values such as the key, the bytes are identical to a certificate that kubeadm
/// creates with Go's crypto/x509. This class does not use .NET's CertificateRequest, because that class encodes some fields differently;
/// for example, it writes names as UTF8String.
/// </summary>
internal sealed class CertificateWriter
{
    public required CertificateProfile Profile { get; init; }
    public required bool IsCa { get; init; }

    /// <summary>
    /// The certificate's serial number, which is normally positive. A CA certificate for a Kubernetes version before 1.28 gets the serial
    /// number 0, as it does from kubeadm in those versions.
    /// </summary>
    public required long SerialNumber { get; init; }

    public required DateTimeOffset NotBefore { get; init; }
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>The public key that the certificate certifies, encoded as a SubjectPublicKeyInfo structure.</summary>
    public required byte[] PublicKeyInfo { get; init; }

    public required bool HasBasicConstraints { get; init; }

    /// <summary>The DER-encoded issuer name, or null for a self-signed certificate.</summary>
    public byte[]? Issuer { get; init; }

    /// <summary>The subject key identifier to write into a CA certificate, or null to omit the extension.</summary>
    public byte[]? SubjectKeyIdentifier { get; init; }

    /// <summary>
    /// The authority key identifier to write into a leaf certificate. It equals the subject key identifier of the signing CA, and is null
    /// if that CA has none.
    /// </summary>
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

    // Writes the certificate's extensions in the same order as Go's crypto/x509: key usage, extended key usage, basic constraints, key
    // identifiers, SANs.
    private void WriteExtensions(AsnWriter writer, byte[] subject)
    {
        CertificateExtensions.WriteKeyUsage(writer, IsCa);
        CertificateExtensions.WriteExtendedKeyUsage(writer, Profile);
        if (HasBasicConstraints)
        {
            CertificateExtensions.WriteBasicConstraints(writer, IsCa);
        }

        if (SubjectKeyIdentifier is not null)
        {
            CertificateExtensions.WriteSubjectKeyIdentifier(writer, SubjectKeyIdentifier);
        }

        // Omit the authority key identifier if the certificate's subject equals its issuer, as Go's crypto/x509 does. This happens, for
        // example, if a member has the same name as the CA: etcd-ca.
        if (AuthorityKeyIdentifier is not null && Issuer is not null && !subject.AsSpan().SequenceEqual(Issuer))
        {
            CertificateExtensions.WriteAuthorityKeyIdentifier(writer, AuthorityKeyIdentifier);
        }

        CertificateExtensions.WriteSubjectAlternativeName(writer, Profile);
    }

    // Writes a certificate's validity time. RFC 5280, 4.1.2.5 requires UTCTime through the year 2049, and GeneralizedTime afterwards.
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
