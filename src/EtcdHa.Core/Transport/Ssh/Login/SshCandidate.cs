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
    /// <summary>Returns the signature of a login request in wire format.</summary>
    /// <exception cref="SshSignerException">The key needs a passphrase, or the agent failed to sign.</exception>
    public abstract byte[] Sign(SshCandidate candidate, byte[] data, string algorithm);
}

/// <summary>Signs with a key file. The user is asked for a passphrase only after the host has accepted the public key.</summary>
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
            // Blocking is safe, because SSH.NET calls this method on the connection attempt's dedicated thread.
            return agent.SignAsync(listed.Blob, data, algorithm, cancellationToken).GetAwaiter().GetResult();
        }
        catch (EtcdSshAuthenticationException e)
        {
            throw new SshSignerException(candidate, e);
        }
    }
}

/// <summary>
/// The host accepts a public key, but its private key cannot sign. The caller decrypts or skips the key, and retries the login.
/// </summary>
/// <param name="reason">Null if the key only needs its passphrase.</param>
internal sealed class SshSignerException(SshCandidate candidate, EtcdSshAuthenticationException? reason)
    : Exception("The SSH key cannot sign the login request.", reason)
{
    public SshCandidate Candidate => candidate;
    public EtcdSshAuthenticationException? Reason => reason;

    /// <summary>The path of the key file that needs a passphrase; null after any other failure.</summary>
    public string? LockedFile { get; init; }
}
