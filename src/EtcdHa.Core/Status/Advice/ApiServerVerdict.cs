using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Status.Advice;

/// <summary>What the answers of the API servers show, for the rules and for the views.</summary>
internal static class ApiServerVerdict
{
    /// <summary>Returns one text for each API server, such as <c>infra0: ready</c>.</summary>
    public static IEnumerable<string> DescribeStates(StatusFacts facts)
        => facts.ControlPlane.Where(host => host.ApiServer?.Exists == true).Select(host => $"{host.Host}: {DescribeState(host)}");

    /// <summary>Returns the faults of an API server's pod that are reported.</summary>
    public static IEnumerable<PodFault> FaultsOf(ControlPlaneCheck host)
    {
        // With two manifests, the checks may have read the one that the kubelet does not use.
        if (host.Answers is not { } answers || HasTwoManifests(host.ApiServer))
        {
            return [];
        }

        // The steps for the expired certificate also start the kubelet.
        bool hasKubeletExpired = answers.Expired.Contains(KubeadmNode.KubeletName);
        return hasKubeletExpired ? answers.Pod.Faults.Where(fault => fault.Id != KubeletDown) : answers.Pod.Faults;
    }

    /// <summary>Of the hosts that have listed the objects, returns the one that can read the most; null if none has.</summary>
    public static ControlPlaneCheck? BestHostForObjects(IEnumerable<ControlPlaneCheck> hosts)
        => hosts.Where(host => host.Objects?.UnlistableTypes is not null).MinBy(host => host.Objects!.Unreadable.Count);

    public static bool HasTwoManifests(ApiServerFacts? server) => server?.Manifest is not null && server.OtherManifest is not null;

    /// <summary>Checks whether any API server is working with this cluster.</summary>
    public static bool IsInUse(StatusFacts facts)
    {
        if (facts.ControlPlane.Any(host => host.Answers?.Works == true && host.Answers.UsesCluster))
        {
            return true;
        }

        // A lease outlives its API server by up to 15 seconds, so it counts only where no answer contradicts it.
        IEnumerable<string> failing = facts.ControlPlane.Where(host => host.Answers?.Works == false || host.ApiServer?.Exists == false)
            .SelectMany(host => host.Addresses);
        return facts.Kubernetes.OrNull?.Leases.Except(failing).Any() == true;
    }

    public static string EndpointsOf(ControlPlaneCheck host) => string.Join(", ", host.Answers!.Endpoints.Select(endpoint => endpoint.Url));

    private static string DescribeState(ControlPlaneCheck host)
    {
        if (host.Answers?.IsCacheAhead == true)
        {
            return "stale";
        }

        if (host.Answers?.Works is { } works)
        {
            return works ? "ready" : "not ready";
        }

        return host.ApiServer!.Processes.Count > 0 ? "unknown" : "not ready";
    }
}
