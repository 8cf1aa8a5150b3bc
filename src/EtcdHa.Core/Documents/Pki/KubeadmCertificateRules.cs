using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// The details of kubeadm's etcd certificates that differ between Kubernetes versions. EtcdHa uses these details only to issue
/// certificates, not to validate them.
/// </summary>
/// <remarks>
/// The sources are client-go's util/cert/cert.go at each release tag, kubeadm's util/pkiutil, and sample certificates from kubeadm 1.16.2,
/// 1.18.2, 1.20.2, 1.21.0, 1.23.4, 1.30.14, 1.31.14, 1.32.13 and 1.36.3.
/// </remarks>
internal sealed record KubeadmCertificateRules
{
    private const string Masters = "system:masters";
    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);

    private KubeadmCertificateRules()
    {
    }

    public static KubeadmCertificateRules Newest { get; } = Of(KubernetesVersion.Parse(KubernetesReleases.NewestVersion));

    /// <summary>
    /// The organization (O) that kubeadm puts in the subject of etcd client certificates. It is <c>system:masters</c> up to Kubernetes
    /// 1.28, and null in later versions (kubernetes/kubernetes#119859, #120521).
    /// </summary>
    public required string? ClientOrganization { get; init; }

    /// <summary>Whether the CA has its own name as a DNS SAN. True since Kubernetes 1.22 (kubernetes/kubernetes#100324).</summary>
    public required bool CaHasDnsSan { get; init; }

    /// <summary>
    /// Whether kubeadm gives the CA certificate a random serial number instead of 0. True since Kubernetes 1.28, and backported to 1.25.12,
    /// 1.26.7 and 1.27.4 (kubernetes/kubernetes#117791, #118972, #118970, #118969).
    /// </summary>
    public required bool CaSerialIsRandom { get; init; }

    /// <summary>
    /// How far kubeadm backdates the CA certificate's NotBefore time. The value is 5 minutes since Kubernetes 1.28. That change was
    /// backported to 1.25.13, 1.26.8 and 1.27.5 (kubernetes/kubernetes#118922, #119115, #119114, #119113). Versions without the change use
    /// zero.
    /// </summary>
    public required TimeSpan CaBackdating { get; init; }

    /// <summary>
    /// How far kubeadm backdates a leaf certificate's NotBefore time when it issues the certificate. The value is 5 minutes since
    /// Kubernetes 1.31 (kubernetes/kubernetes#124652). The value is null for earlier versions, in which kubeadm copies NotBefore from the
    /// CA certificate.
    /// </summary>
    public required TimeSpan? LeafBackdating { get; init; }

    /// <summary>
    /// Whether kubeadm adds an empty basic constraints extension to leaf certificates. True since Kubernetes 1.21
    /// (kubernetes/kubernetes#97266).
    /// </summary>
    public required bool LeafHasBasicConstraints { get; init; }

    /// <summary>
    /// Whether kubeadm removes duplicate SANs and sorts the DNS names. True since Kubernetes 1.19 (kubernetes/kubernetes#92753). Earlier
    /// versions keep duplicates, so a member's address appears twice if serverCertSANs lists it.
    /// </summary>
    public required bool SansAreCanonical { get; init; }

    /// <summary>
    /// The hash algorithm that kubeadm uses for the CA's subject key identifier. Null before Kubernetes 1.19 (Go 1.15), because the CA had
    /// no such identifier. The algorithm is SHA-1 up to Kubernetes 1.34, and SHA-256 since Kubernetes 1.35 (Go 1.25, golang/go#71746). Leaf
    /// certificates refer to their CA by this identifier.
    /// </summary>
    public required SubjectKeyIdentifierHash? SubjectKeyIdentifier { get; init; }

    /// <summary>Returns the rules by which kubeadm of the given version issues certificates.</summary>
    /// <param name="version">Any Kubernetes version. The rules were not verified against versions before 1.13.</param>
    public static KubeadmCertificateRules Of(KubernetesVersion version) => new()
    {
        ClientOrganization = version.IsSince(29) ? null : Masters,
        CaHasDnsSan = version.IsSince(22),
        CaSerialIsRandom = IsSince(version, 28, (25, 12), (26, 7), (27, 4)),
        CaBackdating = IsSince(version, 28, (25, 13), (26, 8), (27, 5)) ? ClockSkew : TimeSpan.Zero,
        LeafBackdating = version.IsSince(31) ? ClockSkew : null,
        LeafHasBasicConstraints = version.IsSince(21),
        SansAreCanonical = version.IsSince(19),
        SubjectKeyIdentifier = version.IsSince(35) ? SubjectKeyIdentifierHash.TruncatedSha256
            : version.IsSince(19) ? SubjectKeyIdentifierHash.Sha1
            : null,
    };

    /// <summary>Returns the rules by which kubeadm issues certificates in the topology's Kubernetes version.</summary>
    /// <exception cref="EtcdTopologyException"><c>KubernetesVersionInvalid</c>.</exception>
    public static KubeadmCertificateRules Of(EtcdTopology topology) => Of(KubernetesVersion.Parse(topology.KubernetesVersion));

    // Checks whether kubeadm of the given Kubernetes version has a particular feature. "first" is the Kubernetes minor version that
    // introduced the feature. "backports" lists the patch releases in which older minor versions received the feature.
    private static bool IsSince(KubernetesVersion version, int first, params (int Minor, int Patch)[] backports)
        => version.IsSince(first) || backports.Any(b => version.Major == 1 && version.Minor == b.Minor && version.Patch >= b.Patch);
}
