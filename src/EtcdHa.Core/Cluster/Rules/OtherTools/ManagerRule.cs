using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.PrintedCommands;

namespace EtcdHa.Core.Cluster.Rules.OtherTools;

/// <summary>What an operation touches. Each value includes the ones before it.</summary>
internal enum ChangeScope
{
    /// <summary>etcd's API, copies of the data, and EtcdHa's own files on the hosts.</summary>
    Api,

    /// <summary>Also stops and starts the static pod, and replaces the member's data.</summary>
    Pod,

    /// <summary>Also the manifest's content, the certificates, the kubelet or the etcd version.</summary>
    Installation,
}

/// <summary>
/// Decides what EtcdHa may do to members that another tool manages. That tool keeps the manifest's content, the kubelet, the unit and the
/// version, because it would undo a change to them, or be broken by it.
/// </summary>
internal static class ManagerRule
{
    /// <summary>Returns the name of the tool that manages a cluster; null if EtcdHa manages it.</summary>
    public static string? ManagerOf(EtcdTopology topology) => topology.ManagedBy switch
    {
        EtcdManager.Kubeadm => "kubeadm",
        EtcdManager.Systemd => "systemd",
        _ => null,
    };

    public static bool Allows(EtcdTopology topology, ChangeRequest request) => topology.ManagedBy switch
    {
        EtcdManager.Kubeadm => request.Scope <= ChangeScope.Pod,
        EtcdManager.Systemd => request.Scope == ChangeScope.Api,
        _ => true,
    };

    /// <summary>
    /// Returns the error for an operation that is left to the other tool; null if EtcdHa may do it. The error has that tool's commands,
    /// unless they would be unsafe.
    /// </summary>
    public static EtcdHaException? Refusal(ClusterFacts facts, ChangeRequest request) => Allows(facts.Topology, request) ? null
        : SafetyRules.CheckOtherTool(facts, request) ?? Error(facts.Topology, Instructions(facts, request));

    /// <summary>Like the overload with facts, for a command that has not contacted the hosts.</summary>
    public static EtcdClusterException? Refusal(EtcdTopology topology, ChangeRequest request)
        => Allows(topology, request) ? null : Error(topology, Instructions(new(topology, new(""), [], default), request));

    /// <summary>Returns the error for a member that is healthy, and that the other tool must therefore take out of service.</summary>
    public static EtcdClusterException RefuseHealthyMember(ClusterFacts facts, EtcdMember member)
        => Error(facts.Topology, Instructions(facts, new UninstallRequest([member], EndsCluster: false)));

    /// <summary>Returns how to do an operation with the other tool.</summary>
    /// <param name="shared">The configuration in kubeadm's ConfigMap; null if it is unknown.</param>
    public static Message Instructions(ClusterFacts facts, ChangeRequest request, KubeadmFile? shared = null)
        => facts.Topology.ManagedBy == EtcdManager.Kubeadm
            ? new KubeadmInstructions(facts, shared).For(request)
            : new SystemdInstructions(facts).For(request);

    // No planner sees these commands, so they always keep a copy.
    private static EtcdClusterException Error(EtcdTopology topology, Message instructions)
        => new(EtcdError.ManagedByOtherTool, topology, ManagerOf(topology), ShellSteps.WithCopy(instructions, topology))
        {
            Subject = topology,
        };
}
