using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.Snapshots.Salvage;

namespace EtcdHa.Core.Features.Restore;

/// <summary>What a restore needs to know about the objects in a salvaged backup.</summary>
/// <param name="HasKubernetes">Whether an API server has used the data, below any prefix.</param>
/// <param name="ControlPlane">The addresses that the data names. They can stop the restore, but lead to no login.</param>
/// <param name="Risks">One sentence for each kind of risk.</param>
internal sealed record SalvagedObjects(bool HasKubernetes, IReadOnlySet<string> ControlPlane, IReadOnlyList<string> Risks)
{
    private const int MaxNames = 50;

    public static SalvagedObjects Read(KeyHistory history)
    {
        ObjectRisks risks = new() { ChecksOwners = true };
        HashSet<string> hosts = [];
        bool hasKubernetes = false;
        int unread = 0;
        history.ReadCurrent((key, _) => hasKubernetes |= key.IndexOf("/kube-system/"u8) >= 0);
        history.ReadObjects(key => key.ResourceType != ObjectKey.Events, item =>
        {
            risks.Add(item.Key, item.Content);
            hosts.UnionWith(NamesControlPlane(item.Key) ? KubernetesUse.HostsIn(item) : []);
            unread += item.Content is null ? 1 : 0;
        });
        string[] unknown =
            unread > 0 ? [$"Nothing is known about the owners of {Plural.Of(unread, "encrypted or unreadable object")}."] : [];
        return new(hasKubernetes, hosts, [.. risks.All().GroupBy(one => one.Risk, one => one.Key).Select(Sentence), .. unknown]);

        static bool NamesControlPlane(ObjectKey key) => key is { ResourceType: "endpoints", FullName: "default/kubernetes" }
            || key.Text.StartsWith("/registry/pods/kube-system/kube-controller-manager-", StringComparison.Ordinal);

        static string Sentence(IGrouping<string, ObjectKey> same) => $"{same.Key} {TerminalText.List(same, MaxNames)}.";
    }
}
