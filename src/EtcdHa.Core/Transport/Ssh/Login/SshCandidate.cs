using EtcdHa.Core.Transport.Ssh.HostKeys;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>A key that may be offered to the host during an SSH login.</summary>
/// <param name="Certificate">The certificate to offer instead of the plain key; null to offer the plain key.</param>
/// <param name="Source">The key's origin, for messages: a key file, the agent, or a certificate file.</param>
internal sealed record SshCandidate(SshHostKey Key, SshCertificate? Certificate, SshSigner Signer, string Source)
{
    /// <summary>The key's source, type and fingerprint, as <c>ssh-add -l</c> and <c>ssh-keygen -l</c> show them.</summary>
    public string Description => $"{Source} ({Key.Type} {Key.Fingerprint})";
}

/// <summary>Signs data with a private key from a file or an agent.</summary>
internal abstract class SshSigner
{
    /// <summary>Signs an SSH login request with the given key.</summary>
    /// <returns>The signature in SSH wire format.</returns>
    /// <exception cref="SshSignerException">The key needs a passphrase, or the agent failed to sign.</exception>
    public abstract byte[] Sign(SshCandidate candidate, byte[] data, string algorithm);
}

/// <summary>
/// Signs an SSH login request with a private key from a file. If the key is encrypted, the user is asked for its passphrase only after the
/// host has accepted the public key.
/// </summary>
internal sealed class SshFileSigner(SshIdentityFile file) : SshSigner
{
    public override byte[] Sign(SshCandidate candidate, byte[] data, string algorithm) =>
        file.CanSign ? file.Sign(data, algorithm) : throw new SshSignerException(candidate, null) { LockedFile = file.Path };
}

/// <summary>Signs an SSH login request with a key that ssh-agent holds.</summary>
/// <param name="listed">The key or certificate as ssh-agent lists it.</param>
internal sealed class SshAgentSigner(SshAgent agent, SshHostKey listed, CancellationToken cancellationToken) : SshSigner
{
    public override byte[] Sign(SshCandidate candidate, byte[] data, string algorithm)
    {
        try
        {
            // It is safe to wait synchronously for ssh-agent's signature, because SSH.NET calls this method on a thread that is dedicated
            // to this connection attempt.
            return agent.SignAsync(listed.Blob, data, algorithm, cancellationToken).GetAwaiter().GetResult();
        }
        catch (EtcdSshAuthenticationException e)
        {
            throw new SshSignerException(candidate, e);
        }
    }
}

/// <summary>
/// Thrown when the host accepts a public key, but the matching private key cannot sign the SSH login request. The caller then retries the
/// login. For the retry, the caller either decrypts the private key with its passphrase or skips that key.
/// </summary>
/// <param name="reason">The error that prevented the signature; null if the only problem is that the key needs a passphrase.</param>
internal sealed class SshSignerException(SshCandidate candidate, EtcdSshAuthenticationException? reason)
    : Exception("The SSH key cannot sign the login request.", reason)
{
    public SshCandidate Candidate => candidate;
    public EtcdSshAuthenticationException? Reason => reason;

    /// <summary>
    /// The path of the SSH key file that needs a passphrase; null if signing did not fail because of a missing passphrase.
    /// </summary>
    public string? LockedFile { get; init; }
}
