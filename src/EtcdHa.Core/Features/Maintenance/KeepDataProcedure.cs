using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>Ends a break by making its timeline the cluster's. The UID, the data and the backups stay as they are.</summary>
/// <param name="clusterName">The name that the operator typed to confirm.</param>
internal sealed class KeepDataProcedure(ClusterContext context, KeepDataRequest request, string clusterName)
    : Procedure<TimelineBreak>(context)
{
    public override bool WritesStagingFolder => false;

    protected override ProcedurePlan Plan(TimelineBreak state) => new($"Keep the present data of {Topology}, and end the break",
    [
        new("record-timeline", "Record that the cluster goes on with its present data")
        {
            Pending =
            [
                .. Change.On(Topology.Members, $"update the record in {ClusterRecord.Folder}"),
                .. Change.OnCluster($"write the key {ClusterUid.Key}, if it is missing"),
            ],
            Apply = token => KeepAsync(state, token),
        },
    ])
    {
        Notes =
        [
            $"Break: {state.Evidence}.",
            "Backups: the backups from before the break stay, and can still be restored by their file names.",
        ],

        // A host that kept its record would go on with the old timeline.
        Lock = token => ClusterLock.AcquireAsync(Context.Hosts, Topology.Members, token),
    };

    /// <exception cref="EtcdClusterException"><c>ClusterNameMismatch</c>.</exception>
    protected override Task<TimelineBreak> ObserveAsync(CancellationToken cancellationToken)
    {
        if (clusterName != Topology.ToString())
        {
            throw new EtcdClusterException(EtcdError.ClusterNameMismatch, clusterName, Topology) { Subject = Topology };
        }

        return Task.FromResult(request.BreakIn(Context.Facts)!);
    }

    private async Task KeepAsync(TimelineBreak broken, CancellationToken cancellationToken)
    {
        ClusterFacts facts = Context.Facts;
        bool hasKey = facts.UidKeys.Values.All(facts.History.HasKey);

        // The records come first. A key without them would look as if the data from before the break were back.
        ClusterRecord record = new(broken.Timeline.Keep(), Topology.ClusterUid!, broken.Revision) { HasUidKey = hasKey };
        await ClusterRecorder.WriteAsync(Context, Topology.Members, [record], cancellationToken);
        if (!hasKey)
        {
            UidKey key = await Context.Etcd.CallAsync(Topology, facts.View.Endpoint!, UidKey.Write(record.Uid), cancellationToken);
            record = record with { Revision = key.Revision, HasUidKey = true };
            await ClusterRecorder.WriteAsync(Context, Topology.Members, [record], cancellationToken);
        }

        ClusterRecorder.Stage(Context.Staging, record);
    }
}
