using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>The minor version of a kubelet, and what the documented page and the kubelet's flags were then.</summary>
internal readonly partial record struct KubeletRelease(int Major, int Minor) : IComparable<KubeletRelease>
{
    /// <summary><c>--allow-privileged</c> is gone.</summary>
    public static KubeletRelease WithoutAllowPrivileged { get; } = new(1, 15);

    /// <summary>The page names the runtime's endpoint.</summary>
    public static KubeletRelease GuideWithEndpoint { get; } = new(1, 23);

    /// <summary>dockershim is gone: Docker needs cri-dockerd.</summary>
    public static KubeletRelease WithoutDockershim { get; } = new(1, 24);

    /// <summary><c>--container-runtime</c> is gone, and the configuration file has <c>containerRuntimeEndpoint</c>.</summary>
    public static KubeletRelease WithoutContainerRuntime { get; } = new(1, 27);

    /// <summary>The cgroup driver comes from the runtime, where that tells it (KubeletCgroupDriverFromCRI is GA).</summary>
    public static KubeletRelease WithDriverFromRuntime { get; } = new(1, 34);

    /// <summary>It ends on a host with cgroup v1, unless <c>failCgroupV1</c> is off.</summary>
    public static KubeletRelease WithoutCgroupV1 { get; } = new(1, 35);

    /// <summary>Reads <c>v1.33.13</c>; what a distribution adds, as in <c>v1.27.3-gke.100</c>, is passed over.</summary>
    /// <returns>The minor version; null when the text does not start with one.</returns>
    public static KubeletRelease? Read(string? text)
    {
        Match match = Form().Match(text ?? "");
        int Number(int group) => int.Parse(match.Groups[group].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);
        return match.Success ? new KubeletRelease(Number(1), Number(2)) : null;
    }

    public EtcdKubeletGeneration Generation =>
        this < WithoutAllowPrivileged ? EtcdKubeletGeneration.Flags113
        : this < GuideWithEndpoint ? EtcdKubeletGeneration.Flags115
        : this < WithoutContainerRuntime ? EtcdKubeletGeneration.Flags123
        : EtcdKubeletGeneration.ConfigFile;

    public int CompareTo(KubeletRelease other) => (Major, Minor).CompareTo((other.Major, other.Minor));

    public static bool operator <(KubeletRelease left, KubeletRelease right) => left.CompareTo(right) < 0;
    public static bool operator >(KubeletRelease left, KubeletRelease right) => left.CompareTo(right) > 0;
    public static bool operator <=(KubeletRelease left, KubeletRelease right) => left.CompareTo(right) <= 0;
    public static bool operator >=(KubeletRelease left, KubeletRelease right) => left.CompareTo(right) >= 0;

    /// <summary><c>1.33</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Major}.{Minor}");

    [GeneratedRegex(@"\Av?([0-9]{1,5})\.([0-9]{1,5})(?![0-9])", RegexOptions.CultureInvariant)]
    private static partial Regex Form();
}
