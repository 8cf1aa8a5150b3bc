using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>Loads the TLS credentials that an etcd client needs.</summary>
internal static class ClientCertificateFiles
{
    /// <exception cref="EtcdCertificateException">A file does not exist (<c>ClientCertificateMissing</c>), cannot be read
    /// (<c>ClientCertificateUnreadable</c>), or has unusable content.</exception>
    public static EtcdClientCredentials Read(string caPath, string certificatePath, string keyPath, OperatorFiles? files = null)
    {
        string? missing = new[] { caPath, certificatePath, keyPath }.FirstOrDefault(p => !File.Exists(p));
        if (missing is not null)
        {
            throw new EtcdCertificateException(EtcdError.ClientCertificateMissing, missing);
        }

        files ??= new();
        using PkiFile ca = files.Parse(Open(caPath), caPath);
        using PkiFile client = files.Parse(Open(certificatePath), certificatePath);
        using PkiFile key = files.Parse(Open(keyPath), keyPath);
        string chain = string.Concat(client.Lowest().Union(client.Certificates));
        return EtcdClientCredentials.Of(string.Concat(ca.Certificates), chain, key.Keys.Count > 0 ? key.Keys[0] : []);
    }

    /// <summary>
    /// Reads a member's healthcheck-client or apiserver-etcd-client credentials. A null path means the file in the staging folder. If the
    /// healthcheck-client key is missing but the CA key is staged, a temporary certificate is issued. That is never done for the API
    /// server's certificate, because the caller wants to test exactly that one. A named certificate file may have the key too.
    /// </summary>
    /// <exception cref="EtcdCertificateException">See <see cref="Read(string, string, string, OperatorFiles)"/>.</exception>
    public static EtcdClientCredentials Read(
        string stagingPath, EtcdTopology topology, EtcdMember member, EtcdClientIdentity client,
        string? caPath = null, string? certificatePath = null, string? keyPath = null, OperatorFiles? files = null)
    {
        var staging = new StagingFolder(stagingPath);
        string name = client == EtcdClientIdentity.ApiServer
            ? KubeadmCertificates.ApiServerClientName : KubeadmCertificates.HealthcheckClientName;
        bool usesStagedHealthcheck = client == EtcdClientIdentity.Healthcheck && (caPath ?? certificatePath ?? keyPath) is null;
        if (usesStagedHealthcheck && !staging.Files.Exists(staging.KeyPath(member, name))
            && CreateTemporary(staging, topology, member, name) is { } temporary)
        {
            return temporary;
        }

        if (keyPath is null && File.Exists(certificatePath))
        {
            using PkiFile named = (files ?? new()).Parse(Open(certificatePath), certificatePath);
            keyPath = named.Keys.Count > 0 ? certificatePath : null;
        }

        return Read(
            caPath ?? staging.CaCertificatePath,
            certificatePath ?? staging.CertificatePath(member, name),
            keyPath ?? staging.KeyPath(member, name),
            files);
    }

    /// <summary>Issues a temporary client certificate in memory. Returns null if the CA key is not in the staging folder.</summary>
    public static EtcdClientCredentials? CreateTemporary(StagingFolder staging, EtcdTopology topology, EtcdMember member, string name)
        => CreateTemporary(
            staging.Ca, staging.Files.ReadText(staging.CaCertificatePath) ?? "",
            KubeadmCertificates.LeafOf(topology, member, name));

    /// <summary>Issues a temporary client certificate in memory. Returns null if the CA key is missing.</summary>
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

    private static byte[] Open(string path)
    {
        try
        {
            return OperatorFiles.ReadBytes(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdCertificateException(e, EtcdError.ClientCertificateUnreadable, path, e.Message);
        }
    }
}
