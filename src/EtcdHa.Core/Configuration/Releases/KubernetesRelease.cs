using System.Collections.Immutable;

namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// kubeadm's defaults and behavior in one Kubernetes minor version. In a <c>FromPatch</c> table, each value applies from that patch release
/// on. The table is sorted, and starts at patch 0.
/// </summary>
internal sealed record KubernetesRelease
{
    public required int Minor { get; init; }

    /// <summary>The newest patch release whose etcd image is known. Later ones are assumed to use the same image.</summary>
    public required int CheckedPatch { get; init; }

    /// <summary>Whether the generated files were compared with those of a released kubeadm of this version.</summary>
    public bool IsCompared { get; init; } = true;

    public required ImmutableArray<(int FromPatch, string Tag)> EtcdTags { get; init; }

    /// <summary>
    /// The tags for a cluster that is one minor version older than kubeadm, such as 1.33 with kubeadm 1.34. The patch numbers are
    /// kubeadm's.
    /// </summary>
    public required ImmutableArray<(int FromPatch, string Tag)> PreviousMinorEtcdTags { get; init; }

    /// <summary>The oldest external etcd that kubeadm accepts (constants.MinExternalEtcdVersion).</summary>
    public required ImmutableArray<(int FromPatch, Version Etcd)> MinimumExternalEtcd { get; init; }

    /// <summary>The first patch release whose default registry is registry.k8s.io. Null if all use k8s.gcr.io.</summary>
    public required int? RegistryFromPatch { get; init; }

    public required string PauseTag { get; init; }

    public required ImmutableArray<(int FromPatch, string Tag)> CoreDnsTags { get; init; }

    /// <summary>The supported kubeadm API versions, oldest first.</summary>
    public required ImmutableArray<string> ApiVersions { get; init; }

    public required EtcdFlagNames FlagNames { get; init; }

    /// <summary>Whether kubeadm supports <c>encryptionAlgorithm: ECDSA-P384</c> (1.34 and newer).</summary>
    public required bool SupportsEcdsaP384 { get; init; }

    internal ImmutableArray<(int FromPatch, EtcdManifestShape Shape)> Shapes { get; init; } = [];

    /// <summary>The newest known patch release.</summary>
    public KubernetesVersion Newest => new(1, Minor, CheckedPatch);

    public string EtcdTag(int patch) => EtcdTags.At(patch);

    public string ImageRepository(int patch)
        => patch >= RegistryFromPatch ? EtcdTopology.DefaultImageRepository : KubeadmImages.OldRepository;

    public override string ToString() => $"1.{Minor}";
}

/// <summary>Whether kubeadm writes the old or the new names of the flags that etcd 3.6 renamed. etcd 3.7 removed the old names.</summary>
internal enum EtcdFlagNames
{
    /// <c>experimental-initial-corrupt-check</c> and <c>experimental-watch-progress-notify-interval</c>.
    Experimental,

    /// <summary>The new names if the image tag is a semantic version of 3.6.0 or later; otherwise the old names.</summary>
    ByImageTag,

    /// <c>feature-gates=InitialCorruptCheck=true</c> and <c>watch-progress-notify-interval</c>, for any image tag.
    Current,
}
