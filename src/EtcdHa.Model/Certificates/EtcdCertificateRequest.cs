namespace EtcdHa;

/// <summary>A certificate signing request (CSR) in the staging folder, to be signed by an external CA.</summary>
public sealed record EtcdCertificateRequest : EtcdMemberResult
{
    /// <summary>
    /// The certificate's file name in kubeadm's pki directory, without extension: <c>etcd/server</c>, <c>etcd/peer</c>,
    /// <c>etcd/healthcheck-client</c> or <c>apiserver-etcd-client</c>.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>
    /// The absolute path of the CSR file (PKCS#10, PEM) to send to the CA: <c>&lt;staging&gt;/&lt;member&gt;/pki/….csr</c>.
    /// </summary>
    public required string Path { get; init; }

    /// <summary>The absolute path of the private key. The key is not sent to the CA.</summary>
    public required string KeyPath { get; init; }

    /// <summary>The requested subject, such as <c>CN=infra0</c>.</summary>
    public required string Subject { get; init; }

    /// <summary>The requested subject alternative names: DNS names and IP addresses.</summary>
    public IReadOnlyList<string> SubjectAlternativeName { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The requested extended key usages: <c>serverAuth</c>, <c>clientAuth</c>.</summary>
    public IReadOnlyList<string> ExtendedKeyUsage { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The algorithm of the key.</summary>
    public required EtcdKeyAlgorithm KeyAlgorithm { get; init; }

    /// <summary>Whether the certificate signing request was created by this command or was already up to date.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>Returns the member name followed by the certificate's name, such as <c>infra0 etcd/server</c>.</summary>
    public override string ToString() => $"{Member.Name} {Name}";
}
