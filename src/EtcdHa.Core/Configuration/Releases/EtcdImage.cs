using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Releases;

/// <summary>The etcd image of a topology: <c>&lt;repository&gt;/etcd:&lt;tag&gt;</c>.</summary>
internal static partial class EtcdImage
{
    public const string DefaultName = "etcd";

    /// <summary>Returns the image in the members' manifests.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static string For(EtcdTopology topology) =>
        $"{RepositoryOf(topology)}/{topology.ImageName ?? DefaultName}:{TagOf(topology)}"
            + (topology.ImageDigest is null ? "" : "@" + topology.ImageDigest);

    /// <summary>Splits an image reference into its parts. The tag and the digest are null if the reference has none.</summary>
    /// <returns>Null if the reference has no repository.</returns>
    public static (string Repository, string Name, string? Tag, string? Digest)? Parse(string image)
    {
        Match match = Reference().Match(image);
        if (!match.Success)
        {
            return null;
        }

        GroupCollection parts = match.Groups;
        string? tag = parts["tag"].Success ? parts["tag"].Value : null;
        string? digest = parts["digest"].Success ? parts["digest"].Value : null;
        return (parts["repository"].Value, parts["name"].Value, tag, digest);
    }

    /// <summary>Returns a copy of the topology that uses a full image reference.</summary>
    /// <exception cref="EtcdTopologyException"><c>ImageReferenceInvalid</c>: the reference has no repository or no tag.</exception>
    public static EtcdTopology With(EtcdTopology topology, string image)
    {
        if (Parse(image) is not (var repository, var name, { } tag, var digest))
        {
            throw new EtcdTopologyException(EtcdError.ImageReferenceInvalid, image);
        }

        return topology with
        {
            ImageRepository = repository,
            ImageName = name == DefaultName ? null : name,
            ImageTag = tag,
            ImageDigest = digest,
        };
    }

    /// <summary>Checks whether two references name the same image. The container runtime ignores the tag if there is a digest.</summary>
    public static bool AreSame(string one, string other)
        => one == other || (Parse(one) is { Digest: not null } a && Parse(other) is { } b && a with { Tag = b.Tag } == b);

    /// <summary>Returns the topology's image repository, or kubeadm's default for the Kubernetes version.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static string RepositoryOf(EtcdTopology topology) => topology.ImageRepository
            ?? KubernetesReleases.Of(topology).ImageRepository(KubernetesVersion.Parse(topology.KubernetesVersion).Patch);

    /// <summary>Returns the topology's image tag unchanged, or kubeadm's default for the Kubernetes version.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown.</exception>
    public static string TagOf(EtcdTopology topology) => topology.ImageTag
            ?? KubernetesReleases.Of(topology).EtcdTag(KubernetesVersion.Parse(topology.KubernetesVersion).Patch);

    /// <summary>
    /// Returns the etcd version in a tag, such as 3.6.8 for <c>3.6.8-0</c>. Returns null if the tag does not start with a version, such as
    /// <c>latest</c>.
    /// </summary>
    internal static Version? VersionOf(string tag)
    {
        Match match = LeadingVersion().Match(tag);
        int Part(int group) => int.Parse(match.Groups[group].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);
        return match.Success ? new Version(Part(1), Part(2), Part(3)) : null;
    }

    /// <summary>Returns the etcd minor version, such as 6 for <c>3.6.8</c>, or null if the text does not start with a version.</summary>
    internal static int? MinorOf(string? version) => VersionOf(version ?? "")?.Minor;

    /// <summary>
    /// Returns the etcd version in an image reference such as <c>registry/etcd:3.6.8-0</c>, with or without a digest. Returns null if the
    /// reference has no version.
    /// </summary>
    internal static Version? VersionIn(string image) => VersionOf(image.Split('@')[0].Split(':')[^1]);

    /// <summary>
    /// Checks whether kubeadm uses the flag names of etcd 3.6. kubeadm 1.34 and 1.35 compare the image tag with 3.6.0 as a semantic version
    /// (phases/etcd/local.go getEtcdCommand), so the pre-release tag <c>3.6.0-0</c> still gets the old names.
    /// </summary>
    internal static bool UsesCurrentFlagNames(KubernetesRelease release, string tag) => release.FlagNames switch
    {
        EtcdFlagNames.Current => true,
        EtcdFlagNames.Experimental => false,
        _ => SemanticVersion().IsMatch(tag) && VersionOf(tag) is Version version
            && (version > FirstWithFeatureGates || (version == FirstWithFeatureGates && !tag.Contains('-', StringComparison.Ordinal))),
    };

    private static readonly Version FirstWithFeatureGates = new(3, 6, 0);

    [GeneratedRegex(
        @"\A(?<repository>[^@\s]+)/(?<name>[a-z0-9]+([._-]+[a-z0-9]+)*)(:(?<tag>[^:@/\s]+))?(@(?<digest>[a-z0-9]+:[0-9a-f]{32,}))?\z",
        RegexOptions.CultureInvariant)]
    private static partial Regex Reference();

    [GeneratedRegex(@"\Av?([0-9]{1,5})\.([0-9]{1,5})\.([0-9]{1,5})(?![0-9])", RegexOptions.CultureInvariant)]
    private static partial Regex LeadingVersion();

    [GeneratedRegex(@"\Av?(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)(-[0-9A-Za-z.-]+)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex SemanticVersion();
}
