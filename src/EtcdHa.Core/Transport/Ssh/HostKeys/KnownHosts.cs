namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>The result of looking up a presented host key in known_hosts.</summary>
internal enum HostKeyStatus
{
    Trusted,
    Unknown,

    /// <summary>known_hosts has only other keys for the host, of any type.</summary>
    Changed,
    Revoked,
}

/// <summary>A status and its evidence.</summary>
/// <param name="Entry">The line that lists the key, lists a different key, or revokes the key. Null if the host is unknown.</param>
internal sealed record HostKeyVerdict(HostKeyStatus Status, KnownHostsEntry? Entry);

/// <summary>All known_hosts files, searched as in OpenSSH: the files form one list, and revocations take precedence.</summary>
internal sealed record KnownHosts(IReadOnlyList<KnownHostsFile> Files)
{
    /// <summary>Its lines follow those of the files. Every lookup may run it, and throw its errors.</summary>
    public KnownHostsCommand? Command { get; init; }

    /// <summary>
    /// Checks a plain key as OpenSSH does (hostfile.c, check_hostkeys_by_key_or_type). A host that has no entry with its port is looked up
    /// again without the port. That second lookup never results in Changed (sshconnect.c, check_host_key).
    /// </summary>
    public HostKeyVerdict Check(KnownHostsName name, SshHostKey key)
    {
        HostKeyVerdict verdict = CheckName(name.Text, key);
        if (verdict.Status != HostKeyStatus.Unknown || name.WithoutPort is null)
        {
            return verdict;
        }

        HostKeyVerdict withoutPort = CheckName(name.WithoutPort, key);
        return withoutPort.Status is HostKeyStatus.Trusted or HostKeyStatus.Revoked ? withoutPort : verdict;
    }

    /// <summary>
    /// Trusted if an <c>@cert-authority</c> line lists the certificate's CA. Revoked if either the CA or the host key is revoked.
    /// </summary>
    public HostKeyVerdict CheckCa(KnownHostsName name, SshCertificate certificate)
    {
        HostKeyVerdict verdict = CheckCa(name.Text, certificate);
        return verdict.Status == HostKeyStatus.Unknown && name.WithoutPort is { } plain ? CheckCa(plain, certificate) : verdict;
    }

    /// <summary>A host is asked for its certificate only if known_hosts lists a CA for it.</summary>
    public bool HasCa(KnownHostsName name) => EntriesOf(name.Text).Concat(name.WithoutPort is { } plain ? EntriesOf(plain) : [])
        .Any(entry => entry.Marker == KnownHostsMarker.CertificateAuthority);

    /// <summary>
    /// The types of the host's keys, without CA keys. The handshake prefers them, so that the host presents a key that can be verified.
    /// </summary>
    public IReadOnlySet<string> KnownTypes(KnownHostsName name)
    {
        HashSet<string> types = TypesOf(name.Text);
        return types.Count > 0 || name.WithoutPort is null ? types : TypesOf(name.WithoutPort);
    }

    private HostKeyVerdict CheckName(string name, SshHostKey key)
    {
        List<KnownHostsEntry> entries = EntriesOf(name, key, key.Fingerprint);
        KnownHostsEntry? revoked = entries.Find(entry => entry.Marker == KnownHostsMarker.Revoked && entry.Key.Equals(key));
        if (revoked is not null)
        {
            return new HostKeyVerdict(HostKeyStatus.Revoked, revoked);
        }

        List<KnownHostsEntry> plain = entries.FindAll(entry => entry.Marker == KnownHostsMarker.None);
        KnownHostsEntry? same = plain.Find(entry => entry.Key.Equals(key));
        if (same is not null)
        {
            return new HostKeyVerdict(HostKeyStatus.Trusted, same);
        }

        // Report a line with the same key type as the conflict, if there is one.
        KnownHostsEntry? other = plain.Find(entry => entry.Key.Type == key.Type) ?? plain.FirstOrDefault();
        return new HostKeyVerdict(other is null ? HostKeyStatus.Unknown : HostKeyStatus.Changed, other);
    }

    private HostKeyVerdict CheckCa(string name, SshCertificate certificate)
    {
        List<KnownHostsEntry> entries = EntriesOf(name, SshHostKey.FromBlob(certificate.Blob.Span), certificate.Key.Fingerprint);
        KnownHostsEntry? revoked = entries.Find(entry =>
            entry.Marker == KnownHostsMarker.Revoked && (entry.Key.Equals(certificate.Key) || entry.Key.Equals(certificate.Ca)));
        KnownHostsEntry? ca = entries.Find(entry =>
            entry.Marker == KnownHostsMarker.CertificateAuthority && entry.Key.Equals(certificate.Ca));
        return revoked is not null ? new HostKeyVerdict(HostKeyStatus.Revoked, revoked)
            : new HostKeyVerdict(ca is null ? HostKeyStatus.Unknown : HostKeyStatus.Trusted, ca);
    }

    private HashSet<string> TypesOf(string name) =>
        [.. EntriesOf(name).Where(entry => entry.Marker == KnownHostsMarker.None).Select(entry => entry.Key.Type)];

    private List<KnownHostsEntry> EntriesOf(string name, SshHostKey? presented = null, string? fingerprint = null)
    {
        IEnumerable<KnownHostsEntry> printed = Command?.EntriesOf(name, presented, fingerprint) ?? [];
        return [.. Files.SelectMany(file => file.Entries).Concat(printed).Where(entry => entry.Matches(name))];
    }
}
