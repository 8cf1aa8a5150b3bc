using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;
using Renci.SshNet.Security;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>Enables SSH host certificates on a connection, so that a host can present a certificate instead of a plain host key.</summary>
internal static class HostCertificateOffer
{
    /// <summary>
    /// Lists the certificate algorithms before the plain ones. SSH.NET verifies the certificate's validity period, the CA's signature, and
    /// the host's signature of the key exchange. The key inside a rejected certificate is checked like a plain host key, as in OpenSSH. In
    /// both cases, the host must prove that it holds the private key.
    /// </summary>
    /// <param name="connection">Its algorithms for plain host keys must already be set.</param>
    /// <param name="counts">Decides whether to accept the certificate, before any signature is verified. An exception aborts the
    /// connection.</param>
    public static void Add(ConnectionInfo connection, ResolvedSshTarget target, Func<SshCertificate, bool> counts)
    {
        Dictionary<string, Func<byte[], KeyHostAlgorithm>> plain = connection.HostKeyAlgorithms
            .Where(algorithm => algorithm.Key != SshAlgorithms.RsaSha1)
            .ToDictionary(algorithm => algorithm.Key, algorithm => algorithm.Value);
        int index = 0;
        foreach (string name in connection.HostKeyAlgorithms.Keys.Where(plain.ContainsKey).ToArray())
        {
            string certified = name + SshAlgorithms.CertificateSuffix;
            connection.HostKeyAlgorithms.Insert(index++, certified, blob =>
            {
                SshCertificate? certificate = SshCertificate.FromBlob(blob);
                if (certificate is null || certificate.Key.Type != SshAlgorithms.KeyType(name))
                {
                    throw new EtcdSshHostKeyException(EtcdError.SshHostKeyUnreadable, target.ToString()) { Subject = target.ToString() };
                }

                KeyHostAlgorithm key = plain[name](certificate.Key.ToArray());
                return counts(certificate)
                    ? new CertificateHostAlgorithm(certified, new Certificate(blob), key.DigitalSignature, plain)
                    : key;
            });
        }
    }
}
