using System.Text;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.SshNet;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// The keys that EtcdHa offers to a host during an SSH login. The order is the same as in OpenSSH: certificates, then keys from identity
/// files, then the remaining keys of the ssh-agent.
/// </summary>
internal sealed class SshCandidates
{
    private readonly List<SshCandidate> _candidates = [];
    private readonly List<EtcdSshAuthenticationException> _skipped = [];

    public IReadOnlyList<SshCandidate> Candidates => _candidates;

    /// <summary>The errors that explain why key files or certificates were skipped.</summary>
    public IReadOnlyList<EtcdSshAuthenticationException> Skipped => _skipped;

    /// <param name="identitiesOnly">Whether to skip the agent's keys that match no identity file or certificate.</param>
    public static SshCandidates Order(
        IReadOnlyList<SshIdentityFile> files,
        IReadOnlyList<(string Path, SshCertificate Certificate)> certificates,
        IReadOnlyList<SshAgentIdentity> held,
        Func<SshAgentIdentity, SshSigner> agentSigner,
        bool identitiesOnly,
        DateTimeOffset now)
    {
        SshCandidates ordered = new();
        foreach ((string path, SshCertificate certificate) in certificates)
        {
            ordered.AddCertificate(path, certificate, files, held, agentSigner, now);
        }

        HashSet<SshHostKey> named =
            [.. files.Select(file => file.PublicKey).OfType<SshHostKey>(), .. certificates.Select(c => c.Certificate.Key)];
        Dictionary<SshHostKey, SshAgentIdentity> plain = [];
        foreach (SshAgentIdentity identity in held)
        {
            if (identity.Certificate is null)
            {
                plain.TryAdd(identity.Key, identity);
            }
            else if (!identitiesOnly || named.Contains(identity.Key))
            {
                ordered.Add(identity.Key, identity.Certificate, agentSigner(identity), $"the agent's certificate {identity.Comment}");
            }
        }

        foreach (SshIdentityFile file in files.Where(file => file.PublicKey is not null && plain.ContainsKey(file.PublicKey)))
        {
            ordered.Add(file.PublicKey!, null, agentSigner(plain[file.PublicKey!]), $"{file.Path}, in the agent");
        }

        foreach (SshIdentityFile file in files.Where(file => file.PublicKey is null || !plain.ContainsKey(file.PublicKey)))
        {
            if (file.Problem is not null)
            {
                ordered._skipped.Add(file.Problem);
            }
            else
            {
                ordered.Add(file.PublicKey!, null, new SshFileSigner(file), file.Path);
            }
        }

        foreach (SshAgentIdentity identity in plain.Values.Where(_ => !identitiesOnly))
        {
            ordered.Add(identity.Key, null, agentSigner(identity), $"the agent's key {identity.Comment}");
        }

        return ordered;
    }

    private void AddCertificate(
        string path, SshCertificate certificate, IReadOnlyList<SshIdentityFile> files, IReadOnlyList<SshAgentIdentity> held,
        Func<SshAgentIdentity, SshSigner> agentSigner, DateTimeOffset now)
    {
        SshAgentIdentity? inAgent = held.FirstOrDefault(identity => identity.Certificate is null && identity.Key.Equals(certificate.Key));
        SshIdentityFile? file = files.FirstOrDefault(candidate => candidate.Problem is null && certificate.Key.Equals(candidate.PublicKey));
        int side = certificate.CompareTo(now);
        string[] Validity() => [SshCertificate.Time(certificate.ValidAfter), SshCertificate.Time(certificate.ValidBefore)];
        (EtcdError Id, string[] Arguments)? refusal = certificate.Kind switch
        {
            not SshCertificateKind.User => (EtcdError.SshCertificateTypeMismatch, []),
            _ when side < 0 => (EtcdError.SshCertificateNotYetValid, Validity()),
            _ when side > 0 => (EtcdError.SshCertificateExpired, Validity()),
            _ when inAgent is null && file is null
                => (EtcdError.SshCertificateKeyNotFound, [$"{certificate.Key.Type} {certificate.Key.Fingerprint}"]),
            _ => null,
        };
        if (refusal is var (id, arguments))
        {
            _skipped.Add(new EtcdSshAuthenticationException(id, [path, .. arguments]) { Subject = path });
            return;
        }

        SshSigner signer = inAgent is not null ? agentSigner(inAgent) : new SshFileSigner(file!);
        string names = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(string.Join(", ", certificate.Principals)));
        string principals = names.Length == 0 ? "any user" : SshErrors.Clause(names);
        Add(certificate.Key, certificate, signer, $"{path}, a certificate for {principals}");
    }

    private void Add(SshHostKey key, SshCertificate? certificate, SshSigner signer, string source)
    {
        bool IsSameCertificate(SshCertificate? other)
            => certificate is null ? other is null : other is not null && other.Blob.Span.SequenceEqual(certificate.Blob.Span);

        if (!_candidates.Exists(known => known.Key.Equals(key) && IsSameCertificate(known.Certificate)))
        {
            _candidates.Add(new SshCandidate(key, certificate, signer, source));
        }
    }
}
