using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>
/// A kubelet minor version, such as 1.27. The static properties are the versions that changed how the kubelet is configured.
/// </summary>
internal readonly partial record struct KubeletRelease(int Major, int Minor) : IComparable<KubeletRelease>
{
    /// <summary>The kubelet version that removed <c>--allow-privileged</c>.</summary>
    public static KubeletRelease WithoutAllowPrivileged { get; } = new(1, 15);

    /// <summary>From this version on, the kubeadm guide sets the container runtime endpoint.</summary>
    public static KubeletRelease GuideWithEndpoint { get; } = new(1, 23);

    /// <summary>The kubelet version that removed dockershim. From this version on, Docker needs cri-dockerd.</summary>
    public static KubeletRelease WithoutDockershim { get; } = new(1, 24);

    /// <summary>
    /// The kubelet version that removed <c>--container-runtime</c> and added <c>containerRuntimeEndpoint</c> to the configuration file.
    /// </summary>
    public static KubeletRelease WithoutContainerRuntime { get; } = new(1, 27);

    /// <summary>The first kubelet version that uses the cgroup driver reported by the runtime (KubeletCgroupDriverFromCRI is GA).</summary>
    public static KubeletRelease WithDriverFromRuntime { get; } = new(1, 34);

    /// <summary>The first version in which the kubelet exits on a cgroup v1 host, unless <c>failCgroupV1</c> is false.</summary>
    public static KubeletRelease WithoutCgroupV1 { get; } = new(1, 35);

    /// <summary>Parses a Kubernetes version such as <c>v1.33.13</c>. A vendor suffix, as in <c>v1.27.3-gke.100</c>, is ignored.</summary>
    /// <returns>Null if the text does not start with a version.</returns>
    public static KubeletRelease? Read(string? text)
    {
        Match match = Form().Match(text ?? "");
        int Number(int group) => int.Parse(match.Groups[group].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);
        return match.Success ? new KubeletRelease(Number(1), Number(2)) : null;
    }

    public EtcdKubeletGeneration Generation => this switch
    {
        _ when this < WithoutAllowPrivileged => EtcdKubeletGeneration.Flags113,
        _ when this < GuideWithEndpoint => EtcdKubeletGeneration.Flags115,
        _ when this < WithoutContainerRuntime => EtcdKubeletGeneration.Flags123,
        _ => EtcdKubeletGeneration.ConfigFile,
    };

    public int CompareTo(KubeletRelease other) => (Major, Minor).CompareTo((other.Major, other.Minor));

    public static bool operator <(KubeletRelease left, KubeletRelease right) => left.CompareTo(right) < 0;
    public static bool operator >(KubeletRelease left, KubeletRelease right) => left.CompareTo(right) > 0;
    public static bool operator <=(KubeletRelease left, KubeletRelease right) => left.CompareTo(right) <= 0;
    public static bool operator >=(KubeletRelease left, KubeletRelease right) => left.CompareTo(right) >= 0;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Major}.{Minor}");

    [GeneratedRegex(@"\Av?([0-9]{1,5})\.([0-9]{1,5})(?![0-9])", RegexOptions.CultureInvariant)]
    private static partial Regex Form();
}
