using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>The files a client of etcd needs.</summary>
internal static class ClientCertificateFiles
{
    /// <summary>Reads CA, client certificate and key.</summary>
    /// <exception cref="EtcdCertificateException"><c>ClientCertificateMissing</c>: one of them is not there;
    /// <c>ClientCertificateUnreadable</c>: it cannot be read; or what is in them cannot be used.</exception>
    public static EtcdClientCredentials Read(string caPath, string certificatePath, string keyPath)
    {
        string? missing = new[] { caPath, certificatePath, keyPath }.FirstOrDefault(p => !File.Exists(p));
        if (missing is not null)
        {
            throw new EtcdCertificateException(EtcdError.ClientCertificateMissing, missing);
        }

        byte[] key = Open(keyPath, File.ReadAllBytes);
        try
        {
            return EtcdClientCredentials.Of(Open(caPath, File.ReadAllText), Open(certificatePath, File.ReadAllText), key);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(key);
        }
    }

    /// <summary>Reads those that are named, and the staging folder's where none is. Where the healthcheck client's key was removed and
    /// the CA's was kept, a certificate is made for the moment; the API servers' own is what its test is about.</summary>
    /// <param name="caPath">The CA certificate; null: the staging folder's.</param>
    /// <param name="certificatePath">The client certificate; null: the member's.</param>
    /// <param name="keyPath">Its private key; null: the member's.</param>
    /// <exception cref="EtcdCertificateException">As <see cref="Read(string, string, string)"/>.</exception>
    public static EtcdClientCredentials Read(
        string stagingPath, EtcdTopology topology, EtcdMember member, EtcdClientIdentity client,
        string? caPath = null, string? certificatePath = null, string? keyPath = null)
    {
        var staging = new StagingFolder(stagingPath);
        string name = client == EtcdClientIdentity.ApiServer
            ? KubeadmCertificates.ApiServerClientName : KubeadmCertificates.HealthcheckClientName;
        return (client == EtcdClientIdentity.Healthcheck && (caPath ?? certificatePath ?? keyPath) is null
            && !staging.Files.Exists(staging.KeyPath(member, name))
                ? ForTheMoment(staging, topology, member, name) : null)
            ?? Read(caPath ?? staging.CaCertificatePath, certificatePath ?? staging.CertificatePath(member, name),
            keyPath ?? staging.KeyPath(member, name));
    }

    /// <summary>A client with a certificate that is made for the moment and written nowhere; null where the CA's key is not here.</summary>
    public static EtcdClientCredentials? ForTheMoment(StagingFolder staging, EtcdTopology topology, EtcdMember member, string name)
        => ForTheMoment(
            staging.Ca, staging.Files.ReadText(staging.CaCertificatePath) ?? "",
            KubeadmCertificates.LeafOf(topology, member, name));

    /// <summary>The same of any CA and profile.</summary>
    /// <param name="trustPem">The CAs whose servers it trusts.</param>
    public static EtcdClientCredentials? ForTheMoment(StagedCa ca, string trustPem, CertificateProfile profile)
    {
        using IssuingCa? issuer = ca.Issuer();
        if (issuer is null)
        {
            return null;
        }

        using PemWithKey made = CertificateFactory.CreateLeaf(
            profile, issuer, EtcdKeyAlgorithm.EcdsaP256, DateTimeOffset.UtcNow, TimeSpan.FromHours(1));
        return EtcdClientCredentials.Of(trustPem, made.Pem, made.KeyPem.Span);
    }

    private static T Open<T>(string path, Func<string, T> read)
    {
        try
        {
            return read(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdCertificateException(e, EtcdError.ClientCertificateUnreadable, path, e.Message);
        }
    }
}
