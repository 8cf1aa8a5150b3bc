using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Reissues a staged certificate with other dates, and with the same CA, key and names.</summary>
internal static class Reissued
{
    /// <summary>
    /// Returns the certificate as PEM. <paramref name="leaf"/> is the path of the certificate and its key, without extension.
    /// </summary>
    public static string By(string staging, string leaf, DateTimeOffset notBefore, DateTimeOffset notAfter)
    {
        string caPath = Path.Combine(staging, "pki/etcd/ca");
        using var ca = X509Certificate2.CreateFromPemFile(caPath + ".crt", caPath + ".key");
        using var old = X509Certificate2.CreateFromPemFile(leaf + ".crt", leaf + ".key");
        using ECDsa key = old.GetECDsaPrivateKey()!;
        using ECDsa signer = ca.GetECDsaPrivateKey()!;
        var request = new CertificateRequest(old.SubjectName, key, HashAlgorithmName.SHA256);
        foreach (X509Extension extension in old.Extensions)
        {
            request.CertificateExtensions.Add(extension);
        }

        using X509Certificate2 issued =
            request.Create(ca.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), notBefore, notAfter, [1, 2, 3, 4]);
        return issued.ExportCertificatePem() + "\n";
    }
}
