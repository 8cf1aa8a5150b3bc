using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests.Documents.Pki;

/// <summary>A CA of a company's hierarchy.</summary>
internal sealed record CompanyCa(string Subject, string Pem, string Key)
{
    public static CompanyCa Root { get; } = Create("CN=Corp Root", issuer: null);

    public static CompanyCa Issuing { get; } = Create("CN=Corp Issuing CA", Root);

    public static CompanyCa Own { get; } = Create("CN=Corp etcd CA", Issuing);

    public static CompanyCa Laptops { get; } = Create("CN=Corp laptop CA", Issuing);

    /// <summary>Another certificate for the key of <see cref="Own"/>.</summary>
    public static CompanyCa Renewed { get; } = Create(Own.Subject, Issuing, Own.Key);

    public string Sign(CertificateProfile profile)
    {
        using var issuer = IssuingCa.Read(Pem, Encoding.ASCII.GetBytes(Key));
        using PemWithKey leaf = CertificateFactory.CreateLeaf(profile, issuer, EtcdKeyAlgorithm.EcdsaP256, Make.Now, Make.Year);
        return leaf.Pem;
    }

    private static CompanyCa Create(string subject, CompanyCa? issuer, string? keyPem = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        if (keyPem is not null)
        {
            key.ImportFromPem(keyPem);
        }

        using var signer = ECDsa.Create();
        signer.ImportFromPem(issuer?.Key ?? key.ExportECPrivateKeyPem());
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using X509Certificate2 certificate = request.Create(
            new X500DistinguishedName(issuer?.Subject ?? subject), X509SignatureGenerator.CreateForECDsa(signer), Make.Now.AddDays(-1),
            Make.Now + Make.TenYears, [1, .. RandomNumberGenerator.GetBytes(8)]);
        return new(subject, certificate.ExportCertificatePem() + "\n", key.ExportECPrivateKeyPem());
    }
}
