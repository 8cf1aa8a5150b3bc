using System.Formats.Asn1;
using System.Text;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// Finds what .NET accepts in a certificate, but crypto/x509 and crypto/tls of Go 1.23 and later reject. etcd 3.6, recent releases of etcd
/// 3.5 and the API server use those packages. An older etcd may run with such a certificate.
/// </summary>
internal static partial class GoCertificateRules
{
    // checkKeySize in crypto/rsa, and defaultMaxRSAKeySize in crypto/tls.
    public const int MinRsaBits = 1024;
    public const int MaxPresentedRsaBits = 8192;

    // maxChainSignatureChecks in crypto/x509.
    public const int MaxSignatureChecks = 100;

    private const string RsaKey = "1.2.840.113549.1.1.1";

    /// <summary>The OIDs of P-224, P-256, P-384 and P-521 (namedCurveFromOID in crypto/x509).</summary>
    public static IReadOnlyList<string> Curves { get; } = ["1.3.132.0.33", KeyAlgorithms.NistP256, KeyAlgorithms.NistP384, "1.3.132.0.35"];

    /// <summary>Returns the problems of all certificates in a file; empty if there are none.</summary>
    /// <param name="file">The certificates, with null for a damaged one.</param>
    /// <param name="isCaFile">Whether the certificates are trusted. Otherwise, they are presented in TLS handshakes.</param>
    public static IReadOnlyList<string> Problems(IReadOnlyList<CertificateDocument?> file, bool isCaFile) =>
    [
        .. file.SelectMany((certificate, index) => ProblemsOf(certificate, isCaFile)
            .Select(problem => index == 0 ? problem : $"certificate {index + 1} in the file: {problem}")),
    ];

    /// <summary>Like <see cref="Problems"/>, but each problem starts with the name of its file.</summary>
    /// <param name="name">kubeadm's name for the certificate, such as <c>etcd/ca</c>.</param>
    public static IEnumerable<string> NamedProblems(string name, string pem)
        => Problems(CertificateDocument.ReadAll(pem), name == KubeadmCertificates.CaName).Select(problem => $"{name}: {problem}");

    private static List<string> ProblemsOf(CertificateDocument? certificate, bool isTrusted)
    {
        if (certificate is null)
        {
            return ["the certificate is damaged"];
        }

        List<string> problems = [.. Unsupported(certificate, isTrusted).Select(what => $"current etcd versions do not support {what}")];

        // Go checks no signature on a certificate that it trusts, and a presented root is only a copy of a trusted one.
        bool isRoot = certificate.IssuerName.AsSpan().SequenceEqual(certificate.SubjectName) && certificate.Extensions.IsCa;
        if (!isTrusted && !isRoot && !SignatureAlgorithms.IsAccepted(certificate.SignatureAlgorithm))
        {
            problems.Add(SignatureAlgorithms.NotAccepted(certificate.SignatureAlgorithm));
        }

        return problems;
    }

    private static List<string> Unsupported(CertificateDocument certificate, bool isTrusted)
    {
        List<string> found = [];
        try
        {
            AddEncodingProblems(certificate.SignedPart, found);
        }
        catch (AsnContentException)
        {
            found.Add("a certificate that is not valid DER");
        }

        if (certificate.UnknownCurve is { } curve)
        {
            found.Add($"a key on {curve}");
        }

        if (certificate.RsaKeySize < MinRsaBits || (certificate.RsaKeySize > MaxPresentedRsaBits && !isTrusted))
        {
            found.Add($"an RSA key of {certificate.RsaKeySize} bits");
        }

        ExtensionValues extensions = certificate.Extensions;
        found.AddRange(extensions.UnknownCritical.Select(oid => $"the critical extension {oid}"));
        found.AddRange(extensions.Repeated.Select(oid => $"a second extension {oid}"));
        if (extensions.AlternativeNames.Any(name => name.Kind == AlternativeName.Uri && InvalidUri().IsMatch(name.Value)))
        {
            found.Add("a malformed URI in the SANs");
        }

        return found;
    }

    // parseCertificate. The operating system's parser hides these details.
    private static void AddEncodingProblems(byte[] signedPart, List<string> found)
    {
        AsnReader fields = new AsnReader(signedPart, AsnEncodingRules.DER).ReadSequence();
        bool hasVersion = fields.PeekTag().TagClass == TagClass.ContextSpecific;
        if (hasVersion)
        {
            fields.ReadEncodedValue();
        }

        if (fields.ReadInteger().Sign < 0)
        {
            found.Add("a negative serial number");
        }

        fields.ReadSequence(); // The signature algorithm.
        AsnReader issuer = fields.ReadSequence();
        fields.ReadSequence(); // The validity period.
        AsnReader subject = fields.ReadSequence();
        if (!IsValidName(issuer) || !IsValidName(subject))
        {
            found.Add("a subject or issuer with a character that its string type does not allow");
        }

        AsnReader keyAlgorithm = fields.ReadSequence().ReadSequence();
        if (keyAlgorithm.ReadObjectIdentifier() == RsaKey && !keyAlgorithm.HasData)
        {
            found.Add("an RSA key without NULL parameters");
        }
    }

    // parseASN1String. Some CAs put an underscore or an @ into a PrintableString.
    private static bool IsValidName(AsnReader name)
    {
        while (name.HasData)
        {
            AsnReader attributes = name.ReadSetOf(skipSortOrderValidation: true);
            while (attributes.HasData)
            {
                AsnReader attribute = attributes.ReadSequence();
                attribute.ReadObjectIdentifier();
                ReadOnlySpan<byte> value = attribute.PeekContentBytes().Span;
                bool isValid = (UniversalTagNumber)attribute.PeekTag().TagValue switch
                {
                    UniversalTagNumber.PrintableString => Printable().IsMatch(Encoding.Latin1.GetString(value)),
                    UniversalTagNumber.IA5String => Ascii.IsValid(value),
                    _ => true,
                };
                if (!isValid)
                {
                    return false;
                }
            }
        }

        return true;
    }

    [GeneratedRegex(@"\A[A-Za-z0-9 '()+,./:=?*&-]*\z")]
    private static partial Regex Printable();

    // parseSANExtension: a host with a space or an empty label, or an incomplete escape in the host or the path.
    [GeneratedRegex(@"\A[A-Za-z][A-Za-z0-9+.-]*://(\.|[^/?#]*( |\.\.|\.([/?#]|\z))|[^?#]*%(?![0-9A-Fa-f]{2}))")]
    private static partial Regex InvalidUri();
}
