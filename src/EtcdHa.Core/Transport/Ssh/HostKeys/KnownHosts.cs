namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>What known_hosts says of a key that a host presented.</summary>
internal enum HostKeyStatus
{
    Trusted,
    Unknown,

    /// <summary>Only other keys are listed for the host, of whatever type.</summary>
    Changed,
    Revoked,
}

/// <summary>A verdict and the line it rests on.</summary>
/// <param name="Entry">The line that vouches, differs or revokes; null when the host is unknown.</param>
internal sealed record HostKeyVerdict(HostKeyStatus Status, KnownHostsEntry? Entry);

/// <summary>All known_hosts files together, asked as OpenSSH asks them: one list, revocations weigh most.</summary>
internal sealed record KnownHosts(IReadOnlyList<KnownHostsFile> Files)
{
    /// <summary>
    /// Judges a host's plain key. OpenSSH's rule (hostfile.c, check_hostkeys_by_key_or_type): the same key is trusted; any other plain key
    /// for the host, also of another type, makes it changed; a revoked key is refused in every case. A host on another port than 22 that
    /// has no entry of its own is looked up without its port, and only an equal key counts there (sshconnect.c, check_host_key).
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

    /// <summary>Judges a certificate's CA: trusted by an <c>@cert-authority</c> line, revoked when it or the certified key is.</summary>
    public HostKeyVerdict CheckAuthority(KnownHostsName name, SshCertificate certificate)
    {
        HostKeyVerdict verdict = CheckAuthority(name.Text, certificate);
        return verdict.Status == HostKeyStatus.Unknown && name.WithoutPort is { } plain ? CheckAuthority(plain, certificate) : verdict;
    }

    /// <summary>Tells whether a CA is known that may vouch for a host: only then it is asked for a certificate.</summary>
    public bool HasAuthority(KnownHostsName name) => Files.SelectMany(file => file.Entries).Any(entry =>
        entry.Marker == KnownHostsMarker.CertificateAuthority
        && (entry.Matches(name.Text) || (name.WithoutPort is { } plain && entry.Matches(plain))));

    /// <summary>The types of the plain keys known for a host; negotiation prefers them, so that a known key is presented.</summary>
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

        // A line of the same type is the one to look at; else any.
        KnownHostsEntry? other = plain.Find(entry => entry.Key.Type == key.Type) ?? plain.FirstOrDefault();
        return new HostKeyVerdict(other is null ? HostKeyStatus.Unknown : HostKeyStatus.Changed, other);
    }

    private HostKeyVerdict CheckAuthority(string name, SshCertificate certificate)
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
