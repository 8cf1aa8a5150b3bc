namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// The hash algorithm that derives a CA's subject key identifier from its public key. Which algorithm kubeadm uses depends on the Go
/// release that built it (golang/go#71746). Certificate checks must accept either algorithm, because a leaf certificate only copies the
/// CA's identifier, however that was computed.
/// </summary>
internal enum SubjectKeyIdentifierHash
{
    /// <summary>
    /// The subject key identifier is the SHA-1 hash of the public key (RFC 5280, method 1). kubeadm 1.19 to 1.34 use this method.
    /// </summary>
    Sha1,

    /// <summary>
    /// The subject key identifier is the first 20 bytes of the SHA-256 hash of the public key (RFC 7093, method 1). kubeadm 1.35 and newer
    /// use this method.
    /// </summary>
    TruncatedSha256,
}
