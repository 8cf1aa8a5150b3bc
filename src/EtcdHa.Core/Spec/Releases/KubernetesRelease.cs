using System.Collections.Immutable;

namespace EtcdHa.Core.Spec.Releases;

/// <summary>The kubeadm defaults and behavior that are specific to one Kubernetes minor version.</summary>
internal sealed record KubernetesRelease
{
    public required int Minor { get; init; }

    /// <summary>The newest patch release whose etcd image is known. Later patch releases are assumed to be the same.</summary>
    public required int CheckedPatch { get; init; }

    /// <summary>Whether this module's output for this version was compared with the output of a released kubeadm.</summary>
    public bool IsCompared { get; init; } = true;

    /// <summary>The etcd image tags, each with the first patch release that uses it, in ascending order starting at patch 0.</summary>
    public required ImmutableArray<(int FromPatch, string Tag)> EtcdTags { get; init; }

    /// <summary>The etcd image tags that this kubeadm uses for a cluster of the previous minor, by kubeadm's patch.</summary>
    public required ImmutableArray<(int FromPatch, string Tag)> PreviousMinorEtcdTags { get; init; }

    /// <summary>
    /// The oldest external etcd that this kubeadm accepts, by kubeadm's patch release (constants.MinExternalEtcdVersion).
    /// </summary>
    public required ImmutableArray<(int FromPatch, Version Etcd)> MinimumExternalEtcd { get; init; }

    /// <summary>The first patch release that uses registry.k8s.io, or null if all patch releases use k8s.gcr.io.</summary>
    public required int? RegistryFromPatch { get; init; }

    public required string PauseTag { get; init; }

    /// <summary>The CoreDNS image tags, each with the first patch release that uses it.</summary>
    public required ImmutableArray<(int FromPatch, string Tag)> CoreDnsTags { get; init; }

    /// <summary>The API versions that this kubeadm supports, oldest first.</summary>
    public required ImmutableArray<string> ApiVersions { get; init; }

    /// <summary>How etcd's initial corruption check and watch progress flags are named.</summary>
    public required EtcdFlagNames FlagNames { get; init; }

    /// <summary>Whether kubeadm supports <c>encryptionAlgorithm: ECDSA-P384</c> (1.34 and newer).</summary>
    public required bool SupportsEcdsaP384 { get; init; }

    /// <summary>The manifest shapes, each with the first patch release that uses it.</summary>
    internal ImmutableArray<(int FromPatch, EtcdManifestShape Shape)> Shapes { get; init; } = [];

    /// <summary>The newest known patch release of this minor version.</summary>
    public KubernetesVersion Newest => new(1, Minor, CheckedPatch);

    public string EtcdTag(int patch) => EtcdTags.At(patch);

    public string ImageRepository(int patch)
        => patch >= RegistryFromPatch ? EtcdTopology.DefaultImageRepository : KubeadmImages.OldRepository;

    /// <summary>Returns the major and minor version, such as <c>1.36</c>.</summary>
    public override string ToString() => $"1.{Minor}";
}

/// <summary>The names that kubeadm uses for the flags that etcd 3.6 renamed. etcd 3.7 removed the old names.</summary>
internal enum EtcdFlagNames
{
    /// <summary><c>experimental-initial-corrupt-check</c> and <c>experimental-watch-progress-notify-interval</c>.</summary>
    Experimental,

    /// <summary>The new names if the image tag is a semantic version of at least 3.6.0, else the experimental ones.</summary>
    ByImageTag,

    /// <summary><c>feature-gates=InitialCorruptCheck=true</c> and <c>watch-progress-notify-interval</c>, regardless of the image.</summary>
    Current,
}
