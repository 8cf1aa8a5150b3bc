using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Membership;

/// <param name="IsListed">Whether an interrupted earlier Add-EtcdMember has already added the new member to etcd's member list.</param>
/// <param name="HasOldData">Whether the new member's host still has etcd data from a member that was removed from this cluster. etcd never
/// lets a member rejoin with such data.</param>
internal sealed record AddMemberState(ClusterMembership Joining, bool IsListed, bool HasOldData, int MembersBefore)
{
    /// <summary>
    /// Whether an earlier, interrupted Add-EtcdMember already passed the preflight checks on the new member's host. If so, the checks are
    /// not repeated, because the host is now partly configured and would fail them.
    /// </summary>
    public bool IsResumed { get; init; }
}

/// <summary>Adds a member to a running cluster.</summary>
internal sealed class AddMemberProcedure(ClusterContext context, EtcdMember newMember) : MembershipProcedure<AddMemberState>(context)
{
    protected override ProcedurePlan Plan(AddMemberState state)
    {
        ClusterMembership joining = state.Joining;
        EtcdMember member = joining.Member;
        string? bootstrapWarning = state.MembersBefore > 1 ? null
            : $"If member {Context.Topology.Members[0]} loses its data while it still has initial-cluster-state=new, it will start a new, "
                + "empty cluster. To prevent that, run Install-EtcdCluster -DisableBootstrap once the cluster has three members.";
        return new($"Add {member} ({Context.Hosts.NameOf(member)}) to {Context.Topology}: {SizeOf(joining.Topology)}",
        [
            RecordChange(RecordOf(member)) with
            {
                Preconditions =
                [
                    token => state.IsListed ? Task.CompletedTask
                        : QuorumGuard.RequirePossibleAsync(new Disruption(EtcdQuorumAction.Add, []), token),
                    joining.RequireSafeJoinAsync,
                    token => state.IsListed ? Task.CompletedTask : joining.RequireJoinableDataAsync(isReplacement: false, token),
                    token => Task.Run(Context.Staging.Certificates(joining.Topology, member, Context.Clock.GetUtcNow()).Missing, token),
                    state.HasOldData ? joining.RequireSameCaAsync : joining.RequireInstallableAsync,
                ],
            },
            joining.ClearHost("clear-host", isForGood: false).When(state.HasOldData),
            .. Join(joining, state.IsListed),
            .. Finish(joining, joining.Topology, EtcdMembershipStatus.Joined, bootstrapWarning),
        ])
        {
            Preflight = state.IsResumed ? null : joining.Preflight(isCleared: state.HasOldData),
            Lock = joining.LockAsync,
        };
    }

    protected override async Task<AddMemberState> ObserveAsync(CancellationToken cancellationToken)
    {
        EtcdMember added = TopologyRules.ValidateMemberOnHost(newMember);
        MemberList list = await MemberList.ReadAsync(Context, added, added, cancellationToken);

        // Check whether the new member is already in the topology, which can happen if an earlier Add-EtcdMember was interrupted.
        EtcdTopology current = list.Current;
        bool isInTopology = current.Members.Any(m => m.Name == added.Name);
        if (isInTopology && list.Find(added) is { IsLearner: false } found)
        {
            throw new EtcdClusterException(EtcdError.MemberAlreadyExists, added.Name, Context.Topology) { Subject = found };
        }

        if (list.Cluster.Members.FirstOrDefault(m => EtcdImage.VersionOf(m.Health?.Version ?? "") is { Major: 3, Minor: < 4 }) is { } old)
        {
            throw new EtcdClusterException(EtcdError.LearnersUnsupported, old.Name, old.Health!.Version) { Subject = old };
        }

        EtcdMember[] members = isInTopology ? [.. current.Members.Select(m => m.Name == added.Name ? added : m)]
            : [.. current.Members, added];
        ClusterMembership joining = For(list.Validated(current with { Members = members }), added);
        await joining.RequireNotForeignAsync(cancellationToken);
        bool isListed = list.Find(added) is not null;
        return new(joining, isListed, !isListed && await joining.HasOldDataAsync(cancellationToken), list.Cluster.Members.Count)
        {
            IsResumed = list.Find(added) is { HasStarted: true }
                || (isListed && await joining.IsRecordedAsync(RecordOf(added), cancellationToken)),
        };
    }

    private static MemberChangeRecord RecordOf(EtcdMember member) => new(MemberAction.Add, member.Name, member.Address);
}
