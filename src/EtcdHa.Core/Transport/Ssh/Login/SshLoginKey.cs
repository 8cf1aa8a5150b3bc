using EtcdHa.Core.Transport.Ssh.SshNet;
using Renci.SshNet;
using Renci.SshNet.Security;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>A key or certificate with one signature algorithm, as offered to a host. Records whether the key was sent.</summary>
internal sealed class SshLoginKey(SshCandidate candidate, string signature)
    : HostAlgorithm(candidate.Certificate is null ? signature : signature + SshAlgorithms.CertificateSuffix), IPrivateKeySource
{
    public SshCandidate Candidate => candidate;

    /// <summary>Whether the key was sent to the host.</summary>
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

    /// <exception cref="SshSignerException">The key must be decrypted first, or the agent failed to sign.</exception>
    public override byte[] Sign(byte[] data) => candidate.Signer.Sign(candidate, data, signature);

    public override bool VerifySignature(byte[] data, byte[] signature)
        => throw new NotSupportedException("An SSH client does not verify login signatures; the SSH server does.");
}
