namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>The result of looking up a presented host key in known_hosts.</summary>
internal enum HostKeyStatus
{
    Trusted,
    Unknown,

    /// <summary>
    /// known_hosts has keys for the host, but the key that the host presented is not among them. The listed keys may be of any key type.
    /// </summary>
    Changed,
    Revoked,
}

/// <summary>The result of looking up an SSH host key in known_hosts.</summary>
/// <param name="Entry">The known_hosts line that determined the result. The line either lists the key, lists a different key for the host,
/// or revokes the key. Null if the host is unknown.</param>
internal sealed record HostKeyVerdict(HostKeyStatus Status, KnownHostsEntry? Entry);

/// <summary>All known_hosts files, searched as in OpenSSH: the files form one list, and revocations take precedence.</summary>
internal sealed record KnownHosts(IReadOnlyList<KnownHostsFile> Files)
{
    /// <summary>
    /// Checks a plain SSH host key (not a certificate) against known_hosts, as OpenSSH does (hostfile.c, check_hostkeys_by_key_or_type). A
    /// revoked key is always rejected. A key that is listed for the host is trusted. If known_hosts lists only other keys for the host, the
    /// result is "host key changed", even if those keys have another type. If the host uses a port other than 22 and has no entry, the host
    /// name is looked up again without the port. That second lookup can result in a trusted key, but never in "host key changed"
    /// (sshconnect.c, check_host_key).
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
    /// Checks whether known_hosts trusts the CA that signed an SSH host certificate. The result is Trusted if an <c>@cert-authority</c>
    /// line lists the CA. The result is Revoked if known_hosts revokes either the CA or the certificate's host key.
    /// </summary>
    public HostKeyVerdict CheckCa(KnownHostsName name, SshCertificate certificate)
    {
        HostKeyVerdict verdict = CheckCa(name.Text, certificate);
        return verdict.Status == HostKeyStatus.Unknown && name.WithoutPort is { } plain ? CheckCa(plain, certificate) : verdict;
    }

    /// <summary>
    /// Checks whether known_hosts lists an SSH CA for a host. EtcdHa asks a host for its SSH host certificate only if such a CA is listed.
    /// </summary>
    public bool HasCa(KnownHostsName name) => Files.SelectMany(file => file.Entries).Any(entry =>
        entry.Marker == KnownHostsMarker.CertificateAuthority
        && (entry.Matches(name.Text) || (name.WithoutPort is { } plain && entry.Matches(plain))));

    /// <summary>
    /// Returns the types of the keys that known_hosts lists for a host, not counting CA keys. EtcdHa prefers these key types in the SSH
    /// handshake, so that the host presents a key that can be verified against known_hosts.
    /// </summary>
    public IReadOnlySet<string> KnownTypes(KnownHostsName name)
    {
        HashSet<string> types = TypesOf(name.Text);
        return types.Count > 0 || name.WithoutPort is null ? types : TypesOf(name.WithoutPort);
    }

    private HostKeyVerdict CheckName(string name, SshHostKey key)
    {
        List<KnownHostsEntry> entries = EntriesOf(name);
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

        // Choose the known_hosts line to report as the conflict: one with the same key type if possible, otherwise any line for the host.
        KnownHostsEntry? other = plain.Find(entry => entry.Key.Type == key.Type) ?? plain.FirstOrDefault();
        return new HostKeyVerdict(other is null ? HostKeyStatus.Unknown : HostKeyStatus.Changed, other);
    }

    private HostKeyVerdict CheckCa(string name, SshCertificate certificate)
    {
        List<KnownHostsEntry> entries = EntriesOf(name);
        KnownHostsEntry? revoked = entries.Find(entry =>
            entry.Marker == KnownHostsMarker.Revoked && (entry.Key.Equals(certificate.Key) || entry.Key.Equals(certificate.Ca)));
        KnownHostsEntry? ca = entries.Find(entry =>
            entry.Marker == KnownHostsMarker.CertificateAuthority && entry.Key.Equals(certificate.Ca));
        return revoked is not null ? new HostKeyVerdict(HostKeyStatus.Revoked, revoked)
            : new HostKeyVerdict(ca is null ? HostKeyStatus.Unknown : HostKeyStatus.Trusted, ca);
    }

    private HashSet<string> TypesOf(string name) =>
        [.. EntriesOf(name).Where(entry => entry.Marker == KnownHostsMarker.None).Select(entry => entry.Key.Type)];

    private List<KnownHostsEntry> EntriesOf(string name) => [.. Files.SelectMany(file => file.Entries).Where(entry => entry.Matches(name))];
}
