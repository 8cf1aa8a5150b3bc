using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>
/// Verifies the key or certificate that a host presents, with the help of this folder's known_hosts and key formats. It rejects a key that
/// it cannot verify, and records the reason, because SSH.NET does not report one.
/// </summary>
internal sealed class HostKeyVerifier(ResolvedSshTarget target, KnownHosts knownHosts, TimeProvider clock)
{
    private readonly HostCertificateCheck _certificate = new(target, knownHosts, clock);
    private readonly object _lock = new();
    private SshHostKey? _accepted;
    private bool _closed;

    /// <summary>Null if no key was rejected.</summary>
    public Exception? Refusal { get; private set; }

    public bool RequestsCertificate => knownHosts.HasCa(target.KnownHostsName);

    /// <summary>Checks an SSH host certificate, except for its signatures, which are verified later.</summary>
    /// <returns>If false, the caller must check the certificate's key as an ordinary host key.</returns>
    /// <exception cref="EtcdSshHostKeyException"><c>SshHostKeyRevoked</c>.</exception>
    public bool IsAcceptable(SshCertificate certificate)
    {
        lock (_lock)
        {
            if (_accepted is not null)
            {
                // The key was already accepted. As in OpenSSH, an open connection continues even if the certificate has expired since.
                return false;
            }

            bool counts = _certificate.IsAcceptable(certificate);
            if (_certificate.Ca is { Status: HostKeyStatus.Revoked, Entry: { } entry })
            {
                Refusal = Error(EtcdError.SshHostKeyRevoked, target.ToString(), entry.Key.Type, entry.Key.Fingerprint, entry.Location);
                throw Refusal;
            }

            return counts;
        }
    }

    /// <summary>Why the host key was rejected; null if the attempt did not fail because of it.</summary>
    /// <param name="isUnverified">Whether SSH.NET reported that the host key could not be verified.</param>
    public Exception? Explain(bool isUnverified)
    {
        lock (_lock)
        {
            return Refusal ?? (isUnverified && _accepted is null && _certificate.Presented is { } certificate
                ? Invalid(certificate, HostCertificateCheck.InvalidSignature)
                : null);
        }
    }

    /// <summary>Whether the key is trusted and the connection may continue. Never throws.</summary>
    /// <param name="blob">The key in wire format. SSH.NET has already verified that the host holds its private key.</param>
    public bool Accept(byte[] blob)
    {
        lock (_lock)
        {
            if (_closed)
            {
                return false;
            }

            try
            {
                SshHostKey key = SshHostKey.FromBlob(blob) ?? throw Error(EtcdError.SshHostKeyUnreadable, target.ToString());
                if (_accepted is null)
                {
                    Evaluate(key);
                    _accepted = key;
                }

                return _accepted.Equals(key);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                Refusal = e;
                return false;
            }
        }
    }

    /// <summary>Rejects every key from now on. Call it when the connection attempt is abandoned.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _closed = true;
        }
    }

    private void Evaluate(SshHostKey key)
    {
        if (_certificate is { Presented: { } certificate, Problem: null } && certificate.Key.Equals(key))
        {
            // A key with a valid certificate need not be in known_hosts. SSH.NET has already verified the signatures.
            return;
        }

        HostKeyVerdict verdict = knownHosts.Check(target.KnownHostsName, key);
        if (target.HostKeyPolicy == EtcdHostKeyPolicy.Pinned && verdict.Status != HostKeyStatus.Revoked)
        {
            if (key.Fingerprint != target.HostKeyFingerprint)
            {
                throw Error(EtcdError.SshHostKeyPinMismatch, target.ToString(), key.Type, key.Fingerprint, target.HostKeyFingerprint ?? "");
            }

            verdict = verdict with { Status = HostKeyStatus.Trusted };
        }
        else if (verdict.Status == HostKeyStatus.Unknown && target.HostKeyPolicy == EtcdHostKeyPolicy.AcceptNew)
        {
            // AcceptNew accepts only unknown hosts, and a host whose CA is in known_hosts counts as known.
            if (_certificate is { Presented: { } bad, Ca.Status: HostKeyStatus.Trusted })
            {
                throw Invalid(bad, _certificate.Problem!);
            }

            // As in OpenSSH, the key is refused if the host's name cannot be written to known_hosts.
            if (!target.KeepsHostKeys || target.KnownHostsFiles is not [var file, ..] || !target.KnownHostsName.IsRecordable)
            {
                throw Unknown(key);
            }

            verdict = KnownHostsStore.Append(file, target.KnownHostsName, key, target.HashKnownHosts);
        }

        switch (verdict.Status)
        {
            case HostKeyStatus.Trusted:
                return;
            case HostKeyStatus.Changed when verdict.Entry!.IsFromCommand:
                throw Error(EtcdError.SshHostKeyNotFromCommand, target.ToString(), key.Type, key.Fingerprint, verdict.Entry.Path);
            case HostKeyStatus.Changed:
                throw Error(EtcdError.SshHostKeyChanged, target.ToString(), key.Type, key.Fingerprint,
                    verdict.Entry!.Key.Type, verdict.Entry.Key.Fingerprint, verdict.Entry.Location,
                    new CommandLine(
                        $"ssh-keygen -f {CommandText.Quote(verdict.Entry.Path)} -R {CommandText.Argument(target.KnownHostsName.Text)}"));
            case HostKeyStatus.Revoked:
                throw Error(EtcdError.SshHostKeyRevoked, target.ToString(), key.Type, key.Fingerprint, verdict.Entry!.Location);
            default:
                throw _certificate.Presented is { } presented ? Invalid(presented, _certificate.Problem!) : Unknown(key);
        }
    }

    private EtcdSshHostKeyException Unknown(SshHostKey key)
    {
        if (!target.KeepsHostKeys)
        {
            return Error(EtcdError.SshKnownHostsDisabled, target.ToString(), key.Type, key.Fingerprint);
        }

        // A host counts as known if known_hosts lists a CA for it.
        KnownHostsName name = target.KnownHostsName;
        bool mayTrust = target.KnownHostsFiles.Count > 0 && name.IsRecordable && !knownHosts.HasCa(name);
        IEnumerable<string> searched = target.KnownHostsFiles.Select(path => knownHosts.Files.Any(file => file.Path == path && file.HasNul)
            ? $"{path} (except for lines with NUL bytes, as UTF-16 text has)"
            : path);
        return new(EtcdError.SshHostKeyUnknown, target.ToString(), key.Type, key.Fingerprint, string.Join(", ", searched))
        {
            KnownHostsLine = mayTrust ? $"{KnownHostsEntry.HostField(name, target.HashKnownHosts)} {key}" : null,
        };
    }

    private EtcdSshHostKeyException Invalid(SshCertificate certificate, string problem) =>
        Error(EtcdError.SshHostCertificateInvalid, target.ToString(), problem, certificate.Key.Type, certificate.Key.Fingerprint,
            certificate.Ca.Fingerprint, target.KnownHostsName.WithoutPort ?? target.KnownHostsName.Text);

    private EtcdSshHostKeyException Error(EtcdError id, params object?[] arguments) => new(id, arguments) { Subject = target.ToString() };
}
