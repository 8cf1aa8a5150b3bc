using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>
/// Validates an SSH host certificate as OpenSSH does (see check_host_key in sshconnect.c and sshkey_cert_check_host in sshkey.c). The
/// known_hosts file must list the certificate's CA as trusted for the host. The certificate must be a host certificate, be currently valid,
/// and list the host name. It must not have critical options or a SHA-1 signature. A certificate that lists no host names (principals) is
/// rejected, as in OpenSSH since 2025. This class does not verify signatures, because SSH.NET verifies them.
/// </summary>
internal sealed class HostCertificateCheck(ResolvedSshTarget target, KnownHosts knownHosts, TimeProvider clock)
{
    /// <summary>The error text for an SSH host certificate that failed SSH.NET's signature verification.</summary>
    public const string InvalidSignature =
        "either the CA's signature on the host certificate or the host's signature in the SSH handshake is invalid";

    // The algorithms with which a CA may sign an SSH host certificate. The list is OpenSSH's CASignatureAlgorithms without the algorithms
    // for hardware tokens, because SSH.NET cannot verify those signatures.
    private static readonly string[] SignatureAlgorithms =
        ["ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "rsa-sha2-512", "rsa-sha2-256"];

    public SshCertificate? Presented { get; private set; }

    /// <summary>
    /// The result of looking up the CA of the SSH host certificate in known_hosts: trusted, revoked or unknown. The result is unknown if
    /// known_hosts does not list the CA, or if the certificate has no acceptable signature from that CA.
    /// </summary>
    public HostKeyVerdict Ca { get; private set; } = new(HostKeyStatus.Unknown, null);

    /// <summary>The reason why the certificate was rejected, for an error message; null if the certificate is valid.</summary>
    public string? Problem { get; private set; }

    public bool IsAcceptable(SshCertificate certificate)
    {
        Presented = certificate;
        Ca = knownHosts.CheckCa(target.KnownHostsName, certificate);
        SshHostKey ca = certificate.Ca;
        Problem = Ca.Status != HostKeyStatus.Trusted
            ? $"known_hosts does not trust the CA {ca.Type} {ca.Fingerprint} for {target.KnownHostsName}"
            : Refuse(certificate);
        return Problem is null;
    }

    private string? Refuse(SshCertificate certificate)
    {
        string name = target.KnownHostsName.WithoutPort ?? target.KnownHostsName.Text;
        int side = certificate.CompareTo(clock.GetUtcNow());
        return certificate.Kind != SshCertificateKind.Host ? "the certificate is a user certificate, not a host certificate"
            : side < 0 ? $"the certificate is not valid before {SshCertificate.Time(certificate.ValidAfter)}"
            : side > 0 ? $"the certificate expired at {SshCertificate.Time(certificate.ValidBefore)}"
            : certificate.Principals.Count == 0 ? "the certificate lists no host names"
            : !certificate.Principals.Any(principal => SshPattern.Matches(principal, name))
                ? $"the certificate is for {SshErrors.Sanitize(string.Join(", ", certificate.Principals))}, not for {name}"
            : certificate.CriticalOptions is [var option, ..]
                ? $"the certificate has the critical option '{SshErrors.Sanitize(option)}', which is not allowed in a host certificate"
            : !SignatureAlgorithms.Contains(certificate.SignatureAlgorithm)
                ? $"the certificate's signature algorithm, {SshErrors.Sanitize(certificate.SignatureAlgorithm)}, is not allowed"
            : null;
    }
}
