using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>
/// Ends a break by making its timeline the cluster's, and marks emptied data as kept. The UID, the data and the earlier backups stay.
/// </summary>
/// <param name="clusterName">The name that the operator typed to confirm.</param>
internal sealed class KeepDataProcedure(ClusterContext context, KeepDataRequest request, string clusterName)
    : Procedure<ClusterFacts>(context)
{
    public override bool WritesStagingFolder => false;

    protected override ProcedurePlan Plan(ClusterFacts state)
    {
        string summary = $"Keep the present data of {Topology}";
        List<Phase> phases = [];
        List<string> notes = [];
        if (request.BreakIn(state) is { } broken)
        {
            summary += ", and stop reporting the loss";
            phases.Add(new("record-timeline", "Record that the cluster goes on with its present data")
            {
                Pending =
                [
                    .. Change.On(Topology.Members, $"update the record in {ClusterRecord.Folder}"),
                    .. Change.OnCluster($"write the key {ClusterUid.Key}, if it is missing"),
                ],
                Apply = token => KeepAsync(broken, token),
            });

            // Until then, the best backup has the data that the operator has just given up.
            phases.Add(new Phase("take-backup", "Take a scheduled backup of the present data")
            {
                Pending = Change.On(Topology.Members, "run the backup service"),
                Apply = token => new BackupSchedule(Context).TakeFirstBackupAsync(Topology.Members, token),
            }.When(Topology.BackupSchedule is not null));
            notes.Add($"Possible loss: {broken.Evidence}.");
            notes.Add("Backups: the backups from before the loss stay, and can still be restored by their file names.");
        }

        if (KeepDataRequest.EmptiedAt(state) is { } created)
        {
            phases.Add(new("record-kept-data", "Record that the data without kubeadm's objects is wanted")
            {
                Pending = Change.OnCluster($"write the key {KubernetesUse.KeptKey}"),
                Apply = token => Context.Etcd.CallAsync(Topology, state.View.Endpoint!, KubernetesUse.Keep(created), token),
            });
            notes.Add("Kubernetes: the ConfigMap kubeadm-config is missing. This command does not create it.");
        }

        return new(summary, [.. phases])
        {
            Notes = [.. notes],

            // A host that kept its record would go on with the old timeline.
            Lock = token => ClusterLock.AcquireAsync(Context.Hosts, Topology.Members, token),
        };
    }

    /// <exception cref="EtcdClusterException"><c>ClusterNameMismatch</c>.</exception>
    protected override Task<ClusterFacts> ObserveAsync(CancellationToken cancellationToken)
    {
        if (clusterName != Topology.ToString())
        {
            throw new EtcdClusterException(EtcdError.ClusterNameMismatch, clusterName, Topology) { Subject = Topology };
        }

        return Task.FromResult(Context.Facts);
    }

    private async Task KeepAsync(TimelineBreak broken, CancellationToken cancellationToken)
    {
        ClusterFacts facts = Context.Facts;
        bool hasKey = facts.Data.Keys.Values.All(facts.History.HasOwnUid);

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
