using System.Collections;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Completion;

internal static class Releases
{
    /// <summary>The release that -KubernetesVersion names on the command line; null: none, or one that is not known.</summary>
    public static KubernetesRelease? Given(IDictionary bound)
        => KubernetesVersion.TryParse(bound["KubernetesVersion"] as string, out KubernetesVersion version) && version.Major == 1
            ? KubernetesReleases.All.FirstOrDefault(r => r.Minor == version.Minor)
            : null;
}
