namespace EtcdHa;

/// <summary>The properties of one certificate. Contains no key material.</summary>
public record EtcdCertificate : ICompactJson
{
    /// <summary>
    /// kubeadm's name for the certificate, which is its relative path without the extension: <c>etcd/ca</c>, <c>etcd/server</c>,
    /// <c>etcd/peer</c>, <c>etcd/healthcheck-client</c> or <c>apiserver-etcd-client</c>.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>The absolute path of the certificate file on the workstation.</summary>
    public required string Path { get; init; }

    /// <summary>The certificates directory that <see cref="Name"/> is relative to, such as <c>/staging/pki</c>.</summary>
    public string Folder => Name.Split('/').Aggregate(Path, (path, _) => System.IO.Path.GetDirectoryName(path) ?? "");

    /// <summary>The absolute path of the key file on the workstation; null if there is no key file.</summary>
    public string? KeyPath { get; init; }

    /// <summary>The certificate's subject, such as <c>CN=infra0</c>.</summary>
    public required string Subject { get; init; }

    /// <summary>Subject alternative names in the certificate's order, DNS names and IP addresses.</summary>
    public IReadOnlyList<string> SubjectAlternativeName { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Serial number in lower-case hex.</summary>
    public required string SerialNumber { get; init; }

    /// <summary>When the certificate becomes valid, in UTC.</summary>
    public required DateTimeOffset NotBefore { get; init; }

    /// <summary>When the certificate expires, in UTC.</summary>
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>The key algorithm; null if kubeadm does not support the algorithm.</summary>
    public EtcdKeyAlgorithm? KeyAlgorithm { get; init; }

    /// <summary>SHA-256 fingerprint of the certificate in lower-case hex.</summary>
    public required string Sha256 { get; init; }

    /// <summary>Whether the certificate was just issued, or a valid certificate already existed.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>Returns kubeadm's name for the certificate, such as <c>etcd/server</c>.</summary>
    public override string ToString() => Name;
}
