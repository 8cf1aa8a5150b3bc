using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Saves a snapshot in the staging folder before a risky change.</summary>
internal static class SafetySnapshot
{
    /// <param name="apply">Must call <see cref="SaveAsync"/> or <see cref="SaveOrRefuseAsync"/>.</param>
    public static Phase Phase(string id, ClusterContext context, PhaseAction apply) => new(id, "Save and verify a snapshot")
    {
        Pending = Change.OnWorkstation($"write a snapshot to {context.StagingPath}; the newest {SafetySnapshots.Kept} snapshots are kept"),
        Apply = apply,
    };

    /// <summary>Saves and verifies a snapshot.</summary>
    /// <param name="without">A member that must not be the source; null to allow any member.</param>
    /// <param name="keep">The path of an earlier snapshot that must not be deleted to make room.</param>
    /// <param name="startsUpgrade">Whether this is the first snapshot of an upgrade.</param>
    /// <exception cref="EtcdClusterException"><c>SnapshotFailed</c>, <c>SnapshotCorrupt</c>.</exception>
    public static async Task<EtcdSnapshot> SaveAsync(
        ClusterContext context, EtcdMember? without, CancellationToken cancellationToken, string? keep = null, bool startsUpgrade = false)
    {
        IReadOnlyList<EtcdEndpointHealth> rows = await context.Etcd.CheckAsync(context.Topology, cancellationToken);
        EtcdMember source = rows.Where(r => r.Member!.Name != without?.Name).MaxBy(r => (r.HasQuorum == true, r.IsLeader == true))!.Member!;
        SafetySnapshots snapshots = context.Staging.Snapshots;
        string path = snapshots.Prepare(context.Clock.GetUtcNow());
        context.Events.Progress(source, "Saving a snapshot");
        EtcdSnapshot saved = await SnapshotDownload.SaveAsync(context.Etcd, context.Topology, source, path, null, cancellationToken);
        if (saved.Findings is [{ } damage, ..])
        {
            FileRetry.TryDelete(path);
            throw new EtcdClusterException(EtcdError.SnapshotCorrupt, source, damage);
        }

        // An earlier snapshot may be the best copy of data that the cluster has lost.
        Dictionary<EtcdMember, UidKey> content = new() { [source] = new(saved.ClusterUid, DataPosition.Of(saved).Revision) };
        bool isAfterBreak = context.Guard?.Facts.History.BreakOf(rows.First(row => row.Member == source).ClusterId, content) is not null;
        if (isAfterBreak)
        {
            path = SafetySnapshots.MarkAfterBreak(path);
        }
        else if (startsUpgrade)
        {
            path = SafetySnapshots.MarkBeforeUpgrade(path);
        }

        context.Events.Verbose($"Saved a snapshot of {source} as {path}.");
        if (!isAfterBreak)
        {
            foreach (string old in snapshots.Prune(path, keep))
            {
                context.Events.Verbose($"{old}: {EtcdChange.Removed}");
            }
        }

        return saved with { Path = path };
    }

    /// <summary>Saves a snapshot, and turns a failure into an error that mentions -SkipSnapshot.</summary>
    /// <exception cref="EtcdClusterException"><c>SafetySnapshotFailed</c>.</exception>
    public static async Task SaveOrRefuseAsync(ClusterContext context, EtcdMember? without, CancellationToken cancellationToken)
    {
        try
        {
            await SaveAsync(context, without, cancellationToken);
        }
        catch (EtcdHaException e)
        {
            throw new EtcdClusterException(e, EtcdError.SafetySnapshotFailed, without ?? (object)context.Topology, e.Message);
        }
    }
}
