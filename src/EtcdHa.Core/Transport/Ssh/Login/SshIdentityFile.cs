using EtcdHa.Core.Transport.Ssh.HostKeys;
using Renci.SshNet;
using Renci.SshNet.Security;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>A private key file, which can sign, needs a passphrase, or is unusable.</summary>
internal sealed class SshIdentityFile
{
    private readonly PrivateKeyFile? _key;

    /// <summary>A file whose private key has not been loaded.</summary>
    public SshIdentityFile(string path, SshHostKey? publicKey)
    {
        Path = path;
        PublicKey = publicKey;
    }

    public SshIdentityFile(string path, PrivateKeyFile key)
        : this(path, SshHostKey.FromBlob(key.HostKeyAlgorithms.First(algorithm => !SshCertificate.IsCertificate(algorithm.Name)).Data))
        => _key = key;

    public string Path { get; }

    /// <summary>Null if reading the public key requires the passphrase.</summary>
    public SshHostKey? PublicKey { get; }

    public bool IsEncrypted { get; init; }

    /// <summary>The reason why the key is unusable; null if the key can sign or only needs its passphrase.</summary>
    public EtcdSshAuthenticationException? Problem { get; init; }

    public bool CanSign => _key is not null;

    /// <summary>Returns the signature in wire format.</summary>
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
