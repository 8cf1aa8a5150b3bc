using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>Defragments the members that would reclaim enough space, according to the <see cref="DefragmentationPolicy"/>.</summary>
internal sealed class DefragmentProcedure(ClusterContext context, IReadOnlyList<EtcdMember> members, DefragmentationPolicy policy)
    : Procedure<IReadOnlyList<EtcdDefragmentation>>(context)
{
    public override bool WritesStagingFolder => false;

    protected override ProcedurePlan Plan(IReadOnlyList<EtcdDefragmentation> state) => new(
        "Defragment " + string.Join(", ", state.Select(d => $"{d.Member} ({EtcdHealthText.Size(d.SizeBefore)}, {d.FreePercent} % free)")),
        [new Defragmentation(Context, QuorumGuard, policy).PhaseFor([.. state.Select(d => d.Member)])]);

    /// <summary>Returns the members that are worth defragmenting, and reports the others as unchanged.</summary>
    protected override async Task<IReadOnlyList<EtcdDefragmentation>> ObserveAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await Context.ObserveAsync(members, cancellationToken);
        ILookup<bool, EtcdDefragmentation> isWorthIt =
            members.Select(m => Defragmentation.Of(view, m) with { StagingPath = Context.StagingPath }).ToLookup(policy.ShouldDefragment);
        foreach (EtcdDefragmentation unchanged in isWorthIt[false])
        {
            Context.Events.Detail(unchanged);
        }

        return [.. isWorthIt[true]];
    }
}
