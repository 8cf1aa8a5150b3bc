using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Spec.Releases;

/// <summary>The etcd image of a topology: <c>&lt;repository&gt;/etcd:&lt;tag&gt;</c>.</summary>
internal static partial class EtcdImage
{
    /// <summary>The image kubeadm writes into the manifest.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static string For(EtcdTopology topology) =>
        $"{RepositoryOf(topology)}/etcd:{TagOf(topology)}";

    /// <summary>The image repository: the topology's, else the one kubeadm has for the Kubernetes version.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static string RepositoryOf(EtcdTopology topology) => topology.ImageRepository
            ?? KubernetesReleases.Of(topology).ImageRepository(KubernetesVersion.Parse(topology.KubernetesVersion).Patch);

    /// <summary>The image tag: the topology's, taken literally, else the one kubeadm has for the Kubernetes version.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static string TagOf(EtcdTopology topology) => topology.ImageTag
            ?? KubernetesReleases.Of(topology).EtcdTag(KubernetesVersion.Parse(topology.KubernetesVersion).Patch);

    /// <summary>The etcd version in a tag, such as 3.6.8 of <c>3.6.8-0</c>; null when the tag does not start with one, as
    /// <c>latest</c>.</summary>
    internal static Version? VersionOf(string tag)
    {
        Match match = LeadingVersion().Match(tag);
        int Part(int group) => int.Parse(match.Groups[group].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);
        return match.Success ? new Version(Part(1), Part(2), Part(3)) : null;
    }

    /// <summary>The minor of a version, such as 6 of <c>3.6.8</c>; null where none is told.</summary>
    internal static int? MinorOf(string? version) => VersionOf(version ?? "")?.Minor;

    /// <summary>The etcd version that a whole image names, <c>registry/etcd:3.6.8-0</c>, with or without a digest; null when it names
    /// none.</summary>
    internal static Version? VersionIn(string image) => VersionOf(image.Split('@')[0].Split(':')[^1]);

    /// <summary>Whether kubeadm writes etcd 3.6's flag names. 1.34 and 1.35 decide by the tag as a semantic version (K:
    /// phases/etcd/local.go getEtcdCommand), so that <c>3.6.0-0</c>, a pre-release of 3.6.0, still gets the old names.</summary>
    internal static bool UsesCurrentFlagNames(KubernetesRelease release, string tag) => release.FlagNames switch
    {
        EtcdFlagNames.Current => true,
        EtcdFlagNames.Experimental => false,
        _ => SemanticVersion().IsMatch(tag) && VersionOf(tag) is Version version
            && (version > FirstWithFeatureGates || (version == FirstWithFeatureGates && !tag.Contains('-', StringComparison.Ordinal))),
    };

    private static readonly Version FirstWithFeatureGates = new(3, 6, 0);

    [GeneratedRegex(@"\Av?([0-9]{1,5})\.([0-9]{1,5})\.([0-9]{1,5})(?![0-9])", RegexOptions.CultureInvariant)]
    private static partial Regex LeadingVersion();

    [GeneratedRegex(@"\Av?(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)(-[0-9A-Za-z.-]+)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex SemanticVersion();
}
