using System.Collections.Immutable;

namespace EtcdHa.Core.Spec.Releases;

/// <summary>The kubeadm defaults and behavior that are specific to one Kubernetes minor version.</summary>
internal sealed record KubernetesRelease
{
    public required int Minor { get; init; }

    /// <summary>
    /// The newest patch release of this Kubernetes minor version for which EtcdHa knows kubeadm's etcd image. EtcdHa assumes that later
    /// patch releases use the same image.
    /// </summary>
    public required int CheckedPatch { get; init; }

    /// <summary>
    /// Whether EtcdHa's generated files for this Kubernetes version have been verified against the files that a released kubeadm generates.
    /// </summary>
    public bool IsCompared { get; init; } = true;

    /// <summary>
    /// The etcd image tags that kubeadm uses in this Kubernetes minor version. Each tag is listed with the first Kubernetes patch release
    /// that uses it. The list is sorted by patch release, and starts at patch 0.
    /// </summary>
    public required ImmutableArray<(int FromPatch, string Tag)> EtcdTags { get; init; }

    /// <summary>
    /// The etcd image tags that kubeadm uses when the cluster is one Kubernetes minor version older than kubeadm itself. An example is
    /// kubeadm 1.34 managing a Kubernetes 1.33 cluster. Each entry contains a kubeadm patch number and the tag that is used from that patch
    /// release on.
    /// </summary>
    public required ImmutableArray<(int FromPatch, string Tag)> PreviousMinorEtcdTags { get; init; }

    /// <summary>
    /// The oldest version of an external etcd that kubeadm accepts (see constants.MinExternalEtcdVersion in kubeadm's source). This minimum
    /// can change between kubeadm patch releases. Each minimum version is therefore listed with the first kubeadm patch release that
    /// requires it.
    /// </summary>
    public required ImmutableArray<(int FromPatch, Version Etcd)> MinimumExternalEtcd { get; init; }

    /// <summary>
    /// The first patch release of this Kubernetes minor version whose default image registry is registry.k8s.io. Null if all its patch
    /// releases use k8s.gcr.io.
    /// </summary>
    public required int? RegistryFromPatch { get; init; }

    public required string PauseTag { get; init; }

    /// <summary>
    /// The CoreDNS image tags that kubeadm uses in this Kubernetes minor version. Each tag is listed with the first Kubernetes patch
    /// release that uses it.
    /// </summary>
    public required ImmutableArray<(int FromPatch, string Tag)> CoreDnsTags { get; init; }

    /// <summary>
    /// The kubeadm configuration API versions, such as v1beta4, that this kubeadm release supports. The oldest version is first.
    /// </summary>
    public required ImmutableArray<string> ApiVersions { get; init; }

    /// <summary>
    /// Specifies whether this kubeadm version writes the old or the new names of two flags that were renamed in etcd 3.6. The two flags
    /// control the initial corruption check and the watch progress interval.
    /// </summary>
    public required EtcdFlagNames FlagNames { get; init; }

    /// <summary>Whether kubeadm supports <c>encryptionAlgorithm: ECDSA-P384</c> (1.34 and newer).</summary>
    public required bool SupportsEcdsaP384 { get; init; }

    /// <summary>
    /// The formats of the etcd static pod manifest that kubeadm generates in this Kubernetes minor version. The format can change between
    /// patch releases, so each format is listed with the first kubeadm patch release that generates it.
    /// </summary>
    internal ImmutableArray<(int FromPatch, EtcdManifestShape Shape)> Shapes { get; init; } = [];

    /// <summary>The newest known patch release of this Kubernetes minor version.</summary>
    public KubernetesVersion Newest => new(1, Minor, CheckedPatch);

    public string EtcdTag(int patch) => EtcdTags.At(patch);

    public string ImageRepository(int patch)
        => patch >= RegistryFromPatch ? EtcdTopology.DefaultImageRepository : KubeadmImages.OldRepository;

    /// <summary>Returns the major and minor version, such as <c>1.36</c>.</summary>
    public override string ToString() => $"1.{Minor}";
}

/// <summary>
/// Specifies whether kubeadm writes the old or the new names of the flags that etcd 3.6 renamed. etcd 3.7 removed the old names.
/// </summary>
internal enum EtcdFlagNames
{
    /// <summary>
    /// kubeadm writes the old flag names: <c>experimental-initial-corrupt-check</c> and <c>experimental-watch-progress-notify-interval</c>.
    /// </summary>
    Experimental,

    /// <summary>
    /// kubeadm chooses etcd's flag names by the etcd image tag. If the tag is a semantic version of 3.6.0 or later, kubeadm writes the
    /// names that etcd 3.6 introduced. For any other tag, kubeadm writes the older names, which start with <c>experimental-</c>.
    /// </summary>
    ByImageTag,

    /// <summary>
    /// kubeadm always writes the flag names that etcd 3.6 introduced, regardless of the etcd image tag. These flags are
    /// <c>feature-gates=InitialCorruptCheck=true</c> and <c>watch-progress-notify-interval</c>.
    /// </summary>
    Current,
}
