namespace EtcdHa;

/// <summary>A certificate of a cluster, read from a file or from a member's TLS handshake. Contains no key material.</summary>
public sealed record EtcdCertificateStatus : ICompactJson
{
    // With fewer days left, there is too little time to schedule a maintenance window for the renewal.
    private const int CriticalDays = 7;

    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>
    /// The member that the certificate belongs to; null for the CA in the staging folder and for files on a control plane host.
    /// </summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The absolute path of the staging folder.</summary>
    public string? StagingPath { get; init; }

    /// <summary>Where the certificate was found.</summary>
    public required EtcdCertificateSource Source { get; init; }

    /// <summary>The SSH host through which the certificate was read; null if the workstation read the certificate without SSH.</summary>
    public string? HostName { get; init; }

    /// <summary>
    /// The name that kubeadm uses for the certificate: <c>etcd/ca</c>, <c>etcd/server</c>, <c>etcd/peer</c>, <c>etcd/healthcheck-client</c>
    /// or <c>apiserver-etcd-client</c>.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>The absolute path of the file, or the URL of the port for a certificate from a TLS handshake.</summary>
    public required string Path { get; init; }

    /// <summary>
    /// The certificate's subject, such as <c>CN=infra0</c>. If the certificate could not be read, this property is null, as are all other
    /// properties that come from the certificate.
    /// </summary>
    public string? Subject { get; init; }

    /// <summary>The name of the CA that issued the certificate.</summary>
    public string? Issuer { get; init; }

    /// <summary>
    /// The SHA-256 fingerprint of the CA that the certificate chains to, in lower-case hex; null if chain validation failed or no CA was
    /// found.
    /// </summary>
    public string? CaSha256 { get; init; }

    /// <summary>The certificate's serial number in lower-case hex.</summary>
    public string? SerialNumber { get; init; }

    /// <summary>The serial number of the certificate that the running member presents; null if unknown.</summary>
    public string? ServedSerialNumber { get; init; }

    /// <summary>The time at which the certificate becomes valid, in UTC.</summary>
    public DateTimeOffset? NotBefore { get; init; }

    /// <summary>The time at which the certificate expires, in UTC.</summary>
    public DateTimeOffset? NotAfter { get; init; }

    /// <summary>
    /// The number of full days until the certificate expires; negative if it has expired. Null if unknown; PowerShell treats null as less
    /// than any number.
    /// </summary>
    public int? DaysLeft { get; init; }

    /// <summary>The algorithm of the certificate's key; null if kubeadm does not support that algorithm.</summary>
    public EtcdKeyAlgorithm? KeyAlgorithm { get; init; }

    /// <summary>The subject alternative names (DNS names and IP addresses), in the certificate's order.</summary>
    public IReadOnlyList<string> SubjectAlternativeName { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Extended key usages: <c>serverAuth</c>, <c>clientAuth</c>, others by their object identifier.</summary>
    public IReadOnlyList<string> ExtendedKeyUsage { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The certificate's SHA-256 fingerprint in lower-case hex.</summary>
    public string? Sha256 { get; init; }

    /// <summary>
    /// The number of certificates in the file. A file can hold more than one, such as a leaf certificate and its intermediate CA, or the
    /// old and the new CA during a CA rotation.
    /// </summary>
    public int CertificateCount { get; init; }

    /// <summary>Whether the private key matches the certificate; null if the key was not checked or the result is unknown.</summary>
    public bool? HasMatchingKey { get; init; }

    /// <summary>The owner and group of the certificate file on its host, such as <c>root:root</c>.</summary>
    public string? Owner { get; init; }

    /// <summary>The permissions of the certificate file on its host, in octal, such as <c>0644</c>.</summary>
    public string? Mode { get; init; }

    /// <summary>All problems with the certificate; empty if there are none.</summary>
    public IReadOnlyList<EtcdCertificateFinding> Findings { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdCertificateFinding>();

    /// <summary>The state of the certificate: its most severe problem, or Ok if it has no problems.</summary>
    public EtcdCertificateState State => Findings.Count == 0 ? EtcdCertificateState.Ok : Findings.Max(f => f.State);

    /// <summary>
    /// The severity of the certificate's state. Error means that the certificate does not work or expires within 7 days. Warning means that
    /// the certificate works now, but will stop working later or poses a risk.
    /// </summary>
    public EtcdCheckSeverity Severity => State switch
    {
        EtcdCertificateState.Ok => EtcdCheckSeverity.Passed,
        >= EtcdCertificateState.SanMissing => EtcdCheckSeverity.Error,
        _ => DaysLeft < CriticalDays ? EtcdCheckSeverity.Error : EtcdCheckSeverity.Warning,
    };

    /// <summary>Returns <c>path: problems</c>, or <c>path: name</c> if there are no problems.</summary>
    public override string ToString() => $"{Path}: {(Findings.Count == 0 ? Name : string.Join("; ", Findings))}";
}
