using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Salvage.Database;

namespace EtcdHa.Core.Features.Restore;

/// <summary>What a restore needs to know about the objects in a salvaged backup.</summary>
/// <param name="HasKubernetes">Whether an API server has used the data, below any prefix.</param>
/// <param name="ControlPlane">The addresses that the data names. They can stop the restore, but lead to no login.</param>
/// <param name="BeingDeleted">The objects whose deletion nobody can stop after the restore. The status finds all other risks.</param>
internal sealed record SalvagedObjects(bool HasKubernetes, IReadOnlySet<string> ControlPlane, IReadOnlyList<ObjectKey> BeingDeleted)
{
    public static SalvagedObjects Read(KeyHistory history)
    {
        ObjectRisks risks = new();
        HashSet<string> hosts = [];
        bool hasKubernetes = false;
        history.ReadCurrent((key, _) => hasKubernetes |= key.IndexOf("/kube-system/"u8) >= 0);
        history.ReadObjects(key => ObjectRisks.IsDeletionFinal(key) || NamesControlPlane(key), item =>
        {
            risks.Add(item.Key, item.Content);
            hosts.UnionWith(NamesControlPlane(item.Key) ? KubernetesUse.HostsIn(item) : []);
        });
        return new(hasKubernetes, hosts, [.. risks.BeingDeleted]);

        static bool NamesControlPlane(ObjectKey key) => key is { ResourceType: "endpoints", FullName: "default/kubernetes" }
            || key.Text.StartsWith("/registry/pods/kube-system/kube-controller-manager-", StringComparison.Ordinal);
    }
}
