using EtcdHa.Core.Transport.Ssh.SshNet;
using Renci.SshNet;
using Renci.SshNet.Security;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// A key or certificate for an SSH login, together with the signature algorithm to use with it. Also records whether the SSH client has
/// offered the key to the host.
/// </summary>
internal sealed class SshLoginKey(SshCandidate candidate, string signature)
    : HostAlgorithm(candidate.Certificate is null ? signature : signature + SshAlgorithms.CertificateSuffix), IPrivateKeySource
{
    public SshCandidate Candidate => candidate;

    /// <summary>Whether this public key was offered to the host during the SSH login.</summary>
    public bool IsOffered { get; private set; }

    public IReadOnlyCollection<HostAlgorithm> HostKeyAlgorithms => [this];

    public override byte[] Data
    {
        get
        {
            IsOffered = true;
            return (candidate.Certificate?.Blob ?? candidate.Key.Blob).ToArray();
        }
    }

    /// <summary>Signs an SSH login request with this key.</summary>
    /// <exception cref="SshSignerException">The key file is still encrypted, or ssh-agent failed to sign the request.</exception>
    public override byte[] Sign(byte[] data) => candidate.Signer.Sign(candidate, data, signature);

    public override bool VerifySignature(byte[] data, byte[] signature)
        => throw new NotSupportedException("An SSH client does not verify login signatures; the SSH server does.");
}
