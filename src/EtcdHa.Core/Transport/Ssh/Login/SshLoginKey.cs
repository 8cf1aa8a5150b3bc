using EtcdHa.Core.Transport.Ssh.SshNet;
using Renci.SshNet;
using Renci.SshNet.Security;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>One key, or certificate, with one algorithm, as it is offered to a host; it notes what became of it.</summary>
internal sealed class SshLoginKey(SshCandidate candidate, string signature)
    : HostAlgorithm(candidate.Certificate is null ? signature : signature + SshAlgorithms.CertificateSuffix), IPrivateKeySource
{
    public SshCandidate Candidate => candidate;

    /// <summary>True once it was sent to the host.</summary>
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

    /// <exception cref="SshSignerException">The key is to be opened first, or its holder does not sign.</exception>
    public override byte[] Sign(byte[] data) => candidate.Signer.Sign(candidate, data, signature);

    public override bool VerifySignature(byte[] data, byte[] signature) => throw new NotSupportedException("The host verifies.");
}
