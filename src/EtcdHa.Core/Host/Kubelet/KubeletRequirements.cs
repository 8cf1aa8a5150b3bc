using System.Text.RegularExpressions;
using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>What a kubelet demands of its host, beside a container runtime, before it starts etcd. Pure.</summary>
internal static partial class KubeletRequirements
{
    private const int LongestPodName = 253;

    /// <summary>What the host does not meet: the check it belongs to, and the error of a step that needs it.</summary>
    public static IEnumerable<(EtcdHostCheckKind Check, EtcdHostException Error)> Unmet(
        MemberTarget target, KubeletOptions options, KubeletFacts facts)
    {
        // A static pod has its manifest's name and the node's.
        string? pod = facts.HostName is { } name ? $"etcd-{name.ToLowerInvariant()}" : null;
        if (pod is not null && (pod.Length > LongestPodName || !PodName().IsMatch(pod)))
        {
            yield return (EtcdHostCheckKind.NodeName, Error(EtcdError.NodeNameInvalid, facts.HostName, pod));
        }

        KubeletRelease? release = KubeletRelease.Read(facts.Version) ?? KubeletRelease.Read(target.Topology.KubernetesVersion);
        if (facts.CgroupVersion == "v1" && release >= KubeletRelease.WithoutCgroupV1
            && !KubeletConfiguration.TurnsOff(options.Setting, "failCgroupV1"))
        {
            yield return (EtcdHostCheckKind.CgroupVersion, Error(EtcdError.CgroupV1Refused, release));
        }

        EtcdHostException Error(EtcdError id, params object?[] arguments)
            => new(id, [target.HostName, .. arguments]) { Subject = target.Member };
    }

    // An RFC 1123 subdomain, as Kubernetes reads it (apimachinery, IsDNS1123Subdomain).
    [GeneratedRegex(@"\A[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\z", RegexOptions.CultureInvariant)]
    private static partial Regex PodName();
}
