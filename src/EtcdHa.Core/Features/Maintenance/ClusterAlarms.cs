using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>Lists and clears the alarms of a running cluster. An alarm is cleared only after its cause is verified to be gone.</summary>
internal sealed class ClusterAlarms(ClusterContext context, QuorumGuard quorumGuard)
{
    // NOSPACE is cleared only below this fraction of the quota. With a fuller database, the next writes would raise the alarm again.
    private const double MaxQuotaFraction = 0.9;

    /// <exception cref="EtcdClusterException"><c>MemberListUnavailable</c>: no member is healthy. <c>AlarmListFailed</c>: the request for
    /// the alarms failed.</exception>
    public static async Task<IReadOnlyList<RaisedAlarm>> ListAsync(
        IEtcdClusterClient health, ClusterView view, CancellationToken cancellationToken)
    {
        EtcdTopology topology = view.Quorum.Topology;
        IReadOnlyList<(string MemberId, EtcdAlarmKind Alarm)> raised =
            await health.CallAsync(topology, EndpointOf(view), EtcdMaintenance.Alarms, cancellationToken);
        return
        [
            .. raised.Select(alarm => new RaisedAlarm(
                view.Quorum.Members.FirstOrDefault(m => m.Id == alarm.MemberId)?.Member, alarm.MemberId, alarm.Alarm)),
        ];
    }

    /// <summary>
    /// Verifies that the cause of the alarms is gone, and disarms them. They must all be of one kind, and the hosts must be locked.
    /// </summary>
    /// <exception cref="EtcdClusterException">If the verification fails, no alarm is disarmed, and the error is <c>DataInconsistent</c>,
    /// <c>DataComparisonFailed</c>, <c>DatabaseQuotaExceeded</c> or <c>DatabaseSizeUnknown</c>. If a later step fails, the error is
    /// <c>AlarmDisarmFailed</c> or <c>ClusterNotWritable</c>.</exception>
    public async Task ClearAsync(IReadOnlyList<RaisedAlarm> alarms, CancellationToken cancellationToken)
    {
        ClusterView view = await quorumGuard.ObserveAsync(context.Topology.Members, cancellationToken);
        await RequireCauseResolvedAsync(alarms[0].Alarm, view, cancellationToken);
        foreach (RaisedAlarm alarm in alarms)
        {
            await context.Etcd.CallAsync(
                context.Topology, EndpointOf(view), EtcdMaintenance.Disarm(alarm.MemberId, alarm.Alarm), cancellationToken);
        }

        await RequireNotRaisedAgainAsync(alarms[0].Alarm, view, cancellationToken);
    }

    /// <param name="keep">The number of recent revisions to keep, for clients that still read or watch from them.</param>
    public async Task CompactAsync(long keep, CancellationToken cancellationToken)
    {
        EtcdMember endpoint = EndpointOf(await quorumGuard.ObserveAsync([], cancellationToken));
        long oldest = await context.Etcd.CallAsync(context.Topology, endpoint, EtcdMaintenance.Compact(keep), cancellationToken);
        context.Events.Verbose($"{endpoint}: compacted up to revision {oldest}");
    }

    private async Task RequireCauseResolvedAsync(EtcdAlarmKind alarm, ClusterView view, CancellationToken cancellationToken)
    {
        switch (alarm)
        {
            case EtcdAlarmKind.Corrupt:
                context.Events.Progress(null, "Comparing the data");
                await DataComparison.RequireSameAsync(context.Etcd, view, cancellationToken);
                break;
            case EtcdAlarmKind.NoSpace:
                RequireBelowQuota(view);
                break;
            default:
                throw new EtcdClusterException(EtcdError.AlarmDisarmFailed, context.Topology, $"the alarm type {alarm} is unknown");
        }
    }

    // Sends a test write, because etcd may not raise the alarm again until the next write.
    private async Task RequireNotRaisedAgainAsync(EtcdAlarmKind alarm, ClusterView view, CancellationToken cancellationToken)
    {
        IReadOnlyList<RaisedAlarm> left = await ListAsync(context.Etcd, view, cancellationToken);
        if (left.Count == 0)
        {
            await context.Etcd.CallAsync(context.Topology, EndpointOf(view), EtcdMaintenance.Write, cancellationToken);
            left = await ListAsync(context.Etcd, view, cancellationToken);
        }

        if (left.FirstOrDefault(l => l.Alarm == alarm) is { } again)
        {
            string why = $"{again} was raised again";
            throw new EtcdClusterException(EtcdError.AlarmDisarmFailed, context.Topology, why) { Subject = context.Topology };
        }
    }

    private void RequireBelowQuota(ClusterView view)
    {
        if (view.Quorum.Members.FirstOrDefault(m => m.Member is null) is { } other)
        {
            throw new EtcdClusterException(EtcdError.DatabaseSizeUnknown, other.Name, "the member is not in the topology")
            {
                Subject = other,
            };
        }

        EtcdDefragmentation[] full =
        [
            .. view.Quorum.Members.Select(m => Defragmentation.Of(view, m.Member!))
                .Where(d => d.Quota is null || d.SizeBefore > d.Quota * MaxQuotaFraction),
        ];
        if (full.Length > 0)
        {
            string found = string.Join("; ", full.Select(d => $"{d.Member}: {EtcdHealthText.Size(d.SizeBefore)}"
                + (d.Quota is { } quota ? $" of {EtcdHealthText.Size(quota)}" : ", quota unknown")));
            string path = $"-Path {CommandText.Quote(CommandText.BackupFolder)}";
            CommandLine backup = CommandText.WithStaging(context.Topology, context.StagingPath, "Backup-EtcdCluster", path);
            CommandLine listUsage = backup.WithPaths(CommandText.BackupFolder).Append("| Test-EtcdSnapshot -Usage");
            throw new EtcdClusterException(EtcdError.DatabaseQuotaExceeded, context.Topology, found, listUsage);
        }
    }

    private static EtcdMember EndpointOf(ClusterView view) => view.Endpoint
        ?? throw new EtcdClusterException(EtcdError.MemberListUnavailable, view.Quorum.Topology, string.Join("; ", view.Quorum.Problems))
        {
            Subject = view.Quorum,
        };
}
