using System.Collections;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Completion;

internal static class Releases
{
    /// <summary>Returns the release in -KubernetesVersion; null if the parameter is missing or the version is unknown.</summary>
    public static KubernetesRelease? Given(IDictionary bound)
        => KubernetesVersion.TryParse(bound["KubernetesVersion"] as string, out KubernetesVersion version) && version.Major == 1
            ? KubernetesReleases.All.FirstOrDefault(r => r.Minor == version.Minor)
            : null;
}
