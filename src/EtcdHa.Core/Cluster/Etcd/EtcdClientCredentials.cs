using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>What a client shows etcd, and the CA it trusts, for any number of checks. Disposing it releases the private key.</summary>
internal sealed class EtcdClientCredentials : IDisposable
{
    private readonly X509Certificate2Collection _clientChain = [];

    /// <param name="caPem">The etcd CA, PEM; several while one is being rotated. Each is trusted as it is, as by etcd.</param>
    /// <param name="certificatePem">The client certificate, PEM; intermediates may follow it.</param>
    /// <param name="keyPem">Its unencrypted private key, PEM (PKCS#8, PKCS#1 or SEC 1). Not kept: the caller may clear it.</param>
    /// <exception cref="EtcdCertificateException"><c>EtcdTrustInvalid</c>, <c>EtcdClient…Invalid</c>: the PEM text is unfit.</exception>
    public EtcdClientCredentials(string caPem, string certificatePem, ReadOnlySpan<char> keyPem)
    {
        Trust = ReadAll(caPem, EtcdError.EtcdTrustInvalid);
        try
        {
            if (!Trust.Any(ca => ca.Extensions.OfType<X509BasicConstraintsExtension>().Any(basic => basic.CertificateAuthority)))
            {
                throw new EtcdCertificateException(EtcdError.EtcdTrustInvalid);
            }

            _clientChain = ReadAll(certificatePem, EtcdError.EtcdClientCertificateInvalid);
            Certificate = WithKey(certificatePem, keyPem);
            ClientCertificate = SslStreamCertificateContext.Create(Certificate, Intermediates, offline: true);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The same of a key file's bytes. They are not kept either: the caller may clear them.</summary>
    public static EtcdClientCredentials Of(string caPem, string certificatePem, ReadOnlySpan<byte> keyPem)
    {
        char[] key = new char[Encoding.UTF8.GetCharCount(keyPem)];
        try
        {
            Encoding.UTF8.GetChars(keyPem, key);
            return new(caPem, certificatePem, key);
        }
        finally
        {
            Array.Clear(key);
        }
    }

    /// <summary>The only certificates that a server certificate's chain may end at.</summary>
    internal X509Certificate2Collection Trust { get; }

    /// <summary>The client certificate with its private key.</summary>
    internal X509Certificate2 Certificate { get; } = null!;

    /// <summary>Always sent: a plain list would be filtered by the CAs the server names.</summary>
    internal SslStreamCertificateContext ClientCertificate { get; } = null!;

    internal X509Certificate2Collection Intermediates => [.. _clientChain.Skip(1)];

    /// <summary>Releases the private key and the certificates. A check that still runs may fail.</summary>
    public void Dispose()
    {
        Certificate?.Dispose();
        foreach (X509Certificate2 certificate in _clientChain.Concat(Trust))
        {
            certificate.Dispose();
        }
    }

    private static X509Certificate2Collection ReadAll(string pem, EtcdError errorId)
    {
        var all = new X509Certificate2Collection();
        try
        {
            all.ImportFromPem(pem);
        }
        catch (CryptographicException error)
        {
            throw new EtcdCertificateException(error, errorId);
        }

        return all.Count > 0 ? all : throw new EtcdCertificateException(errorId);
    }

    private static X509Certificate2 WithKey(string certificatePem, ReadOnlySpan<char> keyPem)
    {
        X509Certificate2 certificate;
        try
        {
            certificate = X509Certificate2.CreateFromPem(certificatePem, keyPem);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new EtcdCertificateException(error, EtcdError.EtcdClientKeyInvalid);
        }

        return OperatingSystem.IsWindows() ? ForSchannel(certificate) : certificate;
    }

    /// <summary>Schannel cannot use a key that lives in memory only; PKCS#12 gives it one, deleted with the certificate.</summary>
    private static X509Certificate2 ForSchannel(X509Certificate2 certificate)
    {
        byte[] pkcs12 = certificate.Export(X509ContentType.Pkcs12);
        try
        {
            return new X509Certificate2(pkcs12, (string?)null, X509KeyStorageFlags.UserKeySet);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(pkcs12);
            certificate.Dispose();
        }
    }
}
