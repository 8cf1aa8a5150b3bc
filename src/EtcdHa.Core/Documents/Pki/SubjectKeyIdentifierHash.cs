namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// The hash that derives a CA's subject key identifier from its public key. It depends on the Go release that built kubeadm
/// (golang/go#71746). Certificate checks must accept both, because a leaf copies its CA's identifier.
/// </summary>
internal enum SubjectKeyIdentifierHash
{
    /// <summary>RFC 5280, method 1. Used by kubeadm 1.19 to 1.34.</summary>
    Sha1,

    /// <summary>The first 20 bytes of the SHA-256 hash (RFC 7093, method 1). Used by kubeadm 1.35 and later.</summary>
    TruncatedSha256,
}
