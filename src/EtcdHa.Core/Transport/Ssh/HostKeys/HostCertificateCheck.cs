using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>
/// Decides whether a host's certificate vouches for its key, as OpenSSH does (sshconnect.c, check_host_key; sshkey.c,
/// sshkey_cert_check_host): known_hosts trusts its CA for the host, and it is a host's, valid now, for this name, without critical options
/// and not signed with SHA-1. A certificate that names no host is refused, as by OpenSSH since 2025. SSH.NET verifies the signatures.
/// </summary>
internal sealed class HostCertificateCheck(ResolvedSshTarget target, KnownHosts knownHosts, TimeProvider clock)
{
    /// <summary>A problem that SSH.NET finds.</summary>
    public const string WrongSignature = "the CA's signature of it, or the host's of this connection, is wrong";

    // OpenSSH's CASignatureAlgorithms without those of hardware tokens, which SSH.NET cannot verify.
    private static readonly string[] SignatureAlgorithms =
        ["ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "rsa-sha2-512", "rsa-sha2-256"];

    public SshCertificate? Presented { get; private set; }

    /// <summary>What known_hosts says of the CA; Unknown also when the certificate has no signature of it that counts.</summary>
    public HostKeyVerdict Ca { get; private set; } = new(HostKeyStatus.Unknown, null);

    /// <summary>Why the certificate does not vouch for the key, for a message; null when it does.</summary>
    public string? Problem { get; private set; }

    public bool Counts(SshCertificate certificate)
    {
        Presented = certificate;
        Ca = knownHosts.CheckAuthority(target.KnownHostsName, certificate);
        SshHostKey ca = certificate.Ca;
        Problem = Ca.Status != HostKeyStatus.Trusted
            ? $"known_hosts does not trust its CA {ca.Type} {ca.Fingerprint} for {target.KnownHostsName}"
            : Refuse(certificate);
        return Problem is null;
    }

    private string? Refuse(SshCertificate certificate)
    {
        string name = target.KnownHostsName.WithoutPort ?? target.KnownHostsName.Text;
        int side = certificate.CompareTo(clock.GetUtcNow());
        return certificate.Kind != SshCertificateKind.Host ? "it is a user's certificate, not a host's"
            : side < 0 ? $"it is not valid before {SshCertificate.Time(certificate.ValidAfter)}"
            : side > 0 ? $"it expired at {SshCertificate.Time(certificate.ValidBefore)}"
            : certificate.Principals.Count == 0 ? "it names no host"
            : !certificate.Principals.Any(principal => SshPattern.Matches(principal, name))
                ? $"it is for {SshErrors.Plain(string.Join(", ", certificate.Principals))}, not for {name}"
            : certificate.CriticalOptions is [var option, ..]
                ? $"it has the critical option '{SshErrors.Plain(option)}', which no host's certificate may have"
            : !SignatureAlgorithms.Contains(certificate.SignatureAlgorithm)
                ? $"its CA signed it with {SshErrors.Plain(certificate.SignatureAlgorithm)}, which is not accepted"
            : null;
    }
}
