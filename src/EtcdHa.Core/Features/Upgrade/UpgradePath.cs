using System.Text.RegularExpressions;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>
/// Splits the upgrade of a running cluster into stages, each described by a topology. A stage starts only after all members have completed
/// the previous stage.
/// </summary>
internal static partial class UpgradePath
{
    /// <summary>
    /// Returns the target topology of an upgrade: a copy of the current topology with the desired etcd version and Kubernetes version. The
    /// Kubernetes version determines the format of the etcd manifest.
    /// </summary>
    /// <param name="etcd">The desired etcd image tag or etcd version. A version is converted to a tag in the style of the topology's
    /// current tag. Null selects kubeadm's default tag for the Kubernetes version.</param>
    /// <param name="kubernetes">The Kubernetes version, or null to keep the current one.</param>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static EtcdTopology Desired(EtcdTopology now, string? etcd, string? kubernetes)
    {
        EtcdTopology shaped = now with
        {
            KubernetesVersion = kubernetes is null ? now.KubernetesVersion : KubernetesVersion.Parse(kubernetes).ToString(),
        };
        return WithTag(shaped, etcd is null ? EtcdImage.TagOf(shaped with { ImageTag = null }) : TagLike(now, etcd));
    }

    /// <summary>Splits an etcd upgrade into stages that run one after another, and returns the target topology of each stage.</summary>
    /// <param name="desired">The topology that the cluster should have after the upgrade, from <see cref="Desired"/>.</param>
    /// <param name="running">The etcd versions that the members currently run.</param>
    /// <returns>At least one topology. The last topology describes the cluster after the whole upgrade.</returns>
    public static IReadOnlyList<EtcdTopology> Hops(EtcdTopology now, EtcdTopology desired, params IReadOnlyList<Version> running)
    {
        string last = EtcdImage.TagOf(desired);
        if (EtcdImage.VersionOf(last) is not { } version)
        {
            return [desired];
        }

        // Build the list of upgrade stages. The Kubernetes version in the topology determines the format of the etcd manifest. Normally,
        // the last stage changes the Kubernetes version. However, the upgrade may pass through an intermediate etcd version that already
        // needs the new manifest format. In that case, add an extra stage before that etcd version is installed. The extra stage changes
        // the Kubernetes version and restarts the members. Omit the extra stage if a member already runs the intermediate etcd version,
        // which can happen in a resumed upgrade or a rollback.
        List<EtcdTopology> links = [];
        EtcdTopology at = now;
        foreach (Version next in EtcdUpgrade.Path(running.Min()!, version))
        {
            // Choose the image tag for the next etcd minor version on the upgrade path. EtcdHa has a default patch release for each etcd
            // minor version. If a member already runs a newer patch release of the same minor version, use the newer release, so that the
            // member is not downgraded.
            string tag = next == version ? last : TagLike(now, $"{running.Where(v => v.Minor == next.Minor).Append(next).Max()}");
            if (at.KubernetesVersion != desired.KubernetesVersion && VersionGate.Conflict(at with { ImageTag = tag }) is not null)
            {
                at = WithKubernetesVersion(at, desired);
                if (next > running.Max() && VersionGate.Conflict(at) is null)
                {
                    links.Add(at);
                }
            }

            links.Add(at = WithTag(at, tag));
        }

        return at.KubernetesVersion == desired.KubernetesVersion ? links : [.. links, WithKubernetesVersion(at, desired)];
    }

    private static EtcdTopology WithKubernetesVersion(EtcdTopology at, EtcdTopology desired)
        => WithTag(at with { KubernetesVersion = desired.KubernetesVersion }, EtcdImage.TagOf(at));

    /// <summary>Returns a copy of the topology that uses the given etcd image tag. The tag is used exactly as written.</summary>
    public static EtcdTopology WithTag(EtcdTopology topology, string tag)
    {
        KubernetesRelease release = KubernetesReleases.Find(KubernetesVersion.Parse(topology.KubernetesVersion), tag);
        bool isRead = topology.KubeadmApiVersion is { } api && release.ApiVersions.Contains(api);
        return EtcdFlagNaming.Rename(topology with
        {
            ImageTag = tag,
            ImageDigest = tag == topology.ImageTag ? topology.ImageDigest : null,
            KubeadmApiVersion = isRead ? topology.KubeadmApiVersion : release.ApiVersions[^1],
        });
    }

    // Returns the image tag for an etcd version, in the same style as the topology's current tag. kubeadm's tags end with a build number,
    // as in 3.5.30-0. Other registries may use a "v" prefix or no build number.
    private static string TagLike(EtcdTopology now, string etcd)
    {
        string tag = EtcdImage.TagOf(now);
        return !PlainVersion().IsMatch(etcd) || !Version().IsMatch(tag) ? etcd
            : KubernetesReleases.All.SelectMany(r => r.EtcdTags).Select(t => t.Tag)
                .Where(_ => (now.ImageRepository ?? now.ImageName) is null && char.IsDigit(tag[0]))
                .FirstOrDefault(known => EtcdImage.VersionOf(known)?.ToString() == etcd)
                ?? Version().Replace(tag, etcd, 1);
    }

    [GeneratedRegex(@"\A[0-9]+\.[0-9]+\.[0-9]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex PlainVersion();

    [GeneratedRegex(@"[0-9]+\.[0-9]+\.[0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex Version();
}
