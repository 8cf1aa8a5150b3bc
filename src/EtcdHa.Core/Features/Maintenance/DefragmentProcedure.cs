using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>
/// Defragments the etcd database of each member that would reclaim enough space. <see cref="DefragmentationPolicy"/> defines how much is
/// enough.
/// </summary>
internal sealed class DefragmentProcedure(ClusterContext context, IReadOnlyList<EtcdMember> members, DefragmentationPolicy policy)
    : Procedure<IReadOnlyList<EtcdDefragmentation>>(context)
{
    public override bool WritesStagingFolder => false;

    protected override ProcedurePlan Plan(IReadOnlyList<EtcdDefragmentation> state) => new(
        "Defragment " + string.Join(", ", state.Select(d => $"{d.Member} ({EtcdHealthText.Size(d.SizeBefore)}, {d.FreePercent} % free)")),
        [new Defragmentation(Context, QuorumGuard, policy).PhaseFor([.. state.Select(d => d.Member)])]);

    /// <summary>
    /// Selects the members whose etcd database is worth defragmenting, because enough disk space would be freed. The remaining members are
    /// skipped, and are reported to the user as unchanged.
    /// </summary>
    protected override async Task<IReadOnlyList<EtcdDefragmentation>> ObserveAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await Context.ObserveAsync(members, cancellationToken);
        ILookup<bool, EtcdDefragmentation> isWorthIt =
            members.Select(m => Defragmentation.Of(view, m) with { StagingPath = Context.StagingPath }).ToLookup(policy.ShouldDefragment);
        isWorthIt[false].ToList().ForEach(Context.Events.Detail);
        return [.. isWorthIt[true]];
    }
}
