using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>
/// The version-specific details of the etcd certificates that kubeadm issues. The rules apply only to issuing: a certificate that follows
/// another version's rules is equally valid. Sources: client-go util/cert/cert.go at each release tag, kubeadm util/pkiutil, and the golden
/// files and public samples of 1.16.2, 1.18.2, 1.20.2, 1.21.0, 1.23.4, 1.30.14, 1.31.14, 1.32.13 and 1.36.3.
/// </summary>
internal sealed record KubeadmCertificateRules
{
    private const string Masters = "system:masters";
    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);

    private KubeadmCertificateRules()
    {
    }

    public static KubeadmCertificateRules Newest { get; } = Of(KubernetesVersion.Parse(KubernetesReleases.NewestVersion));

    /// <summary>
    /// The organization in the two client certificates: <c>system:masters</c> up to 1.28, and null in later versions
    /// (kubernetes/kubernetes#119859, #120521).
    /// </summary>
    public required string? ClientOrganization { get; init; }

    /// <summary>Whether the CA has its own name as a DNS SAN: since 1.22 (kubernetes/kubernetes#100324).</summary>
    public required bool CaHasDnsSan { get; init; }

    /// <summary>
    /// Whether the CA's serial number is random. True since 1.28 and the July 2023 patches 1.25.12, 1.26.7 and 1.27.4
    /// (kubernetes/kubernetes#117791, #118972, #118970, #118969). Earlier versions use 0.
    /// </summary>
    public required bool CaSerialIsRandom { get; init; }

    /// <summary>
    /// How far the CA's NotBefore is backdated: 5 minutes since 1.28 and the August 2023 patches 1.25.13, 1.26.8 and 1.27.5
    /// (kubernetes/kubernetes#118922, #119115, #119114, #119113). Zero in earlier versions.
    /// </summary>
    public required TimeSpan CaBackdating { get; init; }

    /// <summary>
    /// How far a leaf certificate's NotBefore is backdated: 5 minutes since 1.31 (kubernetes/kubernetes#124652). Null in earlier versions,
    /// which copy the CA's NotBefore regardless of its age.
    /// </summary>
    public required TimeSpan? LeafBackdating { get; init; }

    /// <summary>
    /// Whether a leaf certificate has an empty basic constraints extension. True since 1.21 (kubernetes/kubernetes#97266; absent in 1.20.2,
    /// present in 1.21.0).
    /// </summary>
    public required bool LeafHasBasicConstraints { get; init; }

    /// <summary>
    /// Whether SANs are deduplicated and DNS names are sorted. True since 1.19 (kubernetes/kubernetes#92753; 1.16.2 keeps them as
    /// specified). In earlier versions, the kubeadm guide's serverCertSANs duplicate the member's address.
    /// </summary>
    public required bool SansAreCanonical { get; init; }

    /// <summary>
    /// The hash for the CA's subject key identifier, or null if the CA has none. Go 1.15, which built Kubernetes 1.19, started adding the
    /// identifier (absent in 1.18.2, present in 1.20.2). Go 1.25, which built Kubernetes 1.35, switched to SHA-256 (golang/go#71746). A
    /// leaf certificate copies its CA's identifier.
    /// </summary>
    public required SubjectKeyIdentifierHash? SubjectKeyIdentifier { get; init; }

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

    /// <exception cref="EtcdTopologyException"><c>KubernetesVersionInvalid</c>.</exception>
    public static KubeadmCertificateRules Of(EtcdTopology topology) => Of(KubernetesVersion.Parse(topology.KubernetesVersion));

    // Checks for a change that was introduced in one minor version and backported to patch releases of older minor versions.
    private static bool IsSince(KubernetesVersion version, int first, params (int Minor, int Patch)[] backports)
        => version.IsSince(first) || backports.Any(b => version.Major == 1 && version.Minor == b.Minor && version.Patch >= b.Patch);
}
