using System.Collections.Immutable;

namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// The table of supported Kubernetes minor versions. This folder holds what differs between Kubernetes and etcd versions, such as
/// <see cref="EtcdManifestShapes"/> and <see cref="EtcdFlags"/>, and checks that a topology's versions work together.
/// </summary>
/// <remarks>The main source is kubeadm's constants.go, images.go and phases/etcd/local.go. The image tags come from minikube's
/// constants_kubeadm_images.go, and for 1.13 to 1.15 from <c>kubeadm config images list</c>. 1.33.13, 1.34.9 and 1.35.6 come from running
/// kubeadm. Later releases come from kubeadm's source at their tags in k3s-io/kubernetes. The tests include files from real kubeadm
/// releases 1.17 to 1.36.</remarks>
internal static class KubernetesReleases
{
    /// <summary>When the table was last compared with its sources. CONTRIBUTING.md says how to update it.</summary>
    public const string AsOf = "2027-01-08";

    /// <summary>All known Kubernetes minor versions, oldest first.</summary>
    public static ImmutableArray<KubernetesRelease> All { get; } =
    [
        Release(13, 12, null, "3.1", [(0, "1.2.6")], [(0, "3.2.24")], [(0, EtcdManifestShapes.V1_13)]),
        Release(14, 10, null, "3.1", [(0, "1.3.1")], [(0, "3.3.10")], [(0, EtcdManifestShapes.V1_14)]),
        Release(15, 12, null, "3.1", [(0, "1.3.1")], [(0, "3.3.10")], [(0, EtcdManifestShapes.V1_14)]),
        Release(16, 15, null, "3.1", [(0, "1.6.2")], [(0, "3.3.15-0")], [(0, EtcdManifestShapes.V1_16)]),
        Release(17, 17, null, "3.1", [(0, "1.6.5")], [(0, "3.4.3-0")], [(0, EtcdManifestShapes.V1_16)]),
        Release(18, 20, null, "3.2", [(0, "1.6.7")], [(0, "3.4.3-0")], [(0, EtcdManifestShapes.V1_18)]),
        Release(19, 16, null, "3.2", [(0, "1.7.0")], [(0, "3.4.9-1"), (1, "3.4.13-0")], [(0, EtcdManifestShapes.V1_19)]),
        Release(20, 15, null, "3.2", [(0, "1.7.0")], [(0, "3.4.13-0")], [(0, EtcdManifestShapes.V1_20), (8, EtcdManifestShapes.V1_20_8)]),
        Release(21, 14, null, "3.4.1", [(0, "v1.8.0")], [(0, "3.4.13-0")],
            [(0, EtcdManifestShapes.V1_20), (2, EtcdManifestShapes.V1_20_8)]),
        Release(22, 17, 17, "3.5", [(0, "v1.8.4")], [(0, "3.5.0-0"), (17, "3.5.6-0")],
            [(0, EtcdManifestShapes.V1_22), (10, EtcdManifestShapes.V1_22_10)]),
        Release(
            23, 17, 15, "3.6", [(0, "v1.8.6")],
            [(0, "3.5.1-0"), (14, "3.5.5-0"), (15, "3.5.6-0")],
            [(0, EtcdManifestShapes.V1_22), (7, EtcdManifestShapes.V1_22_10)]),
        Release(24, 17, 9, "3.7", [(0, "v1.8.6")], [(0, "3.5.3-0"), (8, "3.5.5-0"), (9, "3.5.6-0")], [(0, EtcdManifestShapes.V1_22_10)]),
        Release(
            25, 16, 0, "3.8", [(0, "v1.9.3")],
            [(0, "3.5.4-0"), (4, "3.5.5-0"), (5, "3.5.6-0"), (15, "3.5.9-0")],
            [(0, EtcdManifestShapes.V1_25), (12, EtcdManifestShapes.V1_25_12)]),
        Release(
            26, 15, 0, "3.9", [(0, "v1.9.3")],
            [(0, "3.5.6-0"), (10, "3.5.9-0"), (13, "3.5.10-0")],
            [(0, EtcdManifestShapes.V1_25), (7, EtcdManifestShapes.V1_25_12)]),
        Release(
            27, 16, 0, "3.9", [(0, "v1.10.1")],
            [(0, "3.5.7-0"), (7, "3.5.9-0"), (10, "3.5.10-0"), (12, "3.5.12-0")],
            [(0, EtcdManifestShapes.V1_25_12)]),
        Release(
            28, 15, 0, "3.9", [(0, "v1.10.1")],
            [(0, "3.5.9-0"), (6, "3.5.10-0"), (8, "3.5.12-0"), (14, "3.5.15-0")],
            [(0, EtcdManifestShapes.V1_25_12)]),
        Release(
            29, 15, 0, "3.9", [(0, "v1.11.1")],
            [(0, "3.5.10-0"), (3, "3.5.12-0"), (9, "3.5.15-0"), (11, "3.5.16-0")],
            [(0, EtcdManifestShapes.V1_25_12)]),
        Release(30, 14, 0, "3.9", [(0, "v1.11.1"), (5, "v1.11.3")], [(0, "3.5.12-0"), (5, "3.5.15-0")], [(0, EtcdManifestShapes.V1_25_12)]),
        Release(31, 14, 0, "3.10", [(0, "v1.11.1"), (1, "v1.11.3")], [(0, "3.5.15-0"), (14, "3.5.24-0")], [(0, EtcdManifestShapes.V1_31)]),
        Release(32, 13, 0, "3.10", [(0, "v1.11.3")], [(0, "3.5.16-0"), (10, "3.5.24-0")],
            [(0, EtcdManifestShapes.V1_31), (12, EtcdManifestShapes.V1_32_12)]),
        Release(33, 13, 0, "3.10", [(0, "v1.12.0")], [(0, "3.5.21-0"), (6, "3.5.24-0")],
            [(0, EtcdManifestShapes.V1_31), (8, EtcdManifestShapes.V1_32_12)]),
        Release(34, 13, 0, "3.10.1", [(0, "v1.12.1")], [(0, "3.6.4-0"), (2, "3.6.5-0")],
            [(0, EtcdManifestShapes.V1_34), (4, EtcdManifestShapes.V1_34_4)]),
        Release(35, 12, 0, "3.10.1", [(0, "v1.13.1")], [(0, "3.6.6-0")], [(0, EtcdManifestShapes.V1_34), (1, EtcdManifestShapes.V1_34_4)]),
        Release(36, 8, 0, "3.10.2", [(0, "v1.14.2")], [(0, "3.6.8-0")], [(0, EtcdManifestShapes.V1_34_4)]),
        Release(37, 4, 0, "3.10.2", [(0, "v1.14.6")], [(0, "3.7.0-0")], [(0, EtcdManifestShapes.V1_34_4)]) with { IsCompared = false },
        Release(38, 0, 0, "3.10.2", [(0, "v1.15.0")], [(0, "3.7.3-0")], [(0, EtcdManifestShapes.V1_34_4)]) with { IsCompared = false },
    ];

