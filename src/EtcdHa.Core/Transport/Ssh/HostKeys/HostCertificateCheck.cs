using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>
/// Validates a host certificate as OpenSSH does (check_host_key in sshconnect.c, sshkey_cert_check_host in sshkey.c). A certificate without
/// principals is rejected, as in OpenSSH since 2025. SSH.NET verifies the signatures, not this class.
/// </summary>
internal sealed class HostCertificateCheck(ResolvedSshTarget target, KnownHosts knownHosts, TimeProvider clock)
{
    /// <summary>The error text if SSH.NET's signature verification fails.</summary>
    public const string InvalidSignature =
        "either the CA's signature on the host certificate or the host's signature in the SSH handshake is invalid";

    // OpenSSH's CASignatureAlgorithms without those of hardware tokens, which SSH.NET cannot verify.
    private static readonly string[] SignatureAlgorithms =
        ["ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "rsa-sha2-512", "rsa-sha2-256"];

    public SshCertificate? Presented { get; private set; }

    /// <summary>
    /// What known_hosts says about the CA. Unknown if it is not listed, or if the certificate has no acceptable signature from it.
    /// </summary>
    public HostKeyVerdict Ca { get; private set; } = new(HostKeyStatus.Unknown, null);

    /// <summary>Why the certificate was rejected; null if it is valid.</summary>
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
        return certificate switch
        {
            { Kind: not SshCertificateKind.Host } => "the certificate is a user certificate, not a host certificate",
            _ when side < 0 => $"the certificate is not valid before {SshCertificate.Time(certificate.ValidAfter)}",
            _ when side > 0 => $"the certificate expired at {SshCertificate.Time(certificate.ValidBefore)}",
            { Principals.Count: 0 } => "the certificate lists no host names",
            _ when !certificate.Principals.Any(principal => SshPattern.Matches(principal, name))
                => $"the certificate is for {SshErrors.Clause(string.Join(", ", certificate.Principals))}, not for {name}",
            { CriticalOptions: [var option, ..] }
                => $"the certificate has the critical option '{SshErrors.Clause(option)}', which is not allowed in a host certificate",
            _ when !SignatureAlgorithms.Contains(certificate.SignatureAlgorithm)
                => $"the certificate's signature algorithm, {SshErrors.Clause(certificate.SignatureAlgorithm)}, is not allowed",
            _ => null,
        };
    }
}
