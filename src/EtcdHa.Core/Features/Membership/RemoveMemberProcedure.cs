using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Membership;

/// <summary>The observed state of a member that is being removed from the cluster.</summary>
/// <param name="Id">Null if an interrupted run has already removed the member from etcd's member list.</param>
internal sealed record RemoveMemberState(ClusterMembership Leaving, string? Id, EtcdTopology Desired);

/// <summary>
/// Removes a member from a running cluster, and uninstalls the member from its host. If the member stayed installed, the kubelet would keep
/// restarting its etcd.
/// </summary>
internal sealed class RemoveMemberProcedure(ClusterContext context, EtcdMember member) : MembershipProcedure<RemoveMemberState>(context)
{
    private bool HasCaKey => Context.Topology.HasCaKey(member);

    protected override ProcedurePlan Plan(RemoveMemberState state)
        => Topology.ManagedBy == EtcdManager.EtcdHa ? PlanRemoval(state) : PlanRemovalOfDeadMember(state);

    protected override Task<RemoveMemberState> ObserveAsync(CancellationToken cancellationToken)
        => Task.FromResult(new RemoveMemberState(For(Current, member), Listed(member)?.Id, Current.Without([member])));

    private ProcedurePlan PlanRemoval(RemoveMemberState state)
    {
        ClusterMembership leaving = state.Leaving;
        RemainingTask? keyWarning = !HasCaKey ? null : new(
            $"The removed member {member} held the CA key, so the topology now has 'caKeyHost: none'. Back up the staging folder's key "
                + $"file, {Context.Staging.CaKeyPath}. On the removed host, delete the copy of the key in the directories that match "
                + $"{state.Desired.CertificatesDir}*.",
            new FollowUp.PlaceCaKey());
        return new(
            $"Remove {member} from {Context.Topology} permanently: {SizeOf(state.Desired)}; API servers must "
            + $"no longer list {member.ClientUrl(Context.Topology)} in --etcd-servers"
                + (HasCaKey ? "; after the removal, no member's host has the CA's private key" : ""),
        [
            RecordChange(new(MemberAction.Remove, member.Name)),
            new Phase("remove-member", "Hand over the leadership, stop the member if the quorum allows it, and remove it from the cluster")
            {
                Preconditions = [token => new LastEndpointCheck(Context).RequireRemovableAsync(member, token)],
                Pending = [.. Change.On(member, "stop etcd"), .. Change.OnCluster($"remove member {state.Id}")],
                Apply = token => leaving.RemoveGracefullyAsync(state.Id!, token),
                IsPointOfNoReturn = true,
            }.When(state.Id is not null),
            leaving.ClearHost("clear-host", isLeaving: true),
            .. Finish(leaving, state.Desired, EtcdMembershipStatus.Removed, keyWarning),
        ]);
    }

    // The host stays as the other tool has configured it. Only a stacked member's manifest and data move, so that the node can join again.
    private ProcedurePlan PlanRemovalOfDeadMember(RemoveMemberState state)
    {
        bool isStacked = Topology.ManagedBy == EtcdManager.Kubeadm;
        Message remaining = isStacked ? KubeadmInstructions.ForgetNodes([member]) : new SystemdInstructions(Context.Facts).Disable(member);
        return new($"Remove the dead member {member} from {Context.Topology} permanently: {SizeOf(state.Desired)}",
        [
            RecordChange(new(MemberAction.Remove, member.Name)),
            new Phase("remove-member", "Remove the member from the cluster, unless it has become healthy")
            {
                Pending = Change.OnCluster($"remove member {state.Id}"),
                Apply = token => state.Leaving.RemoveAsync(state.Id!, refuseIfHealthy: true, token),
                IsPointOfNoReturn = true,
            }.When(state.Id is not null),
            state.Leaving.ClearHost("clear-host", isLeaving: true).When(isStacked),
            .. Finish(state.Leaving, state.Desired, EtcdMembershipStatus.Removed, new RemainingTask($"{member} was removed. " + remaining)),
        ]);
    }
}