    /// <summary>The known Kubernetes minor versions as text for messages: <c>1.31, 1.32, …</c>.</summary>
    public static string Known { get; } = string.Join(", ", All);

    /// <summary>A topology's default Kubernetes version: the newest whose generated files were compared with a real kubeadm's.</summary>
    public static string NewestVersion { get; } = All.Last(release => release.IsCompared).Newest.ToString();

    /// <param name="imageTag">The user's etcd image tag, or null. With a tag, a version that is too new for the table is treated like the
    /// newest one, and topology validation warns about it.</param>
    /// <exception cref="EtcdTopologyException"><c>KubernetesVersionUnsupported</c>: the Kubernetes version is not in <see cref="All"/>, so
    /// its etcd image is unknown.</exception>
    public static KubernetesRelease Find(KubernetesVersion version, string? imageTag = null)
    {
        if (All.FirstOrDefault(r => version.Major == 1 && r.Minor == version.Minor) is { } known)
        {
            return known;
        }

        bool isNewer = version.Major == 1 && version.Minor > All[^1].Minor;
        if (isNewer && imageTag is not null)
        {
            return All[^1] with { Minor = version.Minor };
        }

        throw new EtcdTopologyException(EtcdError.KubernetesVersionUnsupported, version, Known) { Subject = version.ToString() };
    }

