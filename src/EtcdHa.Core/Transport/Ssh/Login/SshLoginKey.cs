using EtcdHa.Core.Transport.Ssh.SshNet;
using Renci.SshNet;
using Renci.SshNet.Security;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>A key or certificate with one signature algorithm. Records whether SSH.NET has offered it to the host.</summary>
internal sealed class SshLoginKey(SshCandidate candidate, string signature)
    : HostAlgorithm(candidate.Certificate is null ? signature : signature + SshAlgorithms.CertificateSuffix), IPrivateKeySource
{
    public SshCandidate Candidate => candidate;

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

    /// <exception cref="SshSignerException">The key file is still encrypted, or ssh-agent failed to sign the request.</exception>
    public override byte[] Sign(byte[] data) => candidate.Signer.Sign(candidate, data, signature);

    public override bool VerifySignature(byte[] data, byte[] signature)
        => throw new NotSupportedException("An SSH client does not verify login signatures; the SSH server does.");
}
