using System.Text.RegularExpressions;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>The way of a running cluster to another version, as the topologies it has one after the other. The next one is begun when all
/// members have the one before. Pure.</summary>
internal static partial class UpgradePath
{
    /// <summary>The topology with another etcd, and another Kubernetes version that shapes its manifest.</summary>
    /// <param name="etcd">A version, whose image tag is made like the one that the topology has, or a whole tag; null: what kubeadm has for
    /// the Kubernetes version.</param>
    /// <param name="kubernetes">Null: as it is.</param>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static EtcdTopology Desired(EtcdTopology now, string? etcd, string? kubernetes)
    {
        EtcdTopology shaped = now with
        {
            KubernetesVersion = kubernetes is null ? now.KubernetesVersion : KubernetesVersion.Parse(kubernetes).ToString(),
        };
        return WithTag(shaped, etcd is null ? EtcdImage.TagOf(shaped with { ImageTag = null }) : TagLike(now, etcd));
    }

    /// <param name="desired">Made by <see cref="Desired"/>.</param>
    /// <param name="running">The versions that members run.</param>
    /// <returns>At least one: the topology as it is to be in the end.</returns>
    public static IReadOnlyList<EtcdTopology> Hops(EtcdTopology now, EtcdTopology desired, params IReadOnlyList<Version> running)
    {
        string last = EtcdImage.TagOf(desired);
        if (EtcdImage.VersionOf(last) is not { } version)
        {
            return [desired];
        }

        // First etcd's version, then the manifest's shape; where the old shape does not do for an etcd, before that one. On a way back, or
        // one that was interrupted, members have that etcd already: then with it.
        List<EtcdTopology> links = [];
        EtcdTopology at = now;
        foreach (Version next in EtcdUpgrade.Path(running.Min()!, version))
        {
            // No member goes back to a patch that others still need.
            string tag = next == version ? last : TagLike(now, $"{running.Where(v => v.Minor == next.Minor).Append(next).Max()}");
            if (at.KubernetesVersion != desired.KubernetesVersion && VersionGate.Conflict(at with { ImageTag = tag }) is not null)
            {
                at = Shaped(at, desired);
                if (next > running.Max() && VersionGate.Conflict(at) is null)
                {
                    links.Add(at);
                }
            }

            links.Add(at = WithTag(at, tag));
        }

        return at.KubernetesVersion == desired.KubernetesVersion ? links : [.. links, Shaped(at, desired)];
    }

    private static EtcdTopology Shaped(EtcdTopology at, EtcdTopology desired)
        => WithTag(at with { KubernetesVersion = desired.KubernetesVersion }, EtcdImage.TagOf(at));

    /// <summary>The topology with another image tag, taken literally.</summary>
    public static EtcdTopology WithTag(EtcdTopology topology, string tag)
    {
        KubernetesRelease release = KubernetesReleases.Find(KubernetesVersion.Parse(topology.KubernetesVersion), tag);
        bool isRead = topology.KubeadmApiVersion is { } api && release.ApiVersions.Contains(api);
        return EtcdFlagNaming.Rename(topology with
        {
            ImageTag = tag,
            KubeadmApiVersion = isRead ? topology.KubeadmApiVersion : release.ApiVersions[^1],
        });
    }

    // kubeadm's tags end with a number of their own, 3.5.30-0, and those of others may begin with a v, or have none in their registry.
    private static string TagLike(EtcdTopology now, string etcd)
    {
        string tag = EtcdImage.TagOf(now);
        return !PlainVersion().IsMatch(etcd) || !Version().IsMatch(tag) ? etcd
            : KubernetesReleases.All.SelectMany(r => r.EtcdTags).Select(t => t.Tag)
                .Where(_ => now.ImageRepository is null && char.IsDigit(tag[0]))
                .FirstOrDefault(known => EtcdImage.VersionOf(known)?.ToString() == etcd)
                ?? Version().Replace(tag, etcd, 1);
    }

    [GeneratedRegex(@"\A[0-9]+\.[0-9]+\.[0-9]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex PlainVersion();

    [GeneratedRegex(@"[0-9]+\.[0-9]+\.[0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex Version();
}
