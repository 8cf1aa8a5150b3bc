namespace EtcdHa;

/// <summary>One certificate of a cluster where it was found: in a file, or as a member serves it. No key material.</summary>
public sealed record EtcdFoundCertificate
{
    // A week leaves no time for a maintenance window.
    private const int FewDays = 7;

    /// <summary>The whole topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The member it is of; null for the staging folder's CA and on a control plane's host.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The staging folder on the workstation, absolute: binds to the next cmdlet.</summary>
    public string? StagingPath { get; init; }

    /// <summary>Where it was found.</summary>
    public required EtcdCertificateSource Source { get; init; }

    /// <summary>The SSH target that was looked at, or that a member was reached through; null: the workstation.</summary>
    public string? HostName { get; init; }

    /// <summary>What it is for, as kubeadm names it: <c>etcd/ca</c>, <c>etcd/server</c>, <c>etcd/peer</c>, <c>etcd/healthcheck-client</c>,
    /// <c>apiserver-etcd-client</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The file, absolute; of one that is served the URL, such as <c>https://10.0.0.6:2379</c>.</summary>
    public required string Path { get; init; }

    /// <summary>Subject, such as <c>CN=infra0</c>; null when no certificate could be read, as with all that one says.</summary>
    public string? Subject { get; init; }

    /// <summary>Who signed it, by name.</summary>
    public string? Issuer { get; init; }

    /// <summary>SHA-256 fingerprint of the CA's certificate it chains to, in lower-case hex; null when it does not, or no CA was
    /// seen.</summary>
    public string? AuthoritySha256 { get; init; }

    /// <summary>Serial number in lower-case hex.</summary>
    public string? SerialNumber { get; init; }

    /// <summary>Serial number of the certificate that the member shows in this one's place; null when it was not seen.</summary>
    public string? ServedSerialNumber { get; init; }

    /// <summary>Start of validity, UTC.</summary>
    public DateTimeOffset? NotBefore { get; init; }

    /// <summary>End of validity, UTC.</summary>
    public DateTimeOffset? NotAfter { get; init; }

    /// <summary>Whole days until it ends, negative when it has ended. Null, which PowerShell counts as less than any number: not
    /// known.</summary>
    public int? DaysLeft { get; init; }

    /// <summary>Key algorithm; null when it is none that kubeadm makes.</summary>
    public EtcdKeyAlgorithm? KeyAlgorithm { get; init; }

    /// <summary>Subject alternative names in the certificate's order, DNS names and IP addresses.</summary>
    public IReadOnlyList<string> SubjectAlternativeName { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Extended key usages: <c>serverAuth</c>, <c>clientAuth</c>, others by their object identifier.</summary>
    public IReadOnlyList<string> ExtendedKeyUsage { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>SHA-256 fingerprint in lower-case hex.</summary>
    public string? Sha256 { get; init; }

    /// <summary>How many certificates the file holds: an intermediate may follow a leaf, and a new CA an old one.</summary>
    public int CertificateCount { get; init; }

    /// <summary>True when the key beside it is its own; null where that was not looked at or cannot be told.</summary>
    public bool? HasItsKey { get; init; }

    /// <summary>Owner and group of the file on its host, <c>root:root</c>.</summary>
    public string? Owner { get; init; }

    /// <summary>Mode of the file on its host in octal, <c>0644</c>.</summary>
    public string? Mode { get; init; }

    /// <summary>Everything that is wrong with it; empty when it is as it should be.</summary>
    public IReadOnlyList<EtcdCertificateFinding> Findings { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdCertificateFinding>();

    /// <summary>The gravest finding.</summary>
    public EtcdCertificateState State => Findings.Count == 0 ? EtcdCertificateState.Ok : Findings.Max(f => f.State);

    /// <summary>Error for what does not work, or stops working within 7 days; Warning for what will, or could do harm.</summary>
    public EtcdCheckSeverity Severity => State switch
    {
        EtcdCertificateState.Ok => EtcdCheckSeverity.Passed,
        >= EtcdCertificateState.SanMissing => EtcdCheckSeverity.Error,
        _ => DaysLeft < FewDays ? EtcdCheckSeverity.Error : EtcdCheckSeverity.Warning,
    };

    /// <summary>Where it is, its name, and what is wrong with it.</summary>
    public override string ToString() => $"{Path}: {(Findings.Count == 0 ? Name : string.Join("; ", Findings))}";
}
