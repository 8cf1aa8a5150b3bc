using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>Loads the TLS credentials that an etcd client needs.</summary>
internal static class ClientCertificateFiles
{
    /// <summary>Reads the CA certificate, the client certificate and the client's private key for connecting to etcd.</summary>
    /// <exception cref="EtcdCertificateException">A file does not exist (<c>ClientCertificateMissing</c>), cannot be read
    /// (<c>ClientCertificateUnreadable</c>), or has unusable content.</exception>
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

    /// <summary>
    /// Reads the CA certificate, client certificate and private key for connecting to etcd. The caller chooses between the member's
    /// healthcheck-client certificate and the API server's client certificate. If the healthcheck-client private key is missing from the
    /// staging folder but the CA key is available, this method issues a temporary client certificate instead. No temporary certificate is
    /// issued in place of the API server's client certificate, because the caller wants to test that exact certificate.
    /// </summary>
    /// <param name="caPath">The path of the CA certificate; null to use the CA certificate in the staging folder.</param>
    /// <param name="certificatePath">The path of the client certificate; null to use the member's certificate in the staging
    /// folder.</param>
    /// <param name="keyPath">The path of the client's private key; null to use the member's key in the staging folder.</param>
    /// <exception cref="EtcdCertificateException">See <see cref="Read(string, string, string)"/>.</exception>
    public static EtcdClientCredentials Read(
        string stagingPath, EtcdTopology topology, EtcdMember member, EtcdClientIdentity client,
        string? caPath = null, string? certificatePath = null, string? keyPath = null)
    {
        var staging = new StagingFolder(stagingPath);
        string name = client == EtcdClientIdentity.ApiServer
            ? KubeadmCertificates.ApiServerClientName : KubeadmCertificates.HealthcheckClientName;
        return (client == EtcdClientIdentity.Healthcheck && (caPath ?? certificatePath ?? keyPath) is null
            && !staging.Files.Exists(staging.KeyPath(member, name))
                ? CreateTemporary(staging, topology, member, name) : null)
            ?? Read(caPath ?? staging.CaCertificatePath, certificatePath ?? staging.CertificatePath(member, name),
            keyPath ?? staging.KeyPath(member, name));
    }

    /// <summary>Issues a temporary client certificate in memory. Returns null if the CA key is not in the staging folder.</summary>
    public static EtcdClientCredentials? CreateTemporary(StagingFolder staging, EtcdTopology topology, EtcdMember member, string name)
        => CreateTemporary(
            staging.Ca, staging.Files.ReadText(staging.CaCertificatePath) ?? "",
            KubeadmCertificates.LeafOf(topology, member, name));

    /// <summary>
    /// Issues a temporary etcd client certificate that is signed by the given CA and has the certificate settings in
    /// <paramref name="profile"/>. Returns null if the CA's private key is missing.
    /// </summary>
    /// <param name="trustPem">The CA certificates that the client trusts.</param>
    public static EtcdClientCredentials? CreateTemporary(StagedCa ca, string trustPem, CertificateProfile profile)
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
