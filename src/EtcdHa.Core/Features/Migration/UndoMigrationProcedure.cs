using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Migration;

/// <summary>Reverses a migration that has not removed an old member yet. No write is lost, because the old members have them all.</summary>
internal sealed class UndoMigrationProcedure(ClusterContext context, IReadOnlyList<EtcdMember> newMembers)
    : MigrationProcedureBase(context, newMembers, isUndo: true)
{
    protected override ProcedurePlan Plan(MigrationState state)
    {
        EtcdMember[] leaving = [.. Topologies.New.Where(state.IsListed)];
        OldMember[] stopped = [.. state.OldMembers.Where(host => host.IsStopped)];
        EtcdTopology original = Context.Topology with { Members = [.. Context.Topology.Members.Where(IsOld)] };
        QuorumGuard guard = Combined.NewQuorumGuard();
        return new($"Undo the migration of {Context.Topology}, and keep {string.Join(", ", Topologies.Old)}{ControlPlane.OutageNotice}",
        [
            new("start-old-members", "Start the old members that were stopped, and verify their health and their data")
            {
                Pending = Change.On(stopped.Select(host => host.Member), "start etcd"),
                Apply = async token =>
                {
                    foreach (OldMember host in stopped)
                    {
                        await guard.StartAsync(host.Member, host, token);
                    }
                },
                Verify = token => RequireHealthyAsync(Topologies.With(state.Listed), Topologies.Old, token),
            },
            .. ControlPlane.Phases,
            new("remove-new-members", "Stop the new members and remove them from the cluster, one at a time")
            {
                Preconditions = [token => RequireNoOtherClientsAsync(state, leaving, token)],
                Pending = [.. Change.On(leaving, "stop etcd"), .. Change.OnCluster([.. leaving.Select(m => $"remove member {m}")])],
                Apply = token => RemoveAsync(state, leaving, token),
            },

            // A host that the migration has not touched is left alone, even if -NewMember lists it.
            .. Topologies.New.Intersect(state.Records.Keys.Union(leaving))
                .Select(member => For(Topologies.Combined, member).ClearHost($"clear-host-{member}", isLeaving: true)),
            new Phase("update-topology", "Record that the migration is over")
            {
                Pending = [.. Change.OnWorkstation("update the topology"), .. Change.On(Topologies.Old, "delete the record")],
                Apply = token =>
                {
                    Topology = original;
                    TopologyRecorder.WriteStaged(original, Context.StagingPath);
                    TopologyRecorder.UpdateFile(
                        original, Context.StagingPath, file => file with { Members = [.. file.Members.Where(IsOld)] },
                        Context.Events.Warning);
                    DeleteStagedFiles(Topologies.New.ExceptBy(original.Members.Select(m => m.Name), m => m.Name));
                    return OperationRecord.EndAsync(Context.Hosts, OperationKind.Migration, token);
                },
                Verify = token => RequireHealthyAsync(original, original.Members, token),
            }.When(state.Records.Count > 0 || leaving.Length > 0),
        ])
        {
            Lock = async token =>
            {
                await ClusterLock.AcquireReachableAsync(Context.Hosts, [.. Topologies.Old.Union(state.Records.Keys).Union(leaving)], token);
                await ControlPlane.LockAsync(token);
            },
        };
    }

    protected override Task<MigrationState> CheckAsync(MigrationState state, CancellationToken cancellationToken)
    {
        if (Topologies.Old.FirstOrDefault(member => !state.IsListed(member)) is { } removed)
        {
            throw new EtcdClusterException(EtcdError.MigrationNotUndoable, Context.Topology, removed) { Subject = removed };
        }

        return Task.FromResult(state);
    }

    private bool IsOld(EtcdMember member) => Topologies.Old.Any(old => old.Name == member.Name);
}
