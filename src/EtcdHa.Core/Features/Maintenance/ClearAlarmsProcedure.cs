using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>
/// Clears the etcd alarms of a running cluster. All alarms are cleared, because a single active alarm blocks writes on every member.
/// </summary>
/// <param name="keepRevisions">The number of revisions to keep when compacting a database that has reached its quota. Null skips compaction
/// and defragmentation.</param>
internal sealed class ClearAlarmsProcedure(ClusterContext context, long? keepRevisions)
    : Procedure<IReadOnlyList<RaisedAlarm>>(context)
{
    public override bool WritesStagingFolder => false;

    private ClusterAlarms Alarms => new(Context, QuorumGuard);

    protected override ProcedurePlan Plan(IReadOnlyList<RaisedAlarm> state)
    {
        bool freesSpace = keepRevisions is not null && state.Any(alarm => alarm.Alarm == EtcdAlarmKind.NoSpace);
        Phase defragment =
            new Defragmentation(Context, QuorumGuard, new() { Pause = TimeSpan.Zero }).PhaseFor(freesSpace ? Topology.Members : []);
        return new($"Clear the alarms of {Topology}: {string.Join(", ", state)}",
        [
            // Clear every alarm except NOSPACE first. Clearing NOSPACE may need a compaction, and etcd does not compact while the CORRUPT
            // alarm is raised.
            .. state.Select(alarm => alarm.Alarm).Distinct().Where(kind => kind != EtcdAlarmKind.NoSpace).OrderDescending()
                .Select(kind => Disarm(kind, "Verify that all members have the same data")),
            new Phase("compact", "Discard old revisions. No current data is deleted")
            {
                Pending = Change.OnCluster($"compact the key history, and keep the newest {keepRevisions} revisions"),
                Apply = token => Alarms.CompactAsync(keepRevisions!.Value, token),
                IsPointOfNoReturn = true,
            }.When(freesSpace),

            // The defragmentation's preconditions run before the CORRUPT alarm is cleared, so the quorum guard would refuse the whole
            // command.
            state.Any(alarm => alarm.Alarm == EtcdAlarmKind.Corrupt) ? defragment with { Preconditions = [] } : defragment,
            Disarm(EtcdAlarmKind.NoSpace, "Verify that every database is below 90 % of its quota"),
        ]);

        Phase Disarm(EtcdAlarmKind kind, string check)
        {
            RaisedAlarm[] raised = [.. state.Where(alarm => alarm.Alarm == kind)];
            return new($"disarm-{kind.ToString().ToLowerInvariant()}", $"{check}, disarm the alarm, and verify that etcd accepts writes")
            {
                Pending = raised.Length == 0 ? [] : Change.OnCluster($"disarm {kind}"),
                Apply = token => Alarms.ClearAsync(raised, token),
            };
        }
    }

    protected override async Task<IReadOnlyList<RaisedAlarm>> ObserveAsync(CancellationToken cancellationToken)
        => await ClusterAlarms.ListAsync(Context.Etcd, await Context.ObserveAsync([], cancellationToken), cancellationToken);
}
