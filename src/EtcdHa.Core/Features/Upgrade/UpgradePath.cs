using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>Splits an upgrade into hops. A hop is a topology that all members must run before the next hop starts.</summary>
internal static partial class UpgradePath
{
    /// <summary>
    /// Returns the topology with the desired etcd and Kubernetes versions. The Kubernetes version determines the manifest's format.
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

    /// <summary>Returns at least one hop. The last describes the cluster after the whole upgrade.</summary>
    /// <param name="desired">The result of <see cref="Desired"/>.</param>
    /// <param name="running">The etcd versions that the members run.</param>
    public static IReadOnlyList<EtcdTopology> Hops(EtcdTopology now, EtcdTopology desired, params IReadOnlyList<Version> running)
    {
        string last = EtcdImage.TagOf(desired);
        if (EtcdImage.VersionOf(last) is not { } version)
        {
            return [desired];
        }

        // Normally the last hop changes the Kubernetes version, and with it the manifest's format. If an intermediate etcd version already
        // needs the new format, an extra hop before it changes the Kubernetes version. That hop is omitted if a member already runs the
        // intermediate version, as in a resumed upgrade or a rollback.
        List<EtcdTopology> hops = [];
        EtcdTopology at = now;
        Version[] minimums = [.. running, .. Arguments(now).SelectMany(argument => EtcdFlags.FindValue(argument)?.Since ?? [])];
        foreach (Version next in EtcdUpgrade.Path(running.Min()!, version))
        {
            // Use the default patch release of an intermediate minor version, unless a member runs a newer one or an argument needs it.
            string tag = next == version ? last : TagLike(now, $"{minimums.Where(v => v.Minor == next.Minor).Append(next).Max()}");
            if (at.KubernetesVersion != desired.KubernetesVersion && VersionGate.Conflict(at with { ImageTag = tag }) is not null)
            {
                at = WithKubernetesVersion(at, desired);
                if (next > running.Max() && VersionGate.Conflict(at) is null)
                {
                    hops.Add(at);
                }
            }

            at = WithTag(at, tag);
            hops.Add(at);
        }

        return at.KubernetesVersion == desired.KubernetesVersion ? hops : [.. hops, WithKubernetesVersion(at, desired)];
    }

    /// <summary>The extra arguments of all members, as on the command line.</summary>
    public static IEnumerable<string> Arguments(EtcdTopology topology)
        => topology.ExtraArgs.Concat(topology.Members.SelectMany(m => m.ExtraArgs)).Select(argument => $"--{argument}");

    private static EtcdTopology WithKubernetesVersion(EtcdTopology at, EtcdTopology desired)
        => WithTag(at with { KubernetesVersion = desired.KubernetesVersion }, EtcdImage.TagOf(at));

    /// <summary>Returns a copy of the topology that uses the given etcd image tag. The tag is used exactly as written.</summary>
    public static EtcdTopology WithTag(EtcdTopology topology, string tag)
    {
        KubernetesRelease release = KubernetesReleases.Find(KubernetesVersion.Parse(topology.KubernetesVersion), tag);
        bool isApiSupported = topology.KubeadmApiVersion is { } api && release.ApiVersions.Contains(api);
        return EtcdFlagNaming.Rename(topology with
        {
            ImageTag = tag,
            ImageDigest = tag == topology.ImageTag ? topology.ImageDigest : null,
            KubeadmApiVersion = isApiSupported ? topology.KubeadmApiVersion : release.ApiVersions[^1],
        });
    }

    // Returns the image tag for an etcd version, in the same style as the topology's current tag. kubeadm's tags end with a build number,
    // as in 3.5.30-0. Other registries may use a "v" prefix or no build number.
    private static string TagLike(EtcdTopology now, string etcd)
    {
        string tag = EtcdImage.TagOf(now);
        if (!PlainVersion().IsMatch(etcd) || !Version().IsMatch(tag))
        {
            return etcd;
        }

        bool usesKubeadmTags = (now.ImageRepository ?? now.ImageName) is null && char.IsDigit(tag[0]);
        IEnumerable<string> knownTags = usesKubeadmTags ? KubernetesReleases.All.SelectMany(r => r.EtcdTags).Select(t => t.Tag) : [];
        return knownTags.FirstOrDefault(known => EtcdImage.VersionOf(known)?.ToString() == etcd) ?? Version().Replace(tag, etcd, 1);
    }

    [GeneratedRegex(@"\A[0-9]+\.[0-9]+\.[0-9]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex PlainVersion();

    [GeneratedRegex(@"[0-9]+\.[0-9]+\.[0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex Version();
}
