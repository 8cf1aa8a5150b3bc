using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.OpenSsl;
using Org.BouncyCastle.Utilities;
using Org.BouncyCastle.X509;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// A client certificate for etcd and the CAs to trust. One instance serves any number of connections. The key exists only in this process.
/// </summary>
internal sealed class EtcdClientCredentials
{
    /// <param name="caPem">The etcd CA certificate in PEM format, or several CA certificates during a CA rotation. All of them are trusted,
    /// as in etcd.</param>
    /// <param name="certificatePem">The client certificate in PEM format, optionally followed by intermediate CAs.</param>
    /// <param name="keyPem">The unencrypted RSA or ECDSA key in PEM format (PKCS#8, PKCS#1 or SEC 1).</param>
    /// <exception cref="EtcdCertificateException"><c>EtcdCaCertificateInvalid</c>, <c>EtcdClientCertificateInvalid</c>,
    /// <c>EtcdClientKeyInvalid</c>: the PEM text is invalid, or the key does not belong to the certificate.</exception>
    public EtcdClientCredentials(string caPem, string certificatePem, ReadOnlySpan<char> keyPem)
    {
        SkipRsaPrimalityTests();
        Trust = ReadAll(caPem, EtcdError.EtcdCaCertificateInvalid);
        if (!Trust.Any(CertificateFault.IsCa))
        {
            throw new EtcdCertificateException(EtcdError.EtcdCaCertificateInvalid);
        }

        Chain = ReadAll(certificatePem, EtcdError.EtcdClientCertificateInvalid);
        Key = KeyOf(Chain[0], keyPem) ?? throw new EtcdCertificateException(EtcdError.EtcdClientKeyInvalid);
    }

    private EtcdClientCredentials(EtcdClientCredentials client, string caPem)
    {
        Trust = ReadAll(caPem, EtcdError.EtcdCaCertificateInvalid);
        Chain = client.Chain;
        Key = client.Key;
    }

    /// <summary>The trust anchors for server certificates. The operating system's CAs are not trusted.</summary>
    internal IReadOnlyList<X509Certificate> Trust { get; }

    /// <summary>The client certificate, followed by its intermediate CAs.</summary>
    internal IReadOnlyList<X509Certificate> Chain { get; }

    internal AsymmetricKeyParameter Key { get; }

    /// <summary>Creates credentials from the bytes of a key file. The caller may clear the bytes later.</summary>
    public static EtcdClientCredentials Of(string caPem, string certificatePem, ReadOnlySpan<byte> keyPem)
        => new(caPem, certificatePem, Encoding.UTF8.GetString(keyPem));

    /// <summary>Returns the same certificate and key with other trust anchors.</summary>
    public EtcdClientCredentials Trusting(string caPem)
    {
        SkipRsaPrimalityTests();
        return new(this, caPem);
    }

    /// <summary>
    /// Stops BouncyCastle from testing on this thread that each RSA modulus is composite. Go has no such test, and it takes longer than the
    /// rest of a handshake.
    /// </summary>
    internal static void SkipRsaPrimalityTests() => Properties.SetThreadInt32(Properties.RsaMaxMRTests, 0);

    private static X509Certificate[] ReadAll(string pem, EtcdError errorId)
    {
        X509Certificate[] all;
        try
        {
            all = [.. Pem.Certificates(pem).Select(der => new X509Certificate(der))];
        }
        catch (Exception error) when (CertificateFault.IsMalformedInput(error))
        {
            throw new EtcdCertificateException(error, errorId);
        }

        return all.Length > 0 ? all : throw new EtcdCertificateException(errorId);
    }

    // The parser's exception is dropped, because its message could quote the key.
    private static AsymmetricKeyParameter? KeyOf(X509Certificate certificate, ReadOnlySpan<char> pem)
    {
        try
        {
            AsymmetricKeyParameter? key = FirstPrivateKey(pem);
            bool belongs = (key, certificate.GetPublicKey()) switch
            {
                (RsaKeyParameters rsa, RsaKeyParameters expected) => rsa.Modulus.Equals(expected.Modulus),
                (ECPrivateKeyParameters ec, ECPublicKeyParameters expected) => ec.Parameters.G.Multiply(ec.D).Equals(expected.Q),
                _ => false,
            };
            return belongs ? key : null;
        }
        catch (Exception error) when (CertificateFault.IsMalformedInput(error))
        {
            return null;
        }
    }

    private static AsymmetricKeyParameter? FirstPrivateKey(ReadOnlySpan<char> pem)
    {
        while (PemEncoding.TryFind(pem, out PemFields block))
        {
            if (pem[block.Label] is Pem.RsaPrivateKey or Pem.EcPrivateKey or Pem.Pkcs8PrivateKey)
            {
                using var reader = new PemReader(new StringReader(pem[block.Location].ToString()));
                object key = reader.ReadObject();
                return key is AsymmetricCipherKeyPair pair ? pair.Private : key as AsymmetricKeyParameter;
            }

            pem = pem[block.Location.End..];
        }

        return null;
    }
}
