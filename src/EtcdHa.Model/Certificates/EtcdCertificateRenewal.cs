namespace EtcdHa;

/// <summary>A certificate that was renewed on its host and verified there. Contains no key material.</summary>
public sealed record EtcdCertificateRenewal : EtcdMemberResult
{
    /// <summary>The SSH target of the host that has the certificate.</summary>
    public required string HostName { get; init; }

    /// <summary>
    /// The certificate's name, which is its relative file path without the extension: <c>etcd/server</c>, <c>etcd/peer</c>,
    /// <c>etcd/healthcheck-client</c> or <c>apiserver-etcd-client</c>.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>The absolute path of the certificate file on the host.</summary>
    public required string Path { get; init; }

    /// <summary>The serial number of the new certificate, in lower-case hex.</summary>
    public required string SerialNumber { get; init; }

    /// <summary>When the new certificate expires, in UTC.</summary>
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>The serial number of the previous certificate; null if that certificate was missing or unreadable.</summary>
    public string? OldSerialNumber { get; init; }

    /// <summary>When the previous certificate expires, in UTC; null if that certificate was missing or unreadable.</summary>
    public DateTimeOffset? OldNotAfter { get; init; }

    /// <summary>
    /// The serial number of the certificate that the member now presents; null for a client certificate, or if etcd is not running.
    /// </summary>
    public string? ServedSerialNumber { get; init; }

    /// <summary>Created if the host had no certificate, Updated if one was replaced, and Unchanged if it already had the new one.</summary>
    public EtcdChange Status => OldSerialNumber is null ? EtcdChange.Created
        : OldSerialNumber == SerialNumber ? EtcdChange.Unchanged : EtcdChange.Updated;

    /// <summary>Returns the member name, the certificate name and the status.</summary>
    public override string ToString() => $"{Member}: {Name}: {Status}";
}
