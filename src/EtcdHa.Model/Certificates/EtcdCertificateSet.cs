namespace EtcdHa;

/// <summary>The four leaf certificates of one member in the staging folder.</summary>
public sealed record EtcdCertificateSet : EtcdMemberResult
{
    /// <summary>The absolute path of the member's certificates directory, <c>&lt;staging&gt;/&lt;member&gt;/pki</c>.</summary>
    public required string Path { get; init; }

    /// <summary>The member's four certificates: etcd/server, etcd/peer, etcd/healthcheck-client and apiserver-etcd-client.</summary>
    public required IReadOnlyList<EtcdCertificate> Certificates { get; init => field = IndexedList.Of(value); }

    /// <summary>The earliest expiry time among the member's certificates.</summary>
    public DateTimeOffset NotAfter => Certificates.Min(c => c.NotAfter);

    /// <summary>The common name of the CA that has signed the certificates.</summary>
    public string Issuer { get; init; } = "";

    /// <summary>
    /// How the cmdlet changed the member's certificates; <see cref="EtcdChange.Unchanged"/> if all of them were already valid.
    /// </summary>
    public required EtcdChange Status { get; init; }
}
