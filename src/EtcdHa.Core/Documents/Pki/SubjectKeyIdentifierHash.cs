namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// The hash algorithm that derives a CA's subject key identifier from its public key. The algorithm depends on the Go release that built
/// kubeadm (golang/go#71746). Certificate checks must not require a particular algorithm, because a leaf certificate only has to repeat the
/// CA's identifier.
/// </summary>
internal enum SubjectKeyIdentifierHash
{
    /// <summary>SHA-1 (RFC 5280, method 1): kubeadm 1.19 to 1.34.</summary>
    Sha1,

    /// <summary>The leftmost 20 bytes of SHA-256 (RFC 7093, method 1): kubeadm 1.35 and newer.</summary>
    TruncatedSha256,
}
