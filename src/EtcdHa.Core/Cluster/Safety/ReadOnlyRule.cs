namespace EtcdHa.Core.Cluster.Safety;

/// <summary>Keeps EtcdHa from changing members that another tool manages. That tool would undo the change, or be broken by it.</summary>
internal static class ReadOnlyRule
{
    /// <summary>Returns the name of the tool that manages a cluster; null if EtcdHa manages it.</summary>
    public static string? ManagerOf(EtcdTopology topology) => topology.ManagedBy switch
    {
        EtcdManager.Kubeadm => "kubeadm",
        EtcdManager.Systemd => "systemd",
        _ => null,
    };

    /// <summary>Returns the error for a command that needs a cluster that EtcdHa manages; null if the cluster is one.</summary>
    public static EtcdClusterException? Refusal(EtcdTopology topology)
        => ManagerOf(topology) is { } manager ? new(EtcdError.ClusterReadOnly, topology, manager) { Subject = topology } : null;
}
