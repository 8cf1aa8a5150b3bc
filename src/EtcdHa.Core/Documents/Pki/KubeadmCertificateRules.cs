using EtcdHa.Core.Configuration.Releases;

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
    /// The organization (O) of client certificates: <c>system:masters</c> up to 1.28, then null (kubernetes/kubernetes#119859, #120521).
    /// </summary>
    public required string? ClientOrganization { get; init; }

    /// <summary>Whether the CA has its own name as a DNS SAN. True since Kubernetes 1.22 (kubernetes/kubernetes#100324).</summary>
    public required bool CaHasDnsSan { get; init; }

    /// <summary>
    /// If false, the serial number is 0. True since 1.28, 1.25.12, 1.26.7 and 1.27.4 (kubernetes/kubernetes#117791, #118972, #118970,
    /// #118969).
    /// </summary>
    public required bool CaSerialIsRandom { get; init; }

    /// <summary>
    /// How far the CA's NotBefore is backdated: 5 minutes since 1.28, 1.25.13, 1.26.8 and 1.27.5, and zero before
    /// (kubernetes/kubernetes#118922, #119115, #119114, #119113).
    /// </summary>
    public required TimeSpan CaBackdating { get; init; }

    /// <summary>
    /// How far a leaf's NotBefore is backdated: 5 minutes since 1.31 (kubernetes/kubernetes#124652). Null for earlier versions, which copy
    /// NotBefore from the CA.
    /// </summary>
    public required TimeSpan? LeafBackdating { get; init; }

    /// <summary>Whether leaves have an empty basic constraints extension. True since 1.21 (kubernetes/kubernetes#97266).</summary>
    public required bool LeafHasBasicConstraints { get; init; }

    /// <summary>
    /// Whether kubeadm removes duplicate SANs and sorts the DNS names. True since Kubernetes 1.19 (kubernetes/kubernetes#92753). Earlier
    /// versions keep duplicates, so a member's address appears twice if serverCertSANs lists it.
    /// </summary>
    public required bool SansAreCanonical { get; init; }

    /// <summary>
    /// The hash of the CA's subject key identifier: none before 1.19 (Go 1.15), SHA-1 up to 1.34, and SHA-256 since 1.35 (Go 1.25,
    /// golang/go#71746).
    /// </summary>
    public required SubjectKeyIdentifierHash? SubjectKeyIdentifier { get; init; }

    /// <summary>Whether an ECDSA certificate has the key usage keyEncipherment, as an RSA certificate has. False since 1.38.</summary>
    public required bool EcdsaHasKeyEncipherment { get; init; }

    /// <summary>The rules were not verified against versions before 1.13.</summary>
    public static KubeadmCertificateRules Of(KubernetesVersion version) => new()
    {
        ClientOrganization = version.IsSince(29) ? null : Masters,
        CaHasDnsSan = version.IsSince(22),
        CaSerialIsRandom = IsSince(version, 28, (25, 12), (26, 7), (27, 4)),
        CaBackdating = IsSince(version, 28, (25, 13), (26, 8), (27, 5)) ? ClockSkew : TimeSpan.Zero,
        LeafBackdating = version.IsSince(31) ? ClockSkew : null,
        LeafHasBasicConstraints = version.IsSince(21),
        SansAreCanonical = version.IsSince(19),
        EcdsaHasKeyEncipherment = !version.IsSince(38),
        SubjectKeyIdentifier = version.IsSince(35) ? SubjectKeyIdentifierHash.TruncatedSha256
            : version.IsSince(19) ? SubjectKeyIdentifierHash.Sha1
            : null,
    };

    /// <exception cref="EtcdTopologyException"><c>KubernetesVersionInvalid</c>.</exception>
    public static KubeadmCertificateRules Of(EtcdTopology topology) => Of(KubernetesVersion.Parse(topology.KubernetesVersion));

    // "first" is the minor version that introduced a change. "backports" are the patch releases of older versions that received it.
    private static bool IsSince(KubernetesVersion version, int first, params (int Minor, int Patch)[] backports)
        => version.IsSince(first) || backports.Any(b => version.Major == 1 && version.Minor == b.Minor && version.Patch >= b.Patch);
}
