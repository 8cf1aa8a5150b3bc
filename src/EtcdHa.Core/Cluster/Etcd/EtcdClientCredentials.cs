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

    /// <summary>Loads an etcd client certificate, its private key and the CAs to trust.</summary>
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
    internal X509Certificate2 Certificate { get; } = null!;

    /// <summary>
    /// The client certificate, wrapped in an SslStreamCertificateContext. In this form, .NET always sends the certificate in the TLS
    /// handshake. With the alternative, the ClientCertificates option, .NET sends a certificate only if the server lists its CA as
    /// acceptable.
    /// </summary>
    internal SslStreamCertificateContext ClientCertificate { get; } = null!;

    internal X509Certificate2Collection Intermediates => [.. _clientChain.Skip(1)];

    /// <summary>Releases the private key and the certificates. Connections that are still being opened may fail.</summary>
    public void Dispose()
    {
        Certificate?.Dispose();
        foreach (X509Certificate2 certificate in _clientChain.Concat(Trust))
        {
            certificate.Dispose();
        }
    }

    /// <summary>
    /// Imports a private key into the Windows key store of the current user. If that fails, imports the key into the machine's key store.
    /// The user's store is unavailable when no user profile is loaded, for example in PowerShell remoting, after an SSH login with a key,
    /// and in some scheduled tasks.
    /// </summary>
    internal static X509Certificate2 ImportIntoKeyStore(Func<X509KeyStorageFlags, X509Certificate2> import)
    {
        // The PersistKeySet flag is omitted on purpose, so that Windows deletes the imported private key when the certificate is disposed.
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
    /// Creates the error for a client private key that could not be loaded. The cause is either an invalid key or a failure of the
    /// operating system, and .NET throws the same exceptions for both. This method therefore validates the key itself to determine the
    /// cause.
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

    /// <summary>
    /// Copies a certificate, and stores the copy's private key in a Windows key store. Schannel, the TLS library of Windows, cannot use a
    /// private key that exists only in memory. The copy is made by exporting and importing the certificate as PKCS#12.
    /// </summary>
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
