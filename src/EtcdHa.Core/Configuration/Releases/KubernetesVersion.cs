using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// A released Kubernetes version. <c>v1.36</c> and <c>stable-1</c> are not allowed, because kubeadm looks them up online (util/version.go),
/// so their meaning changes over time.
/// </summary>
internal readonly partial record struct KubernetesVersion(int Major, int Minor, int Patch)
{
    /// <summary>Accepts <c>1.36.3</c> and <c>v1.36.3</c>.</summary>
    /// <exception cref="EtcdTopologyException"><c>KubernetesVersionInvalid</c>: the text does not have three numbers, or is a
    /// pre-release.</exception>
    public static KubernetesVersion Parse(string text) =>
        TryParse(text, out KubernetesVersion version)
            ? version
            : throw new EtcdTopologyException(EtcdError.KubernetesVersionInvalid, text);

    public static bool TryParse([NotNullWhen(true)] string? text, out KubernetesVersion version)
    {
        Match match = Form().Match(text ?? "");
        version = match.Success ? new(Number(match, 1), Number(match, 2), Number(match, 3)) : default;
        return match.Success;
    }

    /// <summary>Checks whether this version is 1.<paramref name="minor"/>.<paramref name="patch"/> or newer.</summary>
    public bool IsSince(int minor, int patch = 0) => (Major, Minor, Patch).CompareTo((1, minor, patch)) >= 0;

    /// <summary>Formats the version as kubeadm does: <c>vX.Y.Z</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"v{Major}.{Minor}.{Patch}");

    private static int Number(Match match, int group) =>
        int.Parse(match.Groups[group].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\Av?(0|[1-9][0-9]{0,5})\.(0|[1-9][0-9]{0,5})\.(0|[1-9][0-9]{0,5})\z", RegexOptions.CultureInvariant)]
    private static partial Regex Form();
}
