namespace EtcdHa;

/// <summary>The result of checking a host key against known_hosts or the pinned fingerprint.</summary>
public enum EtcdSshHostKeyStatus
{
    /// <summary>The key is in known_hosts or matches the pinned fingerprint, or the host certificate is valid.</summary>
    Known,

    /// <summary>known_hosts has no key of this type for the host, or the CA of the host certificate is not trusted for the host.</summary>
    Unknown,

    /// <summary>known_hosts has a different key of this type for the host.</summary>
    Changed,

    /// <summary>known_hosts marks the key, or the CA of the host certificate, as revoked.</summary>
    Revoked,

    /// <summary>The host certificate has a trusted CA but is invalid. <see cref="EtcdSshHostKey.Problem"/> gives the reason.</summary>
    Invalid,
}

/// <summary>
/// A public key that an SSH host presents. The handshake verified that the host has the private key. The user must still compare the
/// fingerprint to confirm the host's identity.
/// </summary>
public sealed record EtcdSshHostKey : ICompactJson
{
    /// <summary>The IP address or DNS name of the host that presented the key.</summary>
    public required string HostName { get; init; }

    /// <summary>sshd's port.</summary>
    public required int Port { get; init; }

    /// <summary>The key's type, such as <c>ssh-ed25519</c>, or a certificate's, such as <c>ssh-ed25519-cert-v01@openssh.com</c>.</summary>
    public required string Type { get; init; }

    /// <summary>
    /// The fingerprint, <c>SHA256:…</c>, as <c>ssh-keygen -lf</c> prints it on the host. For a certificate, this is the fingerprint of the
    /// certified key.
    /// </summary>
    public required string Fingerprint { get; init; }

    /// <summary>The result of checking the key against known_hosts.</summary>
    public required EtcdSshHostKeyStatus Status { get; init; }

    /// <summary>
    /// The location of the known_hosts entry that trusts, contradicts or revokes this host key, as <c>file:line</c>. Null if there is no
    /// such entry.
    /// </summary>
    public string? KnownHostsLocation { get; init; }

    /// <summary>
    /// The line to add to known_hosts after the fingerprint has been verified. For a certificate, the line trusts the certificate's CA for
    /// this host.
    /// </summary>
    public required string KnownHostsLine { get; init; }

    /// <summary>The fingerprint of the certificate's CA, <c>SHA256:…</c>; null for a plain key.</summary>
    public string? CaFingerprint { get; init; }

    /// <summary>The host name patterns that the certificate is valid for; null for a plain key.</summary>
    public IReadOnlyList<string>? Principals { get; init => field = IndexedList.Of(value); }

    /// <summary>When the certificate becomes valid; null for a plain key or a certificate without a start time.</summary>
    public DateTimeOffset? ValidAfter { get; init; }

    /// <summary>When the certificate expires; null for a plain key or a certificate that never expires.</summary>
    public DateTimeOffset? ValidBefore { get; init; }

    /// <summary>Why the certificate is invalid; null for a valid certificate or a plain key.</summary>
    public string? Problem { get; init; }

    /// <summary>Returns the host, key type and fingerprint.</summary>
    public override string ToString() => $"{HostName} {Type} {Fingerprint}";
}
