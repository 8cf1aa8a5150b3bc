using System.Formats.Asn1;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Writes a certificate in DER. Apart from the random parts, the bytes are identical to what Go's crypto/x509 produces from kubeadm's
/// template. .NET's CertificateRequest encodes differently (for example, names as UTF8String), so this class writes the structure itself.
/// </summary>
internal sealed class CertificateWriter
{
    public required CertificateProfile Profile { get; init; }
    public required bool IsCa { get; init; }

    /// <summary>
    /// The certificate's serial number. It is normally positive. It is 0 for a CA that is created for a version before 1.28, because
    /// kubeadm used 0 then.
    /// </summary>
    public required long SerialNumber { get; init; }

    public required DateTimeOffset NotBefore { get; init; }
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>SubjectPublicKeyInfo of the certificate's own key.</summary>
    public required byte[] PublicKeyInfo { get; init; }

    public required bool HasBasicConstraints { get; init; }

    /// <summary>The DER-encoded issuer name, or null for a self-signed certificate.</summary>
    public byte[]? Issuer { get; init; }

    /// <summary>The subject key identifier to write into a CA certificate, or null to omit the extension.</summary>
    public byte[]? SubjectKeyIdentifier { get; init; }

    /// <summary>
    /// For a leaf certificate, the subject key identifier of the CA that signs it. Null if that CA has no key identifier.
    /// </summary>
    public byte[]? AuthorityKeyIdentifier { get; init; }

    /// <summary>Returns the signed certificate in DER.</summary>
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

    // The extensions are in the same order as in Go: key usage, extended key usage, basic constraints, key identifiers, SANs.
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

        // Go omits the authority key identifier if the subject equals the issuer, for example for a member named etcd-ca.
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
