namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// The hash algorithm that derives a CA's subject key identifier from the CA's public key. Which algorithm kubeadm uses depends on the Go
/// release that kubeadm was built with (golang/go#71746). EtcdHa's certificate checks must accept both algorithms, because a leaf
/// certificate copies its CA's identifier regardless of the algorithm.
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
