namespace EtcdHa;

/// <summary>The result of checking a host key against known_hosts or the pinned fingerprint.</summary>
public enum EtcdSshHostKeyStatus
{
    /// <summary>
    /// The host is trusted. Its key is in known_hosts or matches the pinned fingerprint, or the host presented a valid SSH host
    /// certificate.
    /// </summary>
    Known,

    /// <summary>known_hosts lists no key of this type for the host, or does not trust the host certificate's CA for it.</summary>
    Unknown,

    /// <summary>The host key has changed: known_hosts lists a different key of the same type for the host.</summary>
    Changed,

    /// <summary>known_hosts marks the key, or the CA of the host certificate, as revoked.</summary>
    Revoked,

    /// <summary>The host certificate is from a trusted CA, but is invalid. See <see cref="EtcdSshHostKey.Problem"/>.</summary>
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

    /// <summary>The SSH port of the host that presented the key.</summary>
    public required int Port { get; init; }

    /// <summary>The key or certificate type, such as <c>ssh-ed25519</c> or <c>ssh-ed25519-cert-v01@openssh.com</c>.</summary>
    public required string Type { get; init; }

    /// <summary>
    /// The fingerprint, <c>SHA256:…</c>, as <c>ssh-keygen -lf</c> prints it on the host. For a certificate, this is the fingerprint of the
    /// certified key.
    /// </summary>
    public required string Fingerprint { get; init; }

    /// <summary>The result of checking the key against known_hosts.</summary>
    public required EtcdSshHostKeyStatus Status { get; init; }

    /// <summary>The known_hosts entry that trusts, contradicts or revokes the key, as <c>file:line</c>; null if there is none.</summary>
    public string? KnownHostsLocation { get; init; }

    /// <summary>
    /// The line that you can add to known_hosts to trust this host. Verify the fingerprint first. If the host presented an SSH certificate,
    /// the line trusts the certificate's CA for this host.
    /// </summary>
    public required string KnownHostsLine { get; init; }

    /// <summary>The fingerprint (<c>SHA256:…</c>) of the CA that signed the host certificate; null without a certificate.</summary>
    public string? CaFingerprint { get; init; }

    /// <summary>The host name patterns for which the certificate is valid; null without a certificate.</summary>
    public IReadOnlyList<string>? Principals { get; init => field = IndexedList.Of(value); }

    /// <summary>When the certificate becomes valid; null if it has no start time, or without a certificate.</summary>
    public DateTimeOffset? ValidAfter { get; init; }

    /// <summary>When the certificate expires; null if it never expires, or without a certificate.</summary>
    public DateTimeOffset? ValidBefore { get; init; }

    /// <summary>Why the certificate is invalid; null if it is valid, or without a certificate.</summary>
    public string? Problem { get; init; }

    /// <summary>Returns the host, key type and fingerprint.</summary>
    public override string ToString() => $"{HostName} {Type} {Fingerprint}";
}