    /// <exception cref="EtcdTopologyException"><c>KubernetesVersionInvalid</c> or <c>KubernetesVersionUnsupported</c>.</exception>
    public static KubernetesRelease Of(EtcdTopology topology)
        => Find(KubernetesVersion.Parse(topology.KubernetesVersion), topology.ImageTag);

    /// <summary>
    /// Returns the etcd image tag that a kubeadm version uses for a Kubernetes version (constants.SupportedEtcdVersion). For a Kubernetes
    /// version that is newer than kubeadm, it is the tag of kubeadm's own version.
    /// </summary>
    /// <exception cref="EtcdTopologyException"><c>KubernetesVersionUnsupported</c>.</exception>
    internal static string EtcdTag(KubernetesVersion kubernetes, KubernetesVersion kubeadm)
    {
        KubernetesRelease release = Find(kubeadm);
        return (kubernetes.Minor < kubeadm.Minor ? release.PreviousMinorEtcdTags : release.EtcdTags).At(kubeadm.Patch);
    }

    /// <summary>
    /// Returns the newest etcd 3.<paramref name="minor"/>.x that a known kubeadm release installs; null if there is none.
    /// </summary>
    public static Version? NewestEtcd(int minor)
        => All.SelectMany(r => r.EtcdTags).Select(tag => EtcdImage.VersionOf(tag.Tag)).Where(v => v?.Minor == minor).Max();

    private static KubernetesRelease Release(
        int minor,
        int checkedPatch,
        int? registryFromPatch,
        string pauseTag,
        (int, string)[] coreDnsTags,
        (int, string)[] etcdTags,
        (int, EtcdManifestShape)[] shapes) => new()
        {
            Minor = minor,
            CheckedPatch = checkedPatch,
            RegistryFromPatch = registryFromPatch,
            PauseTag = pauseTag,
            CoreDnsTags = [.. coreDnsTags],
            EtcdTags = [.. etcdTags],
            PreviousMinorEtcdTags = minor switch
            {
                14 => [(0, "3.2.24")],
                16 => [(0, "3.3.10")],
                17 => [(0, "3.3.17-0")],
                19 => [(0, "3.4.3-0")],
                22 => [(0, "3.4.13-0")],
                34 => [(0, "3.5.21-0"), (2, "3.5.24-0")],
                _ => [.. etcdTags],
            },

            // The etcd versions were found by running the kubeadm binaries from conda-forge. The patch numbers come from etcd_min_versions
            // in kubesphere/kubekey.
            MinimumExternalEtcd = minor switch
            {
                <= 27 => [(0, new(3, 2, 18))],
                <= 30 => [(0, new(3, 4, 13))],
                31 => [(0, new(3, 5, 11)), (14, new(3, 5, 24))],
                32 => [(0, new(3, 5, 11)), (10, new(3, 5, 24))],
                33 => [(0, new(3, 5, 11)), (6, new(3, 5, 21))],
                34 => [(0, new(3, 5, 21)), (2, new(3, 5, 24))],
                _ => [(0, new(3, 5, 24))],
            },
            Shapes = [.. shapes],
            ApiVersions = minor switch
            {
                <= 14 => ["v1beta1"],
                <= 21 => ["v1beta1", "v1beta2"],
                <= 26 => ["v1beta2", "v1beta3"],
                <= 30 => ["v1beta3"],
                <= 36 => ["v1beta3", "v1beta4"],
                _ => ["v1beta4"],
            },
            FlagNames = minor switch
            {
                <= 33 => EtcdFlagNames.Experimental,
                <= 35 => EtcdFlagNames.ByImageTag,
                _ => EtcdFlagNames.Current,
            },
            SupportsEcdsaP384 = minor >= 34,
        };
}
