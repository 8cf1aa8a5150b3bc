using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>A client certificate for etcd and the CAs to trust. One instance serves any number of connections. Dispose it to release the
/// private key.</summary>
internal sealed class EtcdClientCredentials : IDisposable
{
    private readonly X509Certificate2Collection _clientChain = [];

    /// <param name="caPem">The etcd CA certificate in PEM format, or several CA certificates during a CA rotation. All of them are trusted,
    /// as in etcd.</param>
    /// <param name="certificatePem">The client certificate in PEM format, optionally followed by intermediate CAs.</param>
    /// <param name="keyPem">The unencrypted private key in PEM format (PKCS#8, PKCS#1 or SEC 1). The caller may clear it later.</param>
    /// <exception cref="EtcdCertificateException"><c>EtcdCaCertificateInvalid</c>, <c>EtcdClientCertificateInvalid</c>,
    /// <c>EtcdClientKeyInvalid</c>: the PEM text is invalid. <c>ClientKeyLoadFailed</c>: the key is valid, but the operating system could
    /// not load it.</exception>
    public EtcdClientCredentials(string caPem, string certificatePem, ReadOnlySpan<char> keyPem)
    {
        Trust = ReadAll(caPem, EtcdError.EtcdCaCertificateInvalid);
        try
        {
            if (!Trust.Any(ca => ca.Extensions.OfType<X509BasicConstraintsExtension>().Any(basic => basic.CertificateAuthority)))
            {
                throw new EtcdCertificateException(EtcdError.EtcdCaCertificateInvalid);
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

    /// <summary>Creates credentials from the bytes of a key file. The caller may clear the bytes later.</summary>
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

    /// <summary>The trust anchors for server certificates. The operating system's CAs are not trusted.</summary>
    internal X509Certificate2Collection Trust { get; }

    /// <summary>The client certificate with its private key.</summary>
    internal X509Certificate2 Certificate { get; }

    /// <summary>
    /// In this form, .NET always sends the client certificate. With the ClientCertificates option, .NET sends it only if the server lists
    /// its CA as acceptable.
    /// </summary>
    internal SslStreamCertificateContext ClientCertificate { get; }

    internal X509Certificate2Collection Intermediates => [.. _clientChain.Skip(1)];

    /// <summary>Releases the private key and the certificates. Connections that are still being opened may fail.</summary>
    public void Dispose()
    {
        // Null if the constructor has failed.
        Certificate?.Dispose();
        foreach (X509Certificate2 certificate in _clientChain.Concat(Trust))
        {
            certificate.Dispose();
        }
    }

    /// <summary>
    /// Imports a private key into the user's Windows key store, or else into the machine's. The user's store is unavailable without a user
    /// profile: in PowerShell remoting, after an SSH login with a key, and in some scheduled tasks.
    /// </summary>
    internal static X509Certificate2 ImportIntoKeyStore(Func<X509KeyStorageFlags, X509Certificate2> import)
    {
        // PersistKeySet is omitted, so that Windows deletes the private key when the certificate is disposed.
        try
        {
            return import(X509KeyStorageFlags.UserKeySet);
        }
        catch (CryptographicException)
        {
            return import(X509KeyStorageFlags.MachineKeySet);
        }
    }

    /// <summary>
    /// .NET throws the same exceptions for an invalid key and for a failure of the operating system, so this method validates the key
    /// itself to find the cause.
    /// </summary>
    internal static EtcdCertificateException KeyError(Exception error, X509Certificate2 certificate, ReadOnlySpan<char> keyPem)
    {
        using PrivateKey? key = error is NotSupportedException ? null : PrivateKey.TryRead(keyPem, out _);
        bool isValid = key is not null && key.PublicKeyInfo.AsSpan().SequenceEqual(certificate.PublicKey.ExportSubjectPublicKeyInfo());
        return isValid || error is NotSupportedException
            ? new(error, EtcdError.ClientKeyLoadFailed, $"{error.Message.Trim().TrimEnd('.')} (0x{error.HResult:X8})")
            : new(error, EtcdError.EtcdClientKeyInvalid);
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

    private X509Certificate2 WithKey(string certificatePem, ReadOnlySpan<char> keyPem)
    {
        try
        {
            X509Certificate2 certificate = X509Certificate2.CreateFromPem(certificatePem, keyPem);
            return OperatingSystem.IsWindows() ? ForSchannel(certificate) : certificate;
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or NotSupportedException)
        {
            throw KeyError(error, _clientChain[0], keyPem);
        }
    }

    /// <summary>Returns a copy whose private key is in a Windows key store. Schannel cannot use a key that exists only in memory.</summary>
    private static X509Certificate2 ForSchannel(X509Certificate2 certificate)
    {
        byte[]? pkcs12 = null;
        try
        {
            pkcs12 = certificate.Export(X509ContentType.Pkcs12);
            return ImportIntoKeyStore(store => new X509Certificate2(pkcs12, (string?)null, store));
        }
        finally
        {
            CryptographicOperations.ZeroMemory(pkcs12);
            certificate.Dispose();
        }
    }
}
