namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// The hash that derives a CA's subject key identifier from its public key bits. The hash depends on the Go release that built kubeadm
/// (golang/go#71746). Verifiers must not rely on it, because a leaf certificate only has to copy the identifier.
/// </summary>
internal enum SubjectKeyIdentifierHash
{
    /// <summary>SHA-1 (RFC 5280, method 1): kubeadm 1.19 to 1.34.</summary>
    Sha1,

    /// <summary>The leftmost 20 bytes of SHA-256 (RFC 7093, method 1): kubeadm 1.35 and newer.</summary>
    TruncatedSha256,
}
