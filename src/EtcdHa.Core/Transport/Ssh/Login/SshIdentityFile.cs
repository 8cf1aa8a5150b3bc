using EtcdHa.Core.Transport.Ssh.HostKeys;
using Renci.SshNet;
using Renci.SshNet.Security;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// Describes an SSH private key file (an identity file). The description contains the public key and the state of the private key: ready to
/// sign, in need of a passphrase, or unusable.
/// </summary>
internal sealed class SshIdentityFile
{
    private readonly PrivateKeyFile? _key;

    /// <summary>Creates the description of an SSH key file whose private key has not been loaded.</summary>
    public SshIdentityFile(string path, SshHostKey? publicKey) => (Path, PublicKey) = (path, publicKey);

    /// <summary>Creates the description of an SSH key file whose private key has been loaded and can sign.</summary>
    public SshIdentityFile(string path, PrivateKeyFile key)
        : this(path, SshHostKey.FromBlob(key.HostKeyAlgorithms.First(algorithm => !SshCertificate.IsCertificate(algorithm.Name)).Data))
        => _key = key;

    public string Path { get; }

    /// <summary>The public key of this SSH key file; null if reading the public key requires the file's passphrase.</summary>
    public SshHostKey? PublicKey { get; }

    public bool IsEncrypted { get; init; }

    /// <summary>The reason why the key is unusable; null if the key can sign or only needs its passphrase.</summary>
    public EtcdSshAuthenticationException? Problem { get; init; }

    public bool CanSign => _key is not null;

    /// <summary>Signs the data with the private key, and returns the signature in SSH wire format.</summary>
    public byte[] Sign(byte[] data, string algorithm)
    {
        HostAlgorithm signer = _key!.HostKeyAlgorithms.First(candidate => candidate.Name == algorithm);

        // Logins to several hosts may run concurrently, and .NET key objects are not thread-safe.
        lock (_key)
        {
            return signer.Sign(data);
        }
    }
}
