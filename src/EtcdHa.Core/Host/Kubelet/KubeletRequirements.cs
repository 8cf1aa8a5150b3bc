using System.Text.RegularExpressions;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>Checks that a host meets the kubelet's requirements for starting etcd. The container runtime is not checked here.</summary>
internal static partial class KubeletRequirements
{
    private const int LongestPodName = 253;

    /// <summary>Returns each problem with the preflight check that reports it, and the error that an installation would throw.</summary>
    public static IEnumerable<(EtcdHostCheckKind Check, EtcdHostException Error)> Unmet(
        MemberTarget target, KubeletOptions options, KubeletFacts facts)
    {
        // The kubelet names the pod "etcd-" followed by the node name, which is the host name in lower case.
        string? pod = facts.HostName is { } name ? $"etcd-{name.ToLowerInvariant()}" : null;
        if (pod is not null && (pod.Length > LongestPodName || !PodName().IsMatch(pod)))
        {
            yield return (EtcdHostCheckKind.NodeName, Error(EtcdError.NodeNameInvalid, facts.HostName, pod));
        }

        KubeletRelease? release = KubeletRelease.Read(facts.Version) ?? KubeletRelease.Read(target.Topology.KubernetesVersion);
        if (facts.CgroupVersion == "v1" && release >= KubeletRelease.WithoutCgroupV1
            && !KubeletConfiguration.TurnsOff(options.Setting, "failCgroupV1"))
        {
            yield return (EtcdHostCheckKind.CgroupVersion, Error(EtcdError.CgroupV1Unsupported, release));
        }

        EtcdHostException Error(EtcdError id, params object?[] arguments)
            => new(id, [target.HostName, .. arguments]) { Subject = target.Member };
    }

    // An RFC 1123 subdomain, as Kubernetes validates it (apimachinery, IsDNS1123Subdomain).
    [GeneratedRegex(@"\A[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\z", RegexOptions.CultureInvariant)]
    private static partial Regex PodName();
}
