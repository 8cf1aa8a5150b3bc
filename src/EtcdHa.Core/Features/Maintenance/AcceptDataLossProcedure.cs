using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>
/// Gives a cluster that has lost data a new UID. Its current data does not continue the old history, so the old revisions and backups must
/// not be compared with the new ones.
/// </summary>
/// <param name="clusterName">The name that the operator typed to confirm.</param>
internal sealed class AcceptDataLossProcedure(ClusterContext context, string clusterName) : Procedure<EtcdMember>(context)
{
    public override bool WritesStagingFolder => false;

    protected override ProcedurePlan Plan(EtcdMember state) => new($"Accept that {Topology} has lost data, and keep its current data",
    [
        new("replace-uid", "Give the cluster a new UID")
        {
            Pending =
            [
                .. Change.OnCluster($"write the key {ClusterUid.Key}"),
                .. Change.On(Topology.Members, $"replace the records in {ClusterRecord.Folder}"),
                .. Change.OnWorkstation("update the topology"),
            ],
            Apply = token => ReplaceUidAsync(state, token),
            IsPointOfNoReturn = true,
        },
    ])
    {
        Notes =
        [
            $"Backups: the existing backups are kept. To restore one later, add -SourceCluster {Topology.ClusterUid}.",
            "Other workstations: each must refresh its topology with the command that Get-EtcdCluster shows.",
        ],
        DataLoss = "the data from before the loss is given up.",

        // A host that kept the old UID would go on reporting the loss.
        Lock = token => ClusterLock.AcquireAsync(Context.Hosts, Topology.Members, token),
    };

    /// <returns>A healthy member.</returns>
    /// <exception cref="EtcdClusterException"><c>ClusterNameMismatch</c>.</exception>
    protected override Task<EtcdMember> ObserveAsync(CancellationToken cancellationToken)
    {
        if (clusterName != Topology.ToString())
        {
            throw new EtcdClusterException(EtcdError.ClusterNameMismatch, clusterName, Topology) { Subject = Topology };
        }

        return Task.FromResult(Context.Facts.View.Endpoint!);
    }

    private async Task ReplaceUidAsync(EtcdMember endpoint, CancellationToken cancellationToken)
    {
        // If the key cannot be written, nothing has changed. A later interruption leaves the finding, or the advice to refresh.
        string uid = ClusterUid.New();
        UidKey key = await Context.Etcd.CallAsync(Topology, endpoint, UidKey.Write(uid), cancellationToken);
        await ClusterRecorder.WriteAsync(Context, Topology.Members, [new(Topology.ClusterId!, uid, key.Revision)], CancellationToken.None);
        Topology = TopologyStore.Update(
            Topology, Context.StagingPath, copy => copy with { ClusterId = Topology.ClusterId, ClusterUid = uid }, Context.Events.Warning);
    }
}
