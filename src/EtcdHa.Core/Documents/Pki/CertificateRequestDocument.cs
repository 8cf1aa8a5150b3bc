using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>A parsed certificate request (PKCS#10) with a verified signature.</summary>
internal sealed class CertificateRequestDocument
{
    private readonly byte[] _publicKeyInfo;

    private CertificateRequestDocument(CertificateRequest request)
    {
        SubjectName = request.SubjectName.RawData;
        Subject = request.SubjectName.Name;
        _publicKeyInfo = request.PublicKey.ExportSubjectPublicKeyInfo();
        Extensions = ExtensionValues.Of(request.CertificateExtensions);
    }

    /// <summary>DER-encoded.</summary>
    public byte[] SubjectName { get; }

    public string Subject { get; }
    public ExtensionValues Extensions { get; }

    /// <summary>Reads the first certificate request in PEM text. On failure, returns null and describes the problem.</summary>
    public static CertificateRequestDocument? TryRead(string pem, out string? problem)
    {
        problem = "no certificate request in PEM format";
        if (Pem.CertificateRequests(pem) is not [{ } der, ..])
        {
            return null;
        }

        try
        {
            // LoadSigningRequest also verifies the signature. .NET uses the hash argument only to issue a certificate, so it has no effect
            // here.
            CertificateRequest request = CertificateRequest.LoadSigningRequest(
                der, HashAlgorithmName.SHA256, CertificateRequestLoadOptions.UnsafeLoadCertificateExtensions, RSASignaturePadding.Pkcs1);
            problem = null;
            return new CertificateRequestDocument(request);
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException or ArgumentException or NotSupportedException)
        {
            problem = "the certificate request is damaged, or its signature does not match its key";
            return null;
        }
    }

    public bool BelongsTo(ReadOnlySpan<byte> publicKeyInfo) => publicKeyInfo.SequenceEqual(_publicKeyInfo);
}
